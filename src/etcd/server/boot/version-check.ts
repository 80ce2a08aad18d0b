import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Snapshot } from '../../raft/message.ts'
import { decodeSnapshotState, validateV2Keys } from '../apply/apply.ts'
import { emitVersionRefused, isOlder, MIN_CLUSTER_VERSION } from '../apply/cluster-version.ts'
import { readDatabase } from '../files/database.ts'
import { logEvent } from '../logger.ts'
import { sortedMembers } from '../member.ts'
import type { Config } from '../options/config.ts'
import { profileOf } from '../profile.ts'
import { versionTimeoutUs } from '../raft/propose.ts'
import {
  advanceMemberQuery,
  DOWNGRADE_ENABLED_PATH,
  isMemberQueryInput,
  startMemberQuery,
} from '../transport/member-query.ts'
import { failStart } from './exit.ts'
import type { Boot, BootstrapPlan, VersionCheckStep } from './state.ts'

/**
 * Exits and returns true if this etcd version cannot open the data directory. An etcd that has no
 * storage version detects a newer cluster version only later, once it has loaded the membership.
 *
 * Source: etcd v3.6.14, etcdserver/bootstrap.go, bootstrapBackend and recoverSnapshot;
 * storage/schema/schema.go, schemaChangesForVersion.
 */
export function exitIfDataIsUnsupported(
  config: Config,
  snapshot: Snapshot | undefined,
  system: System,
): boolean {
  const { release, minStorageVersion } = profileOf(system)
  const cluster = readDatabase(config.dataDir, system.disk).versions.cluster ?? MIN_CLUSTER_VERSION
  const error = snapshot && validateV2Keys(config, decodeSnapshotState(snapshot.data))
  if (error !== undefined) {
    logEvent(system, { level: 'error', msg: 'illegal v2store content', fields: { error } })
    emitVersionRefused('v2-data', cluster, system)
    failStart(config, 'server', error, system)
    return true
  }
  if (minStorageVersion === null || !isOlder(release, cluster)) return false
  emitVersionRefused('cluster-newer', cluster, system)
  failStart(config, 'server', `version "${cluster}" is not supported`, system)
  return true
}

/** The version check of a joining member: either its next wait or its result. */
export type VersionCheck =
  | VersionCheckStep
  | { readonly kind: 'checked'; readonly plan: BootstrapPlan; readonly isCompatible: boolean }

/**
 * Asks every other member for the cluster version. From 3.5 on, then asks them whether a downgrade
 * is enabled, until one answers. That answer needs a quorum, so if the quorum depends on the joining
 * member, each running member delays the start by a request timeout.
 *
 * Source: etcd v3.5.30, etcdserver/cluster_util.go, isCompatibleWithCluster.
 */
export function startVersionCheck(boot: Boot, plan: BootstrapPlan, system: System): VersionCheck {
  const others = sortedMembers(plan.members).filter(({ id }) => id !== plan.id)
  const paths = profileOf(system).checksDowngradeOnJoin
    ? (['/version', DOWNGRADE_ENABLED_PATH] as const)
    : (['/version'] as const)
  const remaining = paths.flatMap((path) => others.map((member) => ({ member, path })))
  return queryNextMember(boot, { plan, remaining, versions: [] }, system)
}

export function advanceVersionCheck(
  boot: Boot,
  step: VersionCheckStep,
  input: ProgramInput,
  system: System,
): VersionCheck {
  if (!isMemberQueryInput(step.query, input)) return step
  const query = advanceMemberQuery(step.query, input, system)
  if (query.kind === 'pending') return { ...step, query }
  if (step.query.path === DOWNGRADE_ENABLED_PATH && query.body !== '')
    return finishVersionCheck(step, query.body === 'true', system)
  const version = /"etcdcluster":"([\d.]+)"/.exec(query.body)?.[1]
  const versions = version === undefined ? step.versions : [...step.versions, version]
  return queryNextMember(boot, { ...step, versions }, system)
}

type Progress = Pick<VersionCheckStep, 'plan' | 'remaining' | 'versions'>

function queryNextMember(boot: Boot, progress: Progress, system: System): VersionCheck {
  const [next, ...remaining] = progress.remaining
  if (next === undefined) return finishVersionCheck(progress, false, system)
  const timeoutUs = versionTimeoutUs(boot)
  const query = startMemberQuery({ ...next, dialer: boot.config.peerDialer, timeoutUs }, system)
  return { ...progress, kind: 'checking-versions', query, remaining }
}

const minorOf = (version: string): number => Number(version.split('.')[1])

/**
 * A member may join if some member has reported a cluster version and none has reported a newer one
 * than its own. During a downgrade, the cluster must instead be one version ahead, so no member of
 * the target version can join once the cluster version has been lowered.
 *
 * Source: etcd v3.5.30, etcdserver/cluster_util.go, isCompatibleWithVers and allowedVersionRange.
 */
function finishVersionCheck(
  { plan, versions }: Progress,
  isDowngrading: boolean,
  system: System,
): VersionCheck {
  const { release } = profileOf(system)
  const refused = versions.find((version) =>
    isDowngrading ? minorOf(version) !== minorOf(release) + 1 : isOlder(release, version),
  )
  if (refused !== undefined)
    emitVersionRefused(isDowngrading ? 'downgrade-enabled' : 'cluster-newer', refused, system)
  return { kind: 'checked', plan, isCompatible: versions.length > 0 && refused === undefined }
}
