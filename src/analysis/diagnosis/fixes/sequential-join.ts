import { formatNameList } from '../../../base/text/name-list.ts'
import { seconds } from '../../../base/time.ts'
import type { MemberChange } from '../../../etcd/client/member-change.ts'
import type { Listed, RunFacts, Start } from '../facts/facts.ts'
import { addressOf, hasFormed, hostOf, membersOf, portOf } from '../facts/members.ts'
import { isFound, isHidden } from '../facts/reachability.ts'
import type { Finding } from '../rule.ts'
import {
  clusterText,
  type FixStep,
  foundTogether,
  inTurn,
  memberMove,
  rejoinEmpty,
  startAgain,
  stopEtcd,
} from './fix.ts'

/** Whether a cluster's list has one of the peer URLs that a start gives out. */
export const isListed = (facts: RunFacts, clusterId: string, { config }: Start): boolean =>
  membersOf(facts, clusterId).some(({ url }) => config.peerUrls.includes(url))

/** Moves by which machines join a cluster with empty disks, one after the other; for each its own. */
export function joinInTurn(
  facts: RunFacts,
  clusterId: string,
  starts: readonly Start[],
): readonly (readonly FixStep[])[] {
  let after = 0
  return starts.map((start, place) => {
    const standing = isListed(facts, clusterId, start) ? 'anew' : 'not-at-all'
    const join = rejoinEmpty(facts, clusterId, start, standing, starts.slice(0, place))
    const moves = join.moves.map((move) => ({ ...move, afterUs: move.afterUs + after }))
    // A leader takes no further member until all have been connected for five seconds.
    after = (moves.at(-1)?.afterUs ?? 0) + seconds(7)
    return moves
  })
}

type Update = Extract<MemberChange, { readonly kind: 'update' }>

/** Mends a list where it has another address for one of these, and gives the changes that do so. */
function updatesOf(
  { addresses }: RunFacts,
  list: Map<string, Listed>,
  starts: readonly Start[],
): readonly Update[] {
  return starts.flatMap(({ machine, config: { peerUrls } }): readonly Update[] => {
    const hosts = [...(addresses.get(machine) ?? []), ...peerUrls.map(hostOf)]
    const places = [...list.values()].filter(
      ({ url, removed }) => removed === null && hosts.includes(hostOf(url)),
    )
    const [place] = places
    const [url] = peerUrls
    if (place === undefined || url === undefined) return []
    if (places.some((one) => peerUrls.includes(one.url))) return []
    list.set(place.id, { ...place, url })
    return [{ kind: 'update', member: machine, hosts: [hostOf(place.url)], peerUrls }]
  })
}

/**
 * Founders of clusters of their own join the one that others have formed, which keeps its keys. Where its list has
 * another address for one of them, that place is mended first.
 */
export function joinFormed(
  facts: RunFacts,
  clusterId: string,
  apart: readonly Start[],
): Pick<Finding, 'remedy' | 'fixes'> {
  const list = new Map(facts.lists.get(clusterId))
  const updates = updatesOf(facts, list, apart)
  const corrected = { ...facts, lists: new Map([...facts.lists, [clusterId, list]]) }
  const asking = inTurn(updates.map((change) => [memberMove(facts, clusterId, change)])).moves
  const after = seconds(2 * updates.length)
  const joins = joinInTurn(corrected, clusterId, apart).flat()
  const moves = [...asking, ...joins.map((one) => ({ ...one, afterUs: one.afterUs + after }))]
  const names = formatNameList(apart.map(({ machine }) => machine))
  const [directory, them] =
    apart.length === 1
      ? ['its data directory', 'it']
      : ['their data directories', 'them one by one']
  const places = apart.map(({ config }) => config.dataDir).join(', ')
  const text = [
    ...updates.map(({ member, peerUrls }) => {
      return `"member update" the place of ${member} to ${peerUrls.join(',')}, then`
    }),
    `${updates.length === 0 ? 'Stop' : 'stop'} ${names}, empty ${directory} (${places}), and start ${them} with --initial-cluster-state=existing and --initial-cluster=${clusterText(corrected, clusterId, ...apart)}.`,
  ].join(' ')
  const others = formatNameList(membersServing(facts, clusterId))
  return {
    remedy: `${text} The cluster of ${others} keeps its keys.`,
    fixes: [{ kind: 'now', moves }],
  }
}

const membersServing = ({ starts }: RunFacts, clusterId: string): readonly string[] => [
  ...new Set(
    starts.filter((one) => one.clusterId === clusterId && one.end === null).map((one) => one.machine),
  ),
]

/** One member goes on alone with what it has, and the others join it with empty disks. */
export function beginWithOne(
  facts: RunFacts,
  survivor: Start,
  others: readonly Start[],
): Pick<Finding, 'remedy' | 'fixes'> {
  const { machine, clusterId, id, config } = survivor
  const running = others.filter(({ end }) => end === null)
  const names = formatNameList([survivor, ...running].map((one) => one.machine))
  if (!hasFormed(facts, clusterId)) {
    const { list, fix } = foundTogether(facts, [survivor, ...others])
    return {
      remedy: `The cluster has never had a leader, so nothing is lost: stop ${names}, empty their data directories, and start all with addresses that lead to them: --initial-cluster=${list}.`,
      fixes: [fix],
    }
  }
  const listed = membersOf(facts, clusterId).find((one) => one.id === id)
  const own = addressOf(facts, machine)
  const isMoved = listed !== undefined && !isFound(facts, listed, survivor)
  const port = portOf(config.peerListen[0] ?? '')
  const listen = config.peerListen.every(isHidden)
    ? { 'listen-peer-urls': `http://0.0.0.0:${port}` }
    : {}
  const url = isMoved ? `http://${own}:${port}` : (listed?.url ?? '')
  const place = { at: survivor.at, seq: survivor.seq, id, url, removed: null }
  const alone = { ...facts, lists: new Map([[clusterId, new Map([[id, place]])]]) }
  const hosts = [own, hostOf(listed?.url ?? '')]
  const update: MemberChange = { kind: 'update', member: machine, hosts, peerUrls: [url] }
  const forced = inTurn([
    [...running.map(stopEtcd), stopEtcd(survivor)],
    [startAgain(survivor, { 'force-new-cluster': 'true', ...listen })],
    [],
    ...(isMoved ? [[memberMove(alone, clusterId, update)]] : []),
  ]).moves
  const joins = joinInTurn(alone, clusterId, others).flat()
  const begun = others.length === 0 ? 0 : seconds(10)
  const moved = isMoved ? `, "member update" it to ${url},` : ','
  return {
    remedy: `Stop ${names}, start ${running.length === 0 ? 'it' : machine} once with --force-new-cluster${moved} and then add the others one by one with empty disks.`,
    fixes: [
      {
        kind: 'now',
        moves: [...forced, ...joins.map((one) => ({ ...one, afterUs: one.afterUs + begun }))],
      },
    ],
  }
}
