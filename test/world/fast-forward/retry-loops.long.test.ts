import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { days, hours, minutes, seconds } from '../../../src/base/time.ts'
import { play } from '../../../src/frontends/playground/play.ts'
import { compile } from '../../../src/harness/engine/compile.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'
import type { WorldConfig } from '../../../src/world/config.ts'
import { TraceStore } from '../../../src/world/trace/trace-store.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'

const parse = (text: string) => parseScenario(text, { file: 'loop.yaml', read: () => undefined })

/** Asserts that something is skipped, and that neither the state nor the trace shows it. */
function expectSameRun(config: WorldConfig, until: number): TraceStore {
  const run = (isComplete: boolean) => {
    const trace = new TraceStore()
    const world = SimulatedWorld.create(config, trace)
    world.runUntil(until, { isComplete })
    const state = [world.fingerprint, world.machines(), world.members(), world.discoveryStorage()]
    return { world, trace, state: JSON.stringify(state) }
  }
  const [fast, slow] = [run(false), run(true)]
  const differs = (seq: number) =>
    JSON.stringify(fast.trace.at(seq)) !== JSON.stringify(slow.trace.at(seq))
  const seqs = Array.from({ length: slow.trace.length }, (_, index) => index + 1)
  const backwards = seqs.filter((seq) => seq % 97 === 0).reverse()
  const seq = [...seqs, ...backwards].find(differs) ?? 1

  expect(fast.trace.at(seq)).toEqual(slow.trace.at(seq))
  expect(fast.state).toBe(slow.state)
  expect([...fast.trace.unrepeated()].length).toBeLessThan(slow.trace.length)
  return fast.trace
}

test.each([
  ['scenarios/stale-token', 100],
  ['scenarios/discovery/stale-token-v2-discovery', 35],
  ['scenarios/discovery/stale-token-v3-discovery', 35],
  ['scenarios/discovery/token-state-without-cluster', 50],
  ['docs/troubleshooting/discovery-unreachable', 60],
  ['docs/troubleshooting/removed', 35],
])(
  'skipping the loop of %s changes nothing, also after a later step',
  async (name, length) => {
    const config = compile(await loadScenario(`${name}.yaml`), {})
    const crash = { kind: 'crash', machine: 'm1', disk: 'kept' } as const
    const steps = [...config.steps, { at: minutes(length - 2), action: crash }]

    expectSameRun({ ...config, steps }, minutes(length))
  },
  60_000,
)

test('the registrations of a stale token expire after seven days of restarts', async () => {
  const scenario = { ...(await loadScenario('scenarios/stale-token.yaml')), endsAt: days(8) }
  const { trace, failures } = runScenario(scenario, { maxEvents: 200_000 })
  const expiries = [...trace.of(new Set(['store.expired']))]

  expect(failures).toEqual([])
  expect(expiries.map(({ t }) => Math.floor((t - days(7)) / seconds(2)))).toEqual([0, 1, 2])
}, 60_000)

test('registrations that a skipped loop has refreshed violate no invariant', async () => {
  const scenario = { ...(await loadScenario('scenarios/dead-cluster.yaml')), endsAt: days(16) }

  expect(runScenario(scenario, { maxEvents: 200_000 }).failures).toEqual([])
}, 60_000)

test('the playground lets seven days pass in a restart loop', () => {
  const read = (file: string) => readFileSync(`scenarios/${file}`, 'utf8')
  const file = 'user-data/new-cluster.cloud-config.yaml'
  const result = play(
    { scenarioName: 'stale', edits: {}, steps: [{ at: '33s', 'skip-week': true }] },
    { scenarios: { stale: read('stale-token.yaml') }, files: { [file]: read(file) }, version: '1' },
  )

  // The lesson expects four registrations at its end.
  expect(result).toMatchObject({
    run: { result: { failures: [{ received: 'registry: ["m4"]' }] } },
  })
  expect(result.kind === 'run' && result.run.endedAt).toBeGreaterThan(days(7))
}, 60_000)

const WRONG_FLAG = 'etcd-version: "3.6"\ncluster: { size: 1, flags: [--nmae=a] }\nduration: 3h\n'

test('an expectation sees every event of a loop', () => {
  const line = 'restart counter is at 700.'
  const { expectations } = runScenario(
    parse(`${WRONG_FLAG}expect: [{ never: { journal: { contains: ${line} } } }]`),
  )
  const lines = runScenario(parse(WRONG_FLAG)).trace.of(new Set(['journal.line']))
  const record = [...lines].find(({ event }) => 'text' in event && event.text.endsWith(line))

  expect(expectations).toMatchObject([{ holds: false, at: record?.t }])
})

test('a custom invariant sees every event of a loop', () => {
  const invariant = {
    name: 'exits',
    kinds: ['process.exited'],
    create: () => null,
    onEvent: () => undefined,
  } as const
  const { checks, trace } = runScenario(parse(WRONG_FLAG), { properties: [invariant] })

  expect(checks.at(-1)?.checked).toBe([...trace.of(new Set(invariant.kinds))].length)
})

test('a new condition is checked for a whole cycle before the loop is skipped', () => {
  const world = SimulatedWorld.create(compile(parse(WRONG_FLAG), {}), new TraceStore())
  // The cycle is known by then, but may not be skipped.
  world.runUntil(() => false, { by: hours(1), mayEnd: () => true })
  world.runUntil(hours(1) + minutes(1) - 1)
  const isLater = () => world.now > hours(1) + minutes(1)

  expect(world.runUntil(isLater, { by: hours(3), mayEnd: () => false }).at).toBeLessThan(
    minutes(62),
  )
})

test.each([
  ['stays just below', 5, '10s', false],
  ['slowly reaches', 1000, '1d', true],
])(
  'a unit that %s its start limit does so in a skipped loop too',
  (_, burst, interval, isHit) => {
    const unit = `[Unit]\nStartLimitBurst=${burst}\nStartLimitIntervalSec=${interval}\n[Service]\nExecStart=/usr/bin/etcd -nmae\nRestart=always\nRestartSec=2\n`
    const units = [{ name: 'etcd.service', command: 'start', content: unit }]
    const cluster = {
      size: 1,
      'user-data': `#cloud-config\ncoreos: ${JSON.stringify({ units })}\n`,
    }
    const scenario = parse(JSON.stringify({ 'etcd-version': '0.4', cluster, duration: '2h' }))
    const trace = expectSameRun(compile(scenario, {}), minutes(40))

    expect(JSON.stringify([...trace.unrepeated()]).includes('repeated too quickly')).toBe(isHit)
  },
  60_000,
)
