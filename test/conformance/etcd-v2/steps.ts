import type { PlannedStep } from '../../../src/world/runtime/config.ts'
import { commandSteps } from './commands.ts'
import { environmentSteps } from './environment.ts'
import { exchangeAt, recordedRequest, requestStep } from './external-request.ts'
import type { Guess } from './guess.ts'
import { observationSteps } from './observations.ts'
import type { ExchangeRecord, Operation, Recording, RequestOperation } from './recording.ts'
import { LIMIT_SLACK_MS, worldTime } from './rules.ts'
import { registryNodes, startsOf } from './topology.ts'

/** Program name of a member, and the journal's identifier of what it prints. */
export const MEMBER_PROGRAM = 'etcd'
/** The same program under a name, and so with a disk, of its own: a second process of a machine. */
export const BESIDE_PROGRAM = 'etcd-beside'

/** Port at which members of the registry answer. */
const CLIENT_PORT = 2379

/** What operator, clients and environment did, as interventions at their times. */
export function stepsOf(recording: Recording, guess: Guess): readonly PlannedStep[] {
  const operations = recording.operations.flatMap((operation) =>
    operationSteps(recording, operation),
  )
  const observations = observationSteps(recording, guess)
  // A stable sort: at equal times the environment comes first, what only watched last.
  return [...environmentSteps(recording, guess), ...operations, ...observations].sort(
    (a, b) => a.at - b.at,
  )
}

/** When the recording ends, in milliseconds; nothing later is compared. */
export function endOf(recording: Recording): number {
  return recording.operations.find((operation) => operation.kind === 'end')?.t_ms ?? 0
}

/** Boots of a machine in their order, but for those beside another. */
export function playedBoots(recording: Recording, machine: string): readonly number[] {
  return bootsOf(recording, machine, false)
}

/** Boots of a machine beside a member that runs, in their order. */
export function bootsBeside(recording: Recording, machine: string): readonly number[] {
  return bootsOf(recording, machine, true)
}

function bootsOf(recording: Recording, machine: string, isBeside: boolean): readonly number[] {
  return startsOf(recording)
    .filter((start) => start.machine === machine)
    .filter(({ alongside }) => (alongside !== undefined) === isBeside)
    .map(({ boot }) => boot)
}

function operationSteps(recording: Recording, operation: Operation): readonly PlannedStep[] {
  const at = worldTime(operation.t_ms)
  switch (operation.kind) {
    case 'start': {
      const { machine, env, args, alongside } = operation
      const program = alongside === undefined ? MEMBER_PROGRAM : BESIDE_PROGRAM
      return [{ at, does: { kind: 'start', machine, program, env, args } }]
    }
    case 'kill': {
      const { machine, signal } = operation
      return [{ at, does: { kind: 'kill', machine, program: MEMBER_PROGRAM, signal } }]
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

function clientRequest(recording: Recording, operation: RequestOperation): PlannedStep {
  const { id, t_ms: tMs, method, url, headers = {}, body = '' } = operation
  return requestStep({
    id: String(id),
    atMs: tMs,
    method,
    url,
    headers,
    body,
    limitMs: limitOf(exchangeAt(recording, id), operation.timeout_ms),
  })
}

/** The recorded limit was one of silence, the world's is one of the whole: an answer may take longer. */
function limitOf(recorded: ExchangeRecord | undefined, timeoutMs: number): number {
  if (recorded?.error !== undefined) return recorded.dur_ms ?? timeoutMs
  return Math.max(timeoutMs, (recorded?.dur_ms ?? 0) + LIMIT_SLACK_MS)
}

/** The operator asks the registry behind the endpoint. */
function registryRequest(recording: Recording, id: number): PlannedStep {
  const recorded = exchangeAt(recording, id)
  const node = registryNodes(recording)[0]
  if (recorded === undefined || node === undefined) throw new Error(`no registry request ${id}`)
  const url = `http://${node.ip}:${CLIENT_PORT}${recorded.path}`
  return requestStep({ ...recordedRequest(recorded), id: String(id), url })
}
