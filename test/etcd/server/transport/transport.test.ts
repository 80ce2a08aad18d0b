import { expect, test } from 'vitest'
import { seconds } from '../../../../src/base/time.ts'
import { DEAF } from '../../../world/runtime/toy.ts'
import { TalkingWorld } from '../http-world.ts'

const ALL = ['a', 'b', 'c'] as const

/** As many numbers without a gap as were heard, beginning with the first one heard. */
const unbroken = (heard: readonly number[]) =>
  heard.map((_, position) => (heard[0] ?? 0) + position)

test('members that dial each other hold four streams per pair, and messages come in order', () => {
  const world = new TalkingWorld().start(ALL).run(seconds(3))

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
    const heard = world.heard('a', from)
    expect(heard.length).toBeGreaterThan(25)
    expect(heard).toEqual(unbroken(heard))
  }
})

test('a message is one packet, and the rest of an idle second costs little', () => {
  const world = new TalkingWorld().start(ALL).run(seconds(3)).forget().run(seconds(20))

  const messages = ALL.length * 2 * 10 * 20
  expect(world.tape.packets).toBeLessThan(messages + 20 * 20)
})

test('appends take their own stream, and the other one while theirs is down', () => {
  const world = new TalkingWorld().start(ALL, { KIND: 'app' }).run(seconds(3))

  const heard = world.heard('b', 'aaaa')
  expect(heard).toEqual(unbroken(heard))
  expect(world.lines('b', /lost/)).toEqual([])
})

test('a process that dies makes its peers inactive at once; its streams fail at the fourth write', () => {
  const world = new TalkingWorld().start(ALL).run(seconds(3)).forget()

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

test('a process that is started again is found within a few redials', () => {
  const world = new TalkingWorld().start(ALL).run(seconds(3))
  world.signal('c', 'SIGKILL').run(seconds(9)).forget()

  world.start(['c']).run(seconds(1))

  expect(world.active('a')).toBe('bbbb cccc')
  expect(world.heard('c', 'aaaa').length).toBeGreaterThan(5)
})

test('a silent cut is noticed five seconds after the last sign of life, and over soon after it heals', () => {
  const world = new TalkingWorld().start(ALL).run(seconds(3)).forget()

  world.do({ kind: 'partition', groups: [['a'], ['b', 'c']] })
  const early = world.run(seconds(3)).lines('a', /inactive/)
  const late = world.run(seconds(3)).lines('a', /failed|inactive/)
  world.do({ kind: 'heal' }).run(seconds(4)).forget().run(seconds(2))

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
  const heard = world.heard('a', 'bbbb')
  expect(heard.length).toBeGreaterThan(18)
  expect(heard).toEqual(unbroken(heard))
})

test('a machine without power falls silent, and is heard again after it is back', () => {
  const world = new TalkingWorld().start(ALL).run(seconds(3)).forget()

  world.do({ kind: 'crash', machine: 'c', disk: 'kept' }).run(seconds(9))
  const whileOff = world.active('a')
  world.do({ kind: 'boot', machine: 'c' }).run(seconds(3)).start(['c']).run(seconds(5))

  expect([whileOff, world.active('a'), world.active('c')]).toEqual([
    'bbbb',
    'bbbb cccc',
    'aaaa bbbb',
  ])
})

test('a peer that is not there is told of twice, every five seconds', () => {
  const world = new TalkingWorld().start(['a', 'b']).run(seconds(21))

  expect(world.lines('a', /health check/)).toEqual(
    Array(8).fill(
      'W | rafthttp: health check for peer cccc could not connect: ' +
        'dial tcp 10.0.0.3:2380: connect: connection refused',
    ),
  )
})

test('a probe that has found nothing yet is told of as nil', () => {
  const world = new TalkingWorld()
  world.do({ kind: 'cut', from: 'a', to: 'c' }).start(ALL).run(seconds(5.5))

  expect(world.lines('a', /health check/)).toEqual(
    Array(2).fill('W | rafthttp: health check for peer cccc could not connect: <nil>'),
  )
})

test('a member of another cluster is refused, with lines on both sides', () => {
  const world = new TalkingWorld().start(['a']).start(['c'], { CLUSTER: 'c2' }).run(seconds(2))

  const ignored = new Set(world.lines('c', /ignored .*aaaa/))
  expect(ignored).toEqual(
    new Set(
      ['peer', 'remote'].map(
        (who) =>
          `E | rafthttp: request sent was ignored (cluster ID mismatch: ${who}[aaaa]=c1, local=c2)`,
      ),
    ),
  )
  expect(new Set(world.lines('a', /mismatch \(/))).toEqual(
    new Set(['E | rafthttp: request cluster ID mismatch (got c2 want c1)']),
  )
  expect(world.active('a')).toBe('')
})

test('a removed member is told so by whoever knows, and stays away', () => {
  const world = new TalkingWorld().start(ALL).run(seconds(3)).forget()

  world.signal('a', 'SIGINT').run(seconds(1))

  expect(world.lines('a', /removed peer|rejected/).slice(0, 2)).toEqual([
    'I | rafthttp: removed peer cccc',
    'W | rafthttp: rejected the stream from peer cccc since it was removed',
  ])
  expect(world.reports('c')).toContainEqual({ kind: 'removed' })
})

test('who is not known is answered 404, and its addresses are remembered', () => {
  const world = new TalkingWorld().start(['a'], { PEERS: 'b' }).start(['b', 'c']).run(seconds(2))

  expect(world.lines('a', /cccc/).slice(0, 2)).toEqual([
    'I | rafthttp: started HTTP pipelining with peer cccc',
    'E | rafthttp: failed to find member cccc in cluster c1',
  ])
  expect(world.lines('c', /aaaa failed to find/).slice(0, 1)).toEqual([
    'E | rafthttp: failed to dial aaaa on stream MsgApp v2 (peer aaaa failed to find local node cccc)',
  ])
  expect(world.heard('a', 'cccc').length).toBeGreaterThan(10)
})

test('an orderly end closes streams: nobody takes them for broken', () => {
  const world = new TalkingWorld().start(ALL).run(seconds(3)).forget()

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

test('what is under way is part of a copy: both go the same way', () => {
  for (const moment of [0.05, 0.7, 3.2, 8.4, 12.05]) {
    const story = new TalkingWorld(`fork ${moment}`).start(ALL)
    story.world.plan(seconds(3), {
      kind: 'kill',
      machine: 'c',
      program: 'talker',
      signal: 'SIGKILL',
    })
    story.world.plan(seconds(8), { kind: 'cut', from: 'a', to: 'b' })
    story.world.plan(seconds(12), { kind: 'heal' })
    const copy = story.run(seconds(moment)).fork(DEAF)

    story.run(seconds(20) - story.world.now)
    copy.runUntil(story.world.now)

    expect(copy.fingerprint).toBe(story.world.fingerprint)
  }
})
