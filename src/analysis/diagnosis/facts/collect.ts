import { seconds } from '../../../base/time.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { Recorded, TraceEvent } from '../../../world/trace/event.ts'
import { isEtcd } from '../../../world/trace/is-etcd.ts'
import { isOneOf } from '../one-of.ts'
import {
  type EventOf,
  endStart,
  type FactsBuilder,
  type Handler,
  type MachineFact,
  memberOn,
  takeOff,
  takeOn,
} from './builder.ts'
import type { DiagnosisContext, RunFacts, Start } from './facts.ts'
import { observeClient } from './observe-clients.ts'
import { noteCommand, observeCommand } from './observe-etcdctl.ts'
import { ofOwnCluster } from './separate-cluster.ts'

/** Takes an event into account. What happens at the discovery service is nobody's trouble. */
export function observe(builder: FactsBuilder, { t: at, seq, machine, event }: Recorded): void {
  const handler = HANDLERS[event.kind] as Handler<never> | undefined
  if (handler === undefined || machine?.startsWith('discovery') === true) return
  handler(builder, ofOwnCluster(builder, event, machine ?? '') as never, {
    at,
    seq,
    machine: machine ?? '',
  })
}

/** The situation after the events that were seen; it changes with the next one. */
export const toRunFacts = (
  builder: FactsBuilder,
  context: DiagnosisContext,
  events: readonly Recorded[],
): RunFacts => ({
  ...builder,
  ...context,
  addresses:
    builder.moved.size === 0
      ? context.addresses
      : new Map([...context.addresses, ...builder.moved]),
  events,
})

/** Reads and writes of keys mend nothing and break nothing. */
export const isUse = (does: Action): boolean =>
  isOneOf(does.kind, 'relay', 'hang-up', 'bug') ||
  (does.kind === 'etcdctl' && !does.args.includes('member')) ||
  (does.kind === 'request' && does.url.includes('/v2/keys'))

const LINK_FAULTS: ReadonlySet<string> = new Set([
  ...['cut', 'block', 'slow', 'lose', 'duplicate', 'reorder', 'partition'],
])
const OTHER_FAULTS: ReadonlySet<string> = new Set(['discovery', 'host', 'firewall', 'slow-disk'])
const ENDING: ReadonlySet<string> = new Set(['stop', 'reboot', 'crash'])

function intervene(builder: FactsBuilder, does: Action, fact: MachineFact): void {
  if (!isUse(does)) builder.touchedAt = fact.at
  if (does.kind === 'firewall' && does.action === 'open') builder.blocked.clear()
  if (does.kind === 'bug') builder.planted.push(does.name)
  noteCommand(builder, does, fact)
  noteDisk(builder, does, fact)
  if (does.kind === 'start') {
    builder.byHand.set(does.machine, [...(builder.byHand.get(does.machine) ?? []), does])
  }
  if ((does.kind === 'boot' || does.kind === 'reboot') && does.change?.privateIpv4 !== undefined) {
    const { privateIpv4, publicIpv4 } = does.change
    builder.moved.set(does.machine, [
      privateIpv4,
      ...(publicIpv4 === undefined ? [] : [publicIpv4]),
    ])
  }
  const isKill = does.kind === 'kill' && isEtcd(does.program)
  if ((isKill || ENDING.has(does.kind)) && 'machine' in does && does.machine !== null) {
    for (const start of builder.running.get(does.machine) ?? []) builder.toEnd.add(start)
  }
  if (LINK_FAULTS.has(does.kind) || OTHER_FAULTS.has(does.kind)) {
    // One kind of fault each: the compiler cannot see it through the sets.
    const fault = does as RunFacts['faults'][number]['does']
    builder.faults = [...builder.faults, { at: fact.at, seq: fact.seq, does: fault }]
  }
  if (does.kind !== 'heal') return
  const { id } = does
  keepFaults(builder, (fault) =>
    id === undefined ? !LINK_FAULTS.has(fault.kind) : fault.id !== id,
  )
}

function keepFaults(
  builder: FactsBuilder,
  isKept: (fault: RunFacts['faults'][number]['does']) => boolean,
) {
  builder.faults = builder.faults.filter(({ does }) => isKept(does))
  builder.blocked.clear()
  // The next packet tells that a link works again, and there may be none.
  if (!builder.faults.some(({ does }) => LINK_FAULTS.has(does.kind))) builder.cut.clear()
}

function noteDisk(builder: FactsBuilder, does: Action, { at, seq }: MachineFact): void {
  if (does.kind === 'restore-disk') builder.odd.set(does.machine, { at, seq, of: does.of })
  if (does.kind === 'damage-disk') builder.odd.set(does.machine, { at, seq, of: null })
  if (does.kind === 'wipe') builder.odd.delete(does.machine)
  if (does.kind === 'crash' && does.disk === 'wiped') builder.odd.delete(does.machine)
}

function powerOff(builder: FactsBuilder, { at, seq, machine }: MachineFact): void {
  for (const start of [...(builder.running.get(machine) ?? [])]) {
    endStart(builder, start, { at, seq, code: null, violationExpected: true })
  }
  builder.byHand.delete(machine)
  builder.down.set(machine, { at, seq, how: 'off' })
}

function configure(
  builder: FactsBuilder,
  config: EventOf<'etcd.configured'>,
  origin: MachineFact,
): void {
  const { machine } = origin
  const process = builder.processes.get(builder.lastProcess.get(machine) ?? 0)
  const start: Start = {
    ...origin,
    config,
    begun: process?.begun ?? origin.seq,
    byHand: process?.byHand ?? null,
    id: builder.edition === '0.4' ? config.name : config.onDisk,
    clusterId: '',
    founded: false,
    serving: null,
    end: null,
    words: '',
  }
  builder.starts.push(start)
  builder.running.set(machine, [...(builder.running.get(machine) ?? []), start])
  if (process !== undefined) process.start = start
}

function exit(
  builder: FactsBuilder,
  event: EventOf<'process.exited'>,
  { at, seq, machine }: MachineFact,
): void {
  const process = builder.processes.get(event.process)
  if (process === undefined) return
  builder.processes.delete(event.process)
  const { start, byHand, voice } = process
  const { code, signal } = event
  if (start !== null) {
    start.words = voice.words
    endStart(builder, start, {
      at,
      seq,
      code,
      violationExpected: signal !== null || builder.toEnd.has(start),
    })
  } else if (signal === null && code !== 0) {
    builder.startupFailures.push({ at, seq, machine, byHand, words: voice.words })
  }
}

/** Lines that say why a process ends; the others only lead there. */
const WEIGHTS: readonly RegExp[] = [
  /^panic: | C \| |CRITICAL +\| |^flag provided but not/,
  / E \| etcdmain: /,
]
const PREFIX =
  /^(?:\[etcd\] \w+ +\d+ [\d:.]+ +[A-Z]+ +\| |\d{4}-\d\d-\d\d [\d:.]+ [A-Z] \| (?:[\w/.-]+: )?)/
/** How long a machine that was paused has to catch up. */
const AWAKENING_US = seconds(5)
const OVERLOADED = /failed to send out heartbeat on time|server is likely overloaded/

function hear(
  builder: FactsBuilder,
  { source, text }: EventOf<'journal.line'>,
  origin: MachineFact,
): void {
  const { machine, at, seq } = origin
  const refusal = /Failed to apply cloud-config: .*/.exec(text)?.[0]
  if (source === 'systemd' || refusal !== undefined) {
    const known = builder.unitErrors.get(machine) ?? []
    const said = refusal ?? text
    if (!/fail|refus|203|pecifier/i.test(said) || known.some((one) => one.text === said)) return
    builder.unitErrors.set(machine, [...known, { at, seq, text: said }])
    return
  }
  const voice = builder.processes.get(builder.lastProcess.get(machine) ?? 0)?.voice
  if (voice === undefined || !source.startsWith('etcd')) return
  const place = WEIGHTS.findIndex((pattern) => pattern.test(text))
  const weight = place < 0 ? 0 : WEIGHTS.length - place
  if (weight > voice.weight || (weight === 0 && voice.weight === 0)) {
    voice.weight = weight
    voice.words = text.replace(PREFIX, '')
  }
  // Whoever stood still finds everything late when it goes on.
  const isAwake = at - (builder.resumed.get(machine) ?? Number.NEGATIVE_INFINITY) > AWAKENING_US
  if (isAwake && !builder.overloaded.has(machine) && OVERLOADED.test(text)) {
    builder.overloaded.set(machine, { at, seq })
  }
}

function begin(
  builder: FactsBuilder,
  event: EventOf<'process.started'>,
  origin: MachineFact,
): void {
  const { machine, at, seq } = origin
  const { process, program } = event
  if (!isEtcd(program)) {
    const unit = builder.units.get(process)?.unit
    if (unit === undefined || builder.standIns.has(machine)) return
    builder.standIns.set(machine, { at, seq, unit, program })
    return
  }
  const [byHand = null, ...others] = builder.byHand.get(machine) ?? []
  builder.byHand.set(machine, others)
  const voice = { words: '', weight: 0 }
  const begun = builder.units.get(process)?.seq ?? seq
  builder.processes.set(process, { begun, byHand, voice, start: null })
  builder.lastProcess.set(machine, process)
}

function join(
  builder: FactsBuilder,
  clusterId: string,
  { machine, at, seq }: MachineFact,
  name: string,
): Start | null {
  const own = memberOn(builder, machine, name)
  if (own === undefined) return null
  own.clusterId = clusterId
  if (builder.edition === '0.4')
    takeOn(builder, own, { at, seq }, [own.id, own.config.peerUrls[0] ?? ''])
  return own
}

function lead(
  builder: FactsBuilder,
  event: EventOf<'raft.became-leader'>,
  { at, seq, machine }: MachineFact,
): void {
  adopt(builder, event, machine)
  const elections = builder.leaders.get(event.clusterId)?.elections ?? []
  builder.leaders.set(event.clusterId, { at, seq, machine, elections })
}

function stepDown(
  builder: FactsBuilder,
  event: EventOf<'raft.became-follower' | 'raft.became-candidate'>,
  { at, seq, machine }: MachineFact,
): void {
  adopt(builder, event, machine)
  const { clusterId, kind } = event
  const known = builder.leaders.get(clusterId)
  const elections = [
    ...(known?.elections ?? []),
    ...(kind === 'raft.became-candidate' ? [at] : []),
  ].slice(-20)
  if (known === undefined || known.machine === machine) {
    builder.leaders.set(clusterId, { at, seq, machine: null, elections })
  } else builder.leaders.set(clusterId, { ...known, elections })
}

interface OfCluster {
  readonly name: string
  readonly clusterId: string
}

/** Whatever a member tells of its cluster says which one that is. */
function adopt(builder: FactsBuilder, { name, clusterId }: OfCluster, machine: string): void {
  const own = memberOn(builder, machine, name)
  if (own !== undefined && clusterId !== '') own.clusterId = clusterId
}

const learn = (builder: FactsBuilder, event: OfCluster, { machine }: MachineFact): void =>
  adopt(builder, event, machine)

const HANDLERS: { readonly [K in TraceEvent['kind']]?: Handler<K> } = {
  ...observeClient,
  ...observeCommand,
  'action.applied': (builder, { does }, origin) => intervene(builder, does, origin),
  'fault.healed': (builder, { does }, { at }) => {
    builder.touchedAt = at
    const text = JSON.stringify(does)
    const place = builder.faults.findIndex((fault) => JSON.stringify(fault.does) === text)
    let turn = -1
    keepFaults(builder, () => {
      turn += 1
      return turn !== place
    })
  },
  'link.dropping': (builder, { from, to, reason }, { at, seq }) => {
    if (reason === 'cut') builder.cut.set(`${from}>${to}`, { at, seq })
  },
  'dial.blocked': (builder, { address, why }, { at, seq, machine }) => {
    const known = builder.blocked.get(machine) ?? new Map()
    if (!known.has(address))
      builder.blocked.set(machine, new Map([...known, [address, { at, seq, why }]]))
  },
  'link.delivering': (builder, { from, to }) => void builder.cut.delete(`${from}>${to}`),
  'machine.crashed': (builder, { disk }, origin) => {
    powerOff(builder, origin)
    if (disk === 'wiped') builder.lostDisks.push(origin)
  },
  'machine.powered-off': (builder, _, origin) => powerOff(builder, origin),
  'machine.wiped': (builder, _, origin) => void builder.lostDisks.push(origin),
  'machine.paused': (builder, _, { at, seq, machine }) => {
    builder.down.set(machine, { at, seq, how: 'paused' })
  },
  'machine.resumed': (builder, _, { at, machine }) => {
    builder.down.delete(machine)
    builder.resumed.set(machine, at)
  },
  'machine.powered-on': (builder, _, { machine }) => void builder.down.delete(machine),
  'clock.skewed': (builder, { byUs }, { at, seq, machine }) => {
    builder.skews.set(machine, { at, seq, byUs: (builder.skews.get(machine)?.byUs ?? 0) + byUs })
  },
  'config.warning': (builder, flaw, origin) => void builder.flaws.push({ ...flaw, ...origin }),
  'config.applied': (builder, { format, units }, { at, seq, machine }) => {
    if (format !== 'none') builder.unprepared.delete(machine)
    if (units.some((unit) => unit.startsWith('etcd'))) builder.wanted.set(machine, { at, seq })
  },
  'config.rejected': (builder, _, { at, seq, machine }) => {
    builder.unprepared.set(machine, { at, seq })
  },
  'datasource.failed': (builder, _, { at, seq, machine }) => {
    builder.unprepared.set(machine, { at, seq })
  },
  'process.started': begin,
  'process.exited': exit,
  'unit.started': (builder, { unit, process }, { seq }) => {
    if (unit.startsWith('etcd')) builder.units.set(process, { unit, seq })
  },
  'journal.line': hear,
  'etcd.configured': configure,
  'server.listening': (builder, { name }, { at, machine }) => {
    const own = memberOn(builder, machine, name)
    if (own !== undefined) own.serving ??= at
  },
  'standby.started': (builder, { name }, { at, machine }) => {
    const own = memberOn(builder, machine, name)
    if (own !== undefined) own.serving ??= at
  },
  'discovery.failed': (builder, { reason }, { at, machine }) => {
    const own = builder.running.get(machine)?.at(-1)
    // It stands by, or goes on as a proxy.
    if (reason === 'cluster-full' && own !== undefined) own.serving ??= at
  },
  'cluster.created': (builder, { clusterId, name }, origin) => {
    const own = join(builder, clusterId, origin, name)
    if (own !== null) own.founded = true
  },
  'cluster.bootstrapped': (builder, { clusterId, name, id }, origin) => {
    const own = join(builder, clusterId, origin, name)
    if (own !== null) Object.assign(own, { id, founded: true })
  },
  'cluster.id-learned': (builder, { clusterId, name }, origin) =>
    void join(builder, clusterId, origin, name),
  'member.added': (builder, { name, member, peerUrl }, { at, seq, machine }) => {
    const own = memberOn(builder, machine, name)
    if (own === undefined) return
    takeOn(builder, own, { at, seq }, [member, peerUrl])
    // Who joins is the last one that was added with its address: those before it have gone.
    if (own.config.begins === 'existing' && own.config.peerUrls.includes(peerUrl)) own.id = member
  },
  'member.updated': (builder, { name, member, peerUrl }, { machine }) => {
    const listed = builder.lists.get(memberOn(builder, machine, name)?.clusterId ?? '')?.get(member)
    if (listed !== undefined) listed.url = peerUrl
  },
  'member.removed': (builder, { name, member }, origin) => takeOff(builder, member, origin, name),
  'raft.appended': learn,
  'raft.became-leader': lead,
  'raft.became-follower': stepDown,
  'raft.became-candidate': stepDown,
}
