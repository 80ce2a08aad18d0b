// Sends the same random requests (generate.ts) to one real and one served member (session.ts), and
// shrinks each sequence after which they differ.

import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { isKnownDeparture } from '../../../scripts/docs/departures.ts'
import { capabilitiesOf } from '../../../src/base/version.ts'
import { type ServedCluster, serve } from '../../../src/node.ts'
import { RealMember } from '../real-member.ts'
import type { Release } from '../releases.ts'
import { generateSequence, type Request, type RequestFactory } from './generate.ts'
import { NO_RESPONSE, Session } from './session.ts'

/** How long one member's watchers may lag behind the other's. */
const WATCH_LAG_MS = 3000
/** A difference counts only if this many additional runs have it too. */
const REPEATS = 2

const PEER_URL = 'http://10.10.10.1:2380'

/**
 * Both members get the same peer URL, and therefore the same IDs. The last four flags shorten a
 * run.
 */
const FLAGS = [
  `--initial-advertise-peer-urls=${PEER_URL}`,
  `--initial-cluster=m1=${PEER_URL}`,
  '--initial-cluster-token=requests',
  '--heartbeat-interval=20',
  '--election-timeout=100',
  '--bcrypt-cost=4',
  '--unsafe-no-fsync',
]

/** The members' responses to the last of `requests`. */
export interface Difference {
  readonly requests: readonly Request[]
  readonly real: unknown
  readonly simulated: unknown
}

/** Recognizes the rows of scripts/docs/departures.yaml that the requests can reach, by their ID. */
const DEPARTURES: Readonly<Record<string, (seen: Observation) => boolean>> = {
  'unknown-sort-target': ({ request, realLog }) =>
    /"sortTarget":(5|-1)/.test(request) && realLog.includes('nil pointer dereference'),
  'unknown-alarm-type': ({ request, realLog }) =>
    request.includes('"alarm":3') && realLog.includes('panic: unimplemented alarm activation'),
  'alarm-order': ({ responses, realLog }) =>
    responses.every((text) => text.includes('"reason":"ALARM ')) &&
    ['NOSPACE', 'CORRUPT'].every((type) => realLog.includes(`"alarm":"${type}"`)),
  'alarm-text': ({ request, responses }) =>
    request.includes('Maintenance/Status') &&
    new Set(responses.map((text) => text.replaceAll(' ', ''))).size === 1,
  'empty-range-permission': ({ request, responses }) =>
    hasEmptyRange(request) &&
    responses.filter((text) => text.includes('permission denied')).length === 1,
}

/** A difference, with its last request and both responses as JSON. */
interface Observation {
  readonly request: string
  readonly responses: readonly string[]
  readonly realLog: string
}

function hasEmptyRange(request: string): boolean {
  return [...request.matchAll(/"key":"[^"]*","rangeEnd":"[^"]+"/g)]
    .map(([fields]) => JSON.parse(`{${fields}}`))
    .some(({ key, rangeEnd }) => rangeEnd !== '\0' && rangeEnd <= key)
}

interface SequenceResult {
  /** The number of requests that both members received. */
  readonly count: number
  readonly difference?: Difference
  /** The ID of the known departure that ended the sequence. */
  readonly departure?: string
}

export interface SearchOptions {
  readonly seed: string
  /** The number of requests to compare, without repetitions and shrinking. */
  readonly requests: number
  /** The number of requests after which both members are replaced with new ones. Default: 200. */
  readonly sequenceLength?: number
  /** A loopback address for the real member. */
  readonly ip: string
  /** The bugs to inject into the simulated member. */
  readonly bugs?: readonly string[]
  /** The search ends after this many differences. Default: 5. */
  readonly maxDifferences?: number
}

export interface SearchResult {
  count: number
  /** The differences that repeat, each with the seed of its sequence. */
  readonly differences: (Difference & { readonly seed: string })[]
  readonly unrepeated: Difference[]
  /** How many sequences each known departure ended. */
  readonly departures: Record<string, number>
}

export async function searchRequests(
  release: Release,
  options: SearchOptions,
): Promise<SearchResult> {
  const { ip, bugs = [], maxDifferences = 5, sequenceLength = 200 } = options
  const { hasV2Api } = capabilitiesOf(release.version)
  const served = await serve({
    'etcd-version': release.version,
    cluster: { size: 1, flags: hasV2Api ? [...FLAGS, '--enable-v2=true'] : FLAGS },
    'allow-skipped': ['--unsafe-no-fsync'],
    bugs: [...bugs],
  })
  const run = (sequence: readonly RequestFactory[]) =>
    runSequence(sequence, { release, ip, served })
  const result: SearchResult = { count: 0, differences: [], unrepeated: [], departures: {} }
  try {
    for (let number = 1; result.count < options.requests; number += 1) {
      const seed = `${options.seed}-${number}`
      const sequence = generateSequence(seed, sequenceLength, hasV2Api)
      const { count, difference, departure } = await run(sequence)
      result.count += count
      if (departure !== undefined)
        result.departures[departure] = (result.departures[departure] ?? 0) + 1
      if (difference === undefined) continue
      const shrunk = await shrink(sequence.slice(0, count), run)
      if (shrunk === undefined)
        result.unrepeated.push({ ...difference, requests: difference.requests.slice(-1) })
      else if (result.differences.push({ seed, ...shrunk }) >= maxDifferences) break
    }
  } finally {
    // Closing checks the invariants, which the known bugs of a release violate.
    await served.reset()
    await served.close()
  }
  return result
}

/** Deletes ever smaller runs of requests. Returns undefined if the difference does not repeat. */
async function shrink(
  original: readonly RequestFactory[],
  run: (sequence: readonly RequestFactory[]) => Promise<SequenceResult>,
): Promise<Difference | undefined> {
  let smallest: Difference | undefined
  for (let repeat = 0; repeat < REPEATS; repeat += 1) {
    smallest = (await run(original)).difference
    if (smallest === undefined) return undefined
  }
  let sequence = original
  for (let size = sequence.length - 1; size >= 1; size = Math.floor(size / 2)) {
    for (let end = sequence.length - 1; end > 0; end = Math.min(end - size, sequence.length - 1)) {
      const candidate = [...sequence.slice(0, Math.max(0, end - size)), ...sequence.slice(end)]
      const { count, difference } = await run(candidate)
      if (difference !== undefined) [sequence, smallest] = [candidate.slice(0, count), difference]
    }
  }
  return smallest
}

/** Sends a sequence to two new members, until they differ or one of them exits. */
async function runSequence(
  sequence: readonly RequestFactory[],
  { release, ip, served }: { release: Release; ip: string; served: ServedCluster },
): Promise<SequenceResult> {
  const binary = join(release.directory, 'etcd')
  const { hasV2Api } = capabilitiesOf(release.version)
  const member = new RealMember({ name: 'm1', ip, flags: FLAGS, binary, hasV2Api })
  await Promise.all([member.ready(), served.reset()])
  const sessions = [new Session(member.client), new Session(served.endpoints[0] ?? '')] as const
  if (isKnownDeparture('storage-version-delay', release.version)) {
    for (const session of sessions) session.masked = ['storage', 'storageVersion']
  }
  const requests: Request[] = []
  try {
    await awaitClusterVersion(member)
    for (const createRequest of sequence) {
      const request = createRequest(sessions[0].observed)
      const count = requests.push(request)
      // Reads of the membership count in the v2 statistics. 3.5 makes one when it starts.
      const readsMembers =
        release.version === '3.5' ||
        (request.kind === 'grpc' && request.method.includes('Cluster/'))
      if (readsMembers && isKnownDeparture('v2-read-statistics', release.version)) {
        for (const session of sessions) session.masked = ['getsSuccess', 'getsFail']
      }
      let [real, simulated] = await Promise.all(sessions.map((session) => session.send(request)))
      if (real === NO_RESPONSE && simulated === NO_RESPONSE) break
      if (isDeepStrictEqual(real, simulated)) [real, simulated] = await settleWatchers(sessions)
      if (isDeepStrictEqual(real, simulated)) continue
      await member.stop()
      const seen = {
        request: JSON.stringify(request),
        responses: [real, simulated].map((response) => JSON.stringify(response)),
        realLog: member.process.err,
      }
      const departure = Object.keys(DEPARTURES).find(
        (id) => isKnownDeparture(id, release.version) && DEPARTURES[id]?.(seen),
      )
      return departure ? { count, departure } : { count, difference: { requests, real, simulated } }
    }
    return { count: requests.length }
  } finally {
    for (const session of sessions) session.close()
    await member.stop()
  }
}

/** A new member serves clients before it has set the cluster version, which takes a v2 index. */
async function awaitClusterVersion({ client }: RealMember): Promise<void> {
  const session = new Session(client)
  const request = { kind: 'http', method: 'GET', path: '/version', body: '' } as const
  while (JSON.stringify(await session.send(request)).includes('not_decided')) await sleep(20)
  session.close()
}

/** Waits for the watchers of both members to agree, and returns the responses of those that do not. */
async function settleWatchers([real, simulated]: readonly [Session, Session]): Promise<unknown[]> {
  const deadline = performance.now() + WATCH_LAG_MS
  for (;;) {
    const both = [real.watched(), simulated.watched()]
    const names = both.flatMap(Object.keys)
    const name = names.find((each) => !isDeepStrictEqual(both[0]?.[each], both[1]?.[each]))
    if (name === undefined) {
      real.clearWatched()
      simulated.clearWatched()
      return []
    }
    if (performance.now() > deadline) return both.map((watched) => ({ [name]: watched[name] }))
    await sleep(3)
  }
}
