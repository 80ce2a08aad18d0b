import { commandId, equivalentOf } from './commands.ts'
import {
  type Answer,
  compareAnswers,
  recordedHeaders,
  sameJson,
  textOf,
} from './compare-responses.ts'
import { exchangeAt } from './external-request.ts'
import { finalId, probeId } from './observations.ts'
import type { Played } from './played.ts'
import { busyMs, raftIndexToleranceAt } from './recorded-facts.ts'
import type { EtcdctlOperation, Recording } from './recording.ts'
import { END_WINDOW_MS } from './rules.ts'

/** E7 ... E12: answers to the operator and to clients. */
export function* compareClients(recording: Recording, played: Played): Generator<string> {
  for (const operation of recording.operations) {
    switch (operation.kind) {
      case 'request':
      case 'registry-setup':
      case 'registry-read':
        yield* compareRequest(recording, played, operation.id)
        break
      case 'etcdctl':
        for (const { id } of operation.requests ?? []) {
          if (id !== undefined) yield* compareRequest(recording, played, id)
        }
        yield* compareCommand(recording, played, operation)
        break
      default:
    }
  }
}

function* compareRequest(
  recording: Recording,
  { run, endMs }: Played,
  id: number,
): Generator<string> {
  const real = exchangeAt(recording, id)
  if (real === undefined) return
  const what = `client request ${id} (${real.t_ms} ms, ${real.to} ${real.method} ${real.path})`
  const answer = run.answers.get(String(id))
  const failure = run.failures.get(String(id))
  if (answer === undefined && failure === undefined) {
    if (real.t_ms + (real.dur_ms ?? 0) > endMs - END_WINDOW_MS) return
    // E2: a command was killed while it waited: the recorded end is the client's.
    if (real.closedByPeer_ms !== undefined && (real.responseBody ?? '') === '') return
    yield `${what}: still open, recorded ${real.status} after ${real.dur_ms} ms`
    return
  }
  if (real.status === null) {
    if (failure === undefined) yield `${what}: ${answer?.status}, recorded ${real.error}`
    return
  }
  if (answer === undefined) {
    yield `${what}: ${failure?.failure}, recorded ${real.status}`
    return
  }
  const zeroMs = { requestedMs: 0 }
  const difference = compareAnswers(
    {
      ...zeroMs,
      status: real.status,
      headers: recordedHeaders(real.responseHeaders),
      body: real.responseBody ?? '',
    },
    { ...zeroMs, ...answer, body: textOf(answer.body) },
    {
      raftIndexTolerance: raftIndexToleranceAt(recording, real.t_ms),
      isSorted: real.path.includes('sorted=true'),
    },
  )
  if (difference !== undefined) yield `${what}: ${difference}`
  const simMs = answer.atMs - (run.called.get(String(id)) ?? 0)
  yield* compareDuration(what, real.dur_ms ?? 0, simMs, busyMs(recording))
}

/** E13: an answer that was waited for takes as long as it was recorded. */
function* compareDuration(
  what: string,
  realMs: number,
  simMs: number,
  lateMs: number,
): Generator<string> {
  if (Math.max(realMs, simMs) < NOTABLE_MS) return
  if (Math.abs(realMs - simMs) <= DURATION_MS + lateMs + 0.02 * realMs) return
  yield `${what}: answered after ${Math.round(simMs)} ms, recorded ${realMs} ms`
}

const NOTABLE_MS = 60
const DURATION_MS = 60

/** E2: whether a remote call did what it was to do. */
function* compareCommand(
  recording: Recording,
  { run }: Played,
  operation: EtcdctlOperation,
): Generator<string> {
  const isPlayed = operation.calls?.some((call) => equivalentOf(call, operation.argv) !== undefined)
  const recorded = recording.timeline[operation.id]
  if (isPlayed !== true || recorded === undefined || !('exit' in recorded)) return
  const answer = run.answers.get(commandId(operation.id))
  const isDone = answer !== undefined && answer.status < 300
  if (isDone === (recorded.exit === 0)) return
  const outcome = answer === undefined ? 'no answer' : `${answer.status} ${answer.body.trim()}`
  yield `${recorded.command}: ${outcome}, recorded exit ${recorded.exit} ${recorded.stderr.trim()}`
}

/** E15: what machines said about themselves at the end. */
export function* compareFinalState(recording: Recording, { run }: Played): Generator<string> {
  for (const observation of recording.observations) {
    if (observation.kind !== 'final-state') continue
    for (const machine of observation.machines) {
      for (const path of observation.paths) {
        const name = FINAL_NAMES.get(path)
        const real = name === undefined ? undefined : recording.finalState[machine]?.[name]
        if (real === undefined || real === null) continue
        const sim = run.answers.get(finalId(machine, path))
        const body = sim === undefined ? undefined : ownPart(path, parsedText(sim.body))
        const isSame =
          (real.status ?? undefined) === sim?.status &&
          sameJson(ownPart(path, real.body), body, { isSorted: true, shiftMs: 0 })
        if (isSame) continue
        const told = `${sim?.status} ${JSON.stringify(body)}`
        yield `at the end ${machine} ${path}: ${told}, recorded ${JSON.stringify(real)}`
      }
    }
  }
}

const FINAL_NAMES: ReadonlyMap<string, string> = new Map([
  ['/v2/members', 'members'],
  ['/v2/members/leader', 'leader'],
  ['/v2/stats/self', 'self'],
  ['/health', 'health'],
  ['/version', 'version'],
  ['/v2/keys/?recursive=true&sorted=true', 'keys'],
])

/** E15: a member's statistics about itself are unreliable but for its names. */
function ownPart(path: string, body: unknown): unknown {
  if (path !== '/v2/stats/self' || typeof body !== 'object' || body === null) return body
  const { id, name } = { id: undefined, name: undefined, ...body }
  return { id, name }
}

function parsedText(body: string): unknown {
  try {
    return JSON.parse(textOf(body))
  } catch {
    return textOf(body)
  }
}

/** E15: what members had applied while nothing was written. */
export function* compareProbes(recording: Recording, { run }: Played): Generator<string> {
  for (const [position, real] of (recording.probes ?? []).entries()) {
    const answer: Pick<Answer, 'headers'> | undefined = run.answers.get(probeId(position))
    const headers = new Map(answer?.headers ?? [])
    const sim = [headers.get('X-Raft-Term'), headers.get('X-Etcd-Index')].join(' ')
    const wanted = [real.raftTerm, real.etcdIndex].join(' ')
    if (sim === wanted || isNearWrite(recording, real.t_ms)) continue
    yield `probe of ${real.machine} at ${real.t_ms} ms: term and index ${sim}, recorded ${wanted}`
  }
}

/** E15: a probe near a write or an election sees it or does not. */
function isNearWrite(recording: Recording, atMs: number): boolean {
  const writes = recording.operations.filter(
    ({ kind }) => kind === 'request' || kind === 'etcdctl' || kind === 'start' || kind === 'kill',
  )
  const changes = [
    ...writes.map(({ t_ms: tMs }) => tMs),
    ...recording.expectedRandom.elections.map(({ t_ms: tMs }) => tMs),
    ...recording.environment.filter(({ kind }) => kind === 'heal').map(({ t_ms: tMs }) => tMs),
  ]
  return changes.some((changeMs) => Math.abs(changeMs - atMs) <= NEAR_MS)
}

const NEAR_MS = 200
