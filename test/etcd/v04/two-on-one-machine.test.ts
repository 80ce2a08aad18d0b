import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { Lab, nameOf } from './lab.ts'

/** Settings of a second etcd beside the first one of machine 1. */
const BESIDE = {
  ETCD_NAME: nameOf(2),
  ETCD_ADDR: '10.10.10.1:4002',
  ETCD_PEER_ADDR: '10.10.10.1:7002',
}

function endsOf(lab: Lab): readonly (number | null)[] {
  return lab.notes.all('process.exited').flatMap(({ event }) => {
    return event.program === 'etcd' ? [event.code] : []
  })
}

test('a second etcd on the same ports ends with code 1 when it opens the first of them', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  const before = lab.notes.journal('m1').length

  lab.start(1, { ETCD_NAME: nameOf(2), ETCD_DATA_DIR: '/b', ETCD_DISCOVERY: '' })
  lab.wait(seconds(1))

  expect(lab.notes.journal('m1').slice(before)).toEqual([
    'INFO      | <m2> is starting a new cluster',
    'INFO      | etcd server [name <m2>, listen on :4001, advertised url http://10.10.10.1:4001]',
    'CRITICAL  | Failed to create listener: listen tcp :4001: bind: address already in use',
  ])
  expect(endsOf(lab)).toEqual([1])
  expect(lab.world.members().map(({ view }) => [view.name, view.role])).toEqual([
    [nameOf(1), 'leader'],
  ])
})

test('a port for peers that is taken is found after the one for clients was opened', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  const before = lab.notes.journal('m1').length

  lab.start(1, { ...BESIDE, ETCD_PEER_ADDR: '10.10.10.1:7001', ETCD_DISCOVERY: '' }, [
    '-data-dir',
    '/b',
    '-peer-bind-addr',
    '10.10.10.1',
  ])
  lab.wait(seconds(1))

  expect(lab.notes.journal('m1').slice(before)).toEqual([
    'INFO      | <m2> is starting a new cluster',
    'INFO      | etcd server [name <m2>, listen on :4002, advertised url http://10.10.10.1:4002]',
    'INFO      | peer server [name <m2>, listen on 10.10.10.1:7001, advertised url http://10.10.10.1:7001]',
    'CRITICAL  | Failed to create listener: listen tcp 10.10.10.1:7001: bind: address already in use',
  ])
  expect(endsOf(lab)).toEqual([1])
})

test('one port for clients and peers alike is in use the second time', () => {
  const lab = new Lab({ machines: 1 })

  lab.start(1, { ETCD_PEER_ADDR: '10.10.10.1:4001' })
  lab.wait(seconds(1))

  expect(endsOf(lab)).toEqual([1])
})

test.each(['SIGKILL', 'SIGTERM'] as const)('the ports are free again after %s', (signal) => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)

  lab.does({ kind: 'kill', machine: 'm1', program: 'etcd', signal })
  lab.start(1)
  lab.wait(seconds(3))

  expect(lab.member(1).role).toBe('leader')
  expect(endsOf(lab)).toEqual([null])
})

test('two with a directory each are two members, and each finds its own log again', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  const startSecond = () => lab.start(1, BESIDE, ['-data-dir', '/b/'])
  startSecond()
  lab.wait(seconds(2))
  const before = lab.world.members().map(({ view }) => view)

  lab.kill(1)
  lab.start(1)
  startSecond()
  lab.wait(seconds(5))
  const after = lab.world.members().map(({ view }) => view)

  const named = [nameOf(1), nameOf(2)]
  expect(before.map(({ name, role }) => [name, role])).toEqual([
    [nameOf(1), 'leader'],
    [nameOf(2), 'follower'],
  ])
  expect(before.map(({ members }) => members.map(({ name }) => name))).toEqual([named, named])
  expect(after.map(({ clusterId }) => clusterId)).toEqual(before.map(({ clusterId }) => clusterId))
  expect(after.map(({ role }) => role).sort()).toEqual(['follower', 'leader'])
})

test('two in one directory spoil their log for each other, and nothing else breaks', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  lab.start(1, BESIDE)
  lab.wait(seconds(5))

  lab.kill(1)
  lab.start(1)
  lab.start(1, BESIDE)
  lab.wait(seconds(10))

  expect(lab.world.machines()[0]?.power).toBe('on')
})

test('-force throws away the files of its own directory only', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  const { clusterId } = lab.member(1)

  lab.start(1, { ...BESIDE, ETCD_DISCOVERY: '' }, ['-data-dir', '/b', '-force'])
  lab.wait(seconds(1))
  lab.kill(1)
  lab.start(1)
  lab.wait(seconds(3))

  expect(lab.member(1)).toMatchObject({ role: 'leader', clusterId })
})
