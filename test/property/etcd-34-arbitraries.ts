import fc from 'fast-check'
import type { Action } from '../../src/world/actions/action.ts'
import { MACHINES, type V2Request } from './etcd-34-cluster.ts'

const machine = fc.constantFrom(...MACHINES)
const key = fc.constantFrom('/a', '/b', '/d', '/d/a', '/d/b', '/d/e/a', '/q')
const value = fc.constantFrom('x', 'y', '')
/**
 * A TTL of 3 seconds outlasts the short waits of a request sequence and expires during one long
 * wait.
 */
const ttl = fc.constantFrom('', '&ttl=3', '&ttl=100', '&ttl=')
const createRequest = (method: V2Request['method'], path: string, body = '') => ({
  method,
  path,
  body,
})

/** Indexes are relative to the store index after bootstrap, as in `prevIndex=base+3`. */
const condition = fc.oneof(
  value.map((text) => `prevValue=${text}`),
  fc.integer({ min: 1, max: 12 }).map((offset) => `prevIndex=base+${offset}`),
  fc.boolean().map((exists) => `prevExist=${exists}`),
)

/** Any v2 keys API request except a watch. */
export const v2Request: fc.Arbitrary<V2Request> = fc.oneof(
  fc
    .tuple(key, value, ttl)
    .map(([at, text, ttlParam]) =>
      createRequest('PUT', `/v2/keys${at}`, `value=${text}${ttlParam}`),
    ),
  fc
    .tuple(key, value, ttl, condition)
    .map(([at, text, ttlParam, precondition]) =>
      createRequest('PUT', `/v2/keys${at}?${precondition}`, `value=${text}${ttlParam}`),
    ),
  fc
    .tuple(key, ttl)
    .map(([at, ttlParam]) => createRequest('PUT', `/v2/keys${at}`, `dir=true${ttlParam}`)),
  key.map((at) => createRequest('PUT', `/v2/keys${at}`, 'refresh=true&prevExist=true&ttl=3')),
  fc
    .tuple(key, value, ttl)
    .map(([at, text, ttlParam]) =>
      createRequest('POST', `/v2/keys${at}`, `value=${text}${ttlParam}`),
    ),
  fc
    .tuple(key, condition)
    .map(([at, precondition]) => createRequest('DELETE', `/v2/keys${at}?${precondition}`)),
  fc
    .tuple(key, fc.constantFrom('', '?dir=true', '?recursive=true'))
    .map(([at, query]) => createRequest('DELETE', `/v2/keys${at}${query}`)),
  fc
    .tuple(key, fc.constantFrom('', '&quorum=true'))
    .map(([at, query]) => createRequest('GET', `/v2/keys${at}?recursive=true&sorted=true${query}`)),
)

/** Replaces `base+N` in the request path with an absolute index. */
export function resolveIndexes(base: number, { method, path, body }: V2Request): V2Request {
  const resolved = path.replace(/base\+(\d+)/, (_, offset) => String(base + Number(offset)))
  return { method, path: resolved, body }
}

/** A v2 watch request. The invariants check the events it receives. */
const watchRequest: fc.Arbitrary<V2Request> = fc
  .tuple(key, fc.constantFrom('', '&recursive=true'), fc.constantFrom('', '&stream=true'), ttl)
  .chain(([at, recursive, stream]) =>
    fc
      .constantFrom('', '&waitIndex=base+1', '&waitIndex=base+4')
      .map((from) => createRequest('GET', `/v2/keys${at}?wait=true${recursive}${stream}${from}`)),
  )

type Disk = Extract<Action, { kind: 'crash' }>['disk']

/** Picks a machine and builds an action for it. */
const onAnyMachine = <Name extends string, MachineAction>(
  machines: readonly Name[],
  action: (machine: Name) => MachineAction,
) => fc.constantFrom(...machines).map((at) => ({ at, action: action(at) }))

/** Returns arbitraries for process, machine, clock and network faults. Disks are never wiped. */
export function machineFaults<Name extends string>(machines: readonly Name[]) {
  const faultOf = (action: (machine: Name) => Action) => onAnyMachine(machines, action)
  const crash = (disk: Disk) => faultOf((at) => ({ kind: 'crash', machine: at, disk }))
  const kill = (signal: 'SIGKILL' | 'SIGTERM') =>
    faultOf((at) => ({ kind: 'kill', machine: at, program: 'etcd', signal }))
  const skew = (byUs: number) =>
    faultOf((at) => ({ kind: 'clock-skew', machine: at, byUs, driftPpm: 0 }))
  return [
    faultOf((at) => ({ kind: 'pause', machine: at })),
    crash('unsynced-lost'),
    crash('torn'),
    kill('SIGKILL'),
    kill('SIGTERM'),
    faultOf((at) => {
      return { kind: 'partition', groups: [[at], machines.filter((other) => other !== at)] }
    }),
    faultOf((at) => ({ kind: 'partition-oneway', from: at, to: '*' })),
    faultOf((at) => ({ kind: 'packet-loss', from: at, to: '*', perMillion: 300_000 })),
    skew(5_000_000),
    skew(-5_000_000),
  ]
}

/** A fault or a recovery action. */
const fault = fc.oneof(
  ...machineFaults(MACHINES),
  onAnyMachine(MACHINES, (at): Action => ({ kind: 'resume', machine: at })),
  onAnyMachine(MACHINES, (at): Action => ({ kind: 'boot', machine: at })),
  onAnyMachine(MACHINES, () => ({ kind: 'restart' }) as const),
  onAnyMachine(MACHINES, (): Action => ({ kind: 'heal' })),
)

/** A sequence of requests and faults, each followed by a wait of `waitMs`. */
export const faultSchedule = fc.record({
  seed: fc.nat({ max: 7 }),
  steps: fc.array(
    fc.record({
      step: fc.oneof(
        { weight: 3, arbitrary: fault },
        { weight: 6, arbitrary: fc.record({ at: machine, request: v2Request }) },
        { weight: 1, arbitrary: fc.record({ at: machine, request: watchRequest }) },
      ),
      waitMs: fc.constantFrom(0, 0, 3, 3, 200, 1500),
    }),
    { maxLength: 8, size: 'max' },
  ),
})

/** A sequence of requests without faults. */
export const requestSequence = fc.record({
  seed: fc.nat({ max: 7 }),
  steps: fc.array(
    fc.record({
      at: machine,
      request: v2Request,
      waitMs: fc.constantFrom(...Array(11).fill(0), 3800),
    }),
    { maxLength: 12, size: 'max' },
  ),
})
