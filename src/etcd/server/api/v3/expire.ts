// The `expire` step, which immediately revokes a lease, compacts the history or invalidates the
// auth tokens. Revocation and compaction use the Raft entries that the lessor and the compactor
// would propose.

import type { Expirable } from '../../../../sim/host/member-view.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { Backend } from '../../apply/v3/backend.ts'
import type { ApiMember } from '../state.ts'
import { emitLeaseExpired, startRevocations } from './lease-expiry.ts'
import { proposeInternal } from './propose.ts'

/** Returns true if `expire` would have an effect. */
export function canExpire(backend: Backend, target: Expirable): boolean {
  switch (target.kind) {
    case 'lease':
      return findLease(backend, target.prefix, target.nth) !== undefined
    case 'history':
    case 'discovery-history':
      return backend.keys.revision > Math.max(1, backend.keys.compacted)
    case 'auth-tokens':
      return backend.tokens.size > 0
  }
}

export function expire(server: ApiMember, target: Expirable, system: System): void {
  const { backend } = server
  if (target.kind === 'auth-tokens') backend.tokens.clear()
  else if (target.kind === 'history' || target.kind === 'discovery-history') {
    const request = { revision: backend.keys.revision, physical: false }
    proposeInternal(server, { kind: 'compaction', request }, system)
  } else {
    const id = findLease(backend, target.prefix, target.nth)
    if (id === undefined) return
    emitLeaseExpired(server, id, system)
    startRevocations(server, [id], system)
  }
}

/** In etcd's locks and elections, the oldest key with the prefix belongs to the holder. */
function findLease({ keys, leases }: Backend, prefix: string, nth = 1): string | undefined {
  const createdAt = (key: string) => keys.latest.get(key)?.change.createRevision ?? 0
  const leased = [...leases.byKey].filter(([key]) => key.startsWith(prefix))
  leased.sort(([a], [b]) => createdAt(a) - createdAt(b))
  return [...new Set(leased.map(([, id]) => id))][nth - 1]
}
