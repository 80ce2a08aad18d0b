// Rules for mixed and changed versions of etcd.

import { variableOf } from '../../../base/text/flag-variable.ts'
import { capabilitiesOf, requireEtcdVersion } from '../../../base/version.ts'
import type { RunFacts } from '../facts/facts.ts'
import { etcdMachines, membersOf, runningEtcdOn, versionOn } from '../facts/members.ts'
import { type EventFact, eventsOf, oncePerMachine } from '../facts/records.ts'
import { advice } from '../fixes/fix.ts'
import { type Description, type DiagnosisRule, detectAll, perSymptom } from '../rule.ts'
import { cite } from '../statement.ts'
import { isMemberSymptom, symptomsOn } from '../symptom.ts'

const findRefusals = perSymptom(['exited'], ({ machine, start }, facts) => {
  const refusals = eventsOf(facts, 'etcd.version-refused').filter((one) => one.machine === machine)
  const last = refusals.findLast(({ seq }) => seq > start.launchSeq)?.event
  const first = refusals.find(
    ({ event }) => event.reason === last?.reason && event.etcdVersion === last.etcdVersion,
  )
  return first && { ...describeRefusal(facts, first), isProven: true }
})

function describeRefusal(
  facts: RunFacts,
  { event, ...refusal }: EventFact<'etcd.version-refused'>,
): Description {
  const { reason, etcdVersion, clusterVersion } = event
  const { machine } = refusal
  const say = cite(refusal)
  const old = clusterVersion === '' ? 'its previous version' : `etcd ${clusterVersion}`
  const minorOf = (version: string) => Number(version.split('.')[1] ?? 0)
  if (reason === 'v2-request' && minorOf(etcdVersion) - minorOf(clusterVersion) < 2) {
    return {
      name: 'v2-data',
      cause: say`The log of ${machine} has a v2 request after the last snapshot, and etcd ${etcdVersion} panics on it.`,
      fix: advice(
        `Keep the data directory, and run the previous version. Copy any v2 keys to the v3 API and delete them, use a low --snapshot-count until etcd has taken a snapshot, and upgrade again.`,
      ),
    }
  }
  if (reason === 'downgrade-enabled') {
    return {
      name: 'downgraded-member',
      cause: say`${machine} runs etcd ${etcdVersion}, which the downgrade in progress does not allow to start.`,
      fix: advice(
        `Finish or cancel the downgrade. If ${machine} was a member already, it cannot learn of that, so keep its data directory and replace it.`,
      ),
    }
  }
  if (reason === 'v2-request') {
    return {
      name: 'skipped-version',
      cause: say`${machine} was started with etcd ${etcdVersion} on the data of ${old}, but an upgrade cannot skip a minor version.`,
      fix: advice(
        `Keep the data directory and go back to ${old}, then upgrade all members one minor version at a time.`,
      ),
    }
  }
  if (reason === 'unknown-request') {
    const newest = Math.max(...etcdMachines(facts).map((one) => minorOf(versionOn(facts, one))))
    return {
      name: 'skipped-version',
      cause: say`${machine} runs etcd ${etcdVersion} and panics on a log entry from ${newest - minorOf(etcdVersion) === 2 ? 'a member that is two minor versions ahead' : 'a newer version'}.`,
      fix: advice(
        `Upgrade ${machine} too, because the entry stays in the log, and in future upgrade one minor version at a time.`,
      ),
    }
  }
  if (reason === 'v2-data') {
    return {
      name: 'v2-data',
      cause: say`The data of ${machine} has v2 keys, which etcd ${etcdVersion} does not support.`,
      fix: advice(
        `Keep the data directory, go back to ${old}, and copy the v2 keys to the v3 API and delete them before you upgrade.`,
      ),
    }
  }
  return {
    name: 'downgraded-member',
    cause: say`${machine} runs etcd ${etcdVersion}, but its cluster is at ${clusterVersion === '' ? 'a newer version' : `version ${clusterVersion}`}.`,
    fix: advice(
      `Keep the data directory and run ${old} on every member. To downgrade from etcd 3.6 or later, first run "etcdctl downgrade enable".`,
    ),
  }
}

/** What to use instead of each discovery flag, in an etcd version that does not have the flag. */
const REPLACEMENTS: Readonly<Partial<Record<string, string>>> = {
  discovery: 'v3 discovery (--discovery-token and --discovery-endpoints)',
  'discovery-token': 'a discovery URL (--discovery), or upgrade to etcd 3.6',
}

/** Finds members that bootstrapped alone because their version ignores the discovery variable that they set. */
const findIgnoredDiscovery: DiagnosisRule = (facts, symptoms) => {
  const findings = eventsOf(facts, 'etcd.setting-ignored').flatMap(
    ({ event: { flag, etcdVersion }, ...ignored }) => {
      const { machine, seq } = ignored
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
      return {
        name: 'discovery-ignored' as const,
        machine,
        cause: cite(
          ignored,
          start,
        )`${machine} sets ${isMisplaced ? `the key ${flag}` : variableOf(flag)}, which etcd ${etcdVersion} does not have and ignores, so it bootstrapped a cluster of its own.`,
        fix: advice(
          isMisplaced
            ? 'In a configuration file, write `discovery-config: { token: TOKEN, client: { endpoints: [URL] } }`.'
            : `Use --initial-cluster or ${replacement}.`,
        ),
        explains: symptomsOn(symptoms, machine).filter(isMemberSymptom),
        isProven: true,
        isNote: true,
      }
    },
  )
  return oncePerMachine(findings)
}

/** etcd refuses data or a cluster from another version, or ignores a setting that it no longer has. */
export const versionMismatch = detectAll(findRefusals, findIgnoredDiscovery)
