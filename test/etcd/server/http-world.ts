import { ms, seconds } from '../../../src/base/time.ts'
import { createMessage, type MessageKind } from '../../../src/etcd/raft/message.ts'
import { toRaftId } from '../../../src/etcd/server/ids.ts'
import { createPeerDialer } from '../../../src/etcd/server/options/peer-dialer.ts'
import { serveRaftRequest } from '../../../src/etcd/server/transport/handlers.ts'
import { createIdentityHeaders } from '../../../src/etcd/server/transport/request.ts'
import { sendToPeers } from '../../../src/etcd/server/transport/send.ts'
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
  handleTransportInput,
  isTransportInput,
  removePeer,
  stopTransport,
  TRANSPORT_TIMERS,
} from '../../../src/etcd/server/transport/transport.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { System } from '../../../src/sim/host/system.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import { DEFAULT_NETWORK, type WorldConfig } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import type { WorldSink } from '../../../src/world/trace-record.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { RecordingSink, toyMachine } from '../../world/toy.ts'

/** The test members. Machine `a` has ID `aaaa` and address 10.0.0.1, and so on. */
const MEMBERS = [
  { machine: 'a', id: 'aaaa', ip: '10.0.0.1' },
  { machine: 'b', id: 'bbbb', ip: '10.0.0.2' },
  { machine: 'c', id: 'cccc', ip: '10.0.0.3' },
] as const

type MachineName = (typeof MEMBERS)[number]['machine']

const urlOf = (ip: string) => `http://${ip}:2380`

interface SenderState {
  readonly transport: Transport
  readonly peers: readonly string[]
  readonly removed: Set<string>
  readonly kind: MessageKind
  sent: number
}

/** The event emitted for each received Raft message. */
export type ReceivedEvent = {
  readonly kind: 'toy.received'
  readonly from: string
  readonly index: number
}

/**
 * A program that uses only the transport. Every 100 ms it sends each peer a message, numbered from
 * 1, and it emits an event for everything it receives. SIGINT removes its last peer.
 *
 * Environment: ID, IP, CLUSTER, PEERS (machine names), REMOVED (IDs of removed members), KIND
 * (message type).
 */
const sender: Program<SenderState> = {
  name: 'sender',
  timers: ['send', ...TRANSPORT_TIMERS],
  handlesSignals: true,
  start(system, { env }) {
    const removed = new Set((env.get('REMOVED') ?? '').split(','))
    const self = {
      localId: env.get('ID') ?? '',
      clusterId: env.get('CLUSTER') ?? '',
      peerUrls: [urlOf(env.get('IP') ?? '')],
    }
    const identityHeaders = createIdentityHeaders(self, '3.4.23')
    const view: TransportView = {
      ...self,
      dialer: createPeerDialer({ timeoutUs: seconds(2), hasCertificate: false }, new Map()),
      removed,
      identityHeaders,
    }
    const transport = createTransport(view)
    system.listen(2380)
    const names = (env.get('PEERS') ?? '').split(',')
    const peers = MEMBERS.filter(({ machine }) => names.includes(machine))
    for (const { id, ip } of peers) {
      addPeer(transport, { id, raftId: toRaftId(id), urls: [urlOf(ip)] }, system)
    }
    system.setTimer('send', 0, ms(100))
    const kind = env.get('KIND') === 'app' ? 'app' : 'heartbeat'
    return { transport, peers: peers.map(({ id }) => id), removed, kind, sent: 0 }
  },
  handle(state, input, system) {
    const { transport } = state
    if (input.kind === 'timer' && input.timer === 'send') sendRound(state, system)
    else if (input.kind === 'request') {
      const { exchange, request } = input
      emitReports(serveRaftRequest(transport, exchange, request, system), system)
    } else if (input.kind === 'signal') {
      if (input.signal === 'SIGINT') {
        for (const id of state.peers.slice(-1)) {
          state.removed.add(id)
          removePeer(transport, toRaftId(id), system)
        }
        return
      }
      stopTransport(transport, system)
      system.exit(0)
    } else if (isTransportInput(transport, input)) {
      emitReports(handleTransportInput(transport, input, system), system)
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

function sendRound(state: SenderState, system: System): void {
  const { transport, kind } = state
  state.sent += 1
  system.setTimer('send', 0, ms(100))
  const messages = state.peers.map((id) =>
    createMessage({
      kind,
      from: toRaftId(transport.view.localId),
      to: toRaftId(id),
      index: state.sent,
    }),
  )
  emitReports(sendToPeers(transport, messages, system), system)
  const active = state.peers.filter((id) => activeSince(transport, toRaftId(id)) !== null)
  // Include the link state, so that any divergence in a fork changes the fingerprint immediately.
  const { nextLink, calls, peers, remotes } = transport
  const links = JSON.stringify([nextLink, calls.size, peers.values(), remotes.values()])
  system.emit({ kind: 'toy.active', active: active.join(' '), links })
}

function emitReports(reports: readonly TransportReport[], system: System): void {
  for (const report of reports) {
    if (report.kind === 'message') {
      const { from, index } = report.message
      const id = MEMBERS.find((member) => toRaftId(member.id) === from)?.id ?? '?'
      system.emit({ kind: 'toy.received', from: id, index } satisfies ReceivedEvent)
    } else system.emit({ kind: 'toy.reported', report })
  }
}

/** A world of three machines that run the transport test program. */
export class TransportWorld {
  readonly tape: RecordingSink
  readonly world: SimulatedWorld

  constructor(seed = 'talking', world?: SimulatedWorld, tape = new RecordingSink()) {
    this.tape = tape
    this.world =
      world ??
      SimulatedWorld.create(worldConfig(seed), tape, { programs: [eraseProgramTypes(sender)] })
  }

  /** Starts the program on each machine, with the other two as its peers. */
  start(machines: readonly MachineName[], env: Readonly<Record<string, string>> = {}): this {
    for (const { machine, id, ip } of MEMBERS) {
      if (!machines.includes(machine)) continue
      const peers = MEMBERS.filter((other) => other.machine !== machine)
      const PEERS = peers.map((other) => other.machine).join(',')
      const memberEnv = { ID: id, IP: ip, CLUSTER: 'c1', PEERS, ...env }
      this.do({ kind: 'start', machine, program: 'sender', env: memberEnv, args: [] })
    }
    return this
  }

  do(...actions: readonly Action[]): this {
    for (const action of actions) this.world.apply(action)
    return this
  }

  signal(machine: MachineName, signal: 'SIGTERM' | 'SIGINT' | 'SIGKILL'): this {
    return this.do({ kind: 'kill', machine, program: 'sender', signal })
  }

  run(us: number): this {
    this.world.runUntil(this.world.now + us)
    return this
  }

  /** Returns an independent copy of the world that emits to `sink`. */
  fork(sink: WorldSink): SimulatedWorld {
    return this.world.fork(sink)
  }

  /**
   * Returns the numbers of the messages that a machine received from a member, in order of arrival.
   */
  received(machine: MachineName, from: string): readonly number[] {
    return this.of(machine).flatMap((event) =>
      isReceivedEvent(event) && event.from === from ? [event.index] : [],
    )
  }

  /** Returns the matching lines of a machine's journal, without timestamps. */
  lines(machine: MachineName, pattern: RegExp): readonly string[] {
    return this.of(machine).flatMap((event) => {
      const text = 'text' in event && typeof event.text === 'string' ? event.text : ''
      return pattern.test(text) ? [text.replace(/^\S+ \S+ /, '')] : []
    })
  }

  /** Returns a machine's transport reports other than received messages. */
  reports(machine: MachineName): readonly unknown[] {
    return this.of(machine).flatMap((event) => ('report' in event ? [event.report] : []))
  }

  /** Returns the peers that a machine most recently reported as active. */
  active(machine: MachineName): string {
    const record = this.of(machine).flatMap((event) =>
      'active' in event && typeof event.active === 'string' ? [event.active] : [],
    )
    return record.at(-1) ?? ''
  }

  /** Clears the recorded events and the packet count. */
  clearEvents(): this {
    this.tape.events.length = 0
    this.tape.packets = 0
    return this
  }

  private of(machine: MachineName): readonly object[] {
    return this.tape.events.filter((record) => record.machine === machine).map(({ event }) => event)
  }
}

function isReceivedEvent(event: object): event is ReceivedEvent {
  return 'kind' in event && event.kind === 'toy.received'
}

function worldConfig(seed: string): WorldConfig {
  return {
    etcdVersion: '3.4',
    seed,
    startUs: 0,
    network: DEFAULT_NETWORK,
    discovery: null,
    machines: MEMBERS.map(({ machine, ip }) => toyMachine(machine, ip)),
    steps: [],
    bugs: [],
  }
}
