import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import { DEFAULT_NETWORK } from '../../../src/world/config.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { MACHINES, type MachineName, SmallCluster } from '../../property/etcd-34-cluster.ts'
import { RecordingSink, toyMachine } from '../../world/toy.ts'

const FORM = [['Content-Type', 'application/x-www-form-urlencoded']] as const
const addressOf = (machine: string) => `10.0.0.${machine.slice(1)}`

/** A three-member cluster whose two followers have been killed. */
class LoneLeaderCluster {
  readonly tape = new RecordingSink()
  readonly world = SimulatedWorld.create(
    {
      etcdVersion: '3.4',
      seed: 'survivor',
      startUs: 0,
      network: DEFAULT_NETWORK,
      discovery: null,
      machines: MACHINES.map((name) => toyMachine(name, addressOf(name))),
      steps: [],
      bugs: [],
    },
    this.tape,
  )
  readonly machine: string
  readonly dead: readonly string[]

  constructor() {
    for (const machine of MACHINES) this.start(machine)
    this.wait(seconds(12))
    this.machine = this.journalMatches(/became leader/).at(-1)?.machine ?? ''
    this.dead = MACHINES.filter((machine) => machine !== this.machine)
    for (const machine of this.dead) this.kill(machine)
  }

  start(machine: string, ...more: readonly string[]): void {
    const [client, peer] = [2379, 2380].map((port) => `http://${addressOf(machine)}:${port}`)
    const initialCluster = MACHINES.map((name) => `${name}=http://${addressOf(name)}:2380`)
    const args = [
      `--name=${machine}`,
      `--initial-cluster=${initialCluster}`,
      '--enable-v2=true',
      `--initial-advertise-peer-urls=${peer}`,
      `--listen-peer-urls=${peer}`,
      `--advertise-client-urls=${client}`,
      `--listen-client-urls=${client}`,
    ]
    const start = { program: 'etcd', env: {}, args: [...args, ...more] }
    this.world.apply({ kind: 'start', machine, ...start })
  }

  kill(machine: string): void {
    this.world.apply({ kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' })
  }

  request(id: string, method: 'PUT' | 'DELETE', path: string, body = ''): void {
    const url = `http://${addressOf(this.machine)}:2379${path}`
    const options = { redirects: 0, timeoutUs: seconds(10) }
    const request = { id, from: 'operator', method, url, headers: FORM, body, ...options }
    this.world.apply({ kind: 'request', ...request } as Action)
  }

  wait(us: number): void {
    this.world.runUntil(this.world.now + us)
  }

  journalMatches(pattern: RegExp) {
    return this.tape.events.flatMap(({ machine, event }) => {
      const text = event.kind === 'journal.line' && 'text' in event ? String(event.text) : ''
      const [found] = pattern.exec(text) ?? []
      return found === undefined ? [] : [{ machine, found }]
    })
  }
}

test('a membership change fails with a different error if there was no leader to propose it to', () => {
  const cluster = new LoneLeaderCluster()
  const [{ found: id = '' } = {}] = cluster.journalMatches(/(?<=added member )\w+/)

  cluster.request('with-a-leader', 'DELETE', `/v2/members/${id}`)
  cluster.wait(seconds(3))
  cluster.request('without', 'DELETE', `/v2/members/${id}`)
  cluster.wait(seconds(8))

  const reasons = cluster.journalMatches(/(?<=error removing member \w+ )\(.*\)/)
  expect(reasons.map(({ found }) => found)).toEqual([
    '(etcdserver: request timed out)',
    '(context deadline exceeded)',
  ])
})

test('--force-new-cluster logs how many uncommitted entries it discards', () => {
  const cluster = new LoneLeaderCluster()

  cluster.request('lost', 'PUT', '/v2/keys/lost', 'value=1')
  cluster.wait(ms(200))
  cluster.kill(cluster.machine)
  cluster.start(cluster.machine, '--force-new-cluster')
  cluster.wait(seconds(2))

  const lines = cluster.journalMatches(/discarding .*/).map(({ found }) => found)
  expect(lines).toEqual(['discarding 1 uncommitted WAL entries '])
})

test('a write forwarded to a member with no leader is proposed after the next election', () => {
  const cluster = SmallCluster.bootstrap('forwarded', MACHINES)
  const viewOf = (machine: string) =>
    cluster.world.members().find((member) => member.machine === machine)?.view
  const isLeading = (machine: string) => viewOf(machine)?.role === 'leader'
  const leader = MACHINES.find(isLeading) ?? 'm1'
  const [follower = 'm1', isolated = 'm1'] = MACHINES.filter((machine) => machine !== leader)
  cluster.apply({ kind: 'partition', groups: [[isolated], [leader, follower]] })
  cluster.wait(seconds(4))
  cluster.apply({ kind: 'heal' })

  // The rejoining member's higher term makes the leader step down before the other follower
  // notices.
  for (let waited = 0; waited < 1000 && isLeading(leader); waited += 1) cluster.wait(ms(1))
  const response = cluster.request(follower as MachineName, {
    method: 'PUT',
    path: '/v2/keys/late',
    body: 'value=1',
  })

  expect(viewOf(leader)?.term).toBeGreaterThan(2)
  expect(response?.status).toBe(201)
})

test("a member that lost its WAL panics when the leader's commit index exceeds its log", () => {
  const cluster = new LoneLeaderCluster()
  for (const machine of cluster.dead) cluster.start(machine)
  cluster.wait(seconds(5))
  const follower = cluster.world.members().find(({ view }) => view.role === 'follower')
  const machine = follower?.machine ?? ''

  cluster.kill(machine)
  cluster.world.apply({ kind: 'wipe', machine })
  cluster.start(machine, '--initial-cluster-state=existing')
  cluster.wait(seconds(2))

  const line = /^panic: tocommit\(\d+\) is out of range \[lastIndex\(\d+\)\]\. Was the raft log .*/
  expect(cluster.journalMatches(line).map((match) => match.machine)).toEqual([machine])
  const last = cluster.tape.events.findLast((record) => record.machine === machine)
  expect(last?.event).toMatchObject({ kind: 'process.exited', program: 'etcd', code: 2 })
})
