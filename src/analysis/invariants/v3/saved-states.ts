// Keeps the model of each state that a member can load later: its database, a snapshot on its disk or
// from its leader, or a restored backup. The members come from the snapshot, and the rest from the database.
// On 3.7 the members of the database replace those of the snapshot.
// A digest only identifies a state. The content always comes from the checker's own model.

import type { SimTime } from '../../../base/time.ts'
import type { ContentId, DatabaseRestored } from '../../../etcd/server/api-event.ts'
import { changeMembers, createV3Model, execute } from '../../models/v3.ts'
import { compact, put } from '../../models/v3-kv.ts'
import { trackAlarms } from './auth.ts'
import { checkPutOnce } from './kv.ts'
import type { DatabaseModel } from './state.ts'
import {
  type ApiEventOf,
  type Context,
  cloneHistory,
  type ExecutedRequest,
  type History,
  type SavedState,
  type Shadow,
  toDecimalId,
  type V3State,
} from './state.ts'

/**
 * The number of states that are retained per data directory and purpose. Several are needed because a
 * power failure can bring back an older snapshot.
 */
const MAX_STATES = { disk: 6, peer: 6, received: 6, commit: 1, backup: 64 } as const

export const createHistory = (model = createV3Model()): History => ({
  model,
  compactions: [],
  tokensRevokedAt: new Map(),
  alarmTypes: new Set(),
})

export const EMPTY_DATABASE_MODEL: DatabaseModel = {
  base: createHistory(),
  executed: undefined,
  lastRequest: { index: 0, term: 0 },
}

type Part = 'snapshot' | 'database'

const formatId = (part: Part, { index, digest }: ContentId): string => `${part} ${index} ${digest}`
const isSameId = (a: ContentId | undefined, b: ContentId | undefined): boolean =>
  a?.index === b?.index && a?.digest === b?.digest

const directoryKey = (machine: string, dataDir: string): string => `${machine} ${dataDir} `
const listKey = ({ machine, settings }: Shadow, purpose: keyof typeof MAX_STATES): string =>
  `${directoryKey(machine, settings.dataDir)}${settings.source.member} ${purpose}`

function retain(
  { state, shadow }: Context,
  purpose: keyof typeof MAX_STATES,
  saved: SavedState,
): void {
  const key = listKey(shadow, purpose)
  const others = (state.savedStates.get(key) ?? []).filter(
    (one) => !isSameId(one.snapshot, saved.snapshot) || !isSameId(one.database, saved.database),
  )
  state.savedStates.set(key, [...others, saved].slice(-MAX_STATES[purpose]))
}

/** Returns the retained states whose list has a key with this prefix. */
const listStates = ({ savedStates }: V3State, prefix = '') =>
  [...savedStates].flatMap(([key, list]) => (key.startsWith(prefix) ? list : []))

export function saveSnapshot(context: Context, event: ApiEventOf<'api.state-saved'>): void {
  const { state, shadow } = context
  const { index, digest, database, isForPeer } = event
  state.savedIds.add(formatId('snapshot', event))
  if (isForPeer) state.savedIds.add(formatId('database', database))
  if (shadow.history === undefined) return
  shadow.base = cloneHistory(shadow.history)
  shadow.executed = undefined
  const { base, executed, lastRequest } = shadow
  const saved = { database, snapshot: { index, digest }, base, executed, lastRequest }
  retain(context, isForPeer ? 'peer' : 'disk', saved)
}

/** Few commits are ever loaded, so the model is not copied, but rebuilt by `replay`. */
export function saveDatabase(context: Context, event: ApiEventOf<'api.database-saved'>): void {
  const { reason, database } = event
  const { history, base, executed, lastRequest } = context.shadow
  if (reason === 'backup') context.state.savedIds.add(formatId('database', database))
  if (history === undefined) return
  const members = copyDatabaseMembers(context)
  retain(context, reason, { database, base, executed, lastRequest, members })
}

function copyDatabaseMembers({ shadow, history, profile }: Context): SavedState['members'] {
  if (!profile.readsVotersFromDatabase) return undefined
  const { applied, storedMembers } = shadow.raft
  const isReplaying = applied < (storedMembers?.index ?? 0)
  return isReplaying ? shadow.databaseMembers : new Map(history.model.members)
}

/**
 * Gives the model the members of the loaded database, once the member has reached their last change.
 * They differ from those of the snapshot and the log if a forced start has abandoned that snapshot.
 */
export function adoptDatabaseMembers(
  { shadow, history }: Pick<Context, 'shadow' | 'history'>,
  index: number,
): void {
  const { databaseMembers, raft } = shadow
  if (databaseMembers === undefined || index < (raft.storedMembers?.index ?? 0)) return
  shadow.databaseMembers = undefined
  history.model.members.clear()
  for (const [id, member] of databaseMembers) history.model.members.set(id, member)
}

/** Checks that a member skips only requests that its database has. etcd compares nothing but the index. */
export function checkSkipped(
  context: Context,
  { index, term, command }: ApiEventOf<'api.skipped'>,
): void {
  const { operation } = command.logged
  if (operation.kind === 'put') checkPutOnce(context, operation.request, index)
  const { lastRequest } = context.shadow
  // A member that has lost its WAL can lead the same term again, with other entries.
  const isNew = term > lastRequest.term || term === context.source.leaderTerm
  if (index <= lastRequest.index && !isNew) return
  const problem = `etcd skipped the request at index ${index}, which its database does not have`
  context.report('kv-matches-model', problem, { skippedIndex: index })
}

/** Retains a snapshot from the leader, which a blocked or stopped member loads much later. */
export function retainReceived(context: Context, index: number): void {
  for (const saved of listStates(context.state))
    if (saved.snapshot?.index === index) retain(context, 'received', saved)
}

/** Retains the states of a machine permanently, because a step has put its files aside. */
export function retainCopied(state: V3State, machine: string, seq: number): void {
  state.savedStates.set(`copy:${seq}`, listStates(state, `${machine} `))
}

/** Derives the model of a restored data directory from that of its source. */
export function restoreDatabase(
  state: V3State,
  machine: string,
  event: DatabaseRestored,
  at: SimTime,
): void {
  const { origin, members, revisionBump } = event
  const snapshot = { index: members.length, digest: event.storeDigest }
  // An interrupted restore leaves the index of the backup.
  const indexes = 'keys' in origin ? [snapshot.index] : [snapshot.index, origin.index]
  const databases = indexes.map((index) => ({ index, digest: event.databaseDigest }))
  const saved =
    'keys' in origin ? EMPTY_DATABASE_MODEL : findState(listStates(state), 'database', origin)
  if (!saved && !('keys' in origin) && !state.savedIds.has(formatId('database', origin))) return
  state.savedIds.add(formatId('snapshot', snapshot))
  for (const database of databases) state.savedIds.add(formatId('database', database))
  if (saved === undefined) return
  const history = createHistory(replay(saved).model)
  const { model } = history
  for (const { key, value } of 'keys' in origin ? origin.keys : [])
    put(model.kv, { ...PLAIN_PUT, key, value }, model.leases)
  model.members.clear()
  for (const { id: member, peerUrls } of members)
    changeMembers(model, { kind: 'add', id: toDecimalId(member), peerUrls, isLearner: false })
  if (revisionBump > 0) {
    model.kv.revision += revisionBump
    compact(model.kv, model.kv.revision)
  }
  if (model.kv.compacted >= 0) history.compactions = [{ revision: model.kv.compacted, at }]
  const directory = directoryKey(machine, event.dataDir)
  for (const key of state.savedStates.keys())
    if (key.startsWith(directory) && key.endsWith(' commit')) state.savedStates.delete(key)
  const restored = databases.map((database) => ({
    ...EMPTY_DATABASE_MODEL,
    base: history,
    snapshot,
    database,
  }))
  state.savedStates.set(`${directory}restore`, restored)
}

const PLAIN_PUT = { lease: '0', prevKv: false, ignoreValue: false, ignoreLease: false } as const

function replay({ base, executed }: DatabaseModel): History {
  const history = cloneHistory(base)
  const requests: ExecutedRequest[] = []
  for (let request = executed; request; request = request.previous) requests.push(request)
  for (const request of requests.reverse()) executeRequest(history, request)
  return history
}

/** Executes a request on the model, and records when it has compacted the store or changed the alarms. */
export function executeRequest(history: History, request: ExecutedRequest) {
  const { operation, minTtlSeconds, profile, at } = request
  const { model } = history
  const result = execute(model, operation, minTtlSeconds, profile)
  if (result !== undefined && 'error' in result) return result
  if (operation.kind === 'compaction')
    history.compactions = [...history.compactions, { revision: model.kv.compacted, at }]
  else if (operation.kind === 'alarm') trackAlarms(history, at)
  return result
}

function findState(
  states: readonly SavedState[],
  part: Part,
  id: ContentId,
): SavedState | undefined {
  if (id.index === 0) return { ...EMPTY_DATABASE_MODEL, database: id }
  return states.find((one) => isSameId(one[part], id))
}

/**
 * Returns the model as it was when the loaded snapshot and database were saved, by this member or
 * another. Returns undefined if one is no longer retained, or was never saved, which is a violation.
 */
export function loadHistory(
  context: Context,
  loaded: ApiEventOf<'api.state-loaded'>,
): History | undefined {
  const { state, shadow } = context
  const restored = `${directoryKey(shadow.machine, loaded.dataDir)}restore`
  const preferred =
    loaded.reason === 'snapshot'
      ? [listKey(shadow, 'received')]
      : [listKey(shadow, 'commit'), restored]
  const states = [...preferred, ''].flatMap((prefix) => listStates(state, prefix))
  const find = (part: Part, id: ContentId) => {
    const saved = findState(states, part, id)
    // The commits of a member without a model are not recorded.
    const mayBeSaved =
      state.savedIds.has(formatId(part, id)) || (part === 'database' && state.hasLostModel)
    const problem = `etcd loaded a ${part} at index ${id.index} that no member has saved`
    if (!saved && !mayBeSaved) context.report('raft-promises-kept', problem, { index: id.index })
    return saved
  }
  const snapshot = find('snapshot', loaded)
  const database = find('database', loaded.database)
  if (snapshot === undefined || database === undefined) {
    state.hasLostModel = true
    return undefined
  }
  if (loaded.index > 0) retain(context, 'disk', snapshot)
  retain(context, 'commit', database)
  shadow.base = database.base
  shadow.executed = database.executed
  shadow.lastRequest = database.lastRequest
  const isPastSnapshot = loaded.index > 0 && loaded.database.index > loaded.index
  shadow.databaseMembers =
    isPastSnapshot && loaded.profile.readsVotersFromDatabase ? database.members : undefined
  const history = replay(database)
  checkContent(context, history, loaded)
  return { ...history, model: { ...history.model, members: new Map(snapshot.base.model.members) } }
}

/** Checks that a loaded database has the keys and leases of its model, even if no client reads them. */
function checkContent(
  context: Context,
  { model }: History,
  { content, database: { index } }: ApiEventOf<'api.state-loaded'>,
): void {
  const expected = [...model.kv.latest.values()].flatMap(({ kv, revision }) => (kv ? revision : []))
  const hasKeys = expected.toSorted().join() === content.modRevisions.toSorted().join()
  if (hasKeys && content.leaseCount === model.leases.size) return
  const problem = `etcd loaded a database at index ${index} with other ${hasKeys ? 'leases' : 'keys'} than were saved`
  context.report('raft-promises-kept', problem, { index })
}
