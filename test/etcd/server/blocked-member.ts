// Scenarios for the tests of the apply loop. They share one timeline: m1 leads three members from 7 s
// on, and a commit or a defragmentation holds the database of one member from 10 s to 30 s.

import { expect } from 'vitest'
import { ms, type SimTime, seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import type { MethodName, RequestOf } from '../../../src/etcd/api/methods.ts'
import type { MessageInit } from '../../../src/etcd/api/schema.ts'
import { v3Call } from '../../../src/etcd/client/v3-call.ts'
import { type ScenarioInput, Simulation, scenario } from '../../../src/index.ts'

export const ALL = ['3.4', '3.5', '3.6', '3.7'] as const
export const FROM_3_5 = ['3.5', '3.6', '3.7'] as const

const HOLDS = ['commit', 'defrag'] as const
export type Hold = (typeof HOLDS)[number]

/** The second at which the block ends. */
export const END = 30

/** Returns each release with each way to hold the database. */
export const casesOf = (versions: readonly EtcdVersion[], holds: readonly Hold[] = HOLDS) =>
  versions.flatMap((version) => holds.map((hold) => [version, hold] as const))

type WrittenStep = NonNullable<ScenarioInput['steps']>[number]
/** A gRPC call, for which a scenario has no step. Unlike etcdctl, it neither times out nor retries. */
type CallStep = { readonly atUs: SimTime; readonly call: ReturnType<typeof v3Call> }
export type TestStep = WrittenStep | CallStep

const addressOf = (machine: string): string => `10.10.10.${machine.slice(1)}`

/** Like the other steps below, takes a time in seconds, and a name for `answerTo`. */
export const etcdctl = (at: number, to: string, run: string, as?: string): TestStep => ({
  at: `${at}s`,
  etcdctl: { run, to },
  'allow-failure': true,
  ...(as && { as }),
})

/** @param target - The port and the path, such as `2379/health`. */
export const curl = (at: number, to: string, target: string, as: string): TestStep => ({
  at: `${at}s`,
  curl: { url: `http://${addressOf(to)}:${target}`, timeout: '1m' },
  as,
})

export function rpc<M extends MethodName>(
  at: number,
  to: string,
  method: M,
  message: MessageInit<RequestOf<M>>,
  id = `${method} at ${at}`,
): CallStep {
  const endpoint = { host: addressOf(to), port: 2379 }
  const call = v3Call({ id, from: 'operator', to: endpoint, method, messages: [message] })
  return { atUs: seconds(at), call }
}

export const put = (at: number, to: string, key: string, id?: string): TestStep =>
  rpc(at, to, 'etcdserverpb.KV/Put', { key, value: 'blue' }, id)

export const grant = (at: number, to: string, id: string, ttl: number): TestStep =>
  rpc(at, to, 'etcdserverpb.Lease/LeaseGrant', { id, ttl }, `grant ${id}`)

/** Holds the database of a member. Its apply queue stays empty until the next entry. */
export function block(machine: string, hold: Hold): readonly TestStep[] {
  const file = hold === 'commit' ? 'database' : 'defrag'
  return [
    // The fault ends before the second fsync of the commit begins.
    { at: '9.9s', 'slow-disk': { machine, by: '20s', file }, duration: '1s' },
    hold === 'commit'
      ? put(10, 'm3', '/first')
      : etcdctl(10, machine, 'defrag --command-timeout=1m'),
  ]
}

/** A write that waits at the head of the apply queue, where it holds no other lock. */
export const QUEUED_WRITE = put(11, 'm3', '/queued')

/** Rounds a time to half a second, which hides the latencies of the network and the disk. */
const toSeconds = (t: SimTime): number => Math.round(t / ms(500)) / 2

/** Starts a scenario without running it. */
export function start(
  version: EtcdVersion,
  steps: readonly TestStep[],
  more: Partial<ScenarioInput> = {},
): Simulation {
  const lead = { at: '7s', etcdctl: { run: 'move-leader $m1', to: 'leader' } }
  const written = steps.filter((step): step is WrittenStep => !('call' in step))
  const input = { 'etcd-version': version, cluster: 3, duration: '32s', ...more }
  const run = Simulation.start(scenario({ ...input, steps: [lead, ...written] }))
  for (const step of steps) if ('call' in step) schedule(run, step)
  return run
}

export const schedule = (run: Simulation, { atUs, call }: CallStep): void =>
  run.schedule(atUs, call)

/** Runs a scenario to its end, and requires that it violates no invariant. */
export function simulate(...args: Parameters<typeof start>): Simulation {
  return finish(start(...args))
}

export function finish(run: Simulation): Simulation {
  run.runToEnd()
  expect(run.violations()).toEqual([])
  return run
}

/**
 * Returns the second and the text of the first answer to a request: the output of etcdctl, the status
 * and body of an HTTP response, or the code and text of a gRPC error. A gRPC message is `OK`.
 */
export function answerTo(run: Simulation, id: string): readonly [number, string] | undefined {
  for (const { t, event } of run.trace.from(1)) {
    if (!('id' in event) || event.id !== id) continue
    const at = toSeconds(t)
    if (event.kind === 'etcdctl.exited') return [at, event.output.trim()]
    if (event.kind === 'client.failed') return [at, event.failure]
    if (event.kind === 'client.responded') return [at, `${event.status} ${event.body}`.trim()]
    if (event.kind === 'client.chunk' && event.grpc !== undefined) {
      const { error } = event.grpc
      return [at, error === undefined ? 'OK' : `code ${error.code}: ${error.text}`]
    }
  }
  return undefined
}

const recordsAfterSetup = (run: Simulation) =>
  [...run.trace.from(1)].filter(({ t }) => t >= seconds(9))

/** Returns the seconds, from 9 on, of the events with these fields. `machine` counts as a field. */
export function timesOf(run: Simulation, kind: string, fields: object = {}): readonly number[] {
  const pattern = expect.objectContaining(fields)
  return recordsAfterSetup(run)
    .filter(({ event }) => event.kind === kind)
    .filter(({ event, machine }) => pattern.asymmetricMatch({ ...event, machine }))
    .map(({ t }) => toSeconds(t))
}

/** Returns the lines that a machine logged from one second until before another. */
export function logOf(run: Simulation, host: string, from: number, to: number): readonly string[] {
  return recordsAfterSetup(run).flatMap(({ t, machine, event }) => {
    const isInWindow = toSeconds(t) >= from && toSeconds(t) < to
    return event.kind === 'journal.line' && machine === host && isInWindow ? [event.text] : []
  })
}

/** Advances the run to a second, and returns the view of a member. */
export function memberAt(run: Simulation, at: number, host: string) {
  run.runUntil(seconds(at))
  return run.members().find(({ machine }) => machine === host)?.view
}

export const containing = (text: string) => expect.stringContaining(text)
