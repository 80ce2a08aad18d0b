import type { ScheduledStep } from '../../../src/world/config.ts'
import { requestStep } from './external-request.ts'
import type { Guess } from './guess.ts'
import type { Observation, Recording } from './recording.ts'
import { FINAL_READS_MS, POLL_LEAD_MS } from './rules.ts'
import { registryNodes } from './topology.ts'

type Of<K extends Observation['kind']> = Extract<Observation, { kind: K }>

/**
 * Converts the recorder's read-only requests to steps. They are replayed because they add Raft
 * entries or their responses are compared.
 */
export function observationSteps(recording: Recording, guess: Guess): readonly ScheduledStep[] {
  return recording.observations.flatMap((observation) => stepsFor(recording, observation, guess))
}

function stepsFor(
  recording: Recording,
  observation: Observation,
  guess: Guess,
): readonly ScheduledStep[] {
  switch (observation.kind) {
    case 'poll':
      return observation.replay ? pollSteps(recording, observation, guess) : []
    case 'probes':
      return probeSteps(recording, observation)
    case 'final-state':
      return finalSteps(recording, observation)
  }
}

/**
 * E3: sends one read per Raft entry that the poll added, finishing just before the recorded poll
 * succeeded.
 */
function pollSteps(
  recording: Recording,
  poll: Of<'poll'>,
  { reads }: Guess,
): readonly ScheduledStep[] {
  const { machines, t_ms: beginMs } = poll
  const raftEntries = poll.raftEntries ?? reads.get(beginMs) ?? machines.length
  const firstMs = Math.max(beginMs, poll.until_ms - POLL_LEAD_MS - raftEntries)
  return Array.from({ length: raftEntries }, (_, position) => {
    const machine = machines[position % machines.length] ?? ''
    return requestStep({
      id: `poll ${beginMs} ${machine} ${position}`,
      atMs: firstMs + position,
      method: poll.method,
      url: `http://${addressOf(recording, machine)}:2379${poll.path}`,
      timeoutMs: poll.timeout_ms,
    })
  })
}

/** Returns the request ID of a probe. */
export function probeId(position: number): string {
  return `probe ${position}`
}

const PROBE_TIMEOUT_MS = 1500

/** A recorded probe made two reads. Only the one whose response is compared is replayed. */
function probeSteps(recording: Recording, { ids: [first, last] }: Of<'probes'>): ScheduledStep[] {
  const probes = (recording.probes ?? []).slice(first, last + 1)
  return probes.map(({ t_ms: atMs, machine }, offset) =>
    requestStep({
      id: probeId(first + offset),
      atMs,
      method: 'GET',
      url: `http://${addressOf(recording, machine)}:2379/v2/keys/`,
      timeoutMs: PROBE_TIMEOUT_MS,
    }),
  )
}

/** Returns the request ID of a final-state read. */
export function finalId(machine: string, path: string): string {
  return `final ${machine} ${path}`
}

function finalSteps(recording: Recording, final: Of<'final-state'>): readonly ScheduledStep[] {
  const reads = final.machines.flatMap((machine) => final.paths.map((path) => ({ machine, path })))
  const firstMs = Math.max(final.t_ms, final.until_ms - FINAL_READS_MS)
  const stepMs = (final.until_ms - firstMs) / (reads.length + 1)
  return reads.map(({ machine, path }, position) =>
    requestStep({
      id: finalId(machine, path),
      atMs: firstMs + Math.floor(position * stepMs * 1000) / 1000,
      method: 'GET',
      url: `http://${addressOf(recording, machine)}:2379${path}`,
      timeoutMs: final.timeout_ms,
    }),
  )
}

function addressOf(recording: Recording, machine: string): string {
  const ip = recording.topology.machines[machine]?.ip
  if (ip !== undefined) return ip
  const nodes = registryNodes(recording)
  return (nodes.find(({ name }) => name === machine) ?? nodes[0])?.ip ?? machine
}
