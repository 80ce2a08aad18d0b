import { Agent, type IncomingMessage, request } from 'node:http'
import seedrandom from 'seedrandom'
import type {
  ClientOperation,
  ClientOutcome,
  KnownChange,
} from '../../src/analysis/linearizability/v2-history.ts'

/** The parameters of a load test. */
export interface Load {
  /** The client URL of each member. */
  readonly members: readonly string[]
  readonly clients: number
  readonly requests: number
  /** The fraction of requests to abort before the response arrives. */
  readonly aborts: number
  /** A callback to run after every `every` completed requests. */
  readonly pulse?: { readonly every: number; readonly callback: () => void }
}

export interface LoadReport {
  readonly operations: readonly ClientOperation[]
  readonly aborted: number
  /** Descriptions of requests that failed or received another request's response. */
  readonly wrong: readonly string[]
  readonly seconds: number
}

const KEYS = 20
const MAX_ABORT_MS = 10

/** Runs concurrent clients that each read and write a few shared keys sequentially. */
export async function runLoad(load: Load): Promise<LoadReport> {
  const agent = new Agent({ keepAlive: true, maxSockets: load.clients })
  const operations: ClientOperation[] = []
  const wrong: string[] = []
  const startMs = performance.now()
  let next = 0
  let completed = 0
  let aborted = 0
  const client = async (number: number): Promise<void> => {
    const prng = seedrandom(`client ${number}`)
    const pick = (count: number): number => Math.floor(prng() * count)
    while (next < load.requests) {
      next += 1
      const loadRequest = chooseRequest(
        `r${next}`,
        load.members[pick(load.members.length)] ?? '',
        pick,
      )
      const abortMs = prng() < load.aborts ? prng() * MAX_ABORT_MS : undefined
      const { operation, problem } = await send(loadRequest, { agent, abortMs })
      operations.push(operation)
      if (problem === 'aborted') aborted += 1
      else if (problem !== undefined)
        wrong.push(`${loadRequest.method} ${loadRequest.url}: ${problem}`)
      completed += 1
      if (load.pulse !== undefined && completed % load.pulse.every === 0) load.pulse.callback()
    }
  }
  await Promise.all(Array.from({ length: load.clients }, (_, number) => client(number)))
  agent.destroy()
  return { operations, aborted, wrong, seconds: (performance.now() - startMs) / 1000 }
}

type LoadRequest = Pick<ClientOperation, 'id' | 'method' | 'url' | 'body'>

/**
 * Picks a random request. Each value is the ID of the request that writes it, so values are unique.
 */
function chooseRequest(id: string, member: string, pick: (count: number) => number): LoadRequest {
  const url = `${member}/v2/keys/load/${pick(KEYS)}`
  const kind = pick(10)
  if (kind < 4) return { id, method: 'PUT', url, body: `value=${id}` }
  if (kind < 5) return { id, method: 'PUT', url: `${url}?prevExist=false`, body: `value=${id}` }
  if (kind < 6) return { id, method: 'DELETE', url, body: '' }
  return { id, method: 'GET', url: kind < 8 ? url : `${url}?quorum=true`, body: '' }
}

interface SendOptions {
  readonly agent: Agent
  /** The delay after which the client aborts the request. */
  readonly abortMs: number | undefined
}

const nowUs = (): number => Math.round(performance.now() * 1000)

function send(
  loadRequest: LoadRequest,
  { agent, abortMs }: SendOptions,
): Promise<{ readonly operation: ClientOperation; readonly problem?: string | undefined }> {
  const calledAt = nowUs()
  const { method, url, body } = loadRequest
  const headers = { 'Content-Type': 'application/x-www-form-urlencoded' }
  return new Promise((resolve) => {
    const finish = (outcome: ClientOutcome, problem?: string): void => {
      clearTimeout(timer)
      const endedAt = outcome.kind === 'responded' ? nowUs() : Infinity
      resolve({ operation: { ...loadRequest, calledAt, endedAt, outcome }, problem })
    }
    const call = request(url, { method, headers, agent }, (response) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (part) => {
        text += part
      })
      response.on('error', () => {})
      response.on('end', () => finish(...checkResponse(loadRequest, response, text)))
    })
    let isAborted = false
    const abort = (): void => {
      isAborted = true
      call.destroy()
    }
    const timer = abortMs === undefined ? undefined : setTimeout(abort, abortMs)
    call.on('error', (error) => finish({ kind: 'unknown' }, isAborted ? 'aborted' : String(error)))
    call.on('close', () => isAborted && finish({ kind: 'unknown' }, 'aborted'))
    call.end(body)
  })
}

function checkResponse(
  { id, method, url }: LoadRequest,
  { statusCode: status = 0, headers }: IncomingMessage,
  body: string,
): [ClientOutcome, string?] {
  const index = Number(headers['x-etcd-index'])
  if (status >= 500 || !Number.isInteger(index)) return [{ kind: 'unknown' }, `${status} ${body}`]
  const outcome = { kind: 'responded', status, index, body } as const
  const { node } = JSON.parse(body)
  // Error responses have no node. Before the first write, they name the missing directory instead
  // of the key.
  const key = new URL(url).pathname.slice('/v2/keys'.length)
  const isOwn = node === undefined || node.key === key
  const isWritten = method !== 'PUT' || node === undefined || node.value === id
  return isOwn && isWritten
    ? [outcome]
    : [outcome, `received the response to another request: ${body}`]
}

/** Collects a member's changes from a streaming watch. */
export async function watchChanges(member: string): Promise<{
  readonly changes: ReadonlyMap<number, KnownChange>
  readonly stop: () => void
}> {
  const changes = new Map<number, KnownChange>()
  const url = `${member}/v2/keys/?wait=true&recursive=true&stream=true`
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, resolve).on('error', reject).end()
  })
  let rest = ''
  response.setEncoding('utf8').on('data', (text) => {
    const lines = `${rest}${text}`.split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) {
      const { action, node } = JSON.parse(line)
      changes.set(node.modifiedIndex, { action, key: node.key })
    }
  })
  response.on('error', () => {})
  return { changes, stop: () => response.destroy() }
}
