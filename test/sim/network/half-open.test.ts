import { expect, test } from 'vitest'
import { minutes, ms, seconds } from '../../../src/base/time.ts'
import { longTest } from '../../support/long-suite.ts'
import { RequestWorld } from './request-world.ts'

const PARTITION = { kind: 'partition', groups: [['a'], ['b']] } as const
const HEAL = { kind: 'heal' } as const

test('retransmits a lost connection refusal after one second', () => {
  const sim = new RequestWorld().startClient('10.0.0.1', 'no-timeout').do({ ...ONE_WAY })

  sim.run(ms(600))
  const results = sim.do(HEAL).run(seconds(5))

  expect(results.map(({ outcome }) => outcome)).toEqual(['refused'])
  expect(results[0]?.tookUs).toBeGreaterThan(seconds(1))
  expect(results[0]?.tookUs).toBeLessThan(ms(1005))
})

test('retransmits a lost SYN-ACK after one second', () => {
  const sim = new RequestWorld()
    .startServer()
    .startClient('10.0.0.1', 'no-timeout')
    .do({ ...ONE_WAY })

  sim.run(ms(600))
  const results = sim.do(HEAL).run(seconds(5))

  expect(results.map(({ outcome }) => outcome)).toEqual(['ok'])
  expect(results[0]?.tookUs).toBeGreaterThan(seconds(1))
  expect(results[0]?.tookUs).toBeLessThan(ms(1010))
})

const ONE_WAY = { kind: 'partition-oneway', from: 'a', to: 'b' } as const

test('resets the client after healing if the server died during a partition, despite lost chunks', () => {
  const sim = new RequestWorld().startServer('streaming').startClient('10.0.0.1', 'no-timeout')
  sim.run(ms(400))
  sim.do(PARTITION).run(ms(120))
  sim.do({ kind: 'kill', machine: 'a', program: 'test-server', signal: 'SIGKILL' }).run(seconds(1))

  const results = sim.do(HEAL).run(seconds(10))

  expect(results.map(({ outcome }) => outcome)).toEqual(['reset'])
})

test('leaks no connection when the client times out during a partition', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(ms(1050))
  sim.do(PARTITION).run(seconds(3))
  sim.do({ kind: 'kill', machine: 'b', program: 'test-client', signal: 'SIGKILL' }, HEAL)

  sim.run(minutes(20))

  expect(sim.world.load()).toMatchObject({ connections: 0, exchanges: 0, pending: 0 })
})

test('leaks no connection when a client with idle connections loses power', () => {
  const sim = new RequestWorld().startServer().startClient()
  sim.run(seconds(1))

  sim.do({ kind: 'crash', machine: 'b', disk: 'kept' }).run(minutes(20))

  expect(sim.world.load()).toMatchObject({ connections: 0, exchanges: 0, pending: 0 })
})

longTest('aborts a stream to a powered-off client after 15 retransmissions', () => {
  const sim = new RequestWorld().startServer('streaming').startClient('10.0.0.1', 'no-timeout')
  sim.run(ms(400))
  sim.do({ kind: 'crash', machine: 'b', disk: 'kept' })

  sim.run(minutes(13))
  const tooEarly = sim.count('toy.aborted')
  sim.run(minutes(4))

  expect([tooEarly, sim.count('toy.aborted')]).toEqual([0, 1])
  expect(sim.world.load()).toMatchObject({ connections: 0, exchanges: 0, pending: 0 })
})

test('resets a stream to a rebooted client on the next chunk', () => {
  const sim = new RequestWorld().startServer('streaming').startClient('10.0.0.1', 'no-timeout')
  sim.run(ms(400))
  sim.do({ kind: 'crash', machine: 'b', disk: 'kept' }, { kind: 'boot', machine: 'b' })

  sim.run(ms(60))

  expect(sim.count('toy.aborted')).toBe(1)
  expect(sim.world.load()).toMatchObject({ connections: 0, exchanges: 0, pending: 0 })
})

test('delivers a request in flight when its client loses power, and leaks no connection', () => {
  const sim = new RequestWorld().startServer().startClient('10.0.0.1', 'no-timeout')
  sim.world.runUntil(() => sim.count('http.requested') === 1)
  const before = sim.count('toy.request-received')

  sim.do({ kind: 'crash', machine: 'b', disk: 'kept' }).run(minutes(20))

  expect([before, sim.count('toy.request-received')]).toEqual([0, 1])
  expect(sim.world.load()).toMatchObject({ connections: 0, exchanges: 0, pending: 0 })
})

test('a write after a partition has healed waits for the next retransmission', () => {
  const sim = new RequestWorld().startServer('streaming').startClient('10.0.0.1', 'no-timeout')
  sim.run(ms(400))
  sim.do(PARTITION).run(ms(120))
  sim.do({ kind: 'kill', machine: 'b', program: 'test-client', signal: 'SIGKILL' })
  sim.run(ms(3100))

  // Retransmissions are due 3 s and 6.2 s after the first loss.
  sim.do(HEAL).run(ms(2900))
  expect(sim.count('toy.aborted')).toBe(0)
  sim.run(ms(300))
  expect(sim.count('toy.aborted')).toBe(1)
})

test('an empty chunk detects a rebooted server and is ignored by a running one', () => {
  const to = { host: '10.0.0.1', port: 9000 }
  const call = {
    id: 'call',
    from: 'b',
    to,
    method: 'GET',
    path: '/',
    headers: [],
    body: '',
  } as const
  const ping = { kind: 'send', id: 'call', body: '' } as const
  const sim = new RequestWorld().startServer('hanging')
  sim.run(ms(100))
  sim.do({ kind: 'raw-request', ...call }).run(ms(100))
  sim.do(ping).run(ms(100))
  const before = sim.count('client.failed')

  sim.do({ kind: 'crash', machine: 'a', disk: 'kept' }, { kind: 'boot', machine: 'a' })
  sim.run(ms(100))
  const beforePing = sim.count('client.failed')
  sim.do(ping).run(ms(100))

  expect([before, beforePing, sim.count('client.failed')]).toEqual([0, 0, 1])
  expect(sim.world.load()).toMatchObject({ connections: 0, exchanges: 0, pending: 0 })
})
