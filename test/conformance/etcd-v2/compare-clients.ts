import { commandId, rpcToHttpRequest } from './commands.ts'
import {
  type ComparedResponse,
  compareResponses,
  decodeBody,
  sameJson,
  toHeaders,
} from './compare-responses.ts'
import { exchangeAt } from './external-request.ts'
import { finalId, probeId } from './observations.ts'
import { loadToleranceMs, raftIndexToleranceAt } from './recorded-facts.ts'
import type { EtcdctlOperation, Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'
import { END_WINDOW_MS } from './rules.ts'

/** E7 to E12: compares the responses that the operator and clients received. */
export function* compareClients(recording: Recording, replay: ReplayResult): Generator<string> {
  for (const operation of recording.operations) {
    switch (operation.kind) {
      case 'request':
      case 'registry-setup':
      case 'registry-read':
        yield* compareRequest(recording, replay, operation.id)
        break
      case 'etcdctl':
        for (const { id } of operation.requests ?? []) {
          if (id !== undefined) yield* compareRequest(recording, replay, id)
        }
        yield* compareCommand(recording, replay, operation)
        break
      default:
    }
  }
}

function* compareRequest(
  recording: Recording,
  { run, endMs }: ReplayResult,
  id: number,
): Generator<string> {
  const real = exchangeAt(recording, id)
  if (real === undefined) return
  const label = `client request ${id} (${real.t_ms} ms, ${real.to} ${real.method} ${real.path})`
  const response = run.responses.get(String(id))
  const failure = run.failures.get(String(id))
  if (response === undefined && failure === undefined) {
    if (real.t_ms + (real.dur_ms ?? 0) > endMs - END_WINDOW_MS) return
    // E2: the recorded client was killed while waiting, so the server never ended the request.
    if (real.closedByPeer_ms !== undefined && (real.responseBody ?? '') === '') return
    yield `${label}: still open, recorded ${real.status} after ${real.dur_ms} ms`
    return
  }
  if (real.status === null) {
    if (failure === undefined) yield `${label}: ${response?.status}, recorded ${real.error}`
    return
  }
  if (response === undefined) {
    yield `${label}: ${failure?.failure}, recorded ${real.status}`
    return
  }
  const zeroMs = { requestedMs: 0 }
  const difference = compareResponses(
    {
      ...zeroMs,
      status: real.status,
      headers: toHeaders(real.responseHeaders),
      body: real.responseBody ?? '',
    },
    { ...zeroMs, ...response, body: decodeBody(response.body) },
    {
      raftIndexTolerance: raftIndexToleranceAt(recording, real.t_ms),
      isSorted: real.path.includes('sorted=true'),
    },
  )
  if (difference !== undefined) yield `${label}: ${difference}`
  const simMs = response.atMs - (run.requestedAt.get(String(id)) ?? 0)
  yield* compareDuration(label, real.dur_ms ?? 0, simMs, loadToleranceMs(recording))
}

/** E13: compares the latency of a request, unless it was fast in both runs. */
function* compareDuration(
  label: string,
  realMs: number,
  simMs: number,
  lateMs: number,
): Generator<string> {
  if (Math.max(realMs, simMs) < MIN_COMPARED_LATENCY_MS) return
  if (Math.abs(realMs - simMs) <= LATENCY_TOLERANCE_MS + lateMs + 0.02 * realMs) return
  yield `${label}: responded after ${Math.round(simMs)} ms, recorded ${realMs} ms`
}

const MIN_COMPARED_LATENCY_MS = 60
const LATENCY_TOLERANCE_MS = 60

/** E2: checks that an etcdctl RPC succeeds exactly if the recorded command exited with 0. */
function* compareCommand(
  recording: Recording,
  { run }: ReplayResult,
  operation: EtcdctlOperation,
): Generator<string> {
  const isReplayed = operation.calls?.some(
    (call) => rpcToHttpRequest(call, operation.argv) !== undefined,
  )
  const recorded = recording.timeline[operation.id]
  if (isReplayed !== true || recorded === undefined || !('exit' in recorded)) return
  const response = run.responses.get(commandId(operation.id))
  const succeeded = response !== undefined && response.status < 300
  if (succeeded === (recorded.exit === 0)) return
  const outcome =
    response === undefined ? 'no response' : `${response.status} ${response.body.trim()}`
  yield `${recorded.command}: ${outcome}, recorded exit ${recorded.exit} ${recorded.stderr.trim()}`
}

/** E15: compares the members' responses to the final status requests. */
export function* compareFinalState(recording: Recording, { run }: ReplayResult): Generator<string> {
  for (const observation of recording.observations) {
    if (observation.kind !== 'final-state') continue
    for (const machine of observation.machines) {
      for (const path of observation.paths) {
        const name = FINAL_NAMES.get(path)
        const real = name === undefined ? undefined : recording.finalState[machine]?.[name]
        if (real === undefined || real === null) continue
        const sim = run.responses.get(finalId(machine, path))
        const body = sim === undefined ? undefined : comparablePart(path, parseJsonOrText(sim.body))
        const isSame =
          (real.status ?? undefined) === sim?.status &&
          sameJson(comparablePart(path, real.body), body, { isSorted: true, shiftMs: 0 })
        if (isSame) continue
        const actual = `${sim?.status} ${JSON.stringify(body)}`
        yield `at the end ${machine} ${path}: ${actual}, recorded ${JSON.stringify(real)}`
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

/** E15: reduces `/v2/stats/self` to the ID and name. Its other fields are not reproducible. */
function comparablePart(path: string, body: unknown): unknown {
  if (path !== '/v2/stats/self' || typeof body !== 'object' || body === null) return body
  const { id, name } = { id: undefined, name: undefined, ...body }
  return { id, name }
}

function parseJsonOrText(body: string): unknown {
  try {
    return JSON.parse(decodeBody(body))
  } catch {
    return decodeBody(body)
  }
}

/** E15: compares the Raft term and store index that probes saw while the cluster was idle. */
export function* compareProbes(recording: Recording, { run }: ReplayResult): Generator<string> {
  for (const [position, real] of (recording.probes ?? []).entries()) {
    const response: Pick<ComparedResponse, 'headers'> | undefined = run.responses.get(
      probeId(position),
    )
    const headers = new Map(response?.headers ?? [])
    const sim = [headers.get('X-Raft-Term'), headers.get('X-Etcd-Index')].join(' ')
    const expected = [real.raftTerm, real.etcdIndex].join(' ')
    if (sim === expected || isNearWrite(recording, real.t_ms)) continue
    yield `probe of ${real.machine} at ${real.t_ms} ms: term and index ${sim}, recorded ${expected}`
  }
}

/** E15: a probe close to a write or an election races with it. */
function isNearWrite(recording: Recording, atMs: number): boolean {
  const writes = recording.operations.filter(
    ({ kind }) => kind === 'request' || kind === 'etcdctl' || kind === 'start' || kind === 'kill',
  )
  const changes = [
    ...writes.map(({ t_ms: tMs }) => tMs),
    ...recording.expectedRandom.elections.map(({ t_ms: tMs }) => tMs),
    ...recording.environment.filter(({ kind }) => kind === 'heal').map(({ t_ms: tMs }) => tMs),
  ]
  return changes.some((changeMs) => Math.abs(changeMs - atMs) <= PROBE_RACE_WINDOW_MS)
}

const PROBE_RACE_WINDOW_MS = 200
