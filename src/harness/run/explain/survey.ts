// Finds keys that are on some disk but not in the running cluster, for the health check.
//
// A data directory that no process is using is read by starting etcd on it, on an isolated fork, as
// an operator would with a copy. So the survey knows nothing about file formats.

import type { EtcdStart, RunFacts } from '../../../analysis/diagnosis/facts/facts.ts'
import { launchOf } from '../../../analysis/diagnosis/facts/intended.ts'
import { runningEtcdOn } from '../../../analysis/diagnosis/facts/members.ts'
import { ms, seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { KeyRevision, MemberView, StoredState } from '../../../sim/host/member-view.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type { StoredFileName } from '../../../world/view.ts'
import type { Simulation } from '../simulation.ts'

/** A key with the value that a client last wrote. */
interface StoredKey {
  readonly api: 'v2' | 'v3'
  readonly key: string
  readonly value: string
}

/** The contents of a data directory. */
interface DataDir {
  readonly machine: string
  readonly path: string
  readonly clusterId: string
  readonly appliedIndex: number
  /** The state stored in the data directory, or null for etcd 0.4. */
  readonly state: StoredState | null
  readonly history: readonly KeyRevision[]
  /** The keys in the directory, except for those that expire. */
  readonly keys: readonly StoredKey[]
}

interface Survey {
  readonly dirs: readonly DataDir[]
  /** The latest value of each key that some directory holds and that was not deleted later. */
  readonly keys: readonly StoredKey[]
}

export const holds = ({ keys }: Pick<DataDir, 'keys'>, { api, key, value }: StoredKey): boolean =>
  keys.some((other) => other.key === key && other.value === value && other.api === api)

const WAL = '/member/wal'
const LOG_04 = '/log'
const DATABASE = '/member/snap/db'

/** Reads every data directory on every machine. Does not change the simulation. */
export function surveyDisks(simulation: Simulation, facts: RunFacts): Survey {
  const inUse = simulation.members().flatMap(({ machine, view }) => {
    const path = runningEtcdOn(facts, machine)?.config.dataDir
    // Without a leader, a restarted member has not applied the end of its log.
    const isCurrent = view.clusterId !== null && view.leader !== ''
    return path === undefined || !isCurrent ? [] : [toDataDir(facts, view, { machine, path })]
  })
  const log = hasV3Api(facts.etcdVersion) ? WAL : LOG_04
  const idle = simulation
    .files()
    .filter(({ path }) => path.endsWith(log))
    .map((file) => ({ ...file, path: file.path.slice(0, -log.length) }))
    .filter(
      (dir) => !inUse.some(({ machine, path }) => machine === dir.machine && path === dir.path),
    )
  const dirs = [...inUse, ...(idle.length === 0 ? [] : readIdleDirs(simulation, facts, idle))]
  return { dirs, keys: findSurvivingKeys(facts, dirs) }
}

const READER = 'survey'

/** Returns a fork in which no etcd runs and no machine can reach another. */
function isolate(simulation: Simulation): Simulation {
  const fork = simulation.fork()
  const names = fork.machines().map(({ name }) => name)
  if (names.length > 1) fork.applyAction({ kind: 'partition', groups: names.map((name) => [name]) })
  for (const { name: machine, programs } of fork.machines()) {
    fork.applyAction({ kind: 'resume', machine })
    for (const program of programs.filter(isEtcd))
      fork.applyAction({ kind: 'kill', machine, program, signal: 'SIGKILL' })
  }
  return fork
}

/**
 * Starts etcd on a data directory, and returns the state of that etcd once it has replayed its log.
 */
function replay(fork: Simulation, facts: RunFacts, { machine, program, path }: StoredFileName) {
  const own = () => fork.machines().find(({ name }) => name === machine)
  fork.applyAction({ kind: 'boot', machine })
  pollUntil(fork, () => own()?.power === 'on', seconds(60))
  const kill = { kind: 'kill', machine, program, signal: 'SIGKILL' } as const
  // A unit starts its own etcd during the boot.
  if (facts.down.has(machine) && !facts.userData.has(machine) && facts.services.has(machine))
    pollUntil(fork, () => own()?.programs.includes(program) === true, seconds(5))
  fork.applyAction(kill)
  const args = [`--name=${READER}`, `--data-dir=${path}`]
  fork.applyAction({ ...launchOf(facts, machine), kind: 'start', machine, program, env: {}, args })
  const read = () =>
    fork.members().find(({ view }) => view.name === READER && view.storedState !== undefined)?.view
  const isReplayed = () => (read()?.appliedIndex ?? -1) >= (read()?.commitIndex ?? 0)
  fork.runUntil(fork.now + POLL_US)
  pollUntil(fork, () => isReplayed() || own()?.programs.includes(program) !== true, seconds(3))
  const view = read()
  const dir = view && toDataDir(facts, view, { machine, path })
  fork.applyAction(kill)
  return dir
}

/** Reads a database or snapshot file by restoring it. */
function restore(fork: Simulation, facts: RunFacts, machine: string, file: string) {
  const path = `${READER}-${fork.trace.length}`
  const args = ['snapshot', 'restore', file, '--skip-hash-check', `--data-dir=${path}`]
  const call = { id: 'health:survey', from: machine, input: '', endpoints: [], limitUs: null }
  const isRestored = () => fork.files().some((other) => other.path === `${path}${WAL}`)
  fork.applyAction({ kind: 'etcdctl', tool: 'etcdutl', ...call, args })
  if (!pollUntil(fork, isRestored, ms(300))) return undefined
  return replay(fork, facts, { machine, program: 'etcd', path })
}

function readIdleDirs(
  simulation: Simulation,
  facts: RunFacts,
  places: readonly StoredFileName[],
): readonly DataDir[] {
  if (!hasV3Api(facts.etcdVersion)) return places.map((place) => inferDir04(facts, place))
  const fork = isolate(simulation)
  return places.flatMap((place): readonly DataDir[] => {
    const { machine, path } = place
    const log = replay(fork, facts, place)
    // Also read the database file, which can be ahead of the log's commit index, and stays readable
    // if the log is damaged.
    const database = restore(fork, facts, machine, `${path}${DATABASE}`)
    if (database?.state == null) return log === undefined ? [] : [log]
    if (log?.state == null) {
      const last = facts.starts.findLast(
        (start) => start.machine === machine && start.clusterId !== '',
      )
      return [{ ...database, path, clusterId: last?.clusterId ?? '' }]
    }
    if (database.state.revision <= log.state.revision) return [log]
    const keys = [...database.keys, ...log.keys.filter(({ api }) => api === 'v2')]
    return [{ ...log, state: database.state, keys, history: database.history }]
  })
}

/**
 * etcd 0.4 applies the end of its log only once it has a leader, so its directory cannot be read in
 * isolation. The directory is assumed to hold every key that was written while that etcd was
 * serving.
 */
function inferDir04(facts: RunFacts, { machine, path }: StoredFileName): DataDir {
  const lostAt = facts.lostDisks.findLast((disk) => disk.machine === machine)?.at ?? 0
  const starts = facts.starts.filter(
    (start) => start.machine === machine && start.config.dataDir === path && start.at >= lostAt,
  )
  const keys = listLastingV2Keys(facts).filter(({ key, value }) => {
    const at = facts.v2WriteTimes.get(key) ?? 0
    const wasServing = ({ servingSince, exit }: EtcdStart): boolean =>
      servingSince !== null && servingSince <= at && (exit === null || exit.at >= at)
    return value !== '' && starts.some(wasServing)
  })
  const clusterId = starts.at(-1)?.clusterId ?? ''
  return {
    machine,
    path,
    clusterId,
    appliedIndex: 0,
    state: null,
    history: [],
    keys,
  }
}

/** The v2 store has no history, so only the last acknowledged value of a key counts. */
const listLastingV2Keys = ({ writtenKeys, expiringKeys }: RunFacts): readonly StoredKey[] =>
  [...writtenKeys].flatMap(([name, value]): readonly StoredKey[] => {
    const key = name.slice('v2 '.length)
    return name.startsWith('v2 ') && !expiringKeys.has(key) ? [{ api: 'v2', key, value }] : []
  })

const POLL_US = ms(100)
/** A healthy cluster handles a few hundred events per second. */
const MAX_EVENTS_PER_POLL = 5_000

/** Runs a simulation until a condition holds. Returns false after a timeout or too many events. */
export function pollUntil(
  simulation: Simulation,
  isDone: () => boolean,
  timeoutUs: number,
): boolean {
  const deadline = simulation.now + timeoutUs
  while (!isDone()) {
    if (simulation.now >= deadline) return false
    const end = simulation.runUntil(simulation.now + POLL_US, { maxEvents: MAX_EVENTS_PER_POLL })
    if (end.kind === 'max-events') return false
  }
  return true
}

function toDataDir(
  facts: RunFacts,
  view: MemberView,
  place: Pick<DataDir, 'machine' | 'path'>,
): DataDir {
  const state = view.storedState?.() ?? null
  const v3 = (state?.keys ?? [])
    .filter(({ isLeased, key }) => !isLeased && key !== PROBE_KEY)
    .map(({ key, value }): StoredKey => ({ api: 'v3', key, value }))
  const v2 = listLastingV2Keys(facts).filter(({ key, value }) => view.getV2(key) === value)
  const { appliedIndex, clusterId } = view
  const history = view.changes?.() ?? []
  return {
    ...place,
    clusterId: clusterId ?? '',
    appliedIndex,
    state,
    history,
    keys: [...v3, ...v2],
  }
}

/** The key that health checks write. */
export const PROBE_KEY = '/etcdsim-probe'

/**
 * Returns true if `other` once had `dir`'s version of the key and has since overwritten or deleted
 * it.
 */
function hasSuperseded(other: DataDir, dir: DataDir, stored: StoredKey): boolean {
  if (stored.api === 'v2' || holds(other, stored)) return false
  const { key, value } = stored
  const revision = dir.state?.keys.find((own) => own.key === key)?.revision ?? 0
  return (
    (other.clusterId === dir.clusterId && (other.state?.compactedRevision ?? 0) >= revision) ||
    other.history.some((old) => old.revision === revision && old.key === key && old.value === value)
  )
}

/**
 * Returns the latest value of each key on the disks that was not deleted later. If diverged
 * histories disagree about a key, the value that was acknowledged last wins.
 */
function findSurvivingKeys(
  { writtenKeys }: RunFacts,
  dirs: readonly DataDir[],
): readonly StoredKey[] {
  const surviving = new Map<string, StoredKey>()
  for (const dir of dirs.toSorted((a, b) => b.appliedIndex - a.appliedIndex)) {
    for (const stored of dir.keys) {
      const name = `${stored.api} ${stored.key}`
      const known = surviving.get(name)
      const isBetter =
        known === undefined ||
        (known.value !== stored.value && writtenKeys.get(name) === stored.value)
      if (isBetter && !dirs.some((other) => hasSuperseded(other, dir, stored)))
        surviving.set(name, stored)
    }
  }
  return [...surviving.values()]
}

/** Returns the keys that clients cannot read, because they are on no member that has a leader. */
export function findUnreadableKeys(
  simulation: Simulation,
  keys: readonly StoredKey[],
): readonly StoredKey[] {
  const views = simulation.members().filter(({ view }) => view.leader !== '')
  const stores = views.map(({ view }) => ({
    v2: view.getV2,
    v3: new Map(view.storedState?.().keys.map(({ key, value }) => [key, value])),
  }))
  return keys.filter(
    ({ api, key, value }) =>
      !stores.some(({ v2, v3 }) => (api === 'v2' ? v2(key) : v3.get(key)) === value),
  )
}
