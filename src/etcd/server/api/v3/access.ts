// The access checks that recent patch releases added to calls that previously needed no
// authentication. They run on the member that receives the call, before anything is proposed.
//
// Source: etcd v3.5.30 and v3.6.14, etcdserver/api/v3rpc and etcdserver/v3_server.go.

import type { System } from '../../../../sim/host/system.ts'
import type { RpcErrorName } from '../../../api/errors.ts'
import type { MethodName, RequestOf } from '../../../api/methods.ts'
import type { Message } from '../../../api/schema.ts'
import { checkAdminPermission } from '../../../auth/permission.ts'
import { checkLeasePermission } from '../../apply/v3/permission.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import { resolveAuthInfo } from './propose.ts'

/** What the caller needs: any user, the root role, or access to the keys attached to some leases. */
type Requirement =
  | 'user'
  | 'root'
  | { readonly kind: 'read' | 'write'; readonly leases: readonly string[] }

type RequirementOf<M extends MethodName> = (
  request: Message<RequestOf<M>>,
  server: ApiMember,
) => Requirement

const ALARM_GET = 0

const REQUIREMENTS: { readonly [M in MethodName]?: RequirementOf<M> } = {
  'etcdserverpb.KV/Compact': () => 'root',
  'etcdserverpb.Cluster/MemberList': () => 'user',
  'etcdserverpb.Maintenance/Status': (_, { config }) =>
    profileOf(config).statusNeedsRoot ? 'root' : 'user',
  'etcdserverpb.Maintenance/Alarm': ({ action }) => (action === ALARM_GET ? 'user' : 'root'),
  'etcdserverpb.Maintenance/MoveLeader': () => 'root',
  'etcdserverpb.Lease/LeaseGrant': () => 'user',
  'etcdserverpb.Lease/LeaseRevoke': () => 'user',
  'etcdserverpb.Lease/LeaseKeepAlive': ({ id }) => ({ kind: 'write', leases: [id] }),
  'etcdserverpb.Lease/LeaseTimeToLive': ({ id, keys }) =>
    keys ? { kind: 'read', leases: [id] } : 'user',
  'etcdserverpb.Lease/LeaseLeases': (_, { backend }) => ({
    kind: 'read',
    leases: [...backend.leases.byId.keys()],
  }),
}

/** Returns the error with which a request is refused, if any. */
export function checkAccess(
  server: ApiMember,
  call: V3Call,
  request: never,
  system: System,
): RpcErrorName | undefined {
  const { backend } = server
  if (!backend.users.isEnabled || !profileOf(system).hasStrictAuth) return undefined
  const requirement = REQUIREMENTS[call.method]?.(request, server)
  if (requirement === undefined) return undefined
  const authInfo = resolveAuthInfo(server, call, system)
  if ('error' in authInfo) return authInfo.error
  if (authInfo.user === '') return 'user-name-empty'
  if (requirement === 'user') return undefined
  if (requirement === 'root') return checkAdminPermission(backend.users, authInfo)
  return requirement.leases
    .map((id) => checkLeasePermission(backend, authInfo, id, requirement.kind))
    .find((error) => error !== undefined)
}
