import type { Action } from '../../../src/world/runtime/action.ts'
import type { PlannedStep } from '../../../src/world/runtime/config.ts'
import { filterName, type Guess } from './guess.ts'
import type { EnvironmentEntry, Recording } from './recording.ts'
import { worldTime } from './rules.ts'
import { severedBefore } from './severed.ts'
import { ENDPOINT, endpointOf, hostName, isLoopback } from './topology.ts'

type Of<K extends EnvironmentEntry['kind']> = Extract<EnvironmentEntry, { kind: K }>

/**
 * What changed around the processes, as interventions at their times. What a start finds on its
 * disk is laid out when the process begins; rules of the endpoint are the endpoint's own.
 */
export function environmentSteps(recording: Recording, guess: Guess): readonly PlannedStep[] {
  return recording.environment.flatMap((entry) => [
    ...(entry.kind === 'partition' ? severedSteps(recording, entry) : []),
    ...(entry.kind === 'partition' ? earlyCuts(recording, entry, guess) : []),
    ...(entry.kind === 'heal' ? earlyHeals(recording, entry, guess) : []),
    ...stepsFor(recording, entry).map((does) => ({ at: worldTime(entry.t_ms), does })),
  ])
}

/** Single directions that were cut before the partition was complete, as members found out. */
function severedSteps(
  recording: Recording,
  { t_ms: atMs, sides }: Of<'partition'>,
): readonly PlannedStep[] {
  const sideOf = (machine: string) =>
    sides.findIndex((side) => side.some((id) => hostName(recording, id) === machine))
  return severedBefore(recording, atMs)
    .filter(({ from, to }) => sideOf(from) !== sideOf(to))
    .map(({ from, to, atMs: cutMs }) => ({
      at: worldTime(cutMs),
      does: { kind: 'cut', from, to, id: PARTITION },
    }))
}

/** Machines that were cut off from the other sides before the partition was complete. */
function earlyCuts(
  recording: Recording,
  { t_ms: atMs, sides }: Of<'partition'>,
  { leadMs }: Guess,
): readonly PlannedStep[] {
  const named = sides.map((side) => side.map((id) => hostName(recording, id)))
  return named.flatMap((side) =>
    side.flatMap((machine) => {
      const lead = leadMs.get(filterName(atMs, machine))
      if (lead === undefined) return []
      const groups = [[machine], named.filter((other) => other !== side).flat()]
      return [
        { at: worldTime(atMs - lead), does: { kind: 'partition', groups, id: PARTITION } as const },
      ]
    }),
  )
}

/** Machines that reached each other again before the whole partition was lifted. */
function earlyHeals(
  recording: Recording,
  heal: Of<'heal'>,
  { leadMs }: Guess,
): readonly PlannedStep[] {
  const { t_ms: atMs } = heal
  const leads = Object.keys(recording.topology.machines).flatMap((machine) => {
    const lead = leadMs.get(filterName(atMs, machine))
    return lead === undefined ? [] : [{ machine, lead }]
  })
  const times = [...new Set(leads.map(({ lead }) => lead))].sort((a, b) => b - a)
  return times.flatMap((time) => {
    const open = leads.filter(({ lead }) => lead >= time).map(({ machine }) => machine)
    return healedFor(recording, heal, open).map((does) => ({ at: worldTime(atMs - time), does }))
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
      throw new Error(`a ${entry.kind} of the endpoint is not played`)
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
  if (endpointOf(recording) === undefined) return []
  if (state !== 'up' && state !== 'refusing' && state !== 'silent') return []
  return [{ kind: 'host', host: ENDPOINT, state }]
}

/** Name of the faults that are a recorded partition. */
const PARTITION = 'partition'

/** Lifts the partitions so far between these machines only: what is left of them begins anew. */
function healedFor(
  recording: Recording,
  heal: Of<'heal'>,
  open: readonly string[],
): readonly Action[] {
  const { environment } = recording
  const last = environment.findLast((entry) => entry.kind === 'heal' && entry.t_ms < heal.t_ms)
  const closed = (group: readonly string[]) => group.filter((host) => !open.includes(host))
  const left = environment.flatMap((entry) => {
    if (entry.kind !== 'partition' || entry.t_ms > heal.t_ms) return []
    if (last !== undefined && entry.t_ms < last.t_ms) return []
    const { groups } = partition(recording, entry)
    return groups.map((group, position) => {
      const others = groups.filter((_, other) => other !== position).flat()
      return { kind: 'partition', groups: [closed(group), others], id: PARTITION } as const
    })
  })
  return [{ kind: 'heal', id: PARTITION }, ...left]
}

function partition(recording: Recording, { sides }: Of<'partition'>) {
  const groups = sides.map((side) => side.map((id) => hostName(recording, id)))
  return { kind: 'partition', groups, id: PARTITION } as const
}

/** A path that drops packets from now on, or takes them again: then the faults end that dropped them. */
function path(recording: Recording, entry: Of<'path'>): readonly Action[] {
  if (entry.state !== 'dropped') {
    const lifted = recording.environment.filter(
      (other) => other.kind === 'path' && other.state === 'dropped' && isLifted(other, entry),
    )
    return lifted.map((other) => ({ kind: 'heal', id: nameOf(other as Of<'path'>) }))
  }
  const { from, to, port } = entry
  const id = nameOf(entry)
  const ends = { from: hostName(recording, from), to: hostName(recording, to), id }
  return [port === undefined ? { kind: 'cut', ...ends } : { kind: 'block', ...ends, port }]
}

const nameOf = ({ from, to, port }: Of<'path'>): string => `${from} ${to} ${port}`

function isLifted(path: Of<'path'>, by: Of<'path'>): boolean {
  const isSamePort = by.port === undefined || by.port === path.port
  return path.from === by.from && path.to === by.to && isSamePort
}
