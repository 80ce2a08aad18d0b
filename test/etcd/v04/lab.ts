import { ms, seconds } from '../../../src/base/time.ts'
import { inspectEtcd04 } from '../../../src/etcd/v04/inspect.ts'
import type { DomainEvent, JournalLine } from '../../../src/sim/host/event.ts'
import type { MemberView } from '../../../src/sim/host/member-view.ts'
import type { Method } from '../../../src/sim/network/http.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import type { InjectedBug } from '../../../src/world/bug-hooks.ts'
import { DEFAULT_NETWORK, type ScheduledStep, type WorldConfig } from '../../../src/world/config.ts'
import type { TraceEvent, TraceRecord, WorldSink } from '../../../src/world/trace-record.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'

const TOKEN = '506f6c1bc729377252232a0121247119'

/** Returns the 32-digit name of the nth etcd, counting from 1. */
export function nameOf(number: number): string {
  return String(number).repeat(32).slice(0, 32)
}

/** Records every event that a world emits. */
export class EventRecorder implements WorldSink {
  readonly records: {
    readonly machine: string | null
    readonly t: number
    readonly event: TraceEvent
  }[] = []
  readonly transientEvents: TraceEvent[] = []

  emit(record: TraceRecord<DomainEvent>): void {
    // A world emits only trace events.
    const event = record.event as TraceEvent
    this.records.push({ machine: record.machine, t: record.t, event })
  }

  emitTransient(record: TraceRecord<DomainEvent>): void {
    this.transientEvents.push({ ...(record.event as TraceEvent) })
  }

  /**
   * Returns etcd's log lines on a machine, without timestamps and with names shortened to `<m1>`.
   */
  journal(machine: string): readonly string[] {
    return this.all('journal.line')
      .filter((record) => record.machine === machine && record.event.source === 'etcd')
      .map((record) => shorten((record.event as JournalLine).text))
  }

  all<K extends TraceEvent['kind']>(
    kind: K,
  ): { machine: string | null; t: number; event: Extract<TraceEvent, { kind: K }> }[] {
    const found: { machine: string | null; t: number; event: Extract<TraceEvent, { kind: K }> }[] =
      []
    for (const { machine, t, event } of this.records) {
      if (isOfKind(event, kind)) found.push({ machine, t, event })
    }
    return found
  }

  /**
   * Returns the status, body and `X-` header values of a response, or undefined if none arrived.
   */
  response(id: string): { status: number; body: string; indexes: readonly string[] } | undefined {
    const event = this.all('client.responded').find((record) => record.event.id === id)?.event
    if (event === undefined) return undefined
    const { status, body, headers } = event
    const indexes = headers.filter(([name]) => name.startsWith('X-')).map(([, value]) => value)
    return { status, body: shorten(body), indexes }
  }
}

function isOfKind<K extends TraceEvent['kind']>(
  event: TraceEvent,
  kind: K,
): event is Extract<TraceEvent, { kind: K }> {
  return event.kind === kind
}

/** Strips the timestamp and shortens member names to `<m1>`. */
function shorten(text: string): string {
  return text.replace(/^\[etcd\] \w{3} [ \d]\d [\d:.]{12} /, '').replace(/\b(\d)\1{31}\b/g, '<m$1>')
}

/** A world of bare machines for running etcd 0.4, and a discovery service with one token. */
export class Lab {
  readonly recorder = new EventRecorder()
  readonly world: SimulatedWorld

  constructor(
    options: {
      seed?: string
      machines?: number
      bugs?: readonly InjectedBug[]
      storages?: 1 | 3
    } = {},
  ) {
    const { seed = 's', machines = 3, bugs = [], storages = 1 } = options
    const names = Array.from({ length: machines }, (_, index) => `m${index + 1}`)
    const config = worldConfig(seed, names, bugs)
    const discovery = config.discovery && { ...config.discovery, members: storages }
    this.world = SimulatedWorld.create({ ...config, discovery }, this.recorder, { bugs })
  }

  /** Starts etcd on a machine. `settings` add to or override the default environment variables. */
  start(
    number: number,
    settings: Readonly<Record<string, string>> = {},
    args: string[] = [],
  ): void {
    const ip = `10.10.10.${number}`
    const env = {
      ETCD_NAME: nameOf(number),
      ETCD_ADDR: `${ip}:4001`,
      ETCD_PEER_ADDR: `${ip}:7001`,
      ETCD_DISCOVERY: `https://discovery.etcd.io/${TOKEN}`,
      ...settings,
    }
    this.action({ kind: 'start', machine: `m${number}`, program: 'etcd', env, args })
  }

  kill(number: number): void {
    this.action({ kind: 'kill', machine: `m${number}`, program: 'etcd', signal: 'SIGKILL' })
  }

  action(action: Action): void {
    this.world.apply(action)
  }

  wait(us: number): void {
    this.world.runUntil(this.world.now + us)
  }

  /** Sends a request from the nth machine to its own etcd. A body is sent as a form. */
  send(id: string, number: number, method: Method, path: string, body = ''): void {
    const port = path.startsWith('/v2/admin') || path.startsWith('/join') ? 7001 : 4001
    this.action({
      kind: 'request',
      id,
      from: `m${number}`,
      method,
      url: `http://10.10.10.${number}:${port}${path}`,
      headers: body === '' ? [] : [['Content-Type', 'application/x-www-form-urlencoded']],
      body,
      redirects: 0,
      timeoutUs: seconds(20),
    })
  }

  /** Sends a request, runs for 200 ms and returns the response. */
  request(
    number: number,
    method: Method,
    path: string,
    body = '',
  ): ReturnType<EventRecorder['response']> {
    const id = `${this.world.now} ${method} ${path}`
    this.send(id, number, method, path, body)
    this.wait(ms(200))
    return this.recorder.response(id)
  }

  /** Starts `count` machines, one second apart. */
  cluster(count: number): void {
    for (let number = 1; number <= count; number += 1) {
      this.start(number)
      this.wait(seconds(1))
    }
  }

  member(number: number): MemberView {
    const found = this.world.members().find(({ machine }) => machine === `m${number}`)
    return found?.view ?? inspectEtcd04({ server: null })
  }

  /** Returns the leader's machine number, or 0 unless there is exactly one leader. */
  leader(): number {
    const leaders = this.world.members().filter(({ view }) => view.role === 'leader')
    return leaders.length === 1 ? Number(leaders[0]?.machine.slice(1)) : 0
  }
}

function worldConfig(
  seed: string,
  names: readonly string[],
  bugs: readonly InjectedBug[],
): WorldConfig {
  const steps: readonly ScheduledStep[] = []
  return {
    etcdVersion: '0.4',
    seed,
    startUs: 1_407_628_800_000_000,
    network: DEFAULT_NETWORK,
    discovery: { ip: '10.10.10.200', names: ['discovery.etcd.io'], tokens: [TOKEN] },
    machines: names.map((name, index) => ({
      name,
      machineId: nameOf(index + 1),
      privateIpv4: `10.10.10.${index + 1}`,
      publicIpv4: null,
      bootAt: null,
      bare: true,
      userData: null,
      userDataFile: null,
    })),
    steps,
    bugs: bugs.map((bug) => bug.name),
  }
}
