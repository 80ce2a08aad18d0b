import { variableOf } from '../../../../base/text/flag-variable.ts'
import { capabilitiesOf, requireEtcdVersion } from '../../../../base/version.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { membersOf, runningEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, oncePerMachine } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'
import { exitSymptoms, isMemberSymptom, symptomsOn } from '../../symptom.ts'

/** etcd refuses data or a cluster from another version, or ignores a setting that it no longer has. */
export const versionMismatch: DiagnosisRule = {
  names: ['skipped-version', 'downgraded-member', 'v2-data', 'discovery-ignored'],
  hasNotes: true,
  detect: (facts, symptoms) => [
    ...findRefusals(facts, symptoms),
    ...findIgnoredDiscovery(facts, symptoms),
  ],
}

function findRefusals({ events }: RunFacts, symptoms: readonly Symptom[]): readonly Finding[] {
  return exitSymptoms(symptoms).flatMap(({ machine, start }): readonly Finding[] => {
    const record = events.findLast(
      (other) =>
        other.machine === machine &&
        other.seq > start.launchSeq &&
        other.event.kind === 'etcd.version-refused',
    )
    if (record?.event.kind !== 'etcd.version-refused') return []
    const { reason, etcdVersion, clusterVersion } = record.event
    const old = clusterVersion === '' ? 'its previous version' : `etcd ${clusterVersion}`
    const common = {
      machine,
      at: record.t,
      seq: record.seq,
      explains: symptomsOn(symptoms, machine),
      isProven: true,
      fixParams: [etcdVersion],
    }
    const minorOf = (version: string) => Number(version.split('.')[1] ?? 0)
    if (reason === 'v2-request' && minorOf(etcdVersion) - minorOf(clusterVersion) < 2) {
      const causeText = `The log of ${machine} has a v2 request after the last snapshot, and etcd ${etcdVersion} panics on it.`
      const fixText = `Keep the data directory, run the previous version with a low --snapshot-count until it has taken a snapshot, and upgrade again.`
      return [{ ...common, name: 'v2-data', causeText, fix: advice(fixText) }]
    }
    if (reason === 'downgrade-enabled') {
      const causeText = `${machine} runs etcd ${etcdVersion}, which the downgrade in progress does not allow to start.`
      const fixText = `Finish or cancel the downgrade. If ${machine} was a member already, it cannot learn of that, so keep its data directory and replace it.`
      return [{ ...common, name: 'downgraded-member', causeText, fix: advice(fixText) }]
    }
    if (reason === 'v2-request') {
      const causeText = `${machine} was started with etcd ${etcdVersion} on the data of ${old}, but an upgrade cannot skip a minor version.`
      const fixText = `Keep the data directory and go back to ${old}, then upgrade all members one minor version at a time.`
      return [{ ...common, name: 'skipped-version', causeText, fix: advice(fixText) }]
    }
    if (reason === 'unknown-request') {
      const causeText = `${machine} runs etcd ${etcdVersion} and panics on a log entry from a member that is two minor versions ahead.`
      const fixText = `Upgrade ${machine} too, because the entry stays in the log, and in future upgrade one minor version at a time.`
      return [{ ...common, name: 'skipped-version', causeText, fix: advice(fixText) }]
    }
    if (reason === 'v2-data') {
      const causeText = `The data of ${machine} has v2 keys, which etcd ${etcdVersion} does not support.`
      const fixText = `Keep the data directory, go back to ${old}, and copy the v2 keys to the v3 API and delete them before you upgrade.`
      return [{ ...common, name: 'v2-data', causeText, fix: advice(fixText) }]
    }
    const causeText = `${machine} runs etcd ${etcdVersion}, but its cluster is at ${clusterVersion === '' ? 'a newer version' : `version ${clusterVersion}`}.`
    const fixText = `Keep the data directory and run ${old} again, then prepare the downgrade with "etcdctl downgrade enable" (etcd 3.6 and later).`
    return [{ ...common, name: 'downgraded-member', causeText, fix: advice(fixText) }]
  })
}

/** What to use instead of each discovery flag, in an etcd version that does not have the flag. */
const REPLACEMENTS: Readonly<Partial<Record<string, string>>> = {
  discovery: 'v3 discovery (--discovery-token and --discovery-endpoints)',
  'discovery-token': 'a discovery URL (--discovery), or upgrade to etcd 3.6',
}

/** Finds members that bootstrapped alone because their version ignores the discovery variable that they set. */
function findIgnoredDiscovery(facts: RunFacts, symptoms: readonly Symptom[]): readonly Finding[] {
  const findings = facts.events.flatMap(({ machine, t: at, seq, event }): readonly Finding[] => {
    if (event.kind !== 'etcd.setting-ignored' || machine === null) return []
    const { flag, etcdVersion } = event
    const replacement = REPLACEMENTS[flag]
    const start = facts.starts.find((other) => other.machine === machine && other.seq > seq)
    if (replacement === undefined || start?.bootstrapped !== true) return []
    // The ignored setting is harmless if the member lists peers or has another discovery setting.
    const { cluster, discovery } = start.config
    const isAlone = discovery === '' && cluster !== '' && !cluster.includes(',')
    if (!isAlone || runningEtcdOn(facts, machine)?.clusterId !== start.clusterId) return []
    if (membersOf(facts, start.clusterId).length > 1) return []
    // etcd 3.6 and later have this flag, and ignore it only as a top-level key of the configuration
    // file.
    const isMisplaced =
      flag === 'discovery-token' && capabilitiesOf(requireEtcdVersion(etcdVersion)).hasV3Discovery
    return [
      {
        name: 'discovery-ignored',
        machine,
        at,
        seq,
        causeText: `${machine} sets ${isMisplaced ? `the key ${flag}` : variableOf(flag)}, which etcd ${etcdVersion} does not have and ignores, so it bootstrapped a cluster of its own.`,
        fix: advice(
          isMisplaced
            ? 'In a configuration file, write `discovery-config: { token: TOKEN, client: { endpoints: [URL] } }`.'
            : `Use --initial-cluster or ${replacement}.`,
        ),
        explains: symptomsOn(symptoms, machine).filter(isMemberSymptom),
        isProven: true,
        isNote: true,
      },
    ]
  })
  return oncePerMachine(findings)
}
