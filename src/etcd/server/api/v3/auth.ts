import type { System } from '../../../../sim/host/system.ts'
import { checkPassword, MAX_PASSWORD_BYTES } from '../../../auth/store.ts'
import type { V3OperationKind, V3OperationRequests } from '../../apply/v3/internal-raft-request.ts'
import { logLine } from '../../logger.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import type { RpcHandlers } from './handler.ts'
import { proposeForCall, startLinearizableRead } from './propose.ts'
import { failCall } from './reply.ts'

/** Alphabet of simple tokens. Source: etcd v3.4.23, auth/simple_token.go. */
const LETTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ'
const TOKEN_PREFIX_LENGTH = 16

function randomTokenPrefix(system: System): string {
  let prefix = ''
  while (prefix.length < TOKEN_PREFIX_LENGTH) {
    prefix += LETTERS.charAt(system.randomInt('auth-token', 0, LETTERS.length - 1))
  }
  return prefix
}

/**
 * Checks the password and, if it is correct, proposes the entry that issues a token. Source:
 * etcdserver/v3_server.go, Authenticate.
 */
export function authenticate(
  server: ApiMember,
  call: V3Call,
  request: V3OperationRequests['user-change-password'],
  system: System,
): void {
  const error = checkPassword(server.backend.users, request)
  if (error !== undefined) {
    if (error !== 'auth-not-enabled') {
      const message = `invalid authentication request to user ${request.name} was issued`
      logLine(system, 'E', 'etcdserver', message)
    }
    failCall(server, call, error, system)
    return
  }
  const operation = {
    kind: 'authenticate',
    // The password is already verified and must not be written to the log.
    request: { name: request.name, password: '', prefix: randomTokenPrefix(system) },
  } as const
  proposeForCall(server, { call, operation }, system)
}

/**
 * Creates a handler that proposes the request. Even reads of users and roles go through the Raft
 * log.
 */
const viaRaft =
  <K extends V3OperationKind>(kind: K) =>
  (server: ApiMember, call: V3Call, request: V3OperationRequests[K], system: System): void =>
    proposeForCall(server, { call, operation: { kind, request } as never }, system)

/** Like `viaRaft`, for a request with a password. Source: etcd v3.5.30, etcdserver/v3_server.go, UserAdd. */
const withPassword =
  <K extends 'user-add' | 'user-change-password'>(kind: K) =>
  (server: ApiMember, call: V3Call, request: V3OperationRequests[K], system: System): void => {
    const { password, options }: Partial<V3OperationRequests['user-add']> & { password: string } =
      request
    const isHashed = profileOf(system).hashesPasswordFirst && !options?.noPassword
    if (isHashed && password.length > MAX_PASSWORD_BYTES) {
      failCall(server, call, { code: 2, text: 'bcrypt: password length exceeds 72 bytes' }, system)
    } else viaRaft(kind)(server, call, request, system)
  }

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/auth.go; etcdserver/v3_server.go, Authenticate. */
export const AUTH_HANDLERS: RpcHandlers<'etcdserverpb.Auth/'> = {
  'etcdserverpb.Auth/Authenticate': (server, call, request, system) =>
    startLinearizableRead(server, call, { kind: 'authenticate', call, request }, system),
  'etcdserverpb.Auth/AuthEnable': viaRaft('auth-enable'),
  'etcdserverpb.Auth/AuthDisable': viaRaft('auth-disable'),
  'etcdserverpb.Auth/AuthStatus': viaRaft('auth-status'),
  'etcdserverpb.Auth/UserAdd': withPassword('user-add'),
  'etcdserverpb.Auth/UserGet': viaRaft('user-get'),
  'etcdserverpb.Auth/UserList': viaRaft('user-list'),
  'etcdserverpb.Auth/UserDelete': viaRaft('user-delete'),
  'etcdserverpb.Auth/UserChangePassword': withPassword('user-change-password'),
  'etcdserverpb.Auth/UserGrantRole': viaRaft('user-grant-role'),
  'etcdserverpb.Auth/UserRevokeRole': viaRaft('user-revoke-role'),
  'etcdserverpb.Auth/RoleAdd': viaRaft('role-add'),
  'etcdserverpb.Auth/RoleGet': viaRaft('role-get'),
  'etcdserverpb.Auth/RoleList': viaRaft('role-list'),
  'etcdserverpb.Auth/RoleDelete': viaRaft('role-delete'),
  'etcdserverpb.Auth/RoleGrantPermission': viaRaft('role-grant-permission'),
  'etcdserverpb.Auth/RoleRevokePermission': viaRaft('role-revoke-permission'),
}
