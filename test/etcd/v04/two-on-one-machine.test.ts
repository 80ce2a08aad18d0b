import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { Lab, nameOf } from './lab.ts'

/** Environment of a second etcd on machine 1. */
const SECOND_ETCD = {
  ETCD_NAME: nameOf(2),
  ETCD_ADDR: '10.10.10.1:4002',
  ETCD_PEER_ADDR: '10.10.10.1:7002',
}

function exitCodes(lab: Lab): readonly (number | null)[] {
  return lab.recorder.all('process.exited').flatMap(({ event }) => {
    return event.program === 'etcd' ? [event.code] : []
  })
}

test('a second etcd on the same ports exits with code 1 when it opens the client port', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  const before = lab.recorder.journal('m1').length

  lab.start(1, { ETCD_NAME: nameOf(2), ETCD_DATA_DIR: '/b', ETCD_DISCOVERY: '' })
  lab.wait(seconds(1))

  expect(lab.recorder.journal('m1').slice(before)).toEqual([
    'INFO      | <m2> is starting a new cluster',
    'INFO      | etcd server [name <m2>, listen on :4001, advertised url http://10.10.10.1:4001]',
    'CRITICAL  | Failed to create listener: listen tcp :4001: bind: address already in use',
  ])
  expect(exitCodes(lab)).toEqual([1])
  expect(lab.world.members().map(({ view }) => [view.name, view.role])).toEqual([
    [nameOf(1), 'leader'],
  ])
})

test('reports a peer port conflict after opening the client port', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  const before = lab.recorder.journal('m1').length

  lab.start(1, { ...SECOND_ETCD, ETCD_PEER_ADDR: '10.10.10.1:7001', ETCD_DISCOVERY: '' }, [
    '-data-dir',
    '/b',
    '-peer-bind-addr',
    '10.10.10.1',
  ])
  lab.wait(seconds(1))

  expect(lab.recorder.journal('m1').slice(before)).toEqual([
    'INFO      | <m2> is starting a new cluster',
    'INFO      | etcd server [name <m2>, listen on :4002, advertised url http://10.10.10.1:4002]',
    'INFO      | peer server [name <m2>, listen on 10.10.10.1:7001, advertised url http://10.10.10.1:7001]',
    'CRITICAL  | Failed to create listener: listen tcp 10.10.10.1:7001: bind: address already in use',
  ])
  expect(exitCodes(lab)).toEqual([1])
})

test('exits when the client and peer ports are the same', () => {
  const lab = new Lab({ machines: 1 })

  lab.start(1, { ETCD_PEER_ADDR: '10.10.10.1:4001' })
  lab.wait(seconds(1))

  expect(exitCodes(lab)).toEqual([1])
})

test.each(['SIGKILL', 'SIGTERM'] as const)('releases the ports after %s', (signal) => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)

  lab.action({ kind: 'kill', machine: 'm1', program: 'etcd', signal })
  lab.start(1)
  lab.wait(seconds(3))

  expect(lab.member(1).role).toBe('leader')
  expect(exitCodes(lab)).toEqual([null])
})

test('two processes with separate data directories are two members, and each restarts from its own log', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  const startSecond = () => lab.start(1, SECOND_ETCD, ['-data-dir', '/b/'])
  startSecond()
  lab.wait(seconds(2))
  const before = lab.world.members().map(({ view }) => view)

  lab.kill(1)
  lab.start(1)
  startSecond()
  lab.wait(seconds(5))
  const after = lab.world.members().map(({ view }) => view)

  const names = [nameOf(1), nameOf(2)]
  expect(before.map(({ name, role }) => [name, role])).toEqual([
    [nameOf(1), 'leader'],
    [nameOf(2), 'follower'],
  ])
  expect(before.map(({ members }) => members.map(({ name }) => name))).toEqual([names, names])
  expect(after.map(({ clusterId }) => clusterId)).toEqual(before.map(({ clusterId }) => clusterId))
  expect(after.map(({ role }) => role).sort()).toEqual(['follower', 'leader'])
})

test('two processes that share a data directory do not crash the simulation', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  lab.start(1, SECOND_ETCD)
  lab.wait(seconds(5))

  lab.kill(1)
  lab.start(1)
  lab.start(1, SECOND_ETCD)
  lab.wait(seconds(10))

  expect(lab.world.machines()[0]?.power).toBe('on')
})

test('-force deletes only its own data directory', () => {
  const lab = new Lab({ machines: 1 })
  lab.cluster(1)
  const { clusterId } = lab.member(1)

  lab.start(1, { ...SECOND_ETCD, ETCD_DISCOVERY: '' }, ['-data-dir', '/b', '-force'])
  lab.wait(seconds(1))
  lab.kill(1)
  lab.start(1)
  lab.wait(seconds(3))

  expect(lab.member(1)).toMatchObject({ role: 'leader', clusterId })
})
