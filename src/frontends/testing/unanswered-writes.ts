import type { SimTime } from '../../base/time.ts'
import { METHODS, type MethodName } from '../../etcd/api/methods.ts'
import { type ClientCall, parseBody, rpcOf } from '../../search/faults/profile.ts'
import type { GrpcBody } from '../../sim/network/http.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceRecord } from '../../world/trace-record.ts'

/** The fields of KV requests and responses that identify the written keys and the revision. */
interface KvMessage {
  readonly key?: string
  readonly success?: readonly Operation[]
  readonly failure?: readonly Operation[]
  readonly responses?: readonly Operation[]
  readonly deleted?: number
  readonly header?: { readonly revision?: number }
}

type OperationName = `${'request' | 'response'}${'Put' | 'DeleteRange' | 'Txn'}`
type Operation = { readonly [K in OperationName]?: KvMessage }

/** A change of a key, as the first member applied it. */
interface AppliedWrite {
  readonly at: SimTime
  readonly host: string
  readonly text: string
}

const WRITE_RPC = /^etcdserverpb\.KV\/(Put|DeleteRange|Txn)$/

/**
 * Finds the v3 writes that etcd applied although the application gave up or received an error.
 * Neither the call nor the application's log shows that outcome.
 */
export class UnansweredWrites {
  /** The writes without a successful response, by request ID. */
  private readonly open = new Map<string, { rpc: MethodName; changes: string[]; at: SimTime }>()
  /** The revisions created by writes that got a successful response. */
  private readonly answered = new Set<number>()

  /** Records a request. Any call other than a write is ignored. */
  request(id: string, call: ClientCall): void {
    const rpc = rpcOf(call)
    if (rpc === undefined || !WRITE_RPC.test(rpc)) return
    const operation = {
      [rpc.replace(WRITE_RPC, 'request$1')]: parseBody(METHODS[rpc][0], call.body),
    }
    this.open.set(id, { rpc, changes: listChanges(operation), at: call.at })
  }

  /** Records the successful response to a request. */
  succeed(id: string, body: string | GrpcBody): void {
    const rpc = this.open.get(id)?.rpc
    if (rpc === undefined) return
    const response = (parseBody(METHODS[rpc][1], body) ?? {}) as KvMessage
    this.open.delete(id)
    if (rpc.endsWith('/Put') || hasWritten(response))
      this.answered.add(Number(response.header?.revision))
  }

  /**
   * Returns the changes to the keys of unanswered writes, except at revisions that a successful
   * write created.
   */
  listApplied(trace: Iterable<TraceRecord>): readonly AppliedWrite[] {
    const writes = [...this.open.values()]
    const rows = new Map<string, AppliedWrite>()
    for (const { t, machine, event } of writes.length === 0 ? [] : trace) {
      if (event.kind !== 'kv.changed' || isDiscoveryHost(machine)) continue
      const { operation, key, revision } = event
      if (this.answered.has(revision)) continue
      if (!writes.some(({ changes, at }) => at <= t && changes.includes(`${operation} ${key}`)))
        continue
      const text = `applies a ${operation} of ${JSON.stringify(key)} (revision ${revision}) that no application saw succeed`
      // Every member applies the change. Keep the first.
      if (!rows.has(text)) rows.set(text, { at: t, host: machine ?? '', text })
    }
    return [...rows.values()]
  }
}

/** Returns the changes that an operation may make, such as `put a`. */
function listChanges({ requestPut, requestDeleteRange, requestTxn }: Operation): string[] {
  if (requestPut !== undefined) return [`put ${requestPut.key}`]
  if (requestDeleteRange !== undefined) return [`delete ${requestDeleteRange.key}`]
  const { success = [], failure = [] } = requestTxn ?? {}
  return [...success, ...failure].flatMap(listChanges)
}

const hasWritten = ({ deleted = 0, responses = [] }: KvMessage): boolean =>
  Number(deleted) > 0 ||
  responses.some(
    ({ responsePut, responseDeleteRange, responseTxn }) =>
      responsePut !== undefined || hasWritten(responseDeleteRange ?? responseTxn ?? {}),
  )
