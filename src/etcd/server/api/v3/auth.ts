import type { System } from '../../../../sim/host/system.ts'
import { refuseLogin } from '../../../auth/store.ts'
import type { OperationKind, Operations } from '../../apply/v3/internal-raft-request.ts'
import { say } from '../../logger.ts'
import type { Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import type { Handlers } from './handler.ts'
import { propose, whenReadable } from './propose.ts'
import { fail } from './reply.ts'

/** Letters of a token. Source: etcd v3.4.23, auth/simple_token.go. */
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'
const TOKEN_LETTERS = 16

function drawPrefix(system: System): string {
  let prefix = ''
  while (prefix.length < TOKEN_LETTERS) {
    prefix += LETTERS.charAt(system.draw('auth-token', 0, LETTERS.length - 1))
  }
  return prefix
}

/** Looks at a password; whoever knows it gets a token. Source: etcdserver/v3_server.go, Authenticate. */
export function logIn(
  server: ApiMember,
  call: Call,
  request: Operations['user-change-password'],
  system: System,
): void {
  const refused = refuseLogin(server.backend.users, request)
  if (refused !== undefined) {
    if (refused !== 'auth-not-enabled') {
      const what = `invalid authentication request to user ${request.name} was issued`
      say(system, 'E', 'etcdserver', what)
    }
    fail(server, call, refused, system)
    return
  }
  const operation = {
    kind: 'authenticate',
    // The password has done its duty: it does not enter the log.
    request: { name: request.name, password: '', prefix: drawPrefix(system) },
  } as const
  propose(server, { call, operation }, system)
}

/** Users and roles live in the log: reading them takes an entry, too. */
const logged =
  <K extends OperationKind>(kind: K) =>
  (server: ApiMember, call: Call, request: Operations[K], system: System): void =>
    propose(server, { call, operation: { kind, request } as never }, system)

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/auth.go; etcdserver/v3_server.go, Authenticate. */
export const USER_HANDLERS: Handlers<'etcdserverpb.Auth/'> = {
  'etcdserverpb.Auth/Authenticate': (server, call, request, system) =>
    whenReadable(server, call, { kind: 'log-in', call, request }, system),
  'etcdserverpb.Auth/AuthEnable': logged('auth-enable'),
  'etcdserverpb.Auth/AuthDisable': logged('auth-disable'),
  'etcdserverpb.Auth/UserAdd': logged('user-add'),
  'etcdserverpb.Auth/UserGet': logged('user-get'),
  'etcdserverpb.Auth/UserList': logged('user-list'),
  'etcdserverpb.Auth/UserDelete': logged('user-delete'),
  'etcdserverpb.Auth/UserChangePassword': logged('user-change-password'),
  'etcdserverpb.Auth/UserGrantRole': logged('user-grant-role'),
  'etcdserverpb.Auth/UserRevokeRole': logged('user-revoke-role'),
  'etcdserverpb.Auth/RoleAdd': logged('role-add'),
  'etcdserverpb.Auth/RoleGet': logged('role-get'),
  'etcdserverpb.Auth/RoleList': logged('role-list'),
  'etcdserverpb.Auth/RoleDelete': logged('role-delete'),
  'etcdserverpb.Auth/RoleGrantPermission': logged('role-grant-permission'),
  'etcdserverpb.Auth/RoleRevokePermission': logged('role-revoke-permission'),
}
