import { typedMessage } from '../../../api/typed-message.ts'
import { leasesByExpiry } from '../../../lease/lessor.ts'
import { forwardToLeader, renewNextLease } from './forward-to-leader.ts'
import type { RpcHandlers } from './handler.ts'
import { randomLeaseId } from './lease-id.ts'
import { proposeForCall, rejectOverQuota } from './propose.ts'
import { sendRpcResponse } from './reply.ts'
import { updateStream } from './stream.ts'

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/lease.go; etcdserver/v3_server.go. */
export const LEASE_HANDLERS: RpcHandlers<'etcdserverpb.Lease/'> = {
  'etcdserverpb.Lease/LeaseGrant': (server, call, request, system) => {
    const id = request.id === '0' ? randomLeaseId(system) : request.id
    const operation = { kind: 'lease-grant', request: { ...request, id } } as const
    if (rejectOverQuota(server, call, operation, system)) return
    proposeForCall(server, { call, operation }, system)
  },
  'etcdserverpb.Lease/LeaseRevoke': (server, call, request, system) =>
    proposeForCall(server, { call, operation: { kind: 'lease-revoke', request } }, system),
  'etcdserverpb.Lease/LeaseKeepAlive': (server, call, { id }, system) => {
    const renewals = server.calls.streams.get(call.exchange)?.renewals ?? []
    updateStream(server, call.exchange, { renewals: [...renewals, id] })
    if (renewals.length === 0) renewNextLease(server, call.exchange, system)
  },
  'etcdserverpb.Lease/LeaseTimeToLive': (server, call, { id, keys }, system) =>
    forwardToLeader(server, { call, kind: 'time-to-live', id, withKeys: keys }, system),
  'etcdserverpb.Lease/LeaseLeases': (server, call, _, system) => {
    const { leases, keys } = server.backend
    const header = { revision: keys.revision }
    const ids = leasesByExpiry(leases).map(({ id }) => ({ id }))
    sendRpcResponse(
      server,
      call,
      typedMessage('LeaseLeasesResponse', { header, leases: ids }),
      system,
    )
  },
}
