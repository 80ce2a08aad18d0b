import type { ScheduledStep } from '../../../src/world/config.ts'
import { commandSteps } from './commands.ts'
import { environmentSteps } from './environment.ts'
import { exchangeAt, recordedRequest, requestStep } from './external-request.ts'
import type { Guess } from './guess.ts'
import { observationSteps } from './observations.ts'
import type { ExchangeRecord, Operation, Recording, RequestOperation } from './recording.ts'
import { TIMEOUT_SLACK_MS, worldTime } from './rules.ts'
import { registryNodes, startOperations } from './topology.ts'

/** Program name of a member, which is also its journal identifier. */
export const MEMBER_PROGRAM = 'etcd'
/**
 * Program name of a second etcd process on the same machine. The separate name gives it a separate
 * disk.
 */
export const SECONDARY_PROGRAM = 'etcd-beside'

const CLIENT_PORT = 2379

/** Converts the recorded operations, environment changes and observations to scheduled steps. */
export function toScheduledSteps(recording: Recording, guess: Guess): readonly ScheduledStep[] {
  const operations = recording.operations.flatMap((operation) =>
    operationSteps(recording, operation),
  )
  const observations = observationSteps(recording, guess)
  // The sort is stable, so at equal times faults come first and observations last.
  return [...environmentSteps(recording, guess), ...operations, ...observations].sort(
    (a, b) => a.at - b.at,
  )
}

/** Returns the end of the recording. Nothing later is compared. */
export function recordingEndMs(recording: Recording): number {
  return recording.operations.find((operation) => operation.kind === 'end')?.t_ms ?? 0
}

/**
 * Returns a machine's boot numbers in order, excluding those that ran alongside another process.
 */
export function primaryBoots(recording: Recording, machine: string): readonly number[] {
  return bootsOf(recording, machine, false)
}

/** Returns the numbers of a machine's boots that ran alongside another process, in order. */
export function secondaryBoots(recording: Recording, machine: string): readonly number[] {
  return bootsOf(recording, machine, true)
}

function bootsOf(recording: Recording, machine: string, isSecondary: boolean): readonly number[] {
  return startOperations(recording)
    .filter((start) => start.machine === machine)
    .filter(({ alongside }) => (alongside !== undefined) === isSecondary)
    .map(({ boot }) => boot)
}

function operationSteps(recording: Recording, operation: Operation): readonly ScheduledStep[] {
  const at = worldTime(operation.t_ms)
  switch (operation.kind) {
    case 'start': {
      const { machine, env, args, alongside } = operation
      const program = alongside === undefined ? MEMBER_PROGRAM : SECONDARY_PROGRAM
      return [{ at, action: { kind: 'start', machine, program, env, args } }]
    }
    case 'kill': {
      const { machine, signal } = operation
      return [{ at, action: { kind: 'kill', machine, program: MEMBER_PROGRAM, signal } }]
    }
    case 'request':
      return [clientRequest(recording, operation)]
    case 'registry-setup':
    case 'registry-read':
      return [registryRequest(recording, operation.id)]
    case 'etcdctl':
      return commandSteps(recording, operation)
    case 'end':
      return []
  }
}

function clientRequest(recording: Recording, operation: RequestOperation): ScheduledStep {
  const { id, t_ms: tMs, method, url, headers = {}, body = '' } = operation
  return requestStep({
    id: String(id),
    atMs: tMs,
    method,
    url,
    headers,
    body,
    timeoutMs: totalTimeoutMs(exchangeAt(recording, id), operation.timeout_ms),
  })
}

/**
 * Converts the recorder's idle timeout to a total timeout that is long enough for the recorded
 * response.
 */
function totalTimeoutMs(recorded: ExchangeRecord | undefined, timeoutMs: number): number {
  if (recorded?.error !== undefined) return recorded.dur_ms ?? timeoutMs
  return Math.max(timeoutMs, (recorded?.dur_ms ?? 0) + TIMEOUT_SLACK_MS)
}

/** Sends an operator request directly to the registry, bypassing the endpoint. */
function registryRequest(recording: Recording, id: number): ScheduledStep {
  const recorded = exchangeAt(recording, id)
  const node = registryNodes(recording)[0]
  if (recorded === undefined || node === undefined) throw new Error(`no registry request ${id}`)
  const url = `http://${node.ip}:${CLIENT_PORT}${recorded.path}`
  return requestStep({ ...recordedRequest(recorded), id: String(id), url })
}
