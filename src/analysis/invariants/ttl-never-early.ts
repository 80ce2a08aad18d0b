import { type Heard, type Invariant, type Violation, violationAt } from './invariant.ts'

/**
 * No key is gone before its time by the clock that decides: the leader's, as it stands in the log.
 * A leader whose clock was set forward does expire keys early for everybody else, and rightly so; a
 * member that went by its own clock would not.
 *
 * Source: etcd v0.4.9, store/v2/sync_command.go; etcd v3.4.23, etcdserver/apply_v2.go, Sync.
 */
export const ttlNeverEarly: Invariant<null> = {
  name: 'ttl-never-early',
  claim: 'No key expires before its time by the clock of the leader that decides.',
  kinds: ['store.ttl-elapsed'],
  create: () => null,
  clone: () => null,
  fold,
}

function fold(_: null, heard: Heard): Violation | undefined {
  const { event, machine, seq } = heard
  if (event.kind !== 'store.ttl-elapsed') return undefined
  const { key, dueUs, clockUs } = event
  if (dueUs !== null && dueUs <= clockUs) return undefined
  const how =
    dueUs === null ? 'although it was to live for ever' : `${dueUs - clockUs} us before its time`
  const claim = `On ${machine} the key ${key} expired ${how}.`
  return violationAt(heard, {
    invariant: 'ttl-never-early',
    claim,
    data: { machines: machine === null ? [] : [machine], keys: [key] },
    causes: [seq],
  })
}
