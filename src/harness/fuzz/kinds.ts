// Chooses the kind of a fuzz run.

import { throwIssue } from '../../base/errors.ts'
import type { Random } from '../../base/random.ts'
import { capabilitiesOf, type EtcdVersion, hasV3Api, V3_VERSIONS } from '../../base/version.ts'
import { FUZZ_KINDS, type FuzzKind, type FuzzOptions } from '../scenario/fuzz-options.ts'

type Shares = readonly (readonly [weight: number, kind: FuzzKind])[]

/** The default weight of each kind of run. A `branches` run costs several times as much CPU. */
const V3_SHARES: Shares = [
  [110, 'bootstrap'],
  [55, 'traffic'],
  [35, 'membership'],
  [20, 'branches'],
  [8, 'upgrade'],
  [18, 'single-fault'],
  [10, 'no-faults'],
]

const V04_SHARES: Shares = [
  [25, 'bootstrap'],
  [25, 'traffic'],
  [2, 'no-faults'],
]

/** Returns the version from which a cluster is upgraded to `version`, if it can be. */
export const previousVersionOf = (version: EtcdVersion): EtcdVersion | undefined =>
  V3_VERSIONS[V3_VERSIONS.indexOf(version) - 1]

function isAvailable(kind: FuzzKind, version: EtcdVersion): boolean {
  if (kind === 'upgrade') return previousVersionOf(version) !== undefined
  if (kind.startsWith('v2')) return capabilitiesOf(version).hasV2Api
  return hasV3Api(version) || V04_SHARES.some(([, shared]) => shared === kind)
}

/** @throws {SimError} FUZZ_KIND_UNAVAILABLE. */
export function drawKind(random: Random, { etcdVersion, kinds = [] }: FuzzOptions): FuzzKind {
  const available = FUZZ_KINDS.filter((kind) => isAvailable(kind, etcdVersion))
  const missing = kinds.find((kind) => !available.includes(kind))
  if (missing !== undefined) {
    throwIssue({
      code: 'FUZZ_KIND_UNAVAILABLE',
      message: `There are no fuzz runs of the kind "${missing}" for etcd ${etcdVersion}.`,
      hint: `Choose another version, or one of these kinds: ${available.join(', ')}.`,
    })
  }
  if (kinds.length > 0) return random.pick(available.filter((kind) => kinds.includes(kind)))
  const shares = hasV3Api(etcdVersion) ? V3_SHARES : V04_SHARES
  return random.weighted(shares.filter(([, kind]) => available.includes(kind)))
}
