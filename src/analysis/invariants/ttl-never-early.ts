import {
  type BuiltInInvariant,
  type CheckerEvent,
  createViolation,
  type Violation,
} from './invariant.ts'

/**
 * A v2 key never expires before its TTL has elapsed on the leader's clock, as recorded in the log.
 * If the leader's clock jumps forward, keys correctly expire early on every member. A member that
 * used its own clock could violate this.
 *
 * Source: etcd v0.4.9, store/v2/sync_command.go; etcd v3.4.23, etcdserver/apply_v2.go, Sync.
 */
export const ttlNeverEarly: BuiltInInvariant<null> = {
  name: 'ttl-never-early',
  label: 'a key expires before its TTL',
  description: "A v2 key never expires before its TTL has elapsed on the leader's clock.",
  kinds: ['store.ttl-elapsed'],
  unit: 'expirations',
  create: () => null,
  clone: () => null,
  onEvent,
}

function onEvent(_: null, record: CheckerEvent): Violation | undefined {
  const { event, machine, seq } = record
  if (event.kind !== 'store.ttl-elapsed') return undefined
  const { key, dueUs, clockUs } = event
  if (dueUs !== null && dueUs <= clockUs) return undefined
  const how =
    dueUs === null ? 'although it has no TTL' : `${dueUs - clockUs} us before its TTL elapsed`
  const message = `On ${machine}, key ${key} expired ${how}.`
  return createViolation(record, {
    invariant: 'ttl-never-early',
    message,
    data: { machines: machine === null ? [] : [machine], keys: [key] },
    causes: [seq],
  })
}
