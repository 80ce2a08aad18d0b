import { ms } from '../../../src/base/time.ts'
import type { Method } from '../../../src/sim/network/http.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import type { ScheduledStep } from '../../../src/world/config.ts'
import type { EnvironmentEntry, Recording } from './recording.ts'
import { healStartMs, partitionStartMs } from './rules.ts'
import { etcdNameAtBoot, hostName, toDiscoveryConfig } from './topology.ts'

type Of<K extends EnvironmentEntry['kind']> = Extract<EnvironmentEntry, { kind: K }>

/**
 * Converts the recording's environment changes to scheduled faults. Disk entries are excluded: they
 * are applied when the process starts.
 */
export function faultSteps(recording: Recording): readonly ScheduledStep[] {
  const inOrder = [...recording.environment].sort((a, b) => timeOf(a) - timeOf(b))
  return inOrder.flatMap((entry) =>
    stepsFor(recording, entry).map((action) => ({ at: timeOf(entry), action })),
  )
}

function timeOf(entry: EnvironmentEntry): number {
  switch (entry.kind) {
    case 'partition':
      return ms(Math.max(0, partitionStartMs(entry)))
    case 'heal':
      return ms(Math.max(0, healStartMs(entry)))
    case 'lose-reply':
    case 'delay-reply':
      // `nth` counts from the start of the recording, so the fault must be active from then.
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

/**
 * Handles a `discovery` entry, which names the service, one of its host names, or another host in a
 * discovery URL.
 */
function discoverySteps(recording: Recording, entry: Of<'discovery'>): readonly Action[] {
  const { host, state } = entry
  const isService =
    host === undefined ||
    host === recording.topology.discovery?.ip ||
    toDiscoveryConfig(recording)?.names.includes(host) === true
  if (isService) return [{ kind: 'discovery', state }]
  // An unknown host name already fails to resolve.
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
      etcdNameAtBoot(recording, machine, Number(boot ?? 1)),
    )
  return {
    kind: 'tamper-response',
    from: hostName(recording, entry.from),
    // The recording schema allows only valid methods.
    method: entry.method as Method,
    path,
    nth: entry.nth,
    effect:
      entry.kind === 'lose-reply'
        ? { kind: 'lost' }
        : { kind: 'delayed', byUs: ms(entry.delay_ms ?? 0) },
  }
}

/** Fault ID of a recorded partition. */
const PARTITION = 'partition'

function partition(recording: Recording, { sides }: Of<'partition'>): Action {
  const groups = sides.map((side) => side.map((id) => hostName(recording, id)))
  return { kind: 'partition', groups, id: PARTITION }
}

/** Blocks a network path, or heals the faults that blocked it when it reopens. */
function path(recording: Recording, entry: Of<'path'>): readonly Action[] {
  if (entry.state !== 'dropped') {
    const lifted = recording.environment.filter(
      (other) => other.kind === 'path' && other.state === 'dropped' && isLifted(other, entry),
    )
    return lifted.map((other) => ({ kind: 'heal', id: faultId(other as Of<'path'>) }))
  }
  const { from, to, port } = entry
  const rule = {
    kind: 'firewall',
    from: from === '*' ? from : hostName(recording, from),
    to: to === '*' ? to : hostName(recording, to),
    port: port ?? null,
    action: 'drop',
    id: faultId(entry),
  } as const
  return [rule]
}

const faultId = ({ from, to, port }: Of<'path'>): string => `${from} ${to} ${port}`

function isLifted(block: Of<'path'>, by: Of<'path'>): boolean {
  const isSamePort = by.port === undefined || by.port === block.port
  return block.from === by.from && block.to === by.to && isSamePort
}
