import { describe, expect, test } from 'vitest'
import { builtinPath } from '../../../src/harness/files/package.ts'
import {
  runScenario,
  type Scenario,
  type ScenarioInput,
  Simulation,
  scenario,
} from '../../../src/index.ts'
import { relocateToLoopback } from '../../../src/interop/serve/loopback-addresses.ts'
import { loadScenario } from '../../../src/node.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

const TOKEN = '506f6c1bc729377252232a0121247119'
const SCENARIOS = [
  'new-cluster',
  'new-cluster-v2-discovery',
  'new-name-same-address',
  'leader-partition',
  'own-discovery-service',
  'split-brain',
  'token-placeholder',
  'two-regions-v2-discovery',
  'wrong-url-spelling',
]

const baseInput: ScenarioInput = {
  title: 'Two machines, one address a prefix of the other',
  'etcd-version': '0.4',
  seed: '10.10.10.1',
  discovery: { url: `https://discovery.etcd.io/${TOKEN}`, names: ['discovery.local'] },
  machines: [
    { name: 'm1', 'private-ipv4': '10.10.10.1', 'public-ipv4': '203.0.113.7', bare: true },
    { name: 'm2', 'private-ipv4': '10.10.10.12', bare: true },
  ],
  duration: '10s',
}

/** Returns a request body after the scenario that contains it has been relocated. */
function relocated(
  body: string,
  overrides: Partial<ScenarioInput> = {},
  ipPrefix?: string,
): string {
  const steps = [{ at: '1s', curl: { url: 'http://10.10.10.1/', body } }]
  const [step] = relocateToLoopback(scenario({ ...baseInput, steps, ...overrides }), ipPrefix).steps
  const [action] = step?.actions ?? []
  return action?.kind === 'request' ? action.body : ''
}

const addressesOf = ({ machines }: Scenario) =>
  machines.map(({ privateIpv4, publicIpv4 }) => [privateIpv4, publicIpv4])

/** Sends a GET request from `operator` and returns the status and body. */
function httpGet(run: Simulation, url: string) {
  const request = { method: 'GET', url, headers: [], body: '', redirects: 0 } as const
  run.schedule(run.now + 1, {
    kind: 'request',
    id: url,
    from: 'operator',
    ...request,
    timeoutUs: 2_000_000,
  })
  run.runUntil(run.now + 3_000_000)
  const [response] = [...run.trace].flatMap(({ event }) =>
    event.kind === 'client.responded' && event.id === url ? [event] : [],
  )
  return { status: response?.status, body: response?.body ?? '' }
}

describe('a relocated scenario', () => {
  longTest.each(SCENARIOS)('still meets its expectations: %s', (name) => {
    const moved = relocateToLoopback(loadScenario(builtinPath(name), name))

    expect(runScenario(moved).verdict).toEqual({ kind: 'passed' })
  })

  test('has all hosts on loopback addresses and keeps its seed', () => {
    const moved = relocateToLoopback(scenario(baseInput))

    expect(addressesOf(moved)).toEqual([
      ['127.0.0.11', '127.0.1.11'],
      ['127.0.0.12', null],
    ])
    expect(moved.discovery?.ip).toBe('127.0.0.10')
    expect(moved.seed).toBe('10.10.10.1')
  })

  test('is unchanged by a second relocation', () => {
    const moved = relocateToLoopback(loadScenario('scenarios/discovery/own-discovery-service.yaml'))

    expect(relocateToLoopback(moved)).toEqual(moved)
  })

  test('can use another prefix, even one that overlaps its current addresses', () => {
    const once = relocateToLoopback(scenario(baseInput), '127.0.3')
    const crossed = relocateToLoopback({ ...once, machines: once.machines.toReversed() }, '127.0.3')

    expect(addressesOf(once)).toEqual([
      ['127.0.3.11', '127.0.4.11'],
      ['127.0.3.12', null],
    ])
    expect(addressesOf(crossed)).toEqual([
      ['127.0.3.11', null],
      ['127.0.3.12', '127.0.4.12'],
    ])
  })

  test.each([
    ['10.10.10.1, 10.10.10.12 and 10.10.10.123.', '127.0.0.11, 127.0.0.12 and 10.10.10.123.'],
    ['http://10.10.10.1:4001/v2 203.0.113.7', 'http://127.0.0.11:4001/v2 127.0.1.11'],
    ['1.10.10.10.1 110.10.10.1 10.10.10.1.5', '1.10.10.10.1 110.10.10.1 10.10.10.1.5'],
    ['ip=%2210.10.10.1%22', 'ip=%22127.0.0.11%22'],
    [String.raw`10\.10\.10\.1\b`, String.raw`127\.0\.0\.11\b`],
  ])('has only whole addresses replaced: %s', (text, changed) => {
    expect(relocated(text)).toBe(changed)
  })

  test.each([
    [`https://discovery.etcd.io/${TOKEN}`, `http://127.0.0.10:8087/${TOKEN}`],
    ['http://discovery.local:80/new', 'http://127.0.0.10:8087/new'],
    ['dial tcp 10.10.10.200:443: refused', 'dial tcp 127.0.0.10:8087: refused'],
    ['http://10.10.10.200:4001/v2/keys', 'http://127.0.0.10:4001/v2/keys'],
    ['https://my.discovery.etcd.io/new', 'https://my.discovery.etcd.io/new'],
    ['Ask discovery.etcd.io.', 'Ask discovery.etcd.io.'],
  ])('reaches the public discovery service over plain HTTP: %s', (text, changed) => {
    expect(relocated(text)).toBe(changed)
  })

  test.each(sampleCases(['new-cluster', 'new-cluster-v2-discovery']))(
    'gets a reachable discovery URL from /new: %s',
    (name) => {
      const moved = relocateToLoopback(loadScenario(builtinPath(name)))
      const run = Simulation.start({ ...moved, steps: [], endsAt: 60_000_000 })
      run.runUntil(5_000_000)

      const { body: url } = httpGet(run, 'http://127.0.0.10:8087/new')

      expect(url).toMatch(/^http:\/\/127\.0\.0\.10:8087\/[0-9a-f]{32}$/)
      expect(httpGet(run, url)).toMatchObject({ status: 200 })
    },
  )
})

test.each(['10.0.0', '127.0', '127.0.0.1', '127.0.255', '127.0.256', '127.00.1', ''])(
  'rejects an invalid loopback prefix: "%s"',
  (ipPrefix) => {
    expect(() => relocateToLoopback(scenario(baseInput), ipPrefix)).toThrow('SERVE_BAD_IP_PREFIX')
  },
)

test('rejects more machines than fit in one prefix', () => {
  const machines = Array.from({ length: 245 }, (_, position) => ({
    name: `m${position + 1}`,
    'private-ipv4': `10.1.0.${position + 1}`,
  }))
  const { length } = relocateToLoopback(
    scenario({ ...baseInput, machines: machines.slice(1) }),
  ).machines

  expect(length).toBe(244)
  expect(() =>
    relocateToLoopback(scenario({ ...baseInput, machines })),
  ).toThrowErrorMatchingInlineSnapshot(
    `[SimError: The scenario has 245 machines, but one IP prefix has room for only 244. Use at most 244 machines. [SERVE_TOO_MANY_MACHINES]]`,
  )
})
