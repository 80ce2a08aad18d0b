import { written } from '../../../api/typed-message.ts'
import { byTimeLeft } from '../../../lease/lessor.ts'
import { renewNext, runErrand } from './forward-to-leader.ts'
import type { Handlers } from './handler.ts'
import { drawLeaseId } from './lease-id.ts'
import { propose, refuseForQuota } from './propose.ts'
import { reply } from './reply.ts'
import { updateStream } from './stream.ts'

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/lease.go; etcdserver/v3_server.go. */
export const LEASE_HANDLERS: Handlers<'etcdserverpb.Lease/'> = {
  'etcdserverpb.Lease/LeaseGrant': (server, call, asked, system) => {
    const id = asked.id === '0' ? drawLeaseId(system) : asked.id
    const operation = { kind: 'lease-grant', request: { ...asked, id } } as const
    if (refuseForQuota(server, call, operation, system)) return
    propose(server, { call, operation }, system)
  },
  'etcdserverpb.Lease/LeaseRevoke': (server, call, request, system) =>
    propose(server, { call, operation: { kind: 'lease-revoke', request } }, system),
  'etcdserverpb.Lease/LeaseKeepAlive': (server, call, { id }, system) => {
    const renewals = server.calls.streams.get(call.exchange)?.renewals ?? []
    updateStream(server, call.exchange, { renewals: [...renewals, id] })
    if (renewals.length === 0) renewNext(server, call.exchange, system)
  },
  'etcdserverpb.Lease/LeaseTimeToLive': (server, call, { id, keys }, system) =>
    runErrand(server, { call, kind: 'time-to-live', id, hasKeys: keys }, system),
  'etcdserverpb.Lease/LeaseLeases': (server, call, _, system) => {
    const { leases, keys } = server.backend
    const header = { revision: keys.revision }
    const ids = byTimeLeft(leases).map(({ id }) => ({ id }))
    reply(server, call, written('LeaseLeasesResponse', { header, leases: ids }), system)
  },
}
