import { expect, test } from 'vitest'
import { ms, seconds } from '../../src/base/time.ts'
import type { Program } from '../../src/sim/host/program.ts'
import { type WorldConfig, DEFAULT_NETWORK } from '../../src/world/runtime/config.ts'
import { erase } from '../../src/world/runtime/programs.ts'
import { World } from '../../src/world/runtime/world.ts'
import { toyMachine } from '../world/runtime/toy.ts'
import { endpointProgram } from './etcd-v2/endpoint.ts'
import type { EndpointEffect } from './etcd-v2/endpoint-rules.ts'
import type { RequestMatch } from './etcd-v2/recording.ts'
import { LEAD_US } from './etcd-v2/rules.ts'
import { Gatherer } from './etcd-v2/simulated.ts'

/** Answers with its own name and the path asked for; a poll never gets a body. */
const registry: Program<null> = {
  name: 'registry',
  timers: [],
  start(system) {
    system.listen(2379)
    return null
  },
  handle(_, input, system) {
    if (input.kind !== 'request') return
    const { exchange, request } = input
    if (request.path.includes('wait')) system.respond(exchange, { status: 200, headers: [] })
    else system.answer(exchange, { status: 200, headers: [] }, `${system.machine} ${request.path}`)
  },
  clone: (state) => state,
}

/** What m1 got for its requests, a second apart, from an endpoint with one rule. */
function askThrough(effect: EndpointEffect, match: RequestMatch, paths: readonly string[]) {
  const run = new Gatherer()
  const plan = {
    port: 80,
    registry: ['10.0.0.8', '10.0.0.9'],
    isPublicShape: true,
    rules: [{ fromUs: 0, untilUs: Number.POSITIVE_INFINITY, match, effect }],
    leadUs: 0,
    senderOf: (exchange: number) => run.senderOf(exchange),
  }
  const worldConfig: WorldConfig = {
    edition: '3.4',
    seed: 'endpoint',
    startUs: 0,
    network: DEFAULT_NETWORK,
    discovery: null,
    machines: [
      toyMachine('m1', '10.0.0.1'),
      toyMachine('disc', '10.0.0.2'),
      toyMachine('e1', '10.0.0.8'),
      toyMachine('e2', '10.0.0.9'),
    ],
    steps: [],
    bugs: [],
  }
  const programs = [erase(endpointProgram(plan)), erase(registry)]
  const world = World.create(worldConfig, run, { programs })
  const start = { kind: 'start', env: {}, args: [] } as const
  world.apply({ ...start, machine: 'disc', program: 'endpoint' })
  for (const machine of ['e1', 'e2']) world.apply({ ...start, machine, program: 'registry' })
  for (const [position, path] of paths.entries()) {
    world.plan(seconds(position + 1), {
      kind: 'request',
      id: String(position),
      via: 'm1',
      method: 'GET',
      url: `http://10.0.0.2${path}`,
      headers: [],
      body: '',
      redirects: 0,
      timeoutUs: seconds(5),
    })
  }
  world.runUntil(seconds(paths.length + 10))
  return paths.map((_, position) => {
    const answer = run.answers.get(String(position))
    const failure = run.failures.get(String(position))
    const askedMs = (run.called.get(String(position)) ?? 0) + LEAD_US / 1000
    const atMs = answer?.atMs ?? failure?.atMs ?? 0
    const tookMs = Math.floor((atMs + LEAD_US / 1000 - askedMs) / 100) * 100
    return { got: answer?.body ?? failure?.failure, tookMs }
  })
}

const SECOND = { nth: [2] }

test('what no rule is about goes to the members of the registry in turn, under their own paths', () => {
  expect(askThrough({ kind: 'hangs' }, { from: 'm9' }, ['/a', '/b', '/c'])).toEqual([
    { got: 'e1 /v2/keys/_etcd/registry/a', tookMs: 0 },
    { got: 'e2 /v2/keys/_etcd/registry/b', tookMs: 0 },
    { got: 'e1 /v2/keys/_etcd/registry/c', tookMs: 0 },
  ])
})

test('a rule with a number is about that request only', () => {
  const [first, second, third] = askThrough({ kind: 'resets' }, SECOND, ['/a', '/b', '/c'])

  expect(first?.got).toBe('e1 /v2/keys/_etcd/registry/a')
  expect(second).toEqual({ got: 'reset', tookMs: 0 })
  expect(third?.got).toBe('e2 /v2/keys/_etcd/registry/c')
})

test('a hanging endpoint costs the whole limit', () => {
  expect(askThrough({ kind: 'hangs' }, {}, ['/a'])).toEqual([
    { got: 'total-timeout', tookMs: 5000 },
  ])
})

test('a request that is delayed reaches the registry late', () => {
  expect(askThrough({ kind: 'delays', byUs: ms(700) }, {}, ['/a'])).toEqual([
    { got: 'e1 /v2/keys/_etcd/registry/a', tookMs: 700 },
  ])
})

test('an answer of its own comes after its delay, the registry hears nothing', () => {
  const effect = {
    kind: 'answers',
    status: 504,
    headers: [],
    body: 'no',
    delayUs: ms(500),
  } as const

  expect(askThrough(effect, { nth: [1] }, ['/a', '/b'])).toEqual([
    { got: 'no', tookMs: 500 },
    { got: 'e1 /v2/keys/_etcd/registry/b', tookMs: 0 },
  ])
})

test('a poll that is cut ends in a reset after its time', () => {
  expect(askThrough({ kind: 'cuts', afterUs: ms(1500) }, {}, ['/a?wait=true'])).toEqual([
    { got: 'reset', tookMs: 1500 },
  ])
})
