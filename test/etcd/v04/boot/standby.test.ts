import { expect, test } from 'vitest'
import { ms, seconds } from '../../../../src/base/time.ts'
import { longTest } from '../../../support/long-suite.ts'
import { Lab, nameOf } from '../lab.ts'

// Standby mode, active size and removal.

const ACTIVE_SIZE_3 = { ETCD_CLUSTER_ACTIVE_SIZE: '3' }
const NO_DISCOVERY = { ETCD_DISCOVERY: '', ETCD_PEERS: '10.10.10.1:7001' }

/** Boots `count` machines one second apart. The active size is 3 by default. */
function bootMachines(
  count: number,
  settings: Readonly<Record<string, string>> = ACTIVE_SIZE_3,
): Lab {
  const lab = new Lab({ machines: count })
  for (let number = 1; number <= count; number += 1) {
    const isFirstMember = number === 1 && settings.ETCD_DISCOVERY === ''
    lab.start(number, isFirstMember ? { ...settings, ETCD_PEERS: '' } : settings)
    lab.wait(seconds(1))
  }
  return lab
}

function newLines(lab: Lab, machine: string, act: () => void): readonly string[] {
  const before = lab.recorder.journal(machine).length
  act()
  return lab.recorder.journal(machine).slice(before)
}

const STANDBY_START_LINES = [
  'INFO      | etcd server [name <m4>, listen on :4001, advertised url http://10.10.10.4:4001]',
  'INFO      | peer server [name <m4>, listen on :7001, advertised url http://10.10.10.4:7001]',
  'INFO      | <m4> starting in standby mode',
]

test('a machine beyond the active size syncs with the cluster and becomes a standby', () => {
  const lab = bootMachines(4)

  expect(lab.recorder.journal('m4').slice(-4)).toEqual([
    'INFO      | set cluster([http://10.10.10.1:7001 http://10.10.10.2:7001 http://10.10.10.3:7001]) for standby server',
    ...STANDBY_START_LINES,
  ])
  expect(lab.member(4).role).toBe('standby')
  expect(
    lab.recorder.all('discovery.failed').map(({ machine, event }) => [machine, event.reason]),
  ).toEqual([['m4', 'cluster-full']])
})

test('a standby redirects clients to the leader and returns 404 on the peer port', () => {
  const lab = bootMachines(4)
  const page = (path: string) =>
    `<a href="http://10.10.10.1:4001${path}">Temporary Redirect</a>.\n\n`

  expect(lab.request(4, 'GET', '/v2/stats/self')).toEqual({
    status: 307,
    body: page('/v2/stats/self'),
    indexes: [],
  })
  expect(lab.request(4, 'GET', '/v2/keys/a?recursive=true')?.body).toBe(
    page('/v2/keys/a?recursive=true'),
  )
  expect(lab.request(4, 'PUT', '/v2/keys/a', 'value=b')).toEqual({
    status: 307,
    body: '',
    indexes: [],
  })
  expect(lab.request(4, 'GET', '/v2/admin/machines')?.status).toBe(404)
})

test('a standby is promoted at its next sync after the active size grows', () => {
  const lab = bootMachines(4)
  const lines = newLines(lab, 'm4', () => {
    lab.request(1, 'PUT', '/v2/admin/config', '{"activeSize":4}')
    lab.wait(seconds(6))
  })

  expect(lines.slice(0, 4)).toEqual([
    'INFO      | Send Join Request to http://10.10.10.1:7001/join',
    'INFO      | join through leader http://10.10.10.1:7001',
    'INFO      | <m4> starting in peer mode',
    "INFO      | <m4>: state changed from 'initialized' to 'follower'.",
  ])
  expect(lab.member(4).members).toEqual(lab.member(1).members)
  expect(lab.member(4).members).toHaveLength(4)
})

test('a standby replaces a dead member after the remove delay', () => {
  const lab = bootMachines(4)
  lab.request(1, 'PUT', '/v2/admin/config', '{"removeDelay":3}')

  lab.kill(3)
  lab.wait(seconds(11))

  expect(lab.recorder.journal('m1')).toContainEqual(
    expect.stringMatching(/removing node: <m3>; last activity [34]\.\d+s ago$/),
  )
  expect(lab.member(1).members.map(({ name }) => name)).toEqual([1, 2, 4].map(nameOf))
})

test('a restarted standby re-enters standby mode without contacting peers', () => {
  const lab = bootMachines(4)
  lab.kill(4)
  lab.wait(ms(200))

  const lines = newLines(lab, 'm4', () => {
    lab.start(4, ACTIVE_SIZE_3)
    lab.wait(seconds(1))
  })

  expect(lines).toEqual(STANDBY_START_LINES)
  expect(lab.request(4, 'GET', '/version')?.status).toBe(307)
})

test('a standby logs a warning at each sync when the cluster has no leader or is unreachable', () => {
  const lab = bootMachines(4)
  const list = '[http://10.10.10.1:7001 http://10.10.10.2:7001 http://10.10.10.3:7001]'

  const lines = newLines(lab, 'm4', () => {
    for (const number of [1, 2]) lab.kill(number)
    lab.wait(seconds(6))
    lab.kill(3)
    lab.wait(seconds(5))
  })

  expect(lines).toEqual([
    `WARNING   | fail getting leader from cluster(${list})`,
    `WARNING   | fail syncing cluster(${list}): unreachable cluster`,
  ])
  expect(lab.request(4, 'GET', '/version')).toEqual({
    status: 400,
    body: '{"errorCode":402,"message":"Standby Internal Error","index":0}\n',
    indexes: ['0'],
  })
})

test('a removed member without discovery becomes a standby and rejoins when there is room', () => {
  const lab = bootMachines(4, NO_DISCOVERY)

  const lines = newLines(lab, 'm4', () => {
    lab.request(1, 'DELETE', `/v2/admin/machines/${nameOf(4)}`)
    lab.wait(seconds(1))
  })
  expect(lines).toEqual([
    "INFO      | <m4>: state changed from 'follower' to 'stopped'.",
    "INFO      | <m4>: state changed from 'stopped' to 'stopped'.",
    'INFO      | set cluster([http://10.10.10.1:7001 http://10.10.10.2:7001 http://10.10.10.3:7001]) for standby server',
    'INFO      | <m4> starting in standby mode',
  ])

  lab.wait(seconds(6))
  expect(lab.member(4).role).toBe('follower')
  expect(lab.member(4).members).toHaveLength(4)
})

test('a removed member that used discovery becomes a standby only after a restart', () => {
  const lab = bootMachines(4, {})

  lab.request(1, 'DELETE', `/v2/admin/machines/${nameOf(4)}`)
  lab.wait(seconds(12))
  expect(lab.member(4).role).toBe('stopped')
  expect(lab.request(4, 'GET', '/v2/leader')?.body).toBe('http://10.10.10.1:7001')

  lab.request(1, 'PUT', '/v2/admin/config', '{"activeSize":3}')
  lab.kill(4)
  lab.wait(ms(200))
  lab.start(4, {})
  lab.wait(seconds(1))
  expect(lab.recorder.journal('m4').slice(-3)).toEqual(STANDBY_START_LINES)
})

test('the leader removes excess members one at a time, but never itself', () => {
  const lab = bootMachines(5, {})

  lab.request(1, 'PUT', '/v2/admin/config', '{"activeSize":1}')
  lab.wait(seconds(4))

  const removals = lab.recorder.journal('m1').filter((line) => line.includes('removing node'))
  expect(removals.map((line) => line.replace(/node: <m\d>/, 'node: <x>'))).toEqual([
    'INFO      | <m1>: removing node: <x>; peer number 5 > expected size 3',
    'INFO      | <m1>: removing node: <x>; peer number 4 > expected size 3',
  ])
  expect(lab.leader()).toBe(1)
})

longTest('a standby keeps refreshing its discovery registration every 21 hours', () => {
  const lab = bootMachines(4)
  // Simulating a day of a running cluster would be slow.
  for (const number of [1, 2, 3]) lab.kill(number)

  lab.wait(seconds(75_600))

  const heartbeats = lab.recorder.all('discovery.heartbeat-sent').map(({ machine }) => machine)
  expect(heartbeats).toEqual(['m4'])
})
