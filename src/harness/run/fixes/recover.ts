// Brings the intended members into one cluster without losing data, whatever went wrong.
//
// The source is the data directory that holds the most surviving keys. The procedures of etcd's
// operations guide are then tried from the least to the most drastic, each on its own fork:
//
// 1. `rejoin`: the members that share the source's history regain quorum, and the rest are replaced.
// 2. `restore`: the source's database is restored as a new member, and the rest join it.
// 3. `force`: the source becomes a single member with `--force-new-cluster`, and the rest join it.
//    This comes before `restore` only if there are v2 keys, which the database does not have.
// 4. `bootstrap`, only if no cluster has ever worked: all members start empty with one list.
//
// No procedure deletes anything. A directory that is in the way is moved aside.

import type { RunFacts, StartAction } from '../../../analysis/diagnosis/facts/facts.ts'
import {
  type EtcdFlags,
  flagValue,
  formatInitialCluster,
  parseInitialCluster,
  withFlags,
} from '../../../analysis/diagnosis/facts/flags.ts'
import {
  findIntendedClusters,
  isRetired,
  isStoppedOnPurpose,
} from '../../../analysis/diagnosis/facts/intended.ts'
import {
  addressOf,
  findMachineByUrl,
  hasServed,
  membersOf,
  runningEtcdOn,
} from '../../../analysis/diagnosis/facts/members.ts'
import { hasForgottenLog } from '../../../analysis/diagnosis/facts/rebootstrap.ts'
import { isOneOf } from '../../../analysis/diagnosis/one-of.ts'
import { formatKeys } from '../../../analysis/diagnosis/text.ts'
import { hostOf, isLocalAddress, portOf, schemeOf } from '../../../base/address.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { capabilitiesOf } from '../../../base/version.ts'
import type { StoredMember } from '../../../sim/host/member-view.ts'
import { awaitHealth, localEndpoint } from './health.ts'
import type { Operator } from './operator.ts'
import {
  DATABASE,
  type DataDir,
  findUnreadableKeys,
  holds,
  type StoredKey,
  type Survey,
  surveyDisks,
  WAL,
} from './survey.ts'

/** A machine that is to be a member. */
interface Host {
  readonly machine: string
  readonly name: string
  readonly peerUrl: string
  /** The data directory that its flags select. */
  readonly dataDir: string
}

interface Situation {
  readonly machines: readonly string[]
  readonly dirs: readonly DataDir[]
  readonly keys: readonly StoredKey[]
  readonly source: DataDir
}

/** Recovers every intended cluster that needs it. Returns the fork on which that was done. */
export function recover(operator: Operator): Operator {
  const groups = findIntendedClusters(operator.facts)
  if (groups.length < 2) return recoverCluster(operator, groups[0] ?? [])
  const { problems } = awaitHealth(operator.simulation.fork(), operator.options)
  return groups
    .filter((group) =>
      problems.some(({ kind, machine }) => kind !== 'stopped' && group.includes(machine)),
    )
    .reduce(recoverCluster, operator)
}

function recoverCluster(operator: Operator, group: readonly string[]): Operator {
  if (operator.failure !== null) return operator
  const { facts, simulation } = operator
  const survey = surveyDisks(simulation, facts)
  const dirs = survey.dirs.filter(({ machine }) => group.includes(machine))
  const keys = survey.keys.filter((key) => dirs.some((dir) => holds(dir, key)))
  const source = chooseSource(facts, dirs, keys)
  const machines = group.filter((machine) => isWanted(operator, machine, source))
  // A directory that could not be read may be the only copy of the data.
  const unread = simulation
    .files()
    .find(
      ({ machine, path }) =>
        group.includes(machine) &&
        path.endsWith(WAL) &&
        !dirs.some((dir) => dir.machine === machine && path === `${dir.path}${WAL}`),
    )
  if (source === undefined && unread !== undefined && hasServed(facts, unread.machine))
    operator.fail(`the data directory of ${unread.machine} cannot be read`)
  if (source === undefined) {
    bootstrap(operator, machines)
    return operator
  }

  const situation = { machines, dirs, keys, source }
  const missing = keys.filter((key) => !holds(source, key))
  const attempt = (procedure: (fork: Operator) => void) => {
    const fork = operator.fork()
    procedure(fork)
    const problems =
      fork.failure === null ? awaitHealth(fork.simulation, fork.options).problems : []
    const unwell = machines.filter((own) => problems.some(({ machine }) => machine === own))
    const held = keys.filter((key) => holds(source, key))
    const isDone =
      fork.failure === null &&
      unwell.length === 0 &&
      findUnreadableKeys(fork.simulation, held).length === 0
    return { fork, unwell, isDone }
  }
  if (isOneOf(source.condition, 'damaged', 'snapshot')) {
    restore(operator, situation)
    rewriteKeys(operator, situation, source.machine, missing)
    return operator
  }
  const first = attempt((fork) => rejoin(fork, situation, 'configured', []))
  // `--force-new-cluster` discards log entries that the database may already have applied. Members
  // that join later replay the log, and silently lack those writes. Source: etcd 3.4.23, run.
  const rebuilds = keys.some(({ api }) => api === 'v2') ? [force, restore] : [restore, force]
  const procedures = [
    // Members that looked sound may turn out not to be.
    ...(first.unwell.length > 0 && !first.unwell.includes(source.machine)
      ? [(fork: Operator) => rejoin(fork, situation, 'configured', first.unwell)]
      : []),
    (fork: Operator) => rejoin(fork, situation, 'listed', []),
    ...rebuilds.map((rebuild) => (fork: Operator) => rebuild(fork, situation)),
  ]
  const { fork } = procedures.reduce((last, next) => (last.isDone ? last : attempt(next)), first)
  rewriteKeys(fork, situation, source.machine, missing)
  return fork
}

/** Members that were removed or stopped on purpose stay away, unless the source needs them. */
function isWanted({ facts, simulation }: Operator, machine: string, source?: DataDir): boolean {
  const isMember = (source?.state?.members ?? []).some(({ id, peerUrl }) => {
    const wasHere = facts.starts.some((start) => start.machine === machine && start.id === id)
    return wasHere || findMachineByUrl(facts, peerUrl) === machine
  })
  if (isMember || machine === source?.machine) return true
  const role = simulation.members().find((member) => member.machine === machine)?.view.role
  if (role === 'proxy' || isRetired(facts, machine)) return false
  const isRestore = source === undefined || isOneOf(source.condition, 'damaged', 'snapshot')
  return isRestore || !isStoppedOnPurpose(facts, machine)
}

/** Prefers the most keys, then the oldest cluster, then the longest log, then a running member. */
function chooseSource(
  facts: RunFacts,
  dirs: readonly DataDir[],
  keys: readonly StoredKey[],
): DataDir | undefined {
  const rankOf = (dir: DataDir): readonly number[] => {
    const served = facts.starts.filter(
      ({ clusterId, servingSince }) => clusterId.startsWith(dir.clusterId) && servingSince !== null,
    )
    return [
      keys.filter((key) => holds(dir, key)).length,
      Number(!isSuspect(facts, dir)),
      -(served[0]?.seq ?? Number.MAX_SAFE_INTEGER),
      Number(ownEntry(dir)?.isLearner === false),
      dir.state?.revision ?? 0,
      dir.appliedIndex,
      Number(dir.condition === 'in-use'),
    ]
  }
  const ranked = dirs
    .filter(({ state, keys }) => keys.length > 0 || state?.members.some((own) => own.hasStarted))
    .filter((dir) => dir.condition !== 'damaged' || hasServed(facts, dir.machine))
    .map((dir) => ({ dir, rank: rankOf(dir) }))
  const compare = (a: readonly number[], b: readonly number[]): number =>
    b.map((value, index) => value - (a[index] ?? 0)).find((difference) => difference !== 0) ?? 0
  return ranked.toSorted((a, b) => compare(a.rank, b.rank))[0]?.dir
}

const ownEntry = ({ state }: DataDir): StoredMember | undefined =>
  state?.members.find(({ id }) => id === state.id)

/** Whether a member has forgotten votes and entries that its peers may rely on. */
const isSuspect = (facts: RunFacts, { machine, path, condition }: DataDir): boolean => {
  const last = facts.starts.findLast(
    (start) => start.machine === machine && start.config.dataDir === path,
  )
  return (
    isOneOf(condition, 'damaged', 'snapshot') ||
    facts.alteredDisks.has(machine) ||
    (last !== undefined && hasForgottenLog(facts, last))
  )
}

/** Comes after the stops, so that a member with the wrong data cannot overwrite the right data. */
function repairNetwork(operator: Operator): void {
  const { faults, partitionedLinks } = operator.facts
  const isCut = faults.some(({ action }) =>
    isOneOf(action.kind, 'partition', 'partition-oneway', 'block'),
  )
  if (isCut || partitionedLinks.size > 0) operator.perform({ kind: 'heal-network' })
  const closed = faults.flatMap(({ action }) =>
    action.kind === 'firewall' && action.action !== 'accept' ? [action.port] : [],
  )
  for (const port of new Set(closed)) operator.perform({ kind: 'open-port', port })
}

/** Whether to keep the peer URL that a machine advertises, or the one in the member list. */
type UrlChoice = 'configured' | 'listed'

/** Configures each machine with a unique name and with URLs that are its own. */
function prepareHosts(
  operator: Operator,
  machines: readonly string[],
  listedUrlOf: (machine: string) => string | undefined = () => undefined,
  choice: UrlChoice = 'configured',
): readonly Host[] {
  const { facts } = operator
  const [template] = machines.flatMap((machine) => operator.launchOf(machine) ?? [])
  const names = new Set<string>()
  return machines.flatMap((machine): readonly Host[] => {
    if (operator.launchOf(machine) === undefined && template !== undefined)
      operator.install(copyLaunch(facts, template, machine))
    const launch = operator.launchOf(machine)
    if (launch === undefined) return []
    const configured = flagValue(launch, 'name') ?? 'default'
    const name = names.has(configured) ? machine : configured
    names.add(name)
    if (name !== configured) operator.configure(machine, { name })

    const [advertised = 'http://localhost:2380'] =
      flagValue(launch, 'initial-advertise-peer-urls')?.split(',') ?? []
    const listed = listedUrlOf(machine) ?? ''
    const isOwn = (url: string): boolean =>
      findMachineByUrl(facts, url) === machine || (machines.length === 1 && isLocalAddress(url))
    const peerUrl =
      (choice === 'listed' ? [listed, advertised] : [advertised, listed]).find(isOwn) ??
      advertised.replace(hostOf(advertised), addressOf(facts, machine))
    if (peerUrl !== advertised)
      operator.configure(machine, { 'initial-advertise-peer-urls': peerUrl })
    operator.configure(machine, listenFlags(facts, launch, peerUrl))
    return [{ machine, name, peerUrl, dataDir: flagValue(launch, 'data-dir') ?? `${name}.etcd` }]
  })
}

/** Returns the flags that make etcd listen on its peer URL, if it does not already. */
function listenFlags(facts: RunFacts, launch: StartAction, peerUrl: string): EtcdFlags {
  const urls = (flagValue(launch, 'listen-peer-urls') ?? 'http://localhost:2380').split(',')
  const serves = (url: string): boolean =>
    schemeOf(url) === schemeOf(peerUrl) &&
    portOf(url) === portOf(peerUrl) &&
    (isOneOf(hostOf(url), '0.0.0.0', '[::]') ||
      findMachineByUrl(facts, url) === launch.machine ||
      (isLocalAddress(url) && isLocalAddress(peerUrl)))
  return urls.some(serves)
    ? {}
    : { 'listen-peer-urls': `${schemeOf(peerUrl)}://0.0.0.0:${portOf(peerUrl)}` }
}

/** Adapts another member's command line to a machine that has never run etcd. */
function copyLaunch(facts: RunFacts, template: StartAction, machine: string): StartAction {
  const entries = parseInitialCluster(flagValue(template, 'initial-cluster') ?? '')
  const isOwn = ({ url }: { readonly url: string }) => findMachineByUrl(facts, url) === machine
  const listed = [...facts.memberLists.keys()].flatMap((id) => membersOf(facts, id)).find(isOwn)
  const address = addressOf(facts, machine)
  const peerUrl = listed?.url ?? `http://${address}:2380`
  const clientUrl = `${schemeOf(flagValue(template, 'listen-client-urls') ?? '')}://${address}:2379`
  const flags = {
    name: entries.find(isOwn)?.name ?? machine,
    'data-dir': null,
    'listen-peer-urls': peerUrl.replace(hostOf(peerUrl), address),
    'initial-advertise-peer-urls': peerUrl,
    'listen-client-urls': clientUrl,
    'advertise-client-urls': clientUrl,
  }
  return withFlags({ ...template, machine }, flags)
}

/** Removes the flags that conflict with `--initial-cluster`. */
const STATIC: EtcdFlags = {
  'force-new-cluster': null,
  discovery: null,
  'discovery-srv': null,
  'discovery-token': null,
  'discovery-endpoints': null,
}

function bootstrap(operator: Operator, machines: readonly string[]): void {
  const { facts } = operator

  const launches = machines.flatMap((machine) => operator.launchOf(machine) ?? [])
  const sizes = launches.map((launch) => {
    const entries = parseInitialCluster(flagValue(launch, 'initial-cluster') ?? '')
    return new Set(entries.map(({ name }) => name)).size
  })
  const hasWorked = machines.some((machine) => hasServed(facts, machine))
  if (launches.length === 0 || (!hasWorked && Math.min(...sizes) > machines.length)) {
    operator.fail('not every member has a machine')
    return
  }

  const hosts = prepareHosts(operator, machines)
  const list = formatInitialCluster(hosts.map(({ name, peerUrl }) => ({ name, url: peerUrl })))
  const token = flagValue(launches[0] ?? { env: {}, args: [] }, 'initial-cluster-token') ?? null
  operator.note(
    hasWorked
      ? 'No disk holds the data any more, so bootstrap a new, empty cluster. Only a backup can bring the keys back.'
      : 'The cluster has never worked, so there is no data to lose: bootstrap it again, with the same --initial-cluster on every member.',
  )
  for (const { machine } of hosts) operator.stop(machine)
  repairNetwork(operator)
  for (const { machine, dataDir } of hosts) {
    const launch = operator.launchOf(machine)
    const isJoiner =
      launch !== undefined && flagValue(launch, 'initial-cluster-state') === 'existing'
    operator.configure(machine, {
      ...STATIC,
      'initial-cluster': list,
      'initial-cluster-token': token,
      ...(isJoiner ? { 'initial-cluster-state': 'new' } : {}),
    })
    operator.setAside(machine, dataDir)
    operator.restart(machine)
  }
}

/** Returns the directory with which a machine can resume its place in the source's cluster. */
function findSoundDir(facts: RunFacts, { dirs, source }: Situation, machine: string) {
  if (machine === source.machine) return source
  const lists = (dir: DataDir, other: DataDir): boolean =>
    dir.state?.members.some(({ id }) => id === other.state?.id) === true
  return dirs
    .filter((dir) => dir.machine === machine && dir.clusterId === source.clusterId)
    .filter((dir) => dir.state?.id !== source.state?.id && lists(source, dir) && lists(dir, source))
    .filter((dir) => isOneOf(dir.condition, 'in-use', 'idle'))
    .filter((dir) => isSuspect(facts, source) || !isSuspect(facts, dir))
    .toSorted((a, b) => b.appliedIndex - a.appliedIndex)[0]
}

function rejoin(
  operator: Operator,
  situation: Situation,
  choice: UrlChoice,
  excluded: readonly string[],
): void {
  const { facts } = operator
  const { machines, source } = situation
  const listed = source.state?.members ?? []
  const soundDirOf = (machine: string) =>
    excluded.includes(machine) ? undefined : findSoundDir(facts, situation, machine)
  const entryOf = (machine: string) =>
    listed.find(({ id }) => id === soundDirOf(machine)?.state?.id)
  const unstarted = (machine: string) =>
    listed.find((own) => !own.hasStarted && findMachineByUrl(facts, own.peerUrl) === machine)
  const listedUrlOf = (machine: string) => (entryOf(machine) ?? unstarted(machine))?.peerUrl
  const hosts = prepareHosts(operator, machines, listedUrlOf, choice)
  const keepers = hosts.filter(({ machine }) => entryOf(machine) !== undefined)
  const others = hosts.filter((host) => !keepers.includes(host))
  const awaited = others.filter(({ machine, peerUrl }) => unstarted(machine)?.peerUrl === peerUrl)

  // Two members can talk if either can dial the other, so one may have a wrong URL.
  const voters = [...keepers, ...awaited].filter(
    ({ machine }) => (entryOf(machine) ?? unstarted(machine))?.isLearner === false,
  )
  const reachable = voters.filter(({ machine, peerUrl }) => listedUrlOf(machine) === peerUrl)
  const needed = Math.floor(listed.filter(({ isLearner }) => !isLearner).length / 2) + 1
  const anchor = reachable.find((host) => keepers.includes(host)) ?? voters[0]
  if (anchor === undefined || voters.length < needed || (reachable.length === 0 && needed > 1)) {
    operator.fail('too few members are left for a quorum')
    return
  }

  explainSource(operator, situation, keepers)
  if (choice === 'listed')
    operator.note(
      'Go back to the peer URLs in the member list. To change one, run "member update" first.',
    )
  const done = operator.steps.length
  const kept = new Set([...keepers, ...awaited].map(({ machine }) => listedUrlOf(machine)))
  const misplaced = keepers.filter(
    ({ machine }) =>
      isOneOf(
        runningEtcdOn(facts, machine)?.config.dataDir,
        undefined,
        soundDirOf(machine)?.path,
      ) === false,
  )
  for (const { machine } of [...others, ...misplaced]) operator.stop(machine)
  repairNetwork(operator)
  for (const host of keepers) resume(operator, host, soundDirOf(host.machine))
  const entries = () =>
    listed.map(({ name, peerUrl: url, id }) => ({
      name: hosts.find(({ machine }) => listedUrlOf(machine) === url)?.name ?? (name || id),
      url,
    }))
  for (const host of awaited)
    startJoiner(
      operator,
      host,
      formatInitialCluster(entries().toSorted((a, b) => (a.name < b.name ? -1 : 1))),
    )
  const via = anchor.machine
  const isTouched = (machine: string): boolean =>
    operator.steps
      .slice(done)
      .some((step) => 'machine' in step && step.machine === machine && step.kind !== 'await')
  const hasLeader = operator.simulation
    .members()
    .some(({ machine, view }) => machine === via && view.leader !== '')
  if (!hasLeader || keepers.some(({ machine }) => isTouched(machine))) operator.await(via)
  for (const { machine, peerUrl } of keepers) {
    const old = listedUrlOf(machine) ?? peerUrl
    if (old !== peerUrl) operator.changeMember('update', old, { to: peerUrl, via })
  }
  for (const { peerUrl } of listed) {
    if (kept.has(peerUrl)) continue
    if (findMachineByUrl(facts, peerUrl) === undefined)
      operator.note(`Remove the member at ${peerUrl}, an address that no machine has.`)
    operator.changeMember('remove', peerUrl, { via })
  }
  for (const { machine, peerUrl } of [...keepers, ...awaited]) {
    const isLearner = (entryOf(machine) ?? unstarted(machine))?.isLearner === true
    if (isLearner) operator.changeMember('promote', peerUrl, { via })
    if (machine !== via && isTouched(machine)) operator.await(machine)
  }
  const joiners = others.filter((host) => !awaited.includes(host))
  joinInTurn(operator, via, [...keepers, ...awaited], joiners)
  if (others.length > 0) operator.note(`${formatJoin(others)}.`)
}

/** Runs a member on the given directory, restarting it only if something has to change. */
function resume(operator: Operator, { machine, dataDir }: Host, dir: DataDir | undefined): void {
  const path = dir?.path ?? dataDir
  operator.configure(machine, {
    'force-new-cluster': null,
    ...(path === dataDir ? {} : { 'data-dir': path }),
  })
  operator.bringBack(machine)
}

/** Source: etcd issue 14009; etcd 3.4.23 and 3.5.16, run. The simulation does not reproduce it. */
const FORCE_WARNING =
  'On some releases, such as 3.4.23 and 3.5.16, members that join afterwards can silently lack the last writes: compare the output of "etcdctl endpoint hashkv --cluster".'

function force(operator: Operator, situation: Situation): void {
  const { machines, source } = situation
  const old = ownEntry(source)?.peerUrl
  const via = source.machine
  const hosts = prepareHosts(operator, machines, (machine) => (machine === via ? old : undefined))
  const survivor = hosts.find(({ machine }) => machine === via)
  if (survivor === undefined) {
    operator.fail(`it is not known how to start ${via}`)
    return
  }
  const others = hosts.filter((host) => host !== survivor)
  explainSource(operator, situation, [survivor])
  operator.note(
    `Quorum cannot be regained, so start ${via} once with --force-new-cluster.${others.length === 0 ? '' : ` ${formatJoin(others)}.`}`,
  )
  if (others.length > 0) operator.note(FORCE_WARNING)
  for (const { machine } of [...others, survivor]) operator.stop(machine)
  repairNetwork(operator)
  operator.setAside(via, source.path, { kind: 'copy-dir' })
  const dataDir = source.path === survivor.dataDir ? {} : { 'data-dir': source.path }
  operator.configure(via, { ...dataDir, 'force-new-cluster': 'true' })
  operator.restart(via)
  operator.await(via)
  if (old !== undefined && old !== survivor.peerUrl)
    operator.changeMember('update', old, { to: survivor.peerUrl, via })
  operator.configure(via, { 'force-new-cluster': null })
  operator.restart(via)
  operator.await(via)
  joinInTurn(operator, via, [survivor], others)
}

function restore(operator: Operator, situation: Situation): void {
  const { machines, source } = situation
  const hosts = prepareHosts(operator, machines)
  const first = hosts.find(({ machine }) => machine === source.machine)
  if (first === undefined) {
    operator.fail(`it is not known how to start ${source.machine}`)
    return
  }
  const { machine, name, peerUrl, dataDir } = first
  const others = hosts.filter((host) => host !== first)
  const isSnapshot = source.condition === 'snapshot'
  if (isSnapshot) {
    operator.note(
      `No disk has any keys left, so restore the snapshot ${source.path}. Later writes are lost.`,
    )
  } else if (source.condition === 'damaged') {
    operator.note(
      `The data directory of ${machine} is the ${others.length === 0 ? 'only' : 'best'} copy of the data, so keep it, and restore its database as a snapshot.`,
    )
  } else {
    explainSource(operator, situation, [first])
    operator.note(
      `Quorum cannot be regained, so restore the database of ${machine} as a new cluster.`,
    )
  }
  if (others.length > 0) operator.note(`${formatJoin(others)}.`)
  for (const host of [...others, first]) operator.stop(host.machine)
  repairNetwork(operator)
  const moved = operator.setAside(machine, dataDir, { mustBeEmpty: true })
  const file = isSnapshot
    ? [source.path]
    : [`${source.path === dataDir ? moved : source.path}${DATABASE}`, '--skip-hash-check']
  const args = [
    'snapshot',
    'restore',
    ...file,
    `--name=${name}`,
    `--data-dir=${dataDir}`,
    `--initial-cluster=${name}=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    '--initial-cluster-token=restored',
  ]
  const tool = capabilitiesOf(operator.scenario.etcdVersion).hasEtcdutl ? 'etcdutl' : 'etcdctl'
  operator.perform({ kind: 'restore', machine, tool, args })
  operator.configure(machine, { 'force-new-cluster': null })
  operator.restart(machine)
  operator.await(machine)
  joinInTurn(operator, machine, [first], others)
}

function joinInTurn(
  operator: Operator,
  via: string,
  members: readonly Host[],
  joiners: readonly Host[],
): void {
  for (const [index, host] of joiners.entries()) {
    const all = [...members, ...joiners.slice(0, index + 1)]
    // Older members may count the newest as inactive, after a dial from before its start timed out.
    operator.addMember(host.name, host.peerUrl, joiners[index - 1]?.machine ?? via)
    startJoiner(
      operator,
      host,
      formatInitialCluster(all.map(({ name, peerUrl: url }) => ({ name, url }))),
    )
    operator.await(host.machine)
  }
}

function startJoiner(operator: Operator, { machine, dataDir }: Host, list: string): void {
  operator.configure(machine, {
    ...STATIC,
    'initial-cluster': list,
    'initial-cluster-state': 'existing',
  })
  operator.setAside(machine, dataDir)
  operator.restart(machine)
}

const formatJoin = (hosts: readonly Host[]): string =>
  `Let ${formatNameList(hosts.map(({ machine }) => machine))} join ${hosts.length > 1 ? 'in turn, each ' : ''}with an empty data directory and --initial-cluster-state=existing`

/** Says whose data is kept, and how to make that choice on real machines. */
function explainSource(
  operator: Operator,
  { dirs, keys, source }: Situation,
  keepers: readonly Host[],
): void {
  const isKept = ({ machine, clusterId }: DataDir) =>
    clusterId === source.clusterId && keepers.some((host) => host.machine === machine)
  const stale = dirs.filter((dir) => !isKept(dir) && keys.some((key) => !holds(dir, key)))
  const names = formatNameList(keepers.map(({ machine }) => machine))
  const missed = keys.filter((key) => holds(source, key) && stale.some((dir) => !holds(dir, key)))
  if (missed.length === 0) {
    operator.note(`Keep the data of ${names}.`)
    return
  }
  const holders = dirs.filter((dir) => missed.every((key) => holds(dir, key)))
  const where = formatNameList([...new Set(holders.map(({ machine }) => machine))])
  // Revisions say nothing about histories that have diverged.
  const isOneHistory =
    stale.some(({ clusterId }) => clusterId === source.clusterId) &&
    keys.every((key) => holds(source, key))
  const howToTell = isOneHistory
    ? ' To find the newest data, compare the revisions that "snapshot status" reports for a copy of member/snap/db from each machine.'
    : ''
  operator.note(
    `Keep the data of ${names}: the only copies of ${formatKeys(missed)} are on ${where}.${howToTell}`,
  )
}

/** Longer lists of keys, and longer values, are not spelled out as commands. */
const MAX_COPIED_KEYS = 10
const MAX_VALUE_LENGTH = 200

/**
 * Clusters cannot be merged, so keys that only another history has are written again, through the
 * member on `via`. Does nothing if they are too many to spell out.
 */
export function rewriteKeys(
  operator: Operator,
  { dirs }: Pick<Survey, 'dirs'>,
  via: string,
  missing: readonly StoredKey[],
): void {
  const { facts } = operator
  const start = runningEtcdOn(facts, via)
  const isPrintable = ({ key, value }: StoredKey): boolean =>
    value.length <= MAX_VALUE_LENGTH && /^(?!-)[ -~]*\n(?!-)[ -~]*$/.test(`${key}\n${value}`)
  if (start === undefined || missing.length === 0) return
  if (missing.length > MAX_COPIED_KEYS || !missing.every(isPrintable)) return
  const holders = dirs.filter((dir) => missing.some((key) => holds(dir, key)))
  operator.note(
    `The old data of ${formatNameList([...new Set(holders.map(({ machine }) => machine))])} has the only copies of ${formatKeys(missing)}, and cannot be merged into this cluster: keep it, and write the keys again.`,
  )
  for (const { api, key, value } of missing) {
    const url = `${localEndpoint(facts, start)}/v2/keys${encodeURI(key)}`
    operator.perform(
      api === 'v3'
        ? {
            kind: 'etcdctl',
            machine: via,
            args: ['put', key, value, ...operator.connectionTo(start)],
          }
        : {
            kind: 'curl',
            machine: via,
            method: 'PUT',
            url,
            body: `value=${encodeURIComponent(value)}`,
          },
    )
  }
}
