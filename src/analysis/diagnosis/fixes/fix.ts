import { type Micros, seconds } from '../../../base/time.ts'
import type { MemberChange } from '../../../etcd/client/member-change.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { Listed, RunFacts, Start, StartStep } from '../facts/facts.ts'
import { addressOf, hostOf, membersOf, ownerOf, portOf, runningOn } from '../facts/members.ts'
import { quorumOf } from '../facts/quorum.ts'

/** One move of a cure, at its time after the first one. */
export interface FixStep {
  readonly afterUs: number
  readonly does: Action
}

/** A remedy as data: it can be tried. */
export type Fix =
  /** On the cluster as it stands. */
  | {
      readonly kind: 'now'
      readonly moves: readonly FixStep[]
      /** How long it may take at most after the last move; a minute when left out. */
      readonly timeoutUs?: Micros
    }
  /** What should have been done before the cause; it is tried a second before it. */
  | { readonly kind: 'earlier'; readonly moves: readonly FixStep[] }
  /** Machines made anew with other settings. */
  | { readonly kind: 'rebuild'; readonly changes: readonly Change[] }

/** One setting in place of another. */
export type Change =
  /** Flags of a machine's starts by hand from a time on; null takes one away. */
  | {
      readonly kind: 'flags'
      readonly machine: string
      readonly from: number
      readonly flags: Flags
    }
  /** One text of the user-data in place of another, wherever it stands; `*`: of every machine. */
  | {
      readonly kind: 'user-data'
      readonly machine: string
      readonly find: string
      readonly put: string
    }
  /** The user-data as they were meant: with the mistakes mended that `validate` finds. */
  | { readonly kind: 'autofix'; readonly machine: string }
  /** A discovery service in a story without one. */
  | { readonly kind: 'service'; readonly url: string; readonly size: number }
  /** Each token wants another number of machines. */
  | { readonly kind: 'token-size'; readonly size: number }

/** By name without dashes; null takes a flag away. */
export type Flags = Readonly<Record<string, string | null>>

/**
 * A start with other flags. Where a variable says the same, it goes: etcd 3.4 refuses a flag beside its
 * variable.
 */
export function withFlags(step: StartStep, flags: Flags): StartStep {
  const env = { ...step.env }
  let args = [...step.args]
  for (const [flag, value] of Object.entries(flags)) {
    const place = args.findIndex((arg) => arg.replace(/^--?/, '').split('=')[0] === flag)
    const next = args[place + 1]
    const isPair = !args[place]?.includes('=') && next !== undefined && !next.startsWith('-')
    if (place >= 0) args = args.toSpliced(place, isPair ? 2 : 1)
    delete env[`ETCD_${flag.toUpperCase().replaceAll('-', '_')}`]
    if (value !== null) args.push(`--${flag}=${value}`)
  }
  return { ...step, env, args }
}

/** A token that nobody has used: 32 digits, as the public service hands them out. */
export const FRESH_TOKEN = 'c0ffee00c0ffee00c0ffee00c0ffee00'

/** Gives these machines another token instead of theirs. */
export const withToken = (
  { starts }: RunFacts,
  machines: readonly string[],
  token = FRESH_TOKEN,
): readonly Change[] =>
  machines.flatMap((machine): readonly Change[] => {
    const url = starts.find((start) => start.machine === machine)?.config.discovery ?? ''
    const old = /([^/]+)\/*$/.exec(url)?.[1]
    if (old === undefined || old === token) return []
    return [
      { kind: 'user-data', machine, find: old, put: token },
      { kind: 'flags', machine, from: 0, flags: { discovery: url.replace(old, token) } },
    ]
  })

/** Moves in a row, each group two seconds after the one before. */
export const inTurn = (
  groups: readonly (readonly Action[])[],
): Extract<Fix, { readonly kind: 'now' }> => ({
  kind: 'now',
  moves: groups.flatMap((some, turn) => some.map((does) => ({ afterUs: turn * seconds(2), does }))),
})

/** Ends an etcd in good order. */
export const stopEtcd = ({ machine, byHand }: Start): Action => ({
  kind: 'kill',
  machine,
  program: byHand?.program ?? 'etcd',
  signal: 'SIGTERM',
})

/** Starts an etcd as it was started last but with other flags; without any by its unit, if it has one. */
export function startAgain(start: Start, flags: Flags = {}): Action {
  const { machine, byHand } = start
  if (byHand !== null) return withFlags(byHand, flags)
  return Object.keys(flags).length === 0
    ? { kind: 'reboot', machine }
    : withFlags(asStep(start), flags)
}

/** What a unit has started, as a step that starts the same by hand. */
function asStep({ machine, config }: Start): StartStep {
  const urls = (places: readonly string[]): string =>
    places.map((place) => `http://${place}`).join(',')
  const args = [
    `--name=${config.name}`,
    `--data-dir=${config.dataDir}`,
    `--listen-peer-urls=${urls(config.peerListen)}`,
    `--listen-client-urls=${urls(config.clientListen)}`,
    `--initial-advertise-peer-urls=${config.peerUrls.join(',')}`,
    `--advertise-client-urls=${config.clientUrls.join(',')}`,
    ...(config.discovery === '' && config.cluster !== ''
      ? [`--initial-cluster=${config.cluster}`]
      : []),
    ...(config.traits.includes('v2-off') ? [] : ['--enable-v2=true']),
  ]
  return { kind: 'start', machine, program: 'etcd', env: {}, args }
}

/** The peer URL under which others find a machine. */
const peerUrlOf = (facts: RunFacts, { machine, config }: Start): string => {
  const [url = ''] = config.peerUrls
  const isOwn = ownerOf(facts, url) === machine
  return isOwn ? url : `http://${addressOf(facts, machine)}:${portOf(url)}`
}

/** Founders made anew as one cluster: with one list, in which each stands as it gives itself out. */
export function foundTogether(
  facts: RunFacts,
  founders: readonly Start[],
): { readonly list: string; readonly fix: Fix } {
  const pairs = new Map(
    founders.flatMap(({ config }) =>
      config.cluster.split(',').map((pair): readonly [string, string] => {
        const [name = '', url = ''] = pair.split('=')
        return [name, url]
      }),
    ),
  )
  for (const start of founders) pairs.set(start.config.name, peerUrlOf(facts, start))
  const list = [...pairs].map((pair) => pair.join('=')).join(',')
  const changes = founders.map((start): Change => {
    const flags = {
      'initial-cluster-token': 'one',
      'initial-cluster': list,
      'initial-advertise-peer-urls': peerUrlOf(facts, start),
    }
    return { kind: 'flags', machine: start.machine, from: 0, flags }
  })
  return { list, fix: { kind: 'rebuild', changes } }
}

/** `name=url` of all members of a cluster with some more, as `member add` prints it. */
export function clusterText(facts: RunFacts, clusterId: string, ...more: readonly Start[]): string {
  const own = more.flatMap(({ config }) => config.peerUrls)
  const pairs = membersOf(facts, clusterId)
    .filter(({ url }) => !own.includes(url))
    .map(({ id, url }) => {
      // Of two with one id, one has the disk of the other.
      const all = facts.starts.filter((start) => start.id === id)
      const owner = all.findLast(({ machine }) => machine === ownerOf(facts, url)) ?? all.at(-1)
      return `${owner?.config.name ?? ownerOf(facts, url) ?? id}=${url}`
    })
  return [...pairs, ...more.map(({ config }) => `${config.name}=${config.peerUrls[0]}`)].join(',')
}

/** A change of the list, asked for on a member that runs, by the API that every etcd 3.4 has. */
export function memberMove(facts: RunFacts, clusterId: string, change: MemberChange): Action {
  const members = membersOf(facts, clusterId)
  const isAsked = (start: Start | undefined): start is Start =>
    start !== undefined &&
    start.machine !== change.member &&
    runningOn(facts, start.machine) === start
  const running = members.map(({ id }) =>
    facts.starts.findLast((start) => start.id === id && start.end === null),
  )
  const asked = running.find(isAsked) ?? running.find((start) => start !== undefined)
  return {
    kind: 'etcdctl',
    id: `cure:${change.kind}-${change.member}`,
    via: asked?.machine ?? facts.starts[0]?.machine ?? '',
    args: wordsOf(members, change),
    input: '',
    endpoints: asked?.config.clientUrls.slice(0, 1) ?? [],
    limitUs: null,
  }
}

/** The same as one types it behind `etcdctl`. */
function wordsOf(members: readonly Listed[], change: MemberChange): readonly string[] {
  const { kind, member } = change
  const urls =
    kind === 'add' || kind === 'update' ? [`--peer-urls=${change.peerUrls.join(',')}`] : []
  if (kind === 'add') return ['member', kind, member, ...urls]
  const listed = members.findLast(({ url }) => change.hosts.includes(hostOf(url)))
  return ['member', kind, listed?.id ?? member, ...urls]
}

/** How a machine that is to join afresh stands on the list now. */
type Standing = 'as-itself' | 'anew' | 'not-at-all'

/** Takes a machine off the list, puts it on again, and starts it with an empty disk as a newcomer. */
export function rejoinEmpty(
  facts: RunFacts,
  clusterId: string,
  start: Start,
  standing: Standing,
  before: readonly Start[] = [],
): Extract<Fix, { readonly kind: 'now' }> {
  const { machine, config } = start
  const { peerUrls } = config
  const hosts = facts.addresses.get(machine) ?? []
  const isOff = facts.down.get(machine)?.how === 'off'
  // Nobody new is taken while one whose disk is lost stands on the list.
  const { present, missing, needed } = quorumOf(facts, clusterId)
  const lost = missing.filter((one) => one.why === 'disk-lost' && one.machine !== machine)
  const striking = present.length < needed || standing === 'anew' ? [] : lost
  const list = clusterText(facts, clusterId, ...before, start)
    .split(',')
    .filter((pair) => !striking.some(({ listed }) => pair.endsWith(`=${listed.url}`)))
  const flags = {
    'initial-cluster-state': 'existing',
    'initial-cluster': list.join(','),
    'force-new-cluster': null,
    discovery: null,
  }
  const remove = memberMove(facts, clusterId, { kind: 'remove', member: machine, hosts })
  const add = memberMove(facts, clusterId, { kind: 'add', member: machine, peerUrls })
  return inTurn([
    ...(runningOn(facts, machine) === undefined ? [] : [[stopEtcd(start)]]),
    [{ kind: 'wipe', machine }, ...(isOff ? [{ kind: 'boot', machine } as const] : [])],
    ...(standing === 'as-itself' ? [[remove]] : []),
    ...striking.map((one) => {
      const own = { member: one.machine ?? one.listed.id, hosts: [hostOf(one.listed.url)] }
      return [memberMove(facts, clusterId, { kind: 'remove', ...own })]
    }),
    ...(standing === 'anew' ? [] : [[add]]),
    [startAgain(start, flags)],
  ])
}

/** Flags by which an etcd is reached from everywhere on a port. */
export const clientFlags = (facts: RunFacts, machine: string, port = '2379'): Flags => ({
  'listen-client-urls': `http://0.0.0.0:${port}`,
  'advertise-client-urls': `http://${addressOf(facts, machine)}:${port}`,
})

export const userDataChange = (machine: string, find: string, put: string): Change => ({
  kind: 'user-data',
  machine,
  find,
  put,
})

/** Rebuilds the machines that the changes concern. */
export const rebuildWith = (...changes: readonly Change[]): Fix => ({ kind: 'rebuild', changes })

/** Heals the network and opens every firewall. */
export const OPEN_FIREWALLS: Fix = inTurn([
  [{ kind: 'heal' }, { kind: 'firewall', from: '*', to: '*', port: null, action: 'open' }],
])
