import { seconds } from '../../../src/base/time.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { type Headers, methodOf } from '../../../src/sim/network/http.ts'

/** What was heard of one call. */
export interface Heard {
  status: number | undefined
  headers: Headers
  /** Bytes. */
  body: string
  end: 'none' | 'whole' | 'failed'
}

/** What a call asks for; bytes. */
export interface Asked {
  readonly method: string
  readonly path: string
  readonly headers: Headers
  readonly body: string
  readonly isOpen?: boolean
}

/** A simulated member: where it is, and what its process is started with. */
export interface Member {
  readonly name: string
  readonly ip: string
  readonly peer: string
  readonly client: string
}

const memberOf = (name: string, position: number): Member => {
  const ip = `10.0.0.${position + 1}`
  return { name, ip, peer: `http://${ip}:2380`, client: `http://${ip}:2379` }
}

/** Until all members lead, follow, and have been connected for five seconds. */
const BOOT_US = seconds(12)
const MAX_US = seconds(40)
/** A client takes a moment for its next request, in which the disk gets done. */
const PAUSE_US = seconds(0.008)

/** A simulated cluster, and a client beside it. Time passes only where it is let pass. */
export class Cluster {
  readonly members: readonly Member[]
  private readonly run: Simulation
  private readonly heard = new Map<string, Heard>()
  private readonly flags: readonly string[]
  private calls = 0

  constructor({ count, joins, flags }: { count: number; joins: number; flags: readonly string[] }) {
    this.flags = flags
    const names = [
      ...Array.from({ length: count }, (_, position) => `m${position + 1}`),
      ...(joins > 0 ? ['j1'] : []),
    ]
    this.members = names.map(memberOf)
    const machines = this.members.map(({ name, ip }) => {
      return { name, 'private-ipv4': ip, bare: true }
    })
    const story = scenario({
      title: 'Version 3',
      edition: '3.4',
      seed: 'v3-keys',
      machines,
      ends: '1h',
    })
    this.run = Simulation.start(story, { keepSteps: false, keep: 1 })
    this.listen()
    const founders = this.members.slice(0, count)
    for (const member of founders) this.start(member, founders, 'new')
    this.wait(BOOT_US)
  }

  private listen(): void {
    const { run, heard } = this
    run.on('client.head', ({ event }) => {
      const call = heard.get(event.id)
      if (call !== undefined) Object.assign(call, { status: event.status, headers: event.headers })
    })
    run.on('client.chunk', ({ event }) => {
      const call = heard.get(event.id)
      if (call !== undefined) call.body += event.body
    })
    run.on('client.responded', ({ event }) => {
      const call = heard.get(event.id)
      if (call !== undefined) call.end = 'whole'
    })
    run.on('client.failed', ({ event }) => {
      const call = heard.get(event.id)
      if (call !== undefined) call.end = 'failed'
    })
  }

  /** Microseconds since the start of the world. */
  get now(): number {
    return this.run.now
  }

  /** Broken invariants, in words. */
  get violations(): readonly string[] {
    return this.run.violations().map((violation) => JSON.stringify(violation).slice(0, 300))
  }

  start(member: Member, cluster: readonly Member[], state: 'new' | 'existing'): void {
    const { name, peer, client } = member
    const args = [
      `--name=${name}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--listen-peer-urls=${peer}`,
      `--advertise-client-urls=${client}`,
      `--listen-client-urls=${client}`,
      `--initial-cluster=${cluster.map((other) => `${other.name}=${other.peer}`).join(',')}`,
      `--initial-cluster-state=${state}`,
      ...this.flags,
    ]
    this.run.apply({ kind: 'start', machine: name, program: 'etcd', env: {}, args })
  }

  stop({ name: machine }: Member, signal: 'SIGKILL' | 'SIGTERM'): void {
    this.run.apply({ kind: 'kill', machine, program: 'etcd', signal })
    this.wait(seconds(0.05))
  }

  wait(us: number): void {
    this.run.runUntil(this.run.now + us)
  }

  /** Begins a call; what comes is heard as time passes. */
  begin(member: Member, asked: Asked): { readonly id: string; readonly heard: Heard } {
    this.calls += 1
    const id = `call-${this.calls}`
    const heard: Heard = { status: undefined, headers: [], body: '', end: 'none' }
    this.heard.set(id, heard)
    const { path, headers, body, isOpen = false } = asked
    this.run.apply({
      kind: 'relay',
      id,
      via: 'operator',
      to: { host: member.ip, port: 2379 },
      method: methodOf(asked.method) ?? 'GET',
      path,
      headers,
      body,
      ...(isOpen ? { isOpen } : {}),
    })
    return { id, heard }
  }

  send(id: string, body: string): void {
    this.run.apply({ kind: 'send', id, body })
  }

  hangUp(id: string): void {
    this.run.apply({ kind: 'hang-up', id })
    this.wait(seconds(0.01))
  }

  /** Lets time pass until something holds, at most so long. */
  until(holds: () => boolean, longestUs = MAX_US): void {
    if (!holds()) this.run.runUntil(holds, { by: this.run.now + longestUs })
  }

  /** Makes a call and waits for its whole answer. */
  ask(member: Member, asked: Asked): Heard {
    const { heard } = this.begin(member, asked)
    this.until(() => heard.end !== 'none')
    this.wait(PAUSE_US)
    return heard
  }
}
