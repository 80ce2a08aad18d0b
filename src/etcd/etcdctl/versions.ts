// The differences between the releases of etcdctl and etcdutl. The behaviour of 3.6 and 3.7 is
// taken from etcd's source code.
//
// Source: etcdctl/ctlv3 and etcdutl/etcdutl at v3.4.23, v3.5.30, v3.6.14 and v3.7.1.

import { assert } from '../../base/assert.ts'
import { ETCD_VERSIONS, type EtcdVersion } from '../../base/version.ts'

/**
 * The first and last version of each simulated etcdctl command and flag that not all versions have.
 * A flag follows the name of its command.
 */
const VERSION_RANGES: ReadonlyMap<string, readonly [first: EtcdVersion, last?: EtcdVersion]> =
  new Map([
    ['auth status', ['3.5']],
    ['del --range', ['3.5']],
    ['downgrade', ['3.6']],
    ['get --count-only', ['3.5']],
    ['get --max-create-rev', ['3.6']],
    ['get --max-mod-rev', ['3.6']],
    ['get --min-create-rev', ['3.6']],
    ['get --min-mod-rev', ['3.6']],
    ['member list --consistency', ['3.6']],
    ['snapshot restore', ['3.4', '3.5']],
    ['snapshot restore --bump-revision', ['3.5', '3.5']],
    ['snapshot restore --mark-compacted', ['3.5', '3.5']],
    ['snapshot status', ['3.4', '3.5']],
  ])

/** Returns true if a version of etcdctl has a command, or a flag such as `del --range`. */
export function isAvailable(name: string, version: EtcdVersion): boolean {
  const [first = version, last = version] = VERSION_RANGES.get(name) ?? []
  const index = ETCD_VERSIONS.indexOf(version)
  return ETCD_VERSIONS.indexOf(first) <= index && index <= ETCD_VERSIONS.indexOf(last)
}

/** How one release of etcdctl and etcdutl behaves. */
interface EtcdctlProfile {
  /** Whether an unknown command or flag is reported twice. */
  readonly repeatsUsageErrors: boolean
  /** Whether `endpoint health` fails under an alarm. */
  readonly checksAlarms: boolean
  readonly healthyStream: 'out' | 'errors'
  /** Whether a request that a learner has refused is sent to the next endpoint. */
  readonly skipsLearners: boolean
  /** What `del KEY END` does without `--range`. */
  readonly rangeDeletion: 'silent' | 'warns' | 'waits'
  /** Whether `lock` exits with the code of its command, instead of 1. */
  readonly passesExitCode: boolean
  /** The error of a `lock` whose session expired while it waited. */
  readonly lostLockError: string
  /** The gRPC library's message for a connection that closes during a call. Measured. */
  readonly closedConnectionError: string
  /** Whether `txn` cuts an argument in single quotes short (etcd PR 21403). */
  readonly cutsSingleQuotes: boolean
  /** Whether a peer URL may be the path of a Unix socket. */
  readonly acceptsSocketPaths: boolean
  readonly restoresIntoEmptyDirectory: boolean
  /** Whether `etcdutl snapshot restore` needs `--data-dir`. */
  readonly requiresRestoreDirectory: boolean
  /** Whether `etcdctl snapshot restore` and `status` point to etcdutl. */
  readonly deprecatesOfflineCommands: boolean
  /**
   * Whether the output has the additions of 3.6: more columns in `endpoint status` and `hashkv`,
   * the duration of `defrag`, the permissions of root, and the learner in `member add`.
   */
  readonly hasDetailedOutput: boolean
}

const V3_4: EtcdctlProfile = {
  repeatsUsageErrors: true,
  checksAlarms: false,
  healthyStream: 'errors',
  skipsLearners: false,
  rangeDeletion: 'silent',
  passesExitCode: false,
  lostLockError: 'lock lost on init',
  closedConnectionError: 'transport is closing',
  cutsSingleQuotes: true,
  acceptsSocketPaths: false,
  restoresIntoEmptyDirectory: false,
  requiresRestoreDirectory: false,
  deprecatesOfflineCommands: false,
  hasDetailedOutput: false,
}

const V3_5: EtcdctlProfile = {
  ...V3_4,
  checksAlarms: true,
  healthyStream: 'out',
  skipsLearners: true,
  rangeDeletion: 'warns',
  passesExitCode: true,
  lostLockError: 'mutex: session is expired',
  closedConnectionError: 'error reading from server: EOF',
  cutsSingleQuotes: false,
  acceptsSocketPaths: true,
  restoresIntoEmptyDirectory: true,
  requiresRestoreDirectory: true,
  deprecatesOfflineCommands: true,
}

const V3_6: EtcdctlProfile = {
  ...V3_5,
  repeatsUsageErrors: false,
  rangeDeletion: 'waits',
  requiresRestoreDirectory: false,
  hasDetailedOutput: true,
}

const PROFILES = { '3.4': V3_4, '3.5': V3_5, '3.6': V3_6, '3.7': V3_6 }

export function etcdctlProfileOf({
  etcdVersion,
}: {
  readonly etcdVersion: EtcdVersion
}): EtcdctlProfile {
  assert(etcdVersion !== '0.4', 'only etcd 3.x has etcdctl for the v3 API')
  return PROFILES[etcdVersion]
}
