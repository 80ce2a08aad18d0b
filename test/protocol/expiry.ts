// Helpers for the promises about the TTL of a user's key. etcd has two kinds:
//
//   v2  The key has an expiration time, which the member that gets the write takes from its wall clock.
//       Twice a second, the leader sends its own time through the log (etcd 0.4, 3.4 and 3.5).
//   v3  The key is attached to a lease, whose TTL only the leader counts down. Twice a second, the leader
//       revokes the leases that have expired (etcd 3.4 and later).
//
// A deadline is a value of `Date.now()`, which is virtual in a test's body. Every key has the value `VALUE`.

import type { World } from 'etcdsim/testing'
import * as fc from 'fast-check'

/** A test names one version of etcd, or one of these ranges, from which each run draws one. */
const RANGES: Record<string, string[]> = {
  '3.4 or 3.5': ['3.4', '3.5'],
  '3.4 to 3.7': ['3.4', '3.5', '3.6', '3.7'],
}

export const V2_VERSIONS = ['0.4', '3.4 or 3.5'] as const
export const LEASE_VERSIONS = '3.4 to 3.7'

export const APIS = [
  ['v2', '0.4'],
  ['v2', '3.4 or 3.5'],
  ['v3', LEASE_VERSIONS],
] as const

/** Like `APIS`, with a row for each version. */
export const APIS_BY_VERSION = APIS.flatMap(([api, versions]) =>
  listVersions(versions).map((version) => [api, version] as const),
)

export type Api = 'v2' | 'v3'

export const VALUE = 'up'

const SCAN_INTERVAL_MS = 500
/** The time that a request, or its replication, may take. */
const MARGIN_MS = 150

function listVersions(versions: string) {
  return RANGES[versions] ?? [versions]
}

/** Generates clusters of `min` to `max` members. They serve the v2 API if they have it. */
export function staticClusters(
  versions: string,
  { min = 3, max = 3, flags = [] as string[] } = {},
) {
  return fc
    .tuple(fc.constantFrom(...listVersions(versions)), fc.integer({ min, max }))
    .map(([version, size]) => {
      const enableV2 = version === '3.4' || version === '3.5' ? ['--enable-v2'] : []
      return { 'etcd-version': version, cluster: { size, flags: [...enableV2, ...flags] } }
    })
}

export const singleMembers = (versions: string) => staticClusters(versions, { min: 1, max: 1 })

/** Generates clusters in which a follower that has missed ten entries needs a snapshot. */
export const clustersWithSnapshots = (versions: string) =>
  staticClusters(versions, { flags: ['--snapshot-count=5'] }).map((scenario) => ({
    ...scenario,
    limits: { 'catch-up-entries': 2 },
  }))

export const inSeconds = (seconds: number) => Date.now() + seconds * 1000

export const followersOf = ({ members, leader }: World) =>
  members.filter((machine) => machine !== leader)

/** Writes a key, and returns its deadline. With v3, a TTL gives the key a lease of its own. */
export async function put(world: World, api: Api, key: string, ttl?: number, to = 'leader') {
  await world.apply({ put: { api, key, value: VALUE, to, ...(ttl !== undefined && { ttl }) } })
  return inSeconds(ttl ?? Number.POSITIVE_INFINITY)
}

/** Runs an etcdctl command that must succeed, and returns its output. */
export async function etcdctl(world: World, run: string, to = 'leader') {
  return (await world.apply({ etcdctl: { run, to } })).output
}

/** Grants a lease, and attaches keys to it. */
export async function grant(world: World, ttl: number, keys: readonly string[] = []) {
  const [, id = ''] = (await etcdctl(world, `lease grant ${ttl}`)).split(' ')
  const deadline = inSeconds(ttl)
  for (const key of keys) await etcdctl(world, `put ${key} ${VALUE} --lease=${id}`)
  return { id, deadline }
}

/** Writes enough entries for one of `clustersWithSnapshots` to take a snapshot and to compact its log. */
export async function fillLog(world: World, api: Api) {
  for (let count = 0; count < 10; count++) await put(world, api, '/filler')
  // etcd 0.4 takes a snapshot at most every 3 s.
  await world.advance('3s')
}

/**
 * Lets time pass, and requires that each key is there just before its deadline, and gone after the next
 * scan. A key whose deadline is infinite must outlast the others.
 * @param on The machines whose own copies count.
 */
export async function expectExpiry(
  world: World,
  deadlines: Record<string, number>,
  on = world.members,
) {
  const checks = Object.entries(deadlines).flatMap(([key, deadline]) =>
    Number.isFinite(deadline)
      ? [
          { key, value: VALUE, time: deadline - MARGIN_MS },
          { key, value: null, time: deadline + SCAN_INTERVAL_MS + MARGIN_MS },
        ]
      : [{ key, value: VALUE, time: Number.MAX_VALUE }],
  )
  for (const { key, value, time } of checks.sort((a, b) => a.time - b.time)) {
    if (time > Date.now() && time < Number.MAX_VALUE) await world.advance(`${time - Date.now()}ms`)
    world.assert({ store: { [key]: value }, on })
  }
}
