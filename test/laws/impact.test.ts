// Law: the table in world/actions/impact.ts says what happens to a request under each fault.
//
// `blocks` means that the request fails, `none` that it is answered as quickly as usual, and `slows`
// that it is answered within the stated delay of each packet and fsync. `lossy` promises nothing.

import { expect, test } from 'vitest'
import { ms, seconds } from '../../src/base/time.ts'
import { Simulation } from '../../src/index.ts'
import type { Action } from '../../src/world/actions/action.ts'
import { ACTION_KINDS, isFault } from '../../src/world/actions/action-properties.ts'
import { type Impact, impactOn } from '../../src/world/actions/impact.ts'
import { parseText, runText } from '../search/subjects.ts'

const SETUP = `cluster: { size: 1, flags: [--listen-client-urls=http://0.0.0.0:2379] }
machines:
  - { name: m1, names: [kv.example] }
  - { name: a, private-ipv4: 10.10.10.8, bare: true }
  - { name: b, private-ipv4: 10.10.10.9, bare: true }
discovery: { size: 1 }`

const REQUEST = `{ at: 6s, as: probe, allow-failure: true,
  curl: { from: a, method: POST, url: "http://kv.example:2379/v3/kv/put", body: '{"key":"YQ=="}' } }`

/** A dial, a request and a commit meet a delay at most this often. */
const MAX_DELAYS = 6

const CASES: readonly (readonly [Impact['kind'], ...steps: string[]])[] = [
  ['blocks', 'partition: [[a], [m1]]'],
  ['none', 'partition: [[b], [m1]]'],
  ['blocks', 'partition-oneway: { from: m1, to: a }'],
  ['none', 'partition-oneway: { from: m1, to: b }'],
  ['blocks', 'hold: { from: a, to: "*" }'],
  ['blocks', 'packet-loss: { from: m1, to: "*", rate: 100% }'],
  ['lossy', 'packet-loss: { from: m1, to: "*", rate: 10% }'],
  ['slows', 'delay: { from: "*", to: "*", by: 50ms }', 'delay: { from: a, to: m1, by: 100ms }'],
  ['slows', 'reorder: { from: "*", to: "*", by: 50ms, rate: 100% }'],
  ['slows', 'duplicate: { from: "*", to: "*", rate: 100% }'],
  ['blocks', 'firewall: { to: m1, port: 2379, action: reject }'],
  ['none', 'firewall: { to: m1, port: 22, action: drop }'],
  ['none', 'firewall: { from: m1, action: drop }'],
  ['none', 'firewall: { to: m1, action: drop }', 'firewall: { port: 2379, action: accept }'],
  ['blocks', 'firewall: { to: m1, action: drop }', 'firewall: { from: b, action: accept }'],
  ['blocks', 'dns: { state: unknown-host, name: KV.example. }'],
  ['none', 'dns: { state: silent, name: other.example }'],
  ['none', 'dns: { state: silent, from: m1 }'],
  ...['silent', 'absent', 'refusing', 'hanging'].map(
    (state) => ['blocks', `host: { host: m1, state: ${state} }`] as const,
  ),
  ['blocks', 'host: { host: a, state: silent }'],
  ['none', 'host: { host: a, state: refusing }'],
  ['none', 'host: { host: m1, state: silent }', 'host: { host: m1, state: up }, duration: 1m'],
  ['none', 'discovery: silent'],
  ['lossy', 'drop-response: { from: a }'],
  ['none', 'drop-response: { from: b }'],
  ['none', 'idle-drop: m1'],
  ['blocks', 'crash: m1'],
  ['blocks', 'stop: m1'],
  ['blocks', 'pause: m1'],
  ['none', 'pause: b'],
  ['lossy', 'replace-member: m1'],
  ['slows', 'slow-disk: { machine: m1, by: 100ms }'],
  ['lossy', 'full-disk: m1'],
  ['none', 'clock-skew: { machine: m1, by: 1h }, duration: 1m'],
]

function start(steps: readonly string[]): Simulation {
  const lines = steps.map((step) => `{ at: 5s, ${step}, allow-failure: true }`)
  return Simulation.start(parseText(`${SETUP}\nsteps: [${[...lines, REQUEST]}]\nduration: 8s`))
}

test.each(CASES)('%s: %s', (expected, ...steps) => {
  const run = start(steps)
  run.runUntil(seconds(6))
  const faults = run.world.activeFaults.map(({ action }) => action)
  const route = { from: 'a', to: 'm1', port: 2379, name: 'kv.example', isOpen: false }
  const impact = impactOn(faults, route)
  run.runToEnd()
  const { status = null, endedAt = null } = run.stepMonitor.outcomeOf('probe') ?? {}

  expect(impact.kind).toBe(expected)
  if (impact.kind === 'lossy') return
  expect(status).toBe(impact.kind === 'blocks' ? null : 200)
  const delayUs = impact.kind === 'slows' ? impact.byUs : 0
  if (status === 200) expect(endedAt).toBeLessThan(seconds(6) + ms(30) + MAX_DELAYS * delayUs)
})

test('the cases have every kind of fault, except that of applications', () => {
  const tried = CASES.flatMap(([, ...steps]) => start(steps).scenario.steps)
    .flatMap(({ actions }) => actions)
    .map(({ kind }) => kind)
  const faults = ACTION_KINDS.filter((kind) => isFault({ kind } as Action))

  expect(faults.filter((kind) => !tried.some((one) => one === kind))).toEqual(['pause-program'])
})

test.each(['hold: { from: m3, to: "*" }', 'packet-loss: { from: "*", to: m3, rate: 100% }'])(
  'a report calls a member unreachable under %s',
  (fault) => {
    const run = runText(`cluster: 3\nsteps: [{ at: 5s, ${fault} }]\nduration: 8s`)

    expect(JSON.stringify(run.report().clusters)).toMatch(/unreachable from m1.*every packet/)
  },
)
