import { expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { longTest } from '../../../support/long-suite.ts'
import { NULL_SINK } from '../../../world/toy.ts'
import { TransportWorld } from '../http-world.ts'

const ALL = ['a', 'b', 'c'] as const

/**
 * Returns the consecutive numbers that `received` would contain if no message were lost or
 * reordered.
 */
const consecutive = (received: readonly number[]) =>
  received.map((_, position) => (received[0] ?? 0) + position)

test('each pair of members establishes four streams and delivers messages in order', () => {
  const world = new TransportWorld().start(ALL).run(seconds(3))

  const established = world.lines('a', /established/)
  expect([...established].sort()).toEqual(
    ['bbbb', 'cccc'].flatMap((peer) =>
      ['Message reader', 'Message writer', 'MsgApp v2 reader', 'MsgApp v2 writer'].map(
        (end) =>
          `I | rafthttp: established a TCP streaming connection with peer ${peer} (stream ${end})`,
      ),
    ),
  )
  expect(world.active('a')).toBe('bbbb cccc')
  for (const from of ['bbbb', 'cccc']) {
    const received = world.received('a', from)
    expect(received.length).toBeGreaterThan(25)
    expect(received).toEqual(consecutive(received))
  }
})

test('each message takes one packet, with little overhead from heartbeats and probes', () => {
  const world = new TransportWorld().start(ALL).run(seconds(3)).clearEvents().run(seconds(20))

  const messages = ALL.length * 2 * 10 * 20
  expect(world.tape.packets).toBeLessThan(messages + 20 * 20)
})

test('delivers MsgApp messages in order without losing a stream', () => {
  const world = new TransportWorld().start(ALL, { KIND: 'app' }).run(seconds(3))

  const received = world.received('b', 'aaaa')
  expect(received).toEqual(consecutive(received))
  expect(world.lines('b', /lost/)).toEqual([])
})

test('a killed peer becomes inactive, and both its readers and writers are lost', () => {
  const world = new TransportWorld().start(ALL).run(seconds(3)).clearEvents()

  world.signal('c', 'SIGKILL').run(seconds(9))

  expect([...world.lines('a', /rafthttp: (?!health)/)].sort()).toEqual([
    expect.stringMatching(/^E \| rafthttp: failed to read cccc on stream .* \(unexpected EOF\)$/),
    'I | rafthttp: peer cccc became inactive (message send to peer failed)',
    'W | rafthttp: lost the TCP streaming connection with peer cccc (stream Message reader)',
    'W | rafthttp: lost the TCP streaming connection with peer cccc (stream Message writer)',
    'W | rafthttp: lost the TCP streaming connection with peer cccc (stream MsgApp v2 reader)',
    'W | rafthttp: lost the TCP streaming connection with peer cccc (stream MsgApp v2 writer)',
  ])
  expect(world.active('a')).toBe('bbbb')
  expect(new Set(world.reports('a').map((report) => JSON.stringify(report)))).toEqual(
    new Set(['{"kind":"unreachable","peer":25}']),
  )
})

test('reconnects to a restarted peer within a second', () => {
  const world = new TransportWorld().start(ALL).run(seconds(3))
  world.signal('c', 'SIGKILL').run(seconds(9)).clearEvents()

  world.start(['c']).run(seconds(1))

  expect(world.active('a')).toBe('bbbb cccc')
  expect(world.received('c', 'aaaa').length).toBeGreaterThan(5)
})

test('detects a partition by the 5 s read timeout and reconnects after it heals', () => {
  const world = new TransportWorld().start(ALL).run(seconds(3)).clearEvents()

  world.do({ kind: 'partition', groups: [['a'], ['b', 'c']] })
  const early = world.run(seconds(3)).lines('a', /inactive/)
  const late = world.run(seconds(3)).lines('a', /failed|inactive/)
  world.do({ kind: 'heal' }).run(seconds(4)).clearEvents().run(seconds(2))

  expect(early).toEqual([])
  expect(late).toEqual([
    expect.stringMatching(
      /failed to read \w+ on stream .* \(read tcp [\d.:]+->[\d.:]+: i\/o timeout\)/,
    ),
    expect.stringMatching(/peer \w+ became inactive \(message send to peer failed\)/),
    expect.stringMatching(
      /failed to read \w+ on stream .* \(read tcp [\d.:]+->[\d.:]+: i\/o timeout\)/,
    ),
    expect.stringMatching(/peer \w+ became inactive \(message send to peer failed\)/),
  ])
  expect(world.active('a')).toBe('bbbb cccc')
  const received = world.received('a', 'bbbb')
  expect(received.length).toBeGreaterThan(18)
  expect(received).toEqual(consecutive(received))
})

test('a peer becomes inactive after a power failure and active again after a reboot', () => {
  const world = new TransportWorld().start(ALL).run(seconds(3)).clearEvents()

  world.do({ kind: 'crash', machine: 'c', disk: 'kept' }).run(seconds(9))
  const whileOff = world.active('a')
  world.do({ kind: 'boot', machine: 'c' }).run(seconds(3)).start(['c']).run(seconds(5))

  expect([whileOff, world.active('a'), world.active('c')]).toEqual([
    'bbbb',
    'bbbb cccc',
    'aaaa bbbb',
  ])
})

test('both probers log an unreachable peer every 5 s', () => {
  const world = new TransportWorld().start(['a', 'b']).run(seconds(21))

  expect(world.lines('a', /health check/)).toEqual(
    Array(8).fill(
      'W | rafthttp: health check for peer cccc could not connect: ' +
        'dial tcp 10.0.0.3:2380: connect: connection refused',
    ),
  )
})

test('the health check logs <nil> as the error while the first probe is pending', () => {
  const world = new TransportWorld()
  world.do({ kind: 'partition-oneway', from: 'a', to: 'c' }).start(ALL).run(seconds(5.5))

  expect(world.lines('a', /health check/)).toEqual(
    Array(2).fill('W | rafthttp: health check for peer cccc could not connect: <nil>'),
  )
})

test('rejects a member with a different cluster ID and logs it on both sides', () => {
  const world = new TransportWorld().start(['a']).start(['c'], { CLUSTER: 'c2' }).run(seconds(2))

  const ignored = new Set(world.lines('c', /ignored .*aaaa/))
  expect(ignored).toEqual(
    new Set(
      ['peer', 'remote'].map(
        (linkKind) =>
          `E | rafthttp: request sent was ignored (cluster ID mismatch: ${linkKind}[aaaa]=c1, local=c2)`,
      ),
    ),
  )
  expect(new Set(world.lines('a', /mismatch \(/))).toEqual(
    new Set(['E | rafthttp: request cluster ID mismatch (got c2 want c1)']),
  )
  expect(world.active('a')).toBe('')
})

test('rejects a removed member, which learns that it was removed', () => {
  const world = new TransportWorld().start(ALL).run(seconds(3)).clearEvents()

  world.signal('a', 'SIGINT').run(seconds(1))

  expect(world.lines('a', /removed peer|rejected/).slice(0, 2)).toEqual([
    'I | rafthttp: removed peer cccc',
    'W | rafthttp: rejected the stream from peer cccc since it was removed',
  ])
  expect(world.reports('c')).toContainEqual({ kind: 'removed' })
})

test('responds 404 to an unknown member but adds it as a remote', () => {
  const world = new TransportWorld().start(['a'], { PEERS: 'b' }).start(['b', 'c']).run(seconds(2))

  expect(world.lines('a', /cccc/).slice(0, 2)).toEqual([
    'I | rafthttp: started HTTP pipelining with peer cccc',
    'E | rafthttp: failed to find member cccc in cluster c1',
  ])
  expect(world.lines('c', /aaaa failed to find/).slice(0, 1)).toEqual([
    'E | rafthttp: failed to dial aaaa on stream MsgApp v2 (peer aaaa failed to find local node cccc)',
  ])
  expect(world.received('a', 'cccc').length).toBeGreaterThan(10)
})

test('a graceful shutdown closes streams without an unexpected EOF', () => {
  const world = new TransportWorld().start(ALL).run(seconds(3)).clearEvents()

  world.signal('c', 'SIGTERM').run(seconds(1))

  expect(world.lines('c', /aaaa/)).toEqual([
    'I | rafthttp: stopping peer aaaa...',
    'I | rafthttp: closed the TCP streaming connection with peer aaaa (stream MsgApp v2 writer)',
    'I | rafthttp: stopped streaming with peer aaaa (writer)',
    'I | rafthttp: closed the TCP streaming connection with peer aaaa (stream Message writer)',
    'I | rafthttp: stopped streaming with peer aaaa (writer)',
    'I | rafthttp: stopped HTTP pipelining with peer aaaa',
    'W | rafthttp: lost the TCP streaming connection with peer aaaa (stream MsgApp v2 reader)',
    'E | rafthttp: failed to read aaaa on stream MsgApp v2 (context canceled)',
    'I | rafthttp: peer aaaa became inactive (message send to peer failed)',
    'I | rafthttp: stopped streaming with peer aaaa (stream MsgApp v2 reader)',
    'W | rafthttp: lost the TCP streaming connection with peer aaaa (stream Message reader)',
    'I | rafthttp: stopped streaming with peer aaaa (stream Message reader)',
    'I | rafthttp: stopped peer aaaa',
  ])
  expect(world.lines('a', /unexpected EOF/)).toEqual([])
  expect(world.lines('a', /failed to dial cccc/).slice(0, 1)).toEqual([
    expect.stringContaining('(dial tcp 10.0.0.3:2380: connect: connection refused)'),
  ])
})

longTest('a fork with requests in flight runs identically to the original', () => {
  for (const forkAt of [0.05, 0.7, 3.2, 8.4, 12.05]) {
    const original = new TransportWorld(`fork ${forkAt}`).start(ALL)
    original.world.schedule(seconds(3), {
      kind: 'kill',
      machine: 'c',
      program: 'sender',
      signal: 'SIGKILL',
    })
    original.world.schedule(seconds(8), { kind: 'partition-oneway', from: 'a', to: 'b' })
    original.world.schedule(seconds(12), { kind: 'heal' })
    const copy = original.run(seconds(forkAt)).fork(NULL_SINK)

    original.run(seconds(20) - original.world.now)
    copy.runUntil(original.world.now)

    expect(copy.fingerprint).toBe(original.world.fingerprint)
  }
})
