import { expect, test } from 'vitest'
import { ms, seconds } from '../../../src/base/time.ts'
import type { Action } from '../../../src/world/runtime/action.ts'
import { DEFAULT_NETWORK } from '../../../src/world/runtime/config.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { MACHINES, type MachineName, SmallCluster } from '../../property/etcd-34-world.ts'
import { Tape, toyMachine } from '../../world/runtime/toy.ts'

const FORM = [['Content-Type', 'application/x-www-form-urlencoded']] as const
const addressOf = (machine: string) => `10.0.0.${machine.slice(1)}`

/** Three members of which only the leader is left, and what it prints. */
class Survivor {
  readonly tape = new Tape()
  readonly world = World.create(
    {
      edition: '3.4',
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
    this.machine = this.printed(/became leader/).at(-1)?.machine ?? ''
    this.dead = MACHINES.filter((machine) => machine !== this.machine)
    for (const machine of this.dead) this.kill(machine)
  }

  start(machine: string, ...more: readonly string[]): void {
    const [client, peer] = [2379, 2380].map((port) => `http://${addressOf(machine)}:${port}`)
    const founders = MACHINES.map((name) => `${name}=http://${addressOf(name)}:2380`)
    const args = [
      ...[`--name=${machine}`, `--initial-cluster=${founders}`, '--enable-v2=true'],
      ...[`--initial-advertise-peer-urls=${peer}`, `--listen-peer-urls=${peer}`],
      ...[`--advertise-client-urls=${client}`, `--listen-client-urls=${client}`],
    ]
    const start = { program: 'etcd', env: {}, args: [...args, ...more] }
    this.world.apply({ kind: 'start', machine, ...start })
  }

  kill(machine: string): void {
    this.world.apply({ kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' })
  }

  ask(id: string, method: 'PUT' | 'DELETE', path: string, body = ''): void {
    const url = `http://${addressOf(this.machine)}:2379${path}`
    const limits = { redirects: 0, timeoutUs: seconds(10) }
    const request = { id, via: 'operator', method, url, headers: FORM, body, ...limits }
    this.world.apply({ kind: 'request', ...request } as Action)
  }

  wait(us: number): void {
    this.world.runUntil(this.world.now + us)
  }

  printed(pattern: RegExp) {
    return this.tape.events.flatMap(({ machine, event }) => {
      const text = event.kind === 'journal.line' && 'text' in event ? String(event.text) : ''
      const [found] = pattern.exec(text) ?? []
      return found === undefined ? [] : [{ machine, found }]
    })
  }
}

test('a change of the members that Raft took fails otherwise than one that it never took', () => {
  const survivor = new Survivor()
  const [{ found: id = '' } = {}] = survivor.printed(/(?<=added member )\w+/)

  survivor.ask('with-a-leader', 'DELETE', `/v2/members/${id}`)
  survivor.wait(seconds(3))
  survivor.ask('without', 'DELETE', `/v2/members/${id}`)
  survivor.wait(seconds(8))

  const reasons = survivor.printed(/(?<=error removing member \w+ )\(.*\)/)
  expect(reasons.map(({ found }) => found)).toEqual([
    '(etcdserver: request timed out)',
    '(context deadline exceeded)',
  ])
})

test('a forced new cluster says how much of the log nobody had agreed to', () => {
  const survivor = new Survivor()

  survivor.ask('lost', 'PUT', '/v2/keys/lost', 'value=1')
  survivor.wait(ms(200))
  survivor.kill(survivor.machine)
  survivor.start(survivor.machine, '--force-new-cluster')
  survivor.wait(seconds(2))

  const said = survivor.printed(/discarding .*/).map(({ found }) => found)
  expect(said).toEqual(['discarding 1 uncommitted WAL entries '])
})

test('a write that was forwarded to a member without a leader waits there for the next one', () => {
  const cluster = SmallCluster.found('forwarded', MACHINES)
  const viewOf = (machine: string) =>
    cluster.world.members().find((member) => member.machine === machine)?.view
  const isLeading = (machine: string) => viewOf(machine)?.role === 'leader'
  const leader = MACHINES.find(isLeading) ?? 'm1'
  const [loyal = 'm1', strayed = 'm1'] = MACHINES.filter((machine) => machine !== leader)
  cluster.do({ kind: 'partition', groups: [[strayed], [leader, loyal]] })
  cluster.wait(seconds(4))
  cluster.do({ kind: 'heal' })

  // The strayed one's higher term unseats the leader; the loyal one has not noticed.
  for (let waited = 0; waited < 1000 && isLeading(leader); waited += 1) cluster.wait(ms(1))
  const answer = cluster.ask(loyal as MachineName, {
    method: 'PUT',
    path: '/v2/keys/late',
    body: 'value=1',
  })

  expect(viewOf(leader)?.term).toBeGreaterThan(2)
  expect(answer?.status).toBe(201)
})

test('a member whose log is lost panics when its leader counts on what it once acknowledged', () => {
  const cluster = new Survivor()
  for (const machine of cluster.dead) cluster.start(machine)
  cluster.wait(seconds(5))
  const follower = cluster.world.members().find(({ view }) => view.role === 'follower')
  const machine = follower?.machine ?? ''

  cluster.kill(machine)
  cluster.world.apply({ kind: 'wipe', machine })
  cluster.start(machine, '--initial-cluster-state=existing')
  cluster.wait(seconds(2))

  const line = /^panic: tocommit\(\d+\) is out of range \[lastIndex\(\d+\)\]\. Was the raft log .*/
  expect(cluster.printed(line).map((printed) => printed.machine)).toEqual([machine])
  const last = cluster.tape.events.findLast((told) => told.machine === machine)
  expect(last?.event).toMatchObject({ kind: 'process.exited', program: 'etcd', code: 2 })
})
