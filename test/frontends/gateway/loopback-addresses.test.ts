import { describe, expect, test } from 'vitest'
import { relocate } from '../../../src/frontends/gateway/loopback-addresses.ts'
import {
  loadScenario,
  runScenario,
  type Scenario,
  type ScenarioInput,
  Simulation,
  scenario,
} from '../../../src/node.ts'

const TOKEN = '506f6c1bc729377252232a0121247119'
const GOES_ON = [
  'new-cluster',
  'new-cluster-v2-discovery',
  'stale-token-refused',
  'leader-partition',
  'own-discovery-service',
  'split-brain',
  'token-placeholder',
  'two-regions-v2-discovery',
  'wrong-url-spelling',
]

const shape: ScenarioInput = {
  title: 'Two machines, twelve at first sight',
  edition: '0.4',
  seed: '10.10.10.1',
  discovery: { url: `https://discovery.etcd.io/${TOKEN}`, names: ['discovery.local'] },
  machines: [
    { name: 'm1', 'private-ipv4': '10.10.10.1', 'public-ipv4': '203.0.113.7', bare: true },
    { name: 'm2', 'private-ipv4': '10.10.10.12', bare: true },
  ],
  ends: '10s',
}

/** What becomes of a text that somebody sends. */
function relocated(body: string, over: Partial<ScenarioInput> = {}, base?: string): string {
  const steps = [{ at: '1s', do: { curl: { url: 'http://10.10.10.1/', body } } }]
  const [step] = relocate(scenario({ ...shape, steps, ...over }), base).steps
  const [done] = step?.does ?? []
  return done?.kind === 'request' ? done.body : ''
}

const addressesOf = ({ machines }: Scenario) =>
  machines.map(({ privateIpv4, publicIpv4 }) => [privateIpv4, publicIpv4])

/** Status and body of a request that an outsider makes once the world has come up. */
function answerOf(run: Simulation, url: string) {
  const request = { method: 'GET', url, headers: [], body: '', redirects: 0 } as const
  run.plan(run.now + 1, {
    kind: 'request',
    id: url,
    via: 'operator',
    ...request,
    timeoutUs: 2_000_000,
  })
  run.runUntil(run.now + 3_000_000)
  const [answer] = [...run.trace].flatMap(({ event }) =>
    event.kind === 'client.responded' && event.id === url ? [event] : [],
  )
  return { status: answer?.status, body: answer?.body ?? '' }
}

describe('a relocated scenario', () => {
  test.each(GOES_ON)('tells the story of %s as before', (name) => {
    const moved = relocate(loadScenario(`scenarios/${name}.yaml`, name))

    expect(runScenario(moved).verdict).toEqual({ kind: 'passed' })
  })

  test('has every machine and the service on the loopback, and its seed and file as they were', () => {
    const moved = relocate(scenario(shape))

    expect(addressesOf(moved)).toEqual([
      ['127.0.0.11', '127.0.1.11'],
      ['127.0.0.12', null],
    ])
    expect(moved.discovery?.ip).toBe('127.0.0.10')
    expect(moved.seed).toBe('10.10.10.1')
  })

  test('is itself when it is relocated again', () => {
    const moved = relocate(loadScenario('scenarios/own-discovery-service.yaml'))

    expect(relocate(moved)).toEqual(moved)
  })

  test('may live in another block, also one that its own addresses overlap', () => {
    const once = relocate(scenario(shape), '127.0.3')
    const crossed = relocate({ ...once, machines: once.machines.toReversed() }, '127.0.3')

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
  ])('changes whole addresses only: %s', (text, changed) => {
    expect(relocated(text)).toBe(changed)
  })

  test.each([
    [`https://discovery.etcd.io/${TOKEN}`, `http://127.0.0.10:8087/${TOKEN}`],
    ['http://discovery.local:80/new', 'http://127.0.0.10:8087/new'],
    ['dial tcp 10.10.10.200:443: refused', 'dial tcp 127.0.0.10:8087: refused'],
    ['http://10.10.10.200:4001/v2/keys', 'http://127.0.0.10:4001/v2/keys'],
    ['https://my.discovery.etcd.io/new', 'https://my.discovery.etcd.io/new'],
    ['Ask discovery.etcd.io.', 'Ask discovery.etcd.io.'],
  ])('leads to the public service without TLS: %s', (text, changed) => {
    expect(relocated(text)).toBe(changed)
  })

  test.each(['new-cluster', 'new-cluster-v2-discovery'])(
    'has a service in %s whose /new gives a URL that leads back to it',
    (name) => {
      const moved = relocate(loadScenario(`scenarios/${name}.yaml`))
      const run = Simulation.start({ ...moved, steps: [], endsAt: 60_000_000 })
      run.runUntil(5_000_000)

      const { body: url } = answerOf(run, 'http://127.0.0.10:8087/new')

      expect(url).toMatch(/^http:\/\/127\.0\.0\.10:8087\/[0-9a-f]{32}$/)
      expect(answerOf(run, url)).toMatchObject({ status: 200 })
    },
  )
})

test.each(['10.0.0', '127.0', '127.0.0.1', '127.0.255', '127.0.256', '127.00.1', ''])(
  'a base that is no block of the loopback is refused: "%s"',
  (base) => {
    expect(() => relocate(scenario(shape), base)).toThrow('GATEWAY_BAD_BASE')
  },
)

test('more machines than a block has places are refused', () => {
  const machines = Array.from({ length: 245 }, (_, position) => ({
    name: `m${position + 1}`,
    'private-ipv4': `10.1.0.${position + 1}`,
  }))
  const { length } = relocate(scenario({ ...shape, machines: machines.slice(1) })).machines

  expect(length).toBe(244)
  expect(() => relocate(scenario({ ...shape, machines }))).toThrowErrorMatchingInlineSnapshot(
    `[SimError: The scenario has 245 machines; one block of loopback addresses holds 244. Leave out machines until there are 244 at most. [GATEWAY_TOO_MANY_MACHINES]]`,
  )
})
