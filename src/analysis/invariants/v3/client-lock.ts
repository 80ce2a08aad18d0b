// Checks `etcdctl lock` and `elect`, which queue on the client. A member sees only their reads and
// writes, so the command reports when it has queued and when it believes to be first. The models of
// the members then decide whether it is. liveness/clients.ts checks that a waiter gets its turn.

import type { CandidacyChanged } from '../../../etcd/etcdctl/event.ts'
import { getKey } from '../../models/v3-kv.ts'
import { type CheckerEvent, createViolation, type Violation } from '../invariant.ts'
import { findHolder } from './lock.ts'
import type { History, V3State } from './state.ts'

type Acquisition = Extract<CandidacyChanged['candidacy'], { readonly state: 'acquired' }>

/** Returns the models of the member that has answered, if they still know the revision of its answer. */
const listModels = ({ shadows }: V3State, { memberId, revision }: Acquisition) =>
  [...shadows.values()].flatMap(({ raft, history }) => {
    const kv = history?.model.kv
    const knowsRevision = kv !== undefined && kv.compacted <= revision && revision <= kv.revision
    return history && raft.id === memberId && knowsRevision ? history : []
  })

function isFirst(history: History, { name, key, revision }: Acquisition): boolean {
  const own = getKey(history.model.kv, key, revision)
  return (
    own !== undefined && own.createRevision === findHolder(history, name, revision)?.createRevision
  )
}

export function checkCandidacy(
  state: V3State,
  record: CheckerEvent,
  machine: string,
  { id, process, candidacy, checksKey }: CandidacyChanged,
): Violation | undefined {
  const { name, key } = candidacy
  if (candidacy.state === 'queued') {
    state.waiters.set(id, { machine, process, name, key, at: record.t })
    return undefined
  }
  const waiter = state.waiters.get(id)
  state.waiters.delete(id)
  // Members of unrelated clusters can have the same ID, so one model that agrees is enough.
  const models = listModels(state, candidacy)
  const [history] = models
  if (history === undefined) return undefined
  state.checked['lock-exclusive'] += 1
  if (waiter !== undefined) state.checked['lock-handed-over'] += 1
  if (models.some((one) => isFirst(one, candidacy))) return undefined
  const isDeleted = getKey(history.model.kv, key, candidacy.revision) === undefined
  const older = findHolder(history, name, candidacy.revision)?.key
  const problem = isDeleted ? 'that key was deleted' : `the older ${older} exists`
  const violation = createViolation(record, {
    invariant: 'lock-exclusive',
    message: `On ${machine}, etcdctl has acquired ${key}, although ${problem}.`,
    data: { machines: [machine], keys: [key], requests: [id] },
    causes: [record.seq],
  })
  if (!isDeleted || checksKey || waiter === undefined) return violation
  const text = `etcdctl on ${machine} had to wait for a lock, and lost its key ${key} meanwhile`
  return { ...violation, knownBug: { name: 'lock-without-lease', cause: { at: waiter.at, text } } }
}
