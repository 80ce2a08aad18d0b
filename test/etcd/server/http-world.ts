import { ms, seconds } from '../../../src/base/time.ts'
import { createMessage, type MessageKind } from '../../../src/etcd/raft/message.ts'
import { raftIdOf } from '../../../src/etcd/server/ids.ts'
import { serveRaftRequest } from '../../../src/etcd/server/transport/handlers.ts'
import { introduce } from '../../../src/etcd/server/transport/request.ts'
import { sendMessages } from '../../../src/etcd/server/transport/send.ts'
import {
  cloneTransport,
  createTransport,
  type Transport,
  type TransportReport,
  type TransportView,
} from '../../../src/etcd/server/transport/state.ts'
import {
  activeSince,
  addPeer,
  isTransportInput,
  removePeer,
  stopTransport,
  TRANSPORT_TIMERS,
  takeTransportInput,
} from '../../../src/etcd/server/transport/transport.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import type { Action } from '../../../src/world/runtime/action.ts'
import { type WorldConfig, DEFAULT_NETWORK } from '../../../src/world/runtime/config.ts'
import { erase } from '../../../src/world/runtime/programs.ts'
import type { WorldSink } from '../../../src/world/runtime/trace-record.ts'
import { World } from '../../../src/world/runtime/world.ts'
import { Tape, toyMachine } from '../../world/runtime/toy.ts'

/** Members by machine: `a` is `aaaa` at 10.0.0.1. */
const MEMBERS = [
  { machine: 'a', id: 'aaaa', ip: '10.0.0.1' },
  { machine: 'b', id: 'bbbb', ip: '10.0.0.2' },
  { machine: 'c', id: 'cccc', ip: '10.0.0.3' },
] as const

type MachineName = (typeof MEMBERS)[number]['machine']

const urlOf = (ip: string) => `http://${ip}:2380`

interface Talker {
  readonly transport: Transport
  readonly peers: readonly string[]
  readonly removed: Set<string>
  readonly kind: MessageKind
  said: number
}

/** What a talker tells of a message or another report. */
export type Heard = { readonly kind: 'toy.heard'; readonly from: string; readonly index: number }

/**
 * Sends every peer a message every 100 ms, numbered from 1, and tells what it hears.
 *
 * Environment: ID, IP, CLUSTER, PEERS (machine names), REMOVED (ids it takes for removed), KIND.
 */
const talker: Program<Talker> = {
  name: 'talker',
  timers: ['say', ...TRANSPORT_TIMERS],
  handlesSignals: true,
  start(system, { env }) {
    const removed = new Set((env.get('REMOVED') ?? '').split(','))
    const self = {
      localId: env.get('ID') ?? '',
      clusterId: env.get('CLUSTER') ?? '',
      peerUrls: [urlOf(env.get('IP') ?? '')],
    }
    const introduction = introduce(self)
    const view: TransportView = { ...self, dialLimitUs: seconds(2), removed, introduction }
    const transport = createTransport(view)
    system.listen(2380)
    const names = (env.get('PEERS') ?? '').split(',')
    const peers = MEMBERS.filter(({ machine }) => names.includes(machine))
    for (const { id, ip } of peers) {
      addPeer(transport, { id, raftId: raftIdOf(id), urls: [urlOf(ip)] }, system)
    }
    system.setTimer('say', 0, ms(100))
    const kind = env.get('KIND') === 'app' ? 'app' : 'heartbeat'
    return { transport, peers: peers.map(({ id }) => id), removed, kind, said: 0 }
  },
  handle(state, input, system) {
    const { transport } = state
    if (input.kind === 'timer' && input.timer === 'say') talk(state, system)
    else if (input.kind === 'request') {
      const { exchange, request } = input
      tell(serveRaftRequest(transport, exchange, request, system), system)
    } else if (input.kind === 'signal') {
      if (input.signal === 'SIGINT') {
        for (const id of state.peers.slice(-1)) {
          state.removed.add(id)
          removePeer(transport, raftIdOf(id), system)
        }
        return
      }
      stopTransport(transport, system)
      system.exit(0)
    } else if (isTransportInput(transport, input)) {
      tell(takeTransportInput(transport, input, system), system)
    }
  },
  clone(state) {
    const removed = new Set(state.removed)
    return {
      ...state,
      removed,
      transport: cloneTransport(state.transport, { ...state.transport.view, removed }),
    }
  },
}

function talk(state: Talker, system: System): void {
  const { transport, kind } = state
  state.said += 1
  system.setTimer('say', 0, ms(100))
  const messages = state.peers.map((id) =>
    createMessage({
      kind,
      from: raftIdOf(transport.view.localId),
      to: raftIdOf(id),
      index: state.said,
    }),
  )
  tell(sendMessages(transport, messages, system), system)
  const active = state.peers.filter((id) => activeSince(transport, raftIdOf(id)) !== null)
  // With all links, so that a copy which goes another way shows in the fingerprint at once.
  const { nextLink, calls, peers, remotes } = transport
  const links = JSON.stringify([nextLink, calls.size, peers.values(), remotes.values()])
  system.emit({ kind: 'toy.active', active: active.join(' '), links })
}

function tell(reports: readonly TransportReport[], system: System): void {
  for (const report of reports) {
    if (report.kind === 'message') {
      const { from, index } = report.message
      const id = MEMBERS.find((member) => raftIdOf(member.id) === from)?.id ?? '?'
      system.emit({ kind: 'toy.heard', from: id, index } satisfies Heard)
    } else system.emit({ kind: 'toy.reported', report })
  }
}

/** Three machines on which talkers are started. */
export class TalkingWorld {
  readonly tape: Tape
  readonly world: World

  constructor(seed = 'talking', world?: World, tape = new Tape()) {
    this.tape = tape
    this.world = world ?? World.create(worldConfig(seed), tape, { programs: [erase(talker)] })
  }

  /** Starts talkers that know each other. */
  start(machines: readonly MachineName[], env: Readonly<Record<string, string>> = {}): this {
    for (const { machine, id, ip } of MEMBERS) {
      if (!machines.includes(machine)) continue
      const peers = MEMBERS.filter((other) => other.machine !== machine)
      const PEERS = peers.map((other) => other.machine).join(',')
      const own = { ID: id, IP: ip, CLUSTER: 'c1', PEERS, ...env }
      this.do({ kind: 'start', machine, program: 'talker', env: own, args: [] })
    }
    return this
  }

  do(...actions: readonly Action[]): this {
    for (const action of actions) this.world.apply(action)
    return this
  }

  signal(machine: MachineName, signal: 'SIGTERM' | 'SIGINT' | 'SIGKILL'): this {
    return this.do({ kind: 'kill', machine, program: 'talker', signal })
  }

  run(us: number): this {
    this.world.runUntil(this.world.now + us)
    return this
  }

  /** A copy that goes its own way; what it tells goes to the sink. */
  fork(sink: WorldSink): World {
    return this.world.fork(sink)
  }

  /** Numbers of the messages that a machine has heard of a member, in order of arrival. */
  heard(machine: MachineName, from: string): readonly number[] {
    return this.of(machine).flatMap((event) =>
      isHeard(event) && event.from === from ? [event.index] : [],
    )
  }

  /** Lines of a machine's journal that match, without their stamps. */
  lines(machine: MachineName, pattern: RegExp): readonly string[] {
    return this.of(machine).flatMap((event) => {
      const text = 'text' in event && typeof event.text === 'string' ? event.text : ''
      return pattern.test(text) ? [text.replace(/^\S+ \S+ /, '')] : []
    })
  }

  /** What else was reported on a machine. */
  reports(machine: MachineName): readonly unknown[] {
    return this.of(machine).flatMap((event) => ('report' in event ? [event.report] : []))
  }

  /** Peers that count as active there, as told last. */
  active(machine: MachineName): string {
    const told = this.of(machine).flatMap((event) =>
      'active' in event && typeof event.active === 'string' ? [event.active] : [],
    )
    return told.at(-1) ?? ''
  }

  /** Forgets what was told. */
  forget(): this {
    this.tape.events.length = 0
    this.tape.packets = 0
    return this
  }

  private of(machine: MachineName): readonly object[] {
    return this.tape.events.filter((told) => told.machine === machine).map(({ event }) => event)
  }
}

function isHeard(event: object): event is Heard {
  return 'kind' in event && event.kind === 'toy.heard'
}

function worldConfig(seed: string): WorldConfig {
  return {
    edition: '3.4',
    seed,
    startUs: 0,
    network: DEFAULT_NETWORK,
    discovery: null,
    machines: MEMBERS.map(({ machine, ip }) => toyMachine(machine, ip)),
    steps: [],
    bugs: [],
  }
}
