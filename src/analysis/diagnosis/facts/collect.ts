import { seconds } from '../../../base/time.ts'
import type { Intervention } from '../../../world/runtime/action.ts'
import type { Recorded, TraceEvent } from '../../../world/trace/event.ts'
import { isEtcd } from '../../../world/trace/is-etcd.ts'
import {
  type EventOf,
  endStart,
  type Handler,
  memberOn,
  type Seen,
  type Told,
  takeOff,
  takeOn,
} from './builder.ts'
import type { Setting, Situation, Start } from './facts.ts'
import { observeClient } from './observe-clients.ts'
import { noteCommand, observeCommand } from './observe-etcdctl.ts'
import { ofOwnCluster } from './separate-cluster.ts'

/** Takes an event into account. What happens at the discovery service is nobody's trouble. */
export function observe(seen: Seen, { t: at, seq, machine, event }: Recorded): void {
  const handler = HANDLERS[event.kind] as Handler<never> | undefined
  if (handler === undefined || machine?.startsWith('discovery') === true) return
  handler(seen, ofOwnCluster(seen, event, machine ?? '') as never, {
    at,
    seq,
    machine: machine ?? '',
  })
}

/** The situation after the events that were seen; it changes with the next one. */
export const situationAfter = (
  seen: Seen,
  setting: Setting,
  events: readonly Recorded[],
): Situation => ({
  ...seen,
  ...setting,
  addresses:
    seen.moved.size === 0 ? setting.addresses : new Map([...setting.addresses, ...seen.moved]),
  events,
})

/** Reads and writes of keys mend nothing and break nothing. */
export const isUse = (does: Intervention): boolean =>
  /^(?:relay|hang-up|bug)$/.test(does.kind) ||
  (does.kind === 'etcdctl' && !does.args.includes('member')) ||
  (does.kind === 'request' && does.url.includes('/v2/keys'))

const LINK_FAULTS: ReadonlySet<string> = new Set([
  ...['cut', 'block', 'slow', 'lose', 'duplicate', 'reorder', 'partition'],
])
const OTHER_FAULTS: ReadonlySet<string> = new Set(['discovery', 'host', 'firewall', 'slow-disk'])
const ENDING: ReadonlySet<string> = new Set(['stop', 'reboot', 'crash'])

function intervene(seen: Seen, does: Intervention, fact: Told): void {
  if (!isUse(does)) seen.touchedAt = fact.at
  if (does.kind === 'firewall' && does.action === 'open') seen.barred.clear()
  if (does.kind === 'bug') seen.planted.push(does.name)
  noteCommand(seen, does, fact)
  noteDisk(seen, does, fact)
  if (does.kind === 'start') {
    seen.byHand.set(does.machine, [...(seen.byHand.get(does.machine) ?? []), does])
  }
  if ((does.kind === 'boot' || does.kind === 'reboot') && does.change?.privateIpv4 !== undefined) {
    const { privateIpv4, publicIpv4 } = does.change
    seen.moved.set(does.machine, [privateIpv4, ...(publicIpv4 === undefined ? [] : [publicIpv4])])
  }
  const isKill = does.kind === 'kill' && isEtcd(does.program)
  if ((isKill || ENDING.has(does.kind)) && 'machine' in does && does.machine !== null) {
    for (const start of seen.running.get(does.machine) ?? []) seen.toEnd.add(start)
  }
  if (LINK_FAULTS.has(does.kind) || OTHER_FAULTS.has(does.kind)) {
    // One kind of fault each: the compiler cannot see it through the sets.
    const fault = does as Situation['faults'][number]['does']
    seen.faults = [...seen.faults, { at: fact.at, seq: fact.seq, does: fault }]
  }
  if (does.kind !== 'heal') return
  const { id } = does
  keepFaults(seen, (fault) => (id === undefined ? !LINK_FAULTS.has(fault.kind) : fault.id !== id))
}

function keepFaults(seen: Seen, isKept: (fault: Situation['faults'][number]['does']) => boolean) {
  seen.faults = seen.faults.filter(({ does }) => isKept(does))
  seen.barred.clear()
  // The next packet tells that a link works again, and there may be none.
  if (!seen.faults.some(({ does }) => LINK_FAULTS.has(does.kind))) seen.cut.clear()
}

function noteDisk(seen: Seen, does: Intervention, { at, seq }: Told): void {
  if (does.kind === 'restore-disk') seen.odd.set(does.machine, { at, seq, of: does.of })
  if (does.kind === 'damage-disk') seen.odd.set(does.machine, { at, seq, of: null })
  if (does.kind === 'wipe') seen.odd.delete(does.machine)
  if (does.kind === 'crash' && does.disk === 'wiped') seen.odd.delete(does.machine)
}

function powerOff(seen: Seen, { at, seq, machine }: Told): void {
  for (const start of [...(seen.running.get(machine) ?? [])]) {
    endStart(seen, start, { at, seq, code: null, isMeant: true })
  }
  seen.byHand.delete(machine)
  seen.down.set(machine, { at, seq, how: 'off' })
}

function configure(seen: Seen, config: EventOf<'etcd.configured'>, told: Told): void {
  const { machine } = told
  const process = seen.processes.get(seen.lastProcess.get(machine) ?? 0)
  const start: Start = {
    ...told,
    config,
    begun: process?.begun ?? told.seq,
    byHand: process?.byHand ?? null,
    id: seen.edition === '0.4' ? config.name : config.onDisk,
    lineage: '',
    founded: false,
    serving: null,
    end: null,
    words: '',
  }
  seen.starts.push(start)
  seen.running.set(machine, [...(seen.running.get(machine) ?? []), start])
  if (process !== undefined) process.start = start
}

function exit(seen: Seen, event: EventOf<'process.exited'>, { at, seq, machine }: Told): void {
  const process = seen.processes.get(event.process)
  if (process === undefined) return
  seen.processes.delete(event.process)
  const { start, byHand, voice } = process
  const { code, signal } = event
  if (start !== null) {
    start.words = voice.words
    endStart(seen, start, { at, seq, code, isMeant: signal !== null || seen.toEnd.has(start) })
  } else if (signal === null && code !== 0) {
    seen.stillborn.push({ at, seq, machine, byHand, words: voice.words })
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

function hear(seen: Seen, { source, text }: EventOf<'journal.line'>, told: Told): void {
  const { machine, at, seq } = told
  const refusal = /Failed to apply cloud-config: .*/.exec(text)?.[0]
  if (source === 'systemd' || refusal !== undefined) {
    const known = seen.unitTroubles.get(machine) ?? []
    const said = refusal ?? text
    if (!/fail|refus|203|pecifier/i.test(said) || known.some((one) => one.text === said)) return
    seen.unitTroubles.set(machine, [...known, { at, seq, text: said }])
    return
  }
  const voice = seen.processes.get(seen.lastProcess.get(machine) ?? 0)?.voice
  if (voice === undefined || !source.startsWith('etcd')) return
  const place = WEIGHTS.findIndex((pattern) => pattern.test(text))
  const weight = place < 0 ? 0 : WEIGHTS.length - place
  if (weight > voice.weight || (weight === 0 && voice.weight === 0)) {
    voice.weight = weight
    voice.words = text.replace(PREFIX, '')
  }
  // Whoever stood still finds everything late when it goes on.
  const isAwake = at - (seen.resumed.get(machine) ?? Number.NEGATIVE_INFINITY) > AWAKENING_US
  if (isAwake && !seen.overloaded.has(machine) && OVERLOADED.test(text)) {
    seen.overloaded.set(machine, { at, seq })
  }
}

function begin(seen: Seen, event: EventOf<'process.started'>, told: Told): void {
  const { machine, at, seq } = told
  const { process, program } = event
  if (!isEtcd(program)) {
    const unit = seen.units.get(process)?.unit
    if (unit === undefined || seen.standIns.has(machine)) return
    seen.standIns.set(machine, { at, seq, unit, program })
    return
  }
  const [byHand = null, ...others] = seen.byHand.get(machine) ?? []
  seen.byHand.set(machine, others)
  const voice = { words: '', weight: 0 }
  const begun = seen.units.get(process)?.seq ?? seq
  seen.processes.set(process, { begun, byHand, voice, start: null })
  seen.lastProcess.set(machine, process)
}

function join(seen: Seen, lineage: string, { machine, at, seq }: Told, name: string): Start | null {
  const own = memberOn(seen, machine, name)
  if (own === undefined) return null
  own.lineage = lineage
  if (seen.edition === '0.4') takeOn(seen, own, { at, seq }, [own.id, own.config.peerUrls[0] ?? ''])
  return own
}

function lead(seen: Seen, event: EventOf<'raft.became-leader'>, { at, seq, machine }: Told): void {
  adopt(seen, event, machine)
  const elections = seen.leaders.get(event.lineage)?.elections ?? []
  seen.leaders.set(event.lineage, { at, seq, machine, elections })
}

function stepDown(
  seen: Seen,
  event: EventOf<'raft.became-follower' | 'raft.became-candidate'>,
  { at, seq, machine }: Told,
): void {
  adopt(seen, event, machine)
  const { lineage, kind } = event
  const known = seen.leaders.get(lineage)
  const elections = [
    ...(known?.elections ?? []),
    ...(kind === 'raft.became-candidate' ? [at] : []),
  ].slice(-20)
  if (known === undefined || known.machine === machine) {
    seen.leaders.set(lineage, { at, seq, machine: null, elections })
  } else seen.leaders.set(lineage, { ...known, elections })
}

interface OfCluster {
  readonly name: string
  readonly lineage: string
}

/** Whatever a member tells of its cluster says which one that is. */
function adopt(seen: Seen, { name, lineage }: OfCluster, machine: string): void {
  const own = memberOn(seen, machine, name)
  if (own !== undefined && lineage !== '') own.lineage = lineage
}

const learn = (seen: Seen, event: OfCluster, { machine }: Told): void => adopt(seen, event, machine)

const HANDLERS: { readonly [K in TraceEvent['kind']]?: Handler<K> } = {
  ...observeClient,
  ...observeCommand,
  'intervention.applied': (seen, { does }, told) => intervene(seen, does, told),
  'fault.ended': (seen, { does }, { at }) => {
    seen.touchedAt = at
    const text = JSON.stringify(does)
    const place = seen.faults.findIndex((fault) => JSON.stringify(fault.does) === text)
    let turn = -1
    keepFaults(seen, () => {
      turn += 1
      return turn !== place
    })
  },
  'link.dropping': (seen, { from, to, reason }, { at, seq }) => {
    if (reason === 'cut') seen.cut.set(`${from}>${to}`, { at, seq })
  },
  'dial.barred': (seen, { address, why }, { at, seq, machine }) => {
    const known = seen.barred.get(machine) ?? new Map()
    if (!known.has(address))
      seen.barred.set(machine, new Map([...known, [address, { at, seq, why }]]))
  },
  'link.delivering': (seen, { from, to }) => void seen.cut.delete(`${from}>${to}`),
  'machine.crashed': (seen, { disk }, told) => {
    powerOff(seen, told)
    if (disk === 'wiped') seen.lostDisks.push(told)
  },
  'machine.powered-off': (seen, _, told) => powerOff(seen, told),
  'machine.wiped': (seen, _, told) => void seen.lostDisks.push(told),
  'machine.paused': (seen, _, { at, seq, machine }) => {
    seen.down.set(machine, { at, seq, how: 'paused' })
  },
  'machine.resumed': (seen, _, { at, machine }) => {
    seen.down.delete(machine)
    seen.resumed.set(machine, at)
  },
  'machine.powered-on': (seen, _, { machine }) => void seen.down.delete(machine),
  'clock.skewed': (seen, { byUs }, { at, seq, machine }) => {
    seen.skews.set(machine, { at, seq, byUs: (seen.skews.get(machine)?.byUs ?? 0) + byUs })
  },
  'config.flawed': (seen, flaw, told) => void seen.flaws.push({ ...flaw, ...told }),
  'config.applied': (seen, { format, units }, { at, seq, machine }) => {
    if (format !== 'none') seen.unprepared.delete(machine)
    if (units.some((unit) => unit.startsWith('etcd'))) seen.wanted.set(machine, { at, seq })
  },
  'config.rejected': (seen, _, { at, seq, machine }) => {
    seen.unprepared.set(machine, { at, seq })
  },
  'datasource.failed': (seen, _, { at, seq, machine }) => {
    seen.unprepared.set(machine, { at, seq })
  },
  'process.started': begin,
  'process.exited': exit,
  'unit.started': (seen, { unit, process }, { seq }) => {
    if (unit.startsWith('etcd')) seen.units.set(process, { unit, seq })
  },
  'journal.line': hear,
  'etcd.configured': configure,
  'server.listening': (seen, { name }, { at, machine }) => {
    const own = memberOn(seen, machine, name)
    if (own !== undefined) own.serving ??= at
  },
  'standby.began': (seen, { name }, { at, machine }) => {
    const own = memberOn(seen, machine, name)
    if (own !== undefined) own.serving ??= at
  },
  'discovery.refused': (seen, { reason }, { at, machine }) => {
    const own = seen.running.get(machine)?.at(-1)
    // It stands by, or goes on as a proxy.
    if (reason === 'cluster-full' && own !== undefined) own.serving ??= at
  },
  'cluster.founded': (seen, { lineage, name }, told) => {
    const own = join(seen, lineage, told, name)
    if (own !== null) own.founded = true
  },
  'cluster.bootstrapped': (seen, { lineage, name, id }, told) => {
    const own = join(seen, lineage, told, name)
    if (own !== null) Object.assign(own, { id, founded: true })
  },
  'cluster.lineage-learnt': (seen, { lineage, name }, told) => void join(seen, lineage, told, name),
  'member.added': (seen, { name, member, peerUrl }, { at, seq, machine }) => {
    const own = memberOn(seen, machine, name)
    if (own === undefined) return
    takeOn(seen, own, { at, seq }, [member, peerUrl])
    // Who joins is the last one that was added with its address: those before it have gone.
    if (own.config.begins === 'existing' && own.config.peerUrls.includes(peerUrl)) own.id = member
  },
  'member.updated': (seen, { name, member, peerUrl }, { machine }) => {
    const listed = seen.lists.get(memberOn(seen, machine, name)?.lineage ?? '')?.get(member)
    if (listed !== undefined) listed.url = peerUrl
  },
  'member.removed': (seen, { name, member }, told) => takeOff(seen, member, told, name),
  'raft.appended': learn,
  'raft.became-leader': lead,
  'raft.became-follower': stepDown,
  'raft.became-candidate': stepDown,
}
