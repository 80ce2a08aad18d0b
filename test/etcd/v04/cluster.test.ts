import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import type { InjectedBug } from '../../../src/world/bug-hooks.ts'
import { longTest } from '../../support/long-suite.ts'
import { EventRecorder, Lab, nameOf } from './lab.ts'

test('the first machine bootstraps and the second joins, with the log output of etcd 0.4.9', () => {
  const lab = new Lab()

  lab.cluster(2)

  expect(lab.recorder.journal('m1')).toMatchInlineSnapshot(`
    [
      "INFO      | Discovery via https://discovery.etcd.io using prefix /506f6c1bc729377252232a0121247119.",
      "INFO      | Discovery _state was empty, so this machine is the initial leader.",
      "INFO      | Discovery fetched back peer list: []",
      "INFO      | <m1> is starting a new cluster",
      "INFO      | etcd server [name <m1>, listen on :4001, advertised url http://10.10.10.1:4001]",
      "INFO      | peer server [name <m1>, listen on :7001, advertised url http://10.10.10.1:7001]",
      "INFO      | <m1> starting in peer mode",
      "INFO      | <m1>: state changed from 'initialized' to 'follower'.",
      "INFO      | <m1>: state changed from 'follower' to 'leader'.",
      "INFO      | <m1>: leader changed from '' to '<m1>'.",
      "INFO      | <m1>: peer added: '<m2>'",
    ]
  `)
  expect(lab.recorder.journal('m2')).toMatchInlineSnapshot(`
    [
      "INFO      | Discovery via https://discovery.etcd.io using prefix /506f6c1bc729377252232a0121247119.",
      "INFO      | Discovery found peers [http://10.10.10.1:7001]",
      "INFO      | Discovery fetched back peer list: [10.10.10.1:7001]",
      "INFO      | Send Join Request to http://10.10.10.1:7001/join",
      "INFO      | <m2> joined the cluster via peer 10.10.10.1:7001",
      "INFO      | etcd server [name <m2>, listen on :4001, advertised url http://10.10.10.2:4001]",
      "INFO      | peer server [name <m2>, listen on :7001, advertised url http://10.10.10.2:7001]",
      "INFO      | <m2> starting in peer mode",
      "INFO      | <m2>: state changed from 'initialized' to 'follower'.",
      "INFO      | <m2>: peer added: '<m1>'",
    ]
  `)
})

test('three members agree on the cluster ID, member list and store index', () => {
  const lab = new Lab()

  lab.cluster(3)
  lab.wait(seconds(1))

  const views = [1, 2, 3].map((number) => lab.member(number))
  expect(views.map(({ role }) => role)).toEqual(['leader', 'follower', 'follower'])
  expect(new Set(views.map(({ clusterId }) => clusterId)).size).toBe(1)
  expect(views.map(({ members }) => members.map(({ name }) => name))).toEqual(
    [1, 2, 3].map(() => [nameOf(1), nameOf(2), nameOf(3)]),
  )
  expect(new Set(views.map(({ storeIndex }) => storeIndex))).toEqual(new Set([4]))
})

longTest('elects a new leader within 1.5 s after the leader is killed', () => {
  for (const seed of ['a', 'b', 'c', 'd', 'e']) {
    const lab = new Lab({ seed })
    lab.cluster(3)
    const killedAt = lab.world.now

    lab.kill(1)
    lab.world.runUntil(() => lab.leader() > 1, { by: killedAt + seconds(3) })

    const tookUs = lab.world.now - killedAt
    expect(lab.leader()).toBeGreaterThan(1)
    expect(tookUs).toBeGreaterThan(ms(150))
    expect(tookUs).toBeLessThan(ms(1500))
  }
})

test('a partitioned leader does not step down, and its write fails once the partition heals', () => {
  const lab = new Lab()
  lab.cluster(3)
  lab.action({ kind: 'partition', groups: [['m1'], ['m2', 'm3']] })
  lab.wait(seconds(1))

  lab.send('lost', 1, 'PUT', '/v2/keys/a', 'value=1')
  lab.wait(seconds(1))
  const roles = [1, 2, 3].map((number) => lab.member(number).role)
  const pending = lab.recorder.response('lost')
  lab.action({ kind: 'heal' })
  lab.wait(seconds(2))

  expect(roles[0]).toBe('leader')
  expect(roles.filter((role) => role === 'leader')).toHaveLength(2)
  expect(pending).toBeUndefined()
  expect(lab.recorder.response('lost')).toEqual({
    status: 500,
    body: 'command failed to be committed due to node failure\n',
    indexes: ['nosniff'],
  })
  expect(lab.leader()).toBeGreaterThan(1)
  expect(lab.member(1).term).toBe(1)
})

test('a partitioned follower reports no leader and keeps incrementing its term', () => {
  const lab = new Lab()
  lab.cluster(3)
  lab.action({ kind: 'partition', groups: [['m3'], ['m1', 'm2']] })
  lab.wait(seconds(2))

  const write = lab.request(3, 'PUT', '/v2/keys/a', 'value=1')
  const leader = lab.request(3, 'GET', '/v2/leader')
  const read = lab.request(3, 'GET', '/v2/keys/a?consistent=true')

  expect(write).toEqual({
    status: 500,
    body: '{"errorCode":300,"message":"Raft Internal Error","index":4}\n',
    indexes: ['4'],
  })
  expect(leader).toEqual({
    status: 500,
    body: '{"errorCode":301,"message":"During Leader Election","index":4}\n',
    indexes: ['4'],
  })
  expect(read?.body).toBe('<a href="/v2/keys/a?consistent=true">Temporary Redirect</a>.\n\n')
  expect(lab.member(3).term).toBeGreaterThan(4)
})

test('a fully restarted cluster recovers from its logs in the next term', () => {
  const lab = new Lab()
  lab.cluster(3)
  lab.request(1, 'PUT', '/v2/keys/a', 'value=1')
  lab.wait(seconds(1))
  for (const number of [1, 2, 3]) lab.kill(number)
  lab.wait(seconds(1))

  for (const number of [1, 2, 3]) lab.start(number)
  lab.wait(seconds(3))

  expect(lab.leader()).toBeGreaterThan(0)
  for (const number of [1, 2, 3]) {
    const view = lab.member(number)
    expect({ term: view.term, value: view.getV2('/a') }).toEqual({ term: 1, value: '1' })
    expect(view.clusterId).toBe(lab.member(1).clusterId)
  }
})

test('an acknowledged write survives a power loss', () => {
  const lab = new Lab()
  lab.cluster(1)
  lab.send('w', 1, 'PUT', '/v2/keys/a', 'value=1')
  lab.world.runUntil(() => lab.recorder.response('w') !== undefined)

  lab.action({ kind: 'crash', machine: 'm1', disk: 'torn' })
  lab.action({ kind: 'boot', machine: 'm1' })
  lab.wait(seconds(3))
  lab.start(1)
  lab.wait(seconds(2))

  expect(lab.member(1).getV2('/a')).toBe('1')
})

test('the cluster loses quorum when the leader cannot reach the second member', () => {
  const lab = new Lab()
  lab.action({ kind: 'firewall', from: 'm1', to: 'm2', port: 7001, action: 'drop' })
  lab.cluster(2)

  const write = lab.request(1, 'PUT', '/v2/keys/a', 'value=1')
  lab.wait(seconds(15))

  expect(write).toBeUndefined()
  expect(lab.member(1).role).toBe('leader')
  expect(lab.member(2).lastIndex).toBe(0)
  // Real etcd reports 1, 40, 118 and 275; its attempts overrun their timeout by about 1 ms.
  const counts = lab.recorder.all('raft.peer-unreachable').map(({ event }) => event.missed)
  const deviations = [1, 40, 118, 275].map((measured, index) => (counts[index] ?? 0) - measured)
  expect(counts).toHaveLength(4)
  expect(Math.max(...deviations.map(Math.abs))).toBeLessThanOrEqual(3)
  expect(lab.recorder.journal('m1').at(-1)).toMatch(
    /^INFO {6}\| <m1>: warning: heartbeat time out peer="<m2>" missed=\d+ backoff="15s"$/,
  )
})

test('a member that restarts with a new name at its old address exits', () => {
  const lab = new Lab()
  lab.cluster(2)
  lab.kill(2)

  lab.start(2, { ETCD_NAME: nameOf(9) })
  lab.wait(seconds(1))

  expect(lab.recorder.journal('m2').at(-1)).toBe(
    'CRITICAL  | <m9> is not allowed to join the cluster with existing URL http://10.10.10.2:7001',
  )
  expect(lab.world.machines()[1]?.exits.at(-1)).toMatchObject({ code: 1 })
})

test('every member rejects a wiped machine that rejoins with a new name at its old address', () => {
  const lab = new Lab()
  lab.cluster(3)
  lab.kill(2)
  lab.action({ kind: 'wipe', machine: 'm2' })

  lab.start(2, { ETCD_NAME: nameOf(9) })
  lab.wait(seconds(15))

  const warnings = lab.recorder.journal('m3').filter((line) => line.includes('tries to join'))
  const reasons = lab.recorder.all('discovery.failed').map(({ event }) => event.reason)
  expect(new Set(warnings)).toEqual(
    new Set([
      'WARNING   | <m9> tries to join the cluster with existing URL http://10.10.10.2:4001',
    ]),
  )
  expect(warnings.length).toBeGreaterThanOrEqual(6)
  expect(reasons).toEqual(['address-taken'])
})

longTest('a fork taken mid-run ends with the same fingerprint as the original', () => {
  for (const at of [ms(5), ms(1005), ms(2500), ms(3300), ms(4100)]) {
    const lab = new Lab({ seed: 'f' })
    lab.start(1)
    lab.world.schedule(seconds(1), startAction(2))
    lab.world.schedule(seconds(2), startAction(3))
    lab.world.schedule(seconds(3), { kind: 'partition', groups: [['m1'], ['m2', 'm3']] })
    lab.world.schedule(seconds(4), { kind: 'heal' })
    lab.world.runUntil(at)
    const fork = lab.world.fork(new EventRecorder())

    lab.world.runUntil(seconds(6))
    fork.runUntil(seconds(6))

    expect(fork.fingerprint).toBe(lab.world.fingerprint)
  }
})

test('unreachable peers cause a second bootstrap only with the injected bug', () => {
  const bug: InjectedBug = {
    name: 'bootstrap-when-unreachable',
    hooks: {
      discovery: {
        mayBootstrap: (evidence) => evidence.stateCreated || evidence.peersResponding === 0,
      },
    },
    description: 'A machine bootstraps a new cluster when no peer responds.',
  }
  const outcomes = [[], [bug]].map((bugs) => {
    const lab = new Lab({ bugs })
    lab.cluster(2)
    lab.action({ kind: 'partition', groups: [['m3'], ['m1', 'm2']] })
    lab.start(3)
    lab.wait(seconds(20))
    return {
      bootstrapped: lab.recorder
        .all('cluster.created')
        .map(({ machine }) => machine)
        .filter((machine) => machine !== 'discovery'),
      role: lab.member(3).role,
    }
  })

  expect(outcomes).toEqual([
    { bootstrapped: ['m1'], role: 'stopped' },
    { bootstrapped: ['m1', 'm3'], role: 'leader' },
  ])
})

test('an idle cluster emits SYNC entries only as transient events', () => {
  const lab = new Lab()
  lab.cluster(3)
  lab.wait(seconds(2))
  const before = lab.recorder.records.length
  const transientBefore = lab.recorder.transientEvents.length

  lab.wait(seconds(10))

  const kinds = new Set(lab.recorder.transientEvents.slice(transientBefore).map(({ kind }) => kind))
  expect(lab.recorder.records.length).toBe(before)
  expect(kinds).toEqual(new Set(['raft.appended', 'raft.applied', 'raft.decided']))
})

test('a member takes periodic snapshots and restarts from the latest', () => {
  const lab = new Lab()
  lab.start(1, {}, ['-snapshot-count', '250'])
  lab.wait(seconds(140))
  lab.request(1, 'PUT', '/v2/keys/a', 'value=1')
  lab.wait(seconds(120))
  const lines = lab.recorder.journal('m1').filter((line) => line.includes('snapshot'))
  const before = lab.member(1)
  lab.kill(1)

  lab.start(1)
  lab.wait(seconds(2))

  expect(lines[0]).toMatch(/^INFO {6}\| <m1>: snapshot of 25\d events at index 25\d completed$/)
  expect(lines.length).toBe(2)
  expect(lab.member(1)).toMatchObject({ role: 'leader', term: 1, clusterId: before.clusterId })
  expect(lab.member(1).getV2('/a')).toBe('1')
})

function startAction(number: number) {
  const ip = `10.10.10.${number}`
  return {
    kind: 'start',
    machine: `m${number}`,
    program: 'etcd',
    env: {
      ETCD_NAME: nameOf(number),
      ETCD_ADDR: `${ip}:4001`,
      ETCD_PEER_ADDR: `${ip}:7001`,
      ETCD_DISCOVERY: 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119',
    },
    args: [],
  } as const
}
