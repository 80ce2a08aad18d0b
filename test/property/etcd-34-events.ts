import fc from 'fast-check'
import type { Action } from '../../src/world/runtime/action.ts'
import { type Asked, MACHINES } from './etcd-34-world.ts'

const machine = fc.constantFrom(...MACHINES)
const key = fc.constantFrom('/a', '/b', '/d', '/d/a', '/d/b', '/d/e/a', '/q')
const value = fc.constantFrom('x', 'y', '')
/** Longer than a whole plan without its long pauses, and over within one of these. */
const ttl = fc.constantFrom('', '&ttl=3', '&ttl=100', '&ttl=')
const asking = (method: Asked['method'], path: string, body = '') => ({ method, path, body })

/** Indexes are counted from what the founding of a cluster left: `prevIndex=base+3`. */
const condition = fc.oneof(
  value.map((held) => `prevValue=${held}`),
  fc.integer({ min: 1, max: 12 }).map((nth) => `prevIndex=base+${nth}`),
  fc.boolean().map((isThere) => `prevExist=${isThere}`),
)

/** Any request of the v2 API for keys that gets one answer. */
export const operation: fc.Arbitrary<Asked> = fc.oneof(
  fc
    .tuple(key, value, ttl)
    .map(([at, held, until]) => asking('PUT', `/v2/keys${at}`, `value=${held}${until}`)),
  fc
    .tuple(key, value, ttl, condition)
    .map(([at, held, until, holds]) =>
      asking('PUT', `/v2/keys${at}?${holds}`, `value=${held}${until}`),
    ),
  fc.tuple(key, ttl).map(([at, until]) => asking('PUT', `/v2/keys${at}`, `dir=true${until}`)),
  key.map((at) => asking('PUT', `/v2/keys${at}`, 'refresh=true&prevExist=true&ttl=3')),
  fc
    .tuple(key, value, ttl)
    .map(([at, held, until]) => asking('POST', `/v2/keys${at}`, `value=${held}${until}`)),
  fc.tuple(key, condition).map(([at, holds]) => asking('DELETE', `/v2/keys${at}?${holds}`)),
  fc
    .tuple(key, fc.constantFrom('', '?dir=true', '?recursive=true'))
    .map(([at, how]) => asking('DELETE', `/v2/keys${at}${how}`)),
  fc
    .tuple(key, fc.constantFrom('', '&quorum=true'))
    .map(([at, how]) => asking('GET', `/v2/keys${at}?recursive=true&sorted=true${how}`)),
)

/** Puts the index in that a request counts from. */
export function countedFrom(base: number, { method, path, body }: Asked): Asked {
  const counted = path.replace(/base\+(\d+)/, (_, nth) => String(base + Number(nth)))
  return { method, path: counted, body }
}

/** A client that waits for changes; what it hears is for the invariants to judge. */
const wait: fc.Arbitrary<Asked> = fc
  .tuple(key, fc.constantFrom('', '&recursive=true'), fc.constantFrom('', '&stream=true'), ttl)
  .chain(([at, deep, long]) =>
    fc
      .constantFrom('', '&waitIndex=base+1', '&waitIndex=base+4')
      .map((from) => asking('GET', `/v2/keys${at}?wait=true${deep}${long}${from}`)),
  )

type Disk = Extract<Action, { kind: 'crash' }>['disk']

/** What may happen to one of some machines, and to which. */
const befalls = <Name extends string, Does>(
  machines: readonly Name[],
  does: (machine: Name) => Does,
) => fc.constantFrom(...machines).map((at) => ({ at, does: does(at) }))

/** All that may go wrong with a member, its machine, its clock or the network; disks are never wiped. */
export function troublesOn<Name extends string>(machines: readonly Name[]) {
  const trouble = (does: (machine: Name) => Action) => befalls(machines, does)
  const crash = (disk: Disk) => trouble((at) => ({ kind: 'crash', machine: at, disk }))
  const kill = (signal: 'SIGKILL' | 'SIGTERM') =>
    trouble((at) => ({ kind: 'kill', machine: at, program: 'etcd', signal }))
  const skew = (byUs: number) => trouble((at) => ({ kind: 'skew', machine: at, byUs, driftPpm: 0 }))
  return [
    trouble((at) => ({ kind: 'pause', machine: at })),
    crash('unsynced-lost'),
    crash('torn'),
    kill('SIGKILL'),
    kill('SIGTERM'),
    trouble((at) => {
      return { kind: 'partition', groups: [[at], machines.filter((other) => other !== at)] }
    }),
    trouble((at) => ({ kind: 'cut', from: at, to: '*' })),
    trouble((at) => ({ kind: 'lose', from: at, to: '*', perMillion: 300_000 })),
    skew(5_000_000),
    skew(-5_000_000),
  ]
}

/** Troubles and what ends them. */
const fault = fc.oneof(
  ...troublesOn(MACHINES),
  befalls(MACHINES, (at): Action => ({ kind: 'resume', machine: at })),
  befalls(MACHINES, (at): Action => ({ kind: 'boot', machine: at })),
  befalls(MACHINES, () => ({ kind: 'restart' }) as const),
  befalls(MACHINES, (): Action => ({ kind: 'heal' })),
)

/** Requests and faults in a row, each with the milliseconds until the next. */
export const storm = fc.record({
  seed: fc.nat({ max: 7 }),
  happenings: fc.array(
    fc.record({
      what: fc.oneof(
        { weight: 3, arbitrary: fault },
        { weight: 6, arbitrary: fc.record({ at: machine, asks: operation }) },
        { weight: 1, arbitrary: fc.record({ at: machine, asks: wait }) },
      ),
      waitMs: fc.constantFrom(0, 0, 3, 3, 200, 1500),
    }),
    { maxLength: 8, size: 'max' },
  ),
})

/** Requests one after another, without any fault. */
export const plan = fc.record({
  seed: fc.nat({ max: 7 }),
  steps: fc.array(
    fc.record({
      at: machine,
      asks: operation,
      waitMs: fc.constantFrom(...Array(11).fill(0), 3800),
    }),
    { maxLength: 12, size: 'max' },
  ),
})
