import { capabilitiesOf } from '../../../../base/version.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { fixOf, RECOVER } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import type { Symptom } from '../../symptom.ts'
import { exitSymptoms, isMemberSymptom, symptomsOn } from '../../symptom.ts'

/** etcd refuses data or a cluster from another version, or ignores a setting that it no longer has. */
export const versionMismatch: DiagnosisRule = {
  names: ['skipped-version', 'downgraded-member', 'v2-data', 'discovery-ignored'],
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
      fixes: [],
    }
    if (reason === 'data-too-old') {
      const causeText = `${machine} was started with etcd ${etcdVersion} on the data of ${old}, but an upgrade cannot skip a minor version.`
      const fixText = `Keep the data directory and go back to ${old}. Then upgrade all members one minor version at a time.`
      return [{ ...common, name: 'skipped-version', causeText, fixText }]
    }
    if (reason === 'unknown-request') {
      const causeText = `${machine} runs etcd ${etcdVersion} and panics on a log entry from a member that is two minor versions ahead.`
      const fixText = `Upgrade ${machine} too, because the entry stays in the log. In future, upgrade one minor version at a time.`
      return [{ ...common, name: 'skipped-version', causeText, fixText }]
    }
    if (reason === 'v2-data') {
      const causeText = `The data of ${machine} has v2 keys, which etcd ${etcdVersion} does not support.`
      const fixText = `Keep the data directory and go back to ${old}. Copy the v2 keys to the v3 API and delete them before you upgrade.`
      return [{ ...common, name: 'v2-data', causeText, fixText }]
    }
    const causeText = `${machine} runs etcd ${etcdVersion}, which is older than the rest of its cluster.`
    const fixText =
      'Keep the data directory and run the version of the other members. From etcd 3.6, "etcdctl downgrade enable" prepares a downgrade.'
    return [{ ...common, name: 'downgraded-member', causeText, fixText }]
  })
}

/** A version without v2 discovery does not read its variable, so each member bootstraps alone. */
function findIgnoredDiscovery(facts: RunFacts, symptoms: readonly Symptom[]): readonly Finding[] {
  const { hasV3Discovery, hasV2Discovery, release } = capabilitiesOf(facts.etcdVersion)
  if (!hasV3Discovery || hasV2Discovery) return []
  return facts.starts
    .filter(
      ({ exit, startAction }) => exit === null && startAction?.env.ETCD_DISCOVERY !== undefined,
    )
    .map(({ machine, at, seq }) => ({
      name: 'discovery-ignored',
      machine,
      at,
      seq,
      causeText: `${machine} sets ETCD_DISCOVERY, which etcd ${release} ignores because it has no v2 discovery, so it bootstrapped a cluster of its own.`,
      fixText:
        'Use --initial-cluster, or v3 discovery (--discovery-token and --discovery-endpoints).',
      explains: symptomsOn(symptoms, machine).filter(isMemberSymptom),
      isProven: true,
      fixes: [fixOf(RECOVER)],
    }))
}
