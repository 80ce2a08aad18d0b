import {
  capabilitiesOf,
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  parseEtcdVersion,
  V3_VERSIONS,
} from '../../base/version.ts'
import { ALL_FLAGS, flagsOf } from '../../etcd/server/options/flag-table.ts'
import type { Member } from './deployment.ts'
import { getSetting } from './settings.ts'

export interface VersionChoice {
  readonly version: EtcdVersion
  /**
   * A note on which version was assumed, and why. Null if the files name exactly the release that
   * is simulated.
   */
  readonly assumption: string | null
}

const VERSION_TAG = /^v?(\d+)(?:\.(\d+))?/

/** Chooses the simulated version for a member. `members` are all members of its cluster. */
export function chooseVersion({ imageTag }: Member, members: readonly Member[]): VersionChoice {
  const [, major, minor = '0'] = VERSION_TAG.exec(imageTag ?? '') ?? []
  if (major === undefined) {
    const version = guessVersion(members)
    const reason =
      imageTag === null
        ? 'The files name no etcd version'
        : `The image tag "${imageTag}" names no version`
    return {
      version,
      assumption: `${reason}, so ${capabilitiesOf(version).release} is simulated. Choose another with --etcd-version.`,
    }
  }
  const isNewer = Number(major) > 3 || (major === '3' && Number(minor) > 4)
  const closest = (isNewer ? V3_VERSIONS.at(-1) : V3_VERSIONS[0]) ?? DEFAULT_ETCD_VERSION
  const version = parseEtcdVersion(`${major}.${minor}`) ?? closest
  const { release } = capabilitiesOf(version)
  return {
    version,
    assumption:
      imageTag?.replace(/^v/, '') === release
        ? null
        : `etcd ${imageTag} behaves like ${release}, which is simulated.`,
  }
}

/** Returns the versions that have all the flags that the files use, oldest first. */
function listFittingVersions(members: readonly Member[]): readonly EtcdVersion[] {
  const used = [...ALL_FLAGS.keys()].filter((flag) =>
    members.some((member) => getSetting(member, flag) !== undefined),
  )
  return V3_VERSIONS.filter((version) => used.every((flag) => flagsOf(version).has(flag)))
}

/**
 * Returns the default version if it has all the flags that the files use. Otherwise returns the
 * newest version that has them, or the default if none does.
 */
function guessVersion(members: readonly Member[]): EtcdVersion {
  const fitting = listFittingVersions(members)
  return fitting.includes(DEFAULT_ETCD_VERSION)
    ? DEFAULT_ETCD_VERSION
    : (fitting.at(-1) ?? DEFAULT_ETCD_VERSION)
}

/**
 * Returns the oldest simulated version that has all the flags that the files use. Returns undefined
 * if there is none, or if the files name a version.
 */
export const findOldestPossibleVersion = (members: readonly Member[]): EtcdVersion | undefined =>
  members.some(({ imageTag }) => VERSION_TAG.test(imageTag ?? ''))
    ? undefined
    : listFittingVersions(members)[0]
