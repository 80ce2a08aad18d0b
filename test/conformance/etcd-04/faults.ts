import { ms } from '../../../src/base/time.ts'
import type { Method } from '../../../src/sim/network/http.ts'
import type { Action } from '../../../src/world/runtime/action.ts'
import type { PlannedStep } from '../../../src/world/runtime/config.ts'
import type { EnvironmentEntry, Recording } from './recording.ts'
import { cutBegins, healBegins } from './rules.ts'
import { discoveryOf, hostName, nameAt } from './topology.ts'

type Of<K extends EnvironmentEntry['kind']> = Extract<EnvironmentEntry, { kind: K }>

/**
 * What changed around the processes, as interventions at their times. What a start finds on its
 * disk is not among them: the disk is laid out when the process begins.
 */
export function faultSteps(recording: Recording): readonly PlannedStep[] {
  const inOrder = [...recording.environment].sort((a, b) => timeOf(a) - timeOf(b))
  return inOrder.flatMap((entry) =>
    stepsFor(recording, entry).map((does) => ({ at: timeOf(entry), does })),
  )
}

function timeOf(entry: EnvironmentEntry): number {
  switch (entry.kind) {
    case 'partition':
      return ms(Math.max(0, cutBegins(entry)))
    case 'heal':
      return ms(Math.max(0, healBegins(entry)))
    case 'lose-reply':
    case 'delay-reply':
      // Its `nth` counts over the whole recording.
      return 0
    default:
      return ms(entry.t_ms)
  }
}

function stepsFor(recording: Recording, entry: EnvironmentEntry): readonly Action[] {
  switch (entry.kind) {
    case 'disk':
      return []
    case 'host': {
      const host = hostName(recording, entry.machine ?? entry.ip ?? '')
      return [{ kind: 'host', host, state: entry.state }]
    }
    case 'discovery':
      return discoverySteps(recording, entry)
    case 'lose-reply':
    case 'delay-reply':
      return [tamper(recording, entry)]
    case 'path':
      return path(recording, entry)
    case 'partition':
      return [partition(recording, entry)]
    case 'heal':
      return [{ kind: 'heal', id: PARTITION }]
  }
}

/** The service itself, a name of it, or another address that URLs lead to. */
function discoverySteps(recording: Recording, entry: Of<'discovery'>): readonly Action[] {
  const { host, state } = entry
  const isService =
    host === undefined ||
    host === recording.topology.discovery?.ip ||
    discoveryOf(recording)?.names.includes(host) === true
  if (isService) return [{ kind: 'discovery', state }]
  // A name that the world does not know cannot be resolved anyway.
  if (state === 'unknown-host') return []
  if (state === 'up' || state === 'silent' || state === 'refusing') {
    return [{ kind: 'host', host: hostName(recording, host), state }]
  }
  throw new Error(`a second discovery service (${host}) cannot be ${state}`)
}

function tamper(recording: Recording, entry: Of<'lose-reply' | 'delay-reply'>): Action {
  const token = recording.topology.discovery?.token ?? '<token>'
  const path = entry.path
    .replaceAll('<token>', token)
    .replaceAll(/<name:(m\d+)(?:#(\d+))?>/g, (_, machine, boot) =>
      nameAt(recording, machine, Number(boot ?? 1)),
    )
  return {
    kind: 'tamper-reply',
    from: hostName(recording, entry.from),
    // The schema knows no other methods.
    method: entry.method as Method,
    path,
    nth: entry.nth,
    effect:
      entry.kind === 'lose-reply'
        ? { kind: 'lost' }
        : { kind: 'delayed', byUs: ms(entry.delay_ms ?? 0) },
  }
}

/** Name of the fault that is a recorded partition. */
const PARTITION = 'partition'

function partition(recording: Recording, { sides }: Of<'partition'>): Action {
  const groups = sides.map((side) => side.map((id) => hostName(recording, id)))
  return { kind: 'partition', groups, id: PARTITION }
}

/** A path that drops dials from now on, or takes them again: then the faults end that dropped them. */
function path(recording: Recording, entry: Of<'path'>): readonly Action[] {
  if (entry.state !== 'dropped') {
    const lifted = recording.environment.filter(
      (other) => other.kind === 'path' && other.state === 'dropped' && isLifted(other, entry),
    )
    return lifted.map((other) => ({ kind: 'heal', id: nameOf(other as Of<'path'>) }))
  }
  const { from, to, port } = entry
  const ends = {
    kind: 'block',
    from: from === '*' ? from : hostName(recording, from),
    to: to === '*' ? to : hostName(recording, to),
    id: nameOf(entry),
  } as const
  return [port === undefined ? ends : { ...ends, port }]
}

const nameOf = ({ from, to, port }: Of<'path'>): string => `${from} ${to} ${port}`

function isLifted(block: Of<'path'>, by: Of<'path'>): boolean {
  const isSamePort = by.port === undefined || by.port === block.port
  return block.from === by.from && block.to === by.to && isSamePort
}
