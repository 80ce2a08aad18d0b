import type { Action } from '../../../src/world/actions/action.ts'
import type { ScheduledStep } from '../../../src/world/config.ts'
import { findEarlyBlocks } from './early-blocks.ts'
import { filterKey, type Guess } from './guess.ts'
import type { EnvironmentEntry, Recording } from './recording.ts'
import { worldTime } from './rules.ts'
import { ENDPOINT_HOST, endpointAddress, hostName, isLoopback } from './topology.ts'

type Of<K extends EnvironmentEntry['kind']> = Extract<EnvironmentEntry, { kind: K }>

/**
 * Converts the recording's environment changes to scheduled faults. Disk entries are applied at
 * process start (disks.ts), and discovery faults by the endpoint (endpoint.ts).
 */
export function environmentSteps(recording: Recording, guess: Guess): readonly ScheduledStep[] {
  return recording.environment.flatMap((entry) => [
    ...(entry.kind === 'partition' ? earlyOneWaySteps(recording, entry) : []),
    ...(entry.kind === 'partition' ? earlyPartitions(recording, entry, guess) : []),
    ...(entry.kind === 'heal' ? earlyHeals(recording, entry, guess) : []),
    ...stepsFor(recording, entry).map((action) => ({ at: worldTime(entry.t_ms), action })),
  ])
}

/**
 * Blocks the directions that, according to the members' logs, failed before the partition was
 * complete.
 */
function earlyOneWaySteps(
  recording: Recording,
  { t_ms: atMs, sides }: Of<'partition'>,
): readonly ScheduledStep[] {
  const sideOf = (machine: string) =>
    sides.findIndex((side) => side.some((id) => hostName(recording, id) === machine))
  return findEarlyBlocks(recording, atMs)
    .filter(({ from, to }) => sideOf(from) !== sideOf(to))
    .map(({ from, to, atMs: cutMs }) => ({
      at: worldTime(cutMs),
      action: { kind: 'partition-oneway', from, to, id: PARTITION },
    }))
}

/** Isolates the machines that are guessed to have been partitioned before the recorded step. */
function earlyPartitions(
  recording: Recording,
  { t_ms: atMs, sides }: Of<'partition'>,
  { leadMs }: Guess,
): readonly ScheduledStep[] {
  const named = sides.map((side) => side.map((id) => hostName(recording, id)))
  return named.flatMap((side) =>
    side.flatMap((machine) => {
      const lead = leadMs.get(filterKey(atMs, machine))
      if (lead === undefined) return []
      const groups = [[machine], named.filter((other) => other !== side).flat()]
      return [
        {
          at: worldTime(atMs - lead),
          action: { kind: 'partition', groups, id: PARTITION } as const,
        },
      ]
    }),
  )
}

/** Reconnects the machines that are guessed to have been healed before the recorded step. */
function earlyHeals(
  recording: Recording,
  heal: Of<'heal'>,
  { leadMs }: Guess,
): readonly ScheduledStep[] {
  const { t_ms: atMs } = heal
  const leads = Object.keys(recording.topology.machines).flatMap((machine) => {
    const lead = leadMs.get(filterKey(atMs, machine))
    return lead === undefined ? [] : [{ machine, lead }]
  })
  const times = [...new Set(leads.map(({ lead }) => lead))].sort((a, b) => b - a)
  return times.flatMap((time) => {
    const open = leads.filter(({ lead }) => lead >= time).map(({ machine }) => machine)
    return partialHeal(recording, heal, open).map((action) => ({
      at: worldTime(atMs - time),
      action,
    }))
  })
}

function stepsFor(recording: Recording, entry: EnvironmentEntry): readonly Action[] {
  switch (entry.kind) {
    case 'disk':
    case 'delay-request':
      return []
    case 'host':
      return hostSteps(recording, entry)
    case 'discovery':
      return endpointSteps(recording, entry)
    case 'lose-reply':
    case 'delay-reply':
      throw new Error(`replaying a ${entry.kind} entry is not supported`)
    case 'path':
      return path(recording, entry)
    case 'partition':
      return [partition(recording, entry)]
    case 'heal':
      return [{ kind: 'heal', id: PARTITION }]
  }
}

function hostSteps(recording: Recording, entry: Of<'host'>): readonly Action[] {
  const { machine, ip = '', state } = entry
  if (isLoopback(ip)) return []
  const host = machine ?? hostName(recording, ip)
  return [{ kind: 'host', host, state }]
}

function endpointSteps(recording: Recording, { state }: Of<'discovery'>): readonly Action[] {
  if (endpointAddress(recording) === undefined) return []
  if (state !== 'up' && state !== 'refusing' && state !== 'silent') return []
  return [{ kind: 'host', host: ENDPOINT_HOST, state }]
}

/** Fault ID shared by all parts of a recorded partition. */
const PARTITION = 'partition'

/**
 * Heals the current partitions among the `open` machines only, by healing all of them and
 * reapplying the rest.
 */
function partialHeal(
  recording: Recording,
  heal: Of<'heal'>,
  open: readonly string[],
): readonly Action[] {
  const { environment } = recording
  const last = environment.findLast((entry) => entry.kind === 'heal' && entry.t_ms < heal.t_ms)
  const closed = (group: readonly string[]) => group.filter((host) => !open.includes(host))
  const remaining = environment.flatMap((entry) => {
    if (entry.kind !== 'partition' || entry.t_ms > heal.t_ms) return []
    if (last !== undefined && entry.t_ms < last.t_ms) return []
    const { groups } = partition(recording, entry)
    return groups.map((group, position) => {
      const others = groups.filter((_, other) => other !== position).flat()
      return { kind: 'partition', groups: [closed(group), others], id: PARTITION } as const
    })
  })
  return [{ kind: 'heal', id: PARTITION }, ...remaining]
}

function partition(recording: Recording, { sides }: Of<'partition'>) {
  const groups = sides.map((side) => side.map((id) => hostName(recording, id)))
  return { kind: 'partition', groups, id: PARTITION } as const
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
  const id = faultId(entry)
  const ends = { from: hostName(recording, from), to: hostName(recording, to), id }
  return [
    port === undefined
      ? { kind: 'partition-oneway', ...ends }
      : { kind: 'firewall', ...ends, port, action: 'drop' },
  ]
}

const faultId = ({ from, to, port }: Of<'path'>): string => `${from} ${to} ${port}`

function isLifted(path: Of<'path'>, by: Of<'path'>): boolean {
  const isSamePort = by.port === undefined || by.port === path.port
  return path.from === by.from && path.to === by.to && isSamePort
}
