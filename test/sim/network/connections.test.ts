import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import { retransmitDelay } from '../../../src/sim/network/link.ts'
import { longTest } from '../../support/long-suite.ts'
import { type RequestResult, RequestWorld } from './request-world.ts'

const outcomes = (results: readonly RequestResult[]) => [
  ...new Set(results.map(({ outcome }) => outcome)),
]

test('responds within two round trips, then within one on the reused connection', () => {
  const [first, ...later] = new RequestWorld().startServer().startClient().run(seconds(2))

  expect(first?.outcome).toBe('ok')
  expect(first?.tookUs).toBeGreaterThan(ms(0.8))
  expect(first?.tookUs).toBeLessThan(ms(6.6))
  expect(outcomes(later)).toEqual(['ok'])
  expect(Math.max(...later.map(({ tookUs }) => tookUs))).toBeLessThan(ms(3.6))
})

test('refuses a connection to a closed port within one round trip', () => {
  const results = new RequestWorld().startClient().run(seconds(1))

  expect(outcomes(results)).toEqual(['refused'])
  expect(Math.max(...results.map(({ tookUs }) => tookUs))).toBeLessThan(ms(3))
})

test('fails immediately for an unknown name, and after the dial timeout for an unassigned address', () => {
  const unknown = new RequestWorld().startClient('nowhere.example').run(seconds(1))
  const silent = new RequestWorld().startClient('10.0.0.99').run(seconds(2))

  expect(outcomes(unknown)).toEqual(['unknown-host'])
  expect(new Set(unknown.map(({ tookUs }) => tookUs))).toEqual(new Set([0]))
  expect(outcomes(silent)).toEqual(['dial-timeout'])
  expect(new Set(silent.map(({ tookUs }) => tookUs))).toEqual(new Set([ms(1000)]))
})

test('hits the header timeout if the server never responds, and notifies the server', () => {
  const sim = new RequestWorld().startServer('hanging').startClient()
  const results = sim.run(seconds(1))

  expect(outcomes(results)).toEqual(['header-timeout'])
  expect(new Set(results.map(({ tookUs }) => tookUs < ms(357) && tookUs >= ms(350)))).toEqual(
    new Set([true]),
  )
  expect(sim.count('toy.aborted')).toBeGreaterThan(0)
})

test('during a partition, the open connection times out and so does every new dial', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))

  const during = sim.do({ kind: 'partition', groups: [['a'], ['b']] }).run(seconds(3))
  const after = sim.do({ kind: 'heal' }).run(seconds(5))

  expect(during[0]).toEqual({
    kind: 'toy.request-finished',
    outcome: 'header-timeout',
    tookUs: ms(350),
  })
  expect(outcomes(during.slice(1))).toEqual(['dial-timeout'])
  expect(after.at(-1)?.outcome).toBe('ok')
})

test('times out when a one-way partition drops the response', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))

  const during = sim.do({ kind: 'partition-oneway', from: 'a', to: 'b' }).run(ms(600))

  expect(outcomes(during)).toEqual(['header-timeout'])
})

test('a brief partition only delays a request on an open connection', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(ms(1050))

  sim.do({ kind: 'partition-oneway', from: 'b', to: 'a' }).run(ms(100))
  const after = sim.do({ kind: 'heal' }).run(ms(290))

  // Meanwhile, later requests used a second connection.
  const slowest = Math.max(...after.map(({ tookUs }) => tookUs))
  expect(outcomes(after)).toEqual(['ok'])
  expect(slowest).toBeGreaterThan(ms(200))
  expect(slowest).toBeLessThan(ms(206))
})

test('killing the server resets its connections and refuses new ones', () => {
  const sim = new RequestWorld().startServer('hanging').startClient()
  sim.run(ms(250))

  const after = sim
    .do({ kind: 'kill', machine: 'a', program: 'test-server', signal: 'SIGKILL' })
    .run(seconds(1))

  expect(after[0]?.outcome).toBe('reset')
  expect(outcomes(after.slice(2))).toEqual(['refused'])
})

test('a power loss is silent, and the old connection is reset after the reboot', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(ms(1050))
  sim.do({ kind: 'crash', machine: 'a', disk: 'kept' })

  // Long enough for the next request to be sent, whatever the client's random start time.
  const whileDown = sim.run(ms(70))
  const after = sim.startServer().run(ms(500))

  expect(whileDown).toEqual([])
  expect(after.map(({ outcome }) => outcome).filter((outcome) => outcome !== 'ok')).toEqual([
    'reset',
  ])
  expect(after.at(-1)?.outcome).toBe('ok')
})

test('a blocked port drops new connections but not established ones', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))

  const established = sim
    .do({ kind: 'firewall', from: 'b', to: 'a', port: 9000, action: 'drop' })
    .run(seconds(1))
  const fresh = new RequestWorld()
    .startServer()
    .do({ kind: 'firewall', from: 'b', to: 'a', port: 9000, action: 'drop' })
    .startClient()
    .run(seconds(2))

  expect(outcomes(established)).toEqual(['ok'])
  expect(outcomes(fresh)).toEqual(['dial-timeout'])
})

test('dials time out on a silent host and are refused by a refusing host', () => {
  const silent = new RequestWorld().startServer().do({ kind: 'host', host: 'a', state: 'silent' })
  const refusing = new RequestWorld()
    .startServer()
    .do({ kind: 'host', host: 'a', state: 'refusing' })

  expect(outcomes(silent.startClient().run(seconds(2)))).toEqual(['dial-timeout'])
  expect(outcomes(refusing.startClient().run(seconds(2)))).toEqual(['refused'])
})

test('dialing an absent host fails with no-route after 3 s, unless the dial timeout is shorter', () => {
  const absent = { kind: 'host', host: 'a', state: 'absent' } as const
  const withoutTimeout = new RequestWorld()
    .startServer()
    .do(absent)
    .startClient('10.0.0.1', 'no-timeout')
  const withTimeout = new RequestWorld().startServer().do(absent).startClient()

  expect(withoutTimeout.run(seconds(5))).toEqual([
    { kind: 'toy.request-finished', outcome: 'no-route', tookUs: ms(3070) },
  ])
  expect(outcomes(withTimeout.run(seconds(5)))).toEqual(['dial-timeout'])
})

test('a delay fault slows every request', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))

  const slow = sim.do({ kind: 'delay', from: 'b', to: 'a', byUs: ms(40) }).run(seconds(1))

  expect(Math.min(...slow.slice(1).map(({ tookUs }) => tookUs))).toBeGreaterThan(ms(40))
})

test('consecutive drops emit one link.dropping and one link.delivering event', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))
  sim.do({ kind: 'partition', groups: [['a'], ['b']] }).run(seconds(3))
  sim.do({ kind: 'heal' }).run(seconds(3))

  const kinds = sim.tape.events
    .filter(({ event }) => event.kind.startsWith('link.') && 'from' in event && event.from === 'b')
    .map(({ event }) => event.kind)
  expect(kinds).toEqual(['link.dropping', 'link.delivering'])
})

test('retransmits a SYN after 1, 3, 7 s and data after 0.2, 0.6, 1.4 s, with limited retries', () => {
  const dials = [0, 1, 2, 6].map((attempt) => retransmitDelay(true, attempt))
  const data = [0, 1, 2, 15].map((attempt) => retransmitDelay(false, attempt))

  expect(dials).toEqual([seconds(1), seconds(3), seconds(7), undefined])
  expect(data).toEqual([ms(200), ms(600), ms(1400), undefined])
})

test('retransmits the first SYNs every second with linear timeouts, as newer kernels do', () => {
  const dials = [0, 1, 3, 4, 5, 6].map((attempt) => retransmitDelay(true, attempt, 4))

  expect(dials).toEqual([...[1, 2, 4, 5, 7].map(seconds), undefined])
  expect(retransmitDelay(false, 2, 4)).toBe(ms(1400))
})

test('dropping the response to the nth request resets only that request', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.do({
    kind: 'tamper-response',
    from: 'b',
    method: 'GET',
    path: '/',
    nth: 2,
    effect: { kind: 'lost' },
  })

  const results = sim.run(ms(450))

  expect(results.map(({ outcome }) => outcome).slice(0, 3)).toEqual(['ok', 'reset', 'ok'])
})

test('random packet loss is one drop period until it is healed', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))
  sim.do({ kind: 'packet-loss', from: 'b', to: 'a', perMillion: 300_000 }).run(seconds(10))
  sim.do({ kind: 'heal' }).run(seconds(3))

  expect(linkEventsFrom('b', sim)).toEqual(['link.dropping lost', 'link.delivering'])
})

test('emits link.dropping once per reason in a drop period', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))
  sim.do({ kind: 'packet-loss', from: 'b', to: 'a', perMillion: 900_000 }).run(seconds(3))
  for (let turn = 0; turn < 3; turn += 1) {
    sim.do({ kind: 'host', host: 'a', state: 'silent' }).run(seconds(1))
    sim.do({ kind: 'host', host: 'a', state: 'up' }).run(seconds(1))
  }

  expect(linkEventsFrom('b', sim)).toEqual(['link.dropping lost', 'link.dropping partition'])
})

test('dials to a blocked port are one drop period, although other packets are delivered', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))
  sim.do({ kind: 'firewall', from: 'b', to: 'a', port: 9001, action: 'drop' })
  const curl = { headers: [], body: '', redirects: 0, timeoutUs: seconds(1) } as const
  for (let call = 0; call < 20; call += 1) {
    const url = 'http://10.0.0.1:9001/'
    sim.do({ kind: 'request', id: `${call}`, from: 'b', method: 'GET', url, ...curl })
    sim.run(ms(300))
  }
  sim.run(seconds(10))

  expect(linkEventsFrom('b', sim)).toEqual(['link.dropping blocked', 'link.delivering'])
})

longTest('sends a 10 MiB body as one packet without copying it', () => {
  const sim = new RequestWorld().startServer()
  sim.run(ms(100))
  const body = 'x'.repeat(10 * 2 ** 20)
  const before = process.memoryUsage().heapUsed

  const options = { redirects: 0, timeoutUs: seconds(1) }
  const call = { id: 'big', from: 'b', method: 'PUT', url: 'http://10.0.0.1:9000/', body } as const
  sim.do({ kind: 'request', ...call, headers: [], ...options }).run(seconds(2))
  const fork = sim.world.fork(sim.tape)
  fork.runUntil(seconds(3))

  expect(sim.count('client.responded')).toBe(1)
  expect(sim.tape.bytes).toBe(body.length + 'ok'.length)
  // V8 flattens the repeated string once, on first access.
  expect(process.memoryUsage().heapUsed - before).toBeLessThan(2 * body.length)
})

function linkEventsFrom(host: string, sim: RequestWorld): readonly string[] {
  return sim.tape.events.flatMap(({ event }) => {
    if (!event.kind.startsWith('link.') || !('from' in event) || event.from !== host) return []
    return ['reason' in event ? `${event.kind} ${event.reason}` : event.kind]
  })
}
