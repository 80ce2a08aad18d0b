// Keeps the model of each state that a member can load later: a snapshot on its disk or from its
// leader, or a data directory that was restored from a backup or from a member's database file.
// A digest only identifies a state. The content always comes from the checker's own model.

import type { SimTime } from '../../../base/time.ts'
import type { DatabaseRestored } from '../../../etcd/server/api-event.ts'
import { changeMembers, cloneV3Model, createV3Model, execute } from '../../models/v3.ts'
import { compact, put } from '../../models/v3-kv.ts'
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
const MAX_STATES = { disk: 6, peer: 6, received: 6, exit: 2, backup: 64 } as const

export const createHistory = (model = createV3Model()): History => ({
  model,
  compactions: [],
  tokensRevokedAt: new Map(),
  alarmTypes: new Set(),
})

export const EMPTY_STATE: SavedState = { id: '', history: createHistory() }

const snapshotId = (index: number, digest: number): string => `${index} ${digest}`
const databaseId = (digest: number): string => `database ${digest}`

const listKey = ({ machine, settings }: Shadow, purpose: keyof typeof MAX_STATES): string =>
  `${machine} ${settings.source.member} ${settings.dataDir} ${purpose}`

function retain(
  { state, shadow }: Context,
  purpose: keyof typeof MAX_STATES,
  saved: SavedState,
): void {
  const key = listKey(shadow, purpose)
  const others = (state.savedStates.get(key) ?? []).filter(({ id }) => id !== saved.id)
  state.savedStates.set(key, [...others, saved].slice(-MAX_STATES[purpose]))
}

const listStates = ({ savedStates }: V3State) => [...savedStates.values()].flat()

export function saveSnapshot(context: Context, event: ApiEventOf<'api.state-saved'>): void {
  const { state, shadow } = context
  const id = snapshotId(event.index, event.digest)
  state.savedIds.add(id)
  if (shadow.history === undefined) return
  shadow.base = { id, history: cloneHistory(shadow.history) }
  shadow.executed = undefined
  retain(context, event.isForPeer ? 'peer' : 'disk', shadow.base)
}

/** Few databases are ever restored, so the model is not copied, but rebuilt by `restoreDatabase`. */
export function saveDatabase(context: Context, event: ApiEventOf<'api.database-saved'>): void {
  const { state, shadow } = context
  const id = databaseId(event.digest)
  state.savedIds.add(id)
  if (shadow.history === undefined) return
  let { executed } = shadow
  while (executed !== undefined && executed.index > event.index) executed = executed.previous
  retain(context, event.reason, { id, history: shadow.base.history, executed })
}

/** Retains a snapshot from the leader, which a blocked or stopped member loads much later. */
export function retainReceived(context: Context, index: number): void {
  for (const saved of listStates(context.state))
    if (saved.id.startsWith(`${index} `)) retain(context, 'received', saved)
}

/** Retains the states of a machine permanently, because a step has put its files aside. */
export function retainCopied({ savedStates }: V3State, machine: string, seq: number): void {
  const own = [...savedStates].flatMap(([key, list]) => (key.startsWith(`${machine} `) ? list : []))
  savedStates.set(`copy:${seq}`, own)
}

/** Derives the model of a restored data directory from that of its source. */
export function restoreDatabase(state: V3State, event: DatabaseRestored, at: SimTime): void {
  const { origin, members, revisionBump } = event
  const sourceId = 'digest' in origin ? databaseId(origin.digest) : undefined
  if (sourceId !== undefined && !state.savedIds.has(sourceId)) return
  const id = snapshotId(members.length, event.digest)
  state.savedIds.add(id)
  const saved = sourceId ? listStates(state).findLast((one) => one.id === sourceId) : EMPTY_STATE
  if (saved === undefined) return
  const history = replay(saved)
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
  state.savedStates.set(`restore:${id}`, [{ id, history }])
}

const PLAIN_PUT = { lease: '0', prevKv: false, ignoreValue: false, ignoreLease: false } as const

function replay({ history, executed }: SavedState): History {
  const model = cloneV3Model(history.model)
  const requests: ExecutedRequest[] = []
  for (let request = executed; request; request = request.previous) requests.push(request)
  for (const { operation, minTtlSeconds, profile } of requests.reverse())
    execute(model, operation, minTtlSeconds, profile)
  return createHistory(model)
}

/**
 * Returns the model as it was when the loaded state was saved, by this member or another. Returns
 * undefined if it is no longer retained, or if the state was never saved, which is a violation.
 */
export function loadHistory(
  context: Context,
  { index, digest }: ApiEventOf<'api.state-loaded'>,
): History | undefined {
  if (index === 0) return createHistory()
  const { state, shadow } = context
  const id = snapshotId(index, digest)
  const own = state.savedStates.get(listKey(shadow, 'disk')) ?? []
  const saved = [...own, ...listStates(state)].find((one) => one.id === id)
  if (saved === undefined) {
    state.hasLostModel = true
    const problem = `etcd loaded a state at index ${index} that no member has saved`
    if (!state.savedIds.has(id)) context.report('raft-promises-kept', problem, { index })
    return undefined
  }
  retain(context, 'disk', saved)
  shadow.base = saved
  shadow.executed = undefined
  return cloneHistory(saved.history)
}
