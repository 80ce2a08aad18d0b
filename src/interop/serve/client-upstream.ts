import type { MessageInit } from '../../etcd/api/schema.ts'
import { isGrpcBody } from '../../sim/network/http.ts'
import type { Exchange, RequestChunk, Upstream, UpstreamRequest } from '../wire/upstream.ts'
import type { ClientConnection, Clients } from './clients.ts'

const GRANT_PATH = '/etcdserverpb.Lease/LeaseGrant'
const KEEP_ALIVE_PATH = '/etcdserverpb.Lease/LeaseKeepAlive'

/**
 * Creates the `Upstream` of one connection, which submits each request from the host of its client.
 * The leases that gRPC calls grant and use are reported to `clients`, which identifies clients by them.
 */
export function createClientUpstream(
  clients: Clients,
  connection: ClientConnection,
  upstreamFrom: (host: string) => Upstream,
): Upstream {
  const submit = (submitted: UpstreamRequest, lease: string | undefined): Exchange => {
    const host = clients.identify(connection, submitted.userAgent ?? '', lease)
    if (submitted.request.path !== GRANT_PATH) return upstreamFrom(host).submit(submitted)
    return upstreamFrom(host).submit({
      ...submitted,
      onEvent(event) {
        const granted = event.kind === 'client.chunk' ? leaseIdIn(event.grpc) : undefined
        if (granted !== undefined) clients.recordGrant(granted, host)
        return submitted.onEvent(event)
      },
    })
  }
  return {
    submit(submitted) {
      const { path, body } = submitted.request
      if (path !== KEEP_ALIVE_PATH) return submit(submitted, findAttachedLease(firstMessage(body)))
      // The stream is submitted with its first message, which names the lease.
      let exchange: Exchange | undefined
      return {
        send(chunk) {
          exchange ??= submit(submitted, leaseIdIn(chunk))
          exchange.send(chunk)
        },
        cancel: () => exchange?.cancel(),
      }
    },
    maxMessageBytes: () => upstreamFrom('operator').maxMessageBytes(),
  }
}

type Body = RequestChunk | UpstreamRequest['request']['body'] | undefined

const firstMessage = (body: Body): object | undefined =>
  body != null && isGrpcBody(body) ? body.messages[0] : undefined

const leaseIdIn = (body: Body): string | undefined =>
  (firstMessage(body) as MessageInit<'LeaseRequest'> | undefined)?.id

/** Returns the lease to which a put, transaction, lock or campaign attaches a key. */
function findAttachedLease(
  message: MessageInit<'PutRequest'> & MessageInit<'TxnRequest'> = {},
): string | undefined {
  const puts = [message, ...(message.success ?? []).map(({ requestPut }) => requestPut)]
  return puts.map((put) => put?.lease).find((lease) => lease !== undefined && lease !== '0')
}
