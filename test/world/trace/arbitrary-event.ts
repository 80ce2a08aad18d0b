import fc from 'fast-check'
import type { Action } from '../../../src/world/actions/action.ts'
import {
  EVENT_KINDS,
  eventFieldsOf,
  type FieldType,
} from '../../../src/world/trace/event-schema.ts'
import type { TraceEvent, TraceRecord } from '../../../src/world/trace-record.ts'

const machines = ['m1', 'm2', 'm3', 'discovery', 'operator'] as const

const text = fc.oneof(
  fc.constantFrom(...machines, '', 'etcd', 'http://10.10.10.1:7001', '/_etcd/x/_state', 'PUT'),
  fc.string({ maxLength: 12 }),
  fc.string({ unit: 'binary', maxLength: 12 }),
)

const actions: readonly Action[] = [
  { kind: 'boot', machine: 'm1' },
  { kind: 'heal' },
  { kind: 'partition', groups: [['m1', 'discovery'], ['m2']] },
  { kind: 'start', machine: 'm1', program: 'etcd', env: { ETCD_NAME: 'ä' }, args: ['-v'] },
  {
    kind: 'request',
    id: 'r',
    from: 'm1',
    method: 'PUT',
    url: 'http://10.10.10.1:4001/v2/keys/a',
    headers: [['Accept', '*/*']],
    body: 'value=1',
    redirects: 3,
    timeoutUs: Number.POSITIVE_INFINITY,
  },
  { kind: 'bug', name: 'assume-dead-means-new' },
  { kind: 'crash', machine: 'm2', disk: 'torn' },
]

function fieldArbitrary(field: string, type: FieldType): fc.Arbitrary<unknown> {
  switch (type) {
    case 'text':
      return closedChoices.get(field) ?? text
    case 'text?':
      return fc.option(text)
    case 'number':
      return fc.integer({ min: 0, max: 2 ** 53 - 1 })
    case 'number?':
      return fc.option(fc.nat())
    case 'texts':
      return fc.array(text, { maxLength: 3 })
    case 'numbers':
      return fc.array(fc.nat(), { maxLength: 3 })
    case 'headers':
      return fc.array(fc.tuple(text, text), { maxLength: 3 })
    case 'record':
      return fc.record({ key: text, suggestion: fc.option(text) }, { noNullPrototype: true })
    case 'optional text':
      return fc.constant('etcdutl')
    case 'optional object':
      return fc.constant({ kind: 'grpc', messages: [{ count: 1 }] })
    case 'optional objects':
      return fc.constant([{ address: '10.10.10.1:2379' }])
    case 'object':
      return fc.constantFrom(...actions)
  }
}

/** String fields with a fixed set of values. `reason` depends on the kind and is handled below. */
const closedChoices: ReadonlyMap<string, fc.Arbitrary<unknown>> = new Map([
  ['failure', fc.constantFrom('refused', 'dial-timeout', 'unknown-host', 'reset', 'total-timeout')],
])

const discoveryFailures = fc.constantFrom(
  'no-peer-listed',
  'no-peer-answers',
  'service-unreachable',
)

const memberChange = fc.constant<Action>({ kind: 'promote', machine: 'm1', timeoutUs: 1 })

const anyEvent: fc.Arbitrary<TraceEvent> = fc
  .constantFrom(...EVENT_KINDS)
  .chain((kind) => {
    const fields = [...(eventFieldsOf(kind) ?? [])].map(([field, type]) => {
      if (kind.startsWith('member-change.') && field === 'action') return [field, memberChange]
      const isDiscoveryFailure = kind === 'discovery.failed' && field === 'reason'
      return [field, isDiscoveryFailure ? discoveryFailures : fieldArbitrary(field, type)] as const
    })
    return fc.record(Object.fromEntries(fields)).map((payload) => ({ kind, ...payload }))
  })
  // The fields come from the event schema, which the compiler checks against TraceEvent.
  .map((event) => event as unknown as TraceEvent)

/**
 * An arbitrary valid trace: consecutive numbers, non-decreasing times, and causes before effects.
 */
export const anyRun: fc.Arbitrary<readonly TraceRecord[]> = fc
  .array(
    fc.tuple(
      fc.oneof(fc.nat({ max: 3 }), fc.nat({ max: 700_000_000_000 })),
      fc.option(fc.constantFrom(...machines)),
      fc.nat(),
      anyEvent,
    ),
    { maxLength: 25 },
  )
  .map((entries) => {
    let t = 0
    return entries.map(([step, machine, cause, event], index) => {
      t += step
      return { seq: index + 1, t, machine, cause: cause % (index + 1), event }
    })
  })
