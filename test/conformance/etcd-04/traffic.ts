import type { AppendRequest } from '../../../src/etcd/goraft/message.ts'
import type { ProgramInput } from '../../../src/sim/host/program.ts'
import { type Endpoint, type HttpRequest, peerMessageOf } from '../../../src/sim/network/http.ts'

/** A log entry in an append request. */
export interface SentEntry {
  readonly index: number
  readonly command: string
}

/** An append or vote RPC that reached the wire. */
export interface RaftCall {
  readonly at: number
  readonly from: string
  /** Address of the receiver. */
  readonly to: string
  /** Term of an append; null for a vote request. */
  readonly term: number | null
  readonly entries: readonly SentEntry[]
  outcome: 'accepted' | 'rejected' | 'no-response'
}

/** Collects Raft RPCs, which the trace does not retain. */
export class RaftTraffic {
  readonly calls: RaftCall[] = []
  private readonly open = new Map<number, RaftCall>()

  recordRequest(
    call: { readonly at: number; readonly from: string; readonly exchange: number },
    target: Endpoint,
    request: HttpRequest,
  ): void {
    const { at, from, exchange } = call
    const message = peerMessageOf(request.body)
    if (message === undefined) return
    const term = isAppend(message) ? message.term : null
    const entries = isAppend(message) ? message.entries.map(entryOf) : []
    this.open.set(exchange, { at, from, to: target.host, term, entries, outcome: 'no-response' })
  }

  /** Records the outcome of an RPC. An RPC whose dial failed is not counted. */
  recordOutcome(input: ProgramInput): void {
    if (input.kind !== 'response' && input.kind !== 'failed') return
    const call = this.open.get(input.exchange)
    if (call === undefined) return
    this.open.delete(input.exchange)
    if (input.kind === 'failed') {
      if (['refused', 'dial-timeout', 'unknown-host'].includes(input.failure)) return
    } else if (input.status === 200) {
      call.outcome = isGranted(peerMessageOf(input.body)) ? 'accepted' : 'rejected'
    }
    this.calls.push(call)
  }
}

function entryOf({ index, command }: AppendRequest['entries'][number]): SentEntry {
  return { index, command: command.name }
}

function isAppend(message: object): message is AppendRequest {
  return 'entries' in message
}

function isGranted(reply: object | undefined): boolean {
  if (reply === undefined) return false
  const granted = new Map<string, unknown>(Object.entries(reply))
  return granted.get('success') === true || granted.get('voteGranted') === true
}
