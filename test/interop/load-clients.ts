import { Agent, type IncomingMessage, request } from 'node:http'
import seedrandom from 'seedrandom'
import type {
  ClientOperation,
  ClientOutcome,
  KnownChange,
} from '../../src/analysis/linearizability/v2-history.ts'

/** Who asks, how often, and what is looked at on the way. */
export interface Load {
  /** Client URL of each member. */
  readonly members: readonly string[]
  readonly clients: number
  readonly requests: number
  /** Part of the requests that are given up before their answer. */
  readonly aborts: number
  /** Called each time so many requests are over. */
  readonly pulse?: { readonly every: number; readonly look: () => void }
}

/** What became of all requests. */
export interface LoadReport {
  readonly operations: readonly ClientOperation[]
  readonly aborted: number
  /** Requests whose answer was none, twice there, or another's. */
  readonly wrong: readonly string[]
  readonly seconds: number
}

const KEYS = 20
const MAX_ABORT_MS = 10

/** Lets many clients write and read a few keys, each one request after the other. */
export async function putUnderLoad(load: Load): Promise<LoadReport> {
  const agent = new Agent({ keepAlive: true, maxSockets: load.clients })
  const operations: ClientOperation[] = []
  const wrong: string[] = []
  const begun = performance.now()
  let next = 0
  let over = 0
  let aborted = 0
  const client = async (number: number): Promise<void> => {
    const chance = seedrandom(`client ${number}`)
    const pick = (count: number): number => Math.floor(chance() * count)
    while (next < load.requests) {
      next += 1
      const asked = chooseRequest(`r${next}`, load.members[pick(load.members.length)] ?? '', pick)
      const abortMs = chance() < load.aborts ? chance() * MAX_ABORT_MS : undefined
      const { operation, complaint } = await ask(asked, { agent, abortMs })
      operations.push(operation)
      if (complaint === 'aborted') aborted += 1
      else if (complaint !== undefined) wrong.push(`${asked.method} ${asked.url}: ${complaint}`)
      over += 1
      if (load.pulse !== undefined && over % load.pulse.every === 0) load.pulse.look()
    }
  }
  await Promise.all(Array.from({ length: load.clients }, (_, number) => client(number)))
  agent.destroy()
  return { operations, aborted, wrong, seconds: (performance.now() - begun) / 1000 }
}

type Asked = Pick<ClientOperation, 'id' | 'method' | 'url' | 'body'>

/** Values are the requests' ids, so that each tells who wrote it. */
function chooseRequest(id: string, member: string, pick: (count: number) => number): Asked {
  const url = `${member}/v2/keys/load/${pick(KEYS)}`
  const kind = pick(10)
  if (kind < 4) return { id, method: 'PUT', url, body: `value=${id}` }
  if (kind < 5) return { id, method: 'PUT', url: `${url}?prevExist=false`, body: `value=${id}` }
  if (kind < 6) return { id, method: 'DELETE', url, body: '' }
  return { id, method: 'GET', url: kind < 8 ? url : `${url}?quorum=true`, body: '' }
}

interface Asking {
  readonly agent: Agent
  /** After so long the client hangs up. */
  readonly abortMs: number | undefined
}

const nowUs = (): number => Math.round(performance.now() * 1000)

function ask(
  asked: Asked,
  { agent, abortMs }: Asking,
): Promise<{ readonly operation: ClientOperation; readonly complaint?: string | undefined }> {
  const calledAt = nowUs()
  const { method, url, body } = asked
  const headers = { 'Content-Type': 'application/x-www-form-urlencoded' }
  return new Promise((resolve) => {
    const finish = (outcome: ClientOutcome, complaint?: string): void => {
      clearTimeout(timer)
      const endedAt = outcome.kind === 'answered' ? nowUs() : Infinity
      resolve({ operation: { ...asked, calledAt, endedAt, outcome }, complaint })
    }
    const call = request(url, { method, headers, agent }, (response) => {
      let text = ''
      response.setEncoding('utf8')
      response.on('data', (part) => {
        text += part
      })
      response.on('error', () => {})
      response.on('end', () => finish(...judge(asked, response, text)))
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

function judge(
  { id, method, url }: Asked,
  { statusCode: status = 0, headers }: IncomingMessage,
  body: string,
): [ClientOutcome, string?] {
  const index = Number(headers['x-etcd-index'])
  if (status >= 500 || !Number.isInteger(index)) return [{ kind: 'unknown' }, `${status} ${body}`]
  const outcome = { kind: 'answered', status, index, body } as const
  const { node } = JSON.parse(body)
  // While there is no key at all, their directory is what is missing.
  const key = new URL(url).pathname.slice('/v2/keys'.length)
  const isOwn = node === undefined || node.key === key
  const isWritten = method !== 'PUT' || node === undefined || node.value === id
  return isOwn && isWritten ? [outcome] : [outcome, `got the answer of another: ${body}`]
}

/** Collects the changes that a member tells of on one endless answer. */
export async function followChanges(member: string): Promise<{
  readonly changes: ReadonlyMap<number, KnownChange>
  readonly stop: () => void
}> {
  const changes = new Map<number, KnownChange>()
  const url = `${member}/v2/keys/?wait=true&recursive=true&stream=true`
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, resolve).on('error', reject).end()
  })
  let rest = ''
  answer.setEncoding('utf8').on('data', (text) => {
    const lines = `${rest}${text}`.split('\n')
    rest = lines.pop() ?? ''
    for (const line of lines) {
      const { action, node } = JSON.parse(line)
      changes.set(node.modifiedIndex, { action, key: node.key })
    }
  })
  answer.on('error', () => {})
  return { changes, stop: () => answer.destroy() }
}
