import { expect, test } from 'vitest'
import { ms, seconds } from '../../src/base/time.ts'
import type { Program } from '../../src/sim/host/program.ts'
import { DEFAULT_NETWORK, type WorldConfig } from '../../src/world/config.ts'
import { eraseProgramTypes } from '../../src/world/processes/programs.ts'
import { SimulatedWorld } from '../../src/world/world.ts'
import { toyMachine } from '../world/toy.ts'
import { createEndpointProgram } from './etcd-v2/endpoint.ts'
import type { EndpointEffect } from './etcd-v2/endpoint-rules.ts'
import { OutputCollector } from './etcd-v2/output-collector.ts'
import type { RequestMatch } from './etcd-v2/recording.ts'
import { WARM_UP_US } from './etcd-v2/rules.ts'

/**
 * A stub registry that responds with its machine name and the request path. Long polls get only
 * headers.
 */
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
    if (request.path.includes('wait')) system.writeHead(exchange, { status: 200, headers: [] })
    else
      system.sendResponse(
        exchange,
        { status: 200, headers: [] },
        `${system.machine} ${request.path}`,
      )
  },
  clone: (state) => state,
}

/**
 * Sends requests from m1, one per second, through an endpoint with one rule. Returns their results.
 */
function requestThroughEndpoint(
  effect: EndpointEffect,
  match: RequestMatch,
  paths: readonly string[],
) {
  const run = new OutputCollector()
  const config = {
    port: 80,
    registry: ['10.0.0.8', '10.0.0.9'],
    isPublicShape: true,
    rules: [{ fromUs: 0, untilUs: Number.POSITIVE_INFINITY, match, effect }],
    warmUpUs: 0,
    senderOf: (exchange: number) => run.senderOf(exchange),
  }
  const worldConfig: WorldConfig = {
    etcdVersion: '3.4',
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
  const programs = [eraseProgramTypes(createEndpointProgram(config)), eraseProgramTypes(registry)]
  const world = SimulatedWorld.create(worldConfig, run, { programs })
  const start = { kind: 'start', env: {}, args: [] } as const
  world.apply({ ...start, machine: 'disc', program: 'endpoint' })
  for (const machine of ['e1', 'e2']) world.apply({ ...start, machine, program: 'registry' })
  for (const [position, path] of paths.entries()) {
    world.schedule(seconds(position + 1), {
      kind: 'request',
      id: String(position),
      from: 'm1',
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
    const response = run.responses.get(String(position))
    const failure = run.failures.get(String(position))
    const requestedMs = (run.requestedAt.get(String(position)) ?? 0) + WARM_UP_US / 1000
    const atMs = response?.atMs ?? failure?.atMs ?? 0
    const tookMs = Math.floor((atMs + WARM_UP_US / 1000 - requestedMs) / 100) * 100
    return { got: response?.body ?? failure?.failure, tookMs }
  })
}

const SECOND_REQUEST = { nth: [2] }

test('forwards unmatched requests round-robin to the registry, adding the key prefix', () => {
  expect(requestThroughEndpoint({ kind: 'hangs' }, { from: 'm9' }, ['/a', '/b', '/c'])).toEqual([
    { got: 'e1 /v2/keys/_etcd/registry/a', tookMs: 0 },
    { got: 'e2 /v2/keys/_etcd/registry/b', tookMs: 0 },
    { got: 'e1 /v2/keys/_etcd/registry/c', tookMs: 0 },
  ])
})

test('applies a rule with nth to that request only', () => {
  const [first, second, third] = requestThroughEndpoint({ kind: 'resets' }, SECOND_REQUEST, [
    '/a',
    '/b',
    '/c',
  ])

  expect(first?.got).toBe('e1 /v2/keys/_etcd/registry/a')
  expect(second).toEqual({ got: 'reset', tookMs: 0 })
  expect(third?.got).toBe('e2 /v2/keys/_etcd/registry/c')
})

test('a hanging endpoint makes the request time out', () => {
  expect(requestThroughEndpoint({ kind: 'hangs' }, {}, ['/a'])).toEqual([
    { got: 'total-timeout', tookMs: 5000 },
  ])
})

test('forwards a delayed request after its delay', () => {
  expect(requestThroughEndpoint({ kind: 'delays', byUs: ms(700) }, {}, ['/a'])).toEqual([
    { got: 'e1 /v2/keys/_etcd/registry/a', tookMs: 700 },
  ])
})

test('sends an injected response after its delay, without contacting the registry', () => {
  const effect = {
    kind: 'answers',
    status: 504,
    headers: [],
    body: 'no',
    delayUs: ms(500),
  } as const

  expect(requestThroughEndpoint(effect, { nth: [1] }, ['/a', '/b'])).toEqual([
    { got: 'no', tookMs: 500 },
    { got: 'e1 /v2/keys/_etcd/registry/b', tookMs: 0 },
  ])
})

test('resets a long poll after the configured time', () => {
  expect(requestThroughEndpoint({ kind: 'cuts', afterUs: ms(1500) }, {}, ['/a?wait=true'])).toEqual(
    [{ got: 'reset', tookMs: 1500 }],
  )
})
