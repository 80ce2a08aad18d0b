// The flags that the linter accepts for a release of etcd, including releases that are not simulated.

import { hasV3Api, isNewer, parseEtcdVersion, V3_VERSIONS } from '../../base/version.ts'
import {
  ALL_FLAGS,
  describeFlagVersions,
  flagsOfRelease,
} from '../../etcd/server/options/flag-table.ts'
import { DEPRECATED_FLAGS, FLAGS as FLAGS_0_4 } from '../../etcd/v04/options/flag-table.ts'
import type { KnownFlags } from '../../machine/lint/etcd-command.ts'

/**
 * The flags of etcd 2.0 to 3.3 that neither 0.4 nor 3.4 has. Source: etcd v2.3.8,
 * etcdmain/config.go, NewConfig.
 */
const ONLY_IN_2 = ['experimental-auto-compaction-retention', 'experimental-v3demo']

/** Go's flag package accepts these without a definition. */
const HELP = ['h', 'help']

function takesValue(name: string): boolean {
  const kind = ALL_FLAGS.get(name)?.type.kind
  if (kind !== undefined) return kind !== 'switch' && kind !== 'ignored'
  return (FLAGS_0_4.get(name)?.type ?? 'bool') !== 'bool'
}

const ANY_VERSION: KnownFlags = {
  version: null,
  names: [...ALL_FLAGS.keys(), ...ONLY_IN_2, ...FLAGS_0_4.keys(), ...DEPRECATED_FLAGS.keys()],
  takesValue,
  describeVersions: () => undefined,
}

/**
 * Returns the flags of a release such as `v3.5.16`, or those of all versions if it is unknown or
 * older than 3.4. Returns undefined for a minor version that is newer than every simulated one.
 */
export function findKnownFlags(release = ''): KnownFlags | undefined {
  const version = parseEtcdVersion(release)
  if (version === undefined || !hasV3Api(version))
    return V3_VERSIONS.every((known) => isNewer(release, known)) ? undefined : ANY_VERSION
  const names = [...flagsOfRelease(version, release).keys(), ...HELP]
  return {
    version,
    names,
    takesValue,
    describeVersions: (name) =>
      names.includes(name) ? undefined : describeFlagVersions(name, version),
  }
}
