import type { Message } from '../api/schema.ts'
import { type Command, type Invocation, isFlagSet } from './args.ts'
import { exitOk, exitWithBadArgs, exitWithError, type Task, unaryRpc } from './command-step.ts'
import { parseKeyRange } from './ranges.ts'
import { etcdctlProfileOf } from './versions.ts'

/** Returns the arguments if there are exactly `count`, otherwise an exit task. */
function requireArgs(
  { args }: Invocation,
  count: number,
  usageError: string,
): readonly string[] | Task {
  return args.length === count ? args : exitWithBadArgs(usageError)
}

const isTask = (value: readonly string[] | Task): value is Task => 'kind' in value

/** Creates a command that takes one user or role name. */
const commandWithName = (
  usageError: string,
  run: (name: string, invocation: Invocation) => Task,
): Command => ({
  flags: {},
  run(invocation) {
    const names = requireArgs(invocation, 1, usageError)
    return isTask(names) ? names : run(names[0] ?? '', invocation)
  },
})

const argumentError = (what: string) => `${what} as its argument`

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/user_command.go. */
const USERS = {
  'user add': {
    flags: { interactive: 'switch-on', 'new-user-password': 'text', 'no-password': 'switch' },
    run(invocation) {
      const names = requireArgs(invocation, 1, argumentError('user add command requires user name'))
      if (isTask(names)) return names
      const [, user = '', inlinePassword] = /^([^:]*)(?::(.*))?$/s.exec(names[0] ?? '') ?? []
      const noPassword = isFlagSet(invocation, 'no-password')
      const given =
        invocation.flags.get('new-user-password') ??
        inlinePassword ??
        invocation.input.split('\n')[0]
      const password = noPassword ? '' : (given ?? '')
      if (user === '') return exitWithBadArgs('empty user name is not allowed')
      return unaryRpc(
        'etcdserverpb.Auth/UserAdd',
        { name: user, password, options: { noPassword } },
        { andThen: () => exitOk(`User ${user} created\n`) },
      )
    },
  },
  'user delete': commandWithName(argumentError('user delete command requires user name'), (name) =>
    unaryRpc(
      'etcdserverpb.Auth/UserDelete',
      { name },
      { andThen: () => exitOk(`User ${name} deleted\n`) },
    ),
  ),
  'user get': {
    flags: { detail: 'switch' },
    run(invocation) {
      const names = requireArgs(invocation, 1, argumentError('user get command requires user name'))
      if (isTask(names)) return names
      const [name = ''] = names
      const andThen = ({ roles }: Message<'AuthRolesResponse'>) =>
        isFlagSet(invocation, 'detail')
          ? printRoles(invocation, roles, `User: ${name}\n`)
          : exitOk(`User: ${name}\nRoles:${roles.map((role) => ` ${role}`).join('')}\n`)
      return unaryRpc('etcdserverpb.Auth/UserGet', { name }, { andThen })
    },
  },
  'user list': {
    flags: {},
    run: () =>
      unaryRpc(
        'etcdserverpb.Auth/UserList',
        {},
        { andThen: ({ users }) => exitOk(users.map((user) => `${user}\n`).join('')) },
      ),
  },
  'user passwd': {
    flags: { interactive: 'switch-on' },
    run(invocation) {
      const names = requireArgs(
        invocation,
        1,
        argumentError('user passwd command requires user name'),
      )
      if (isTask(names)) return names
      const [name = ''] = names
      return unaryRpc(
        'etcdserverpb.Auth/UserChangePassword',
        { name, password: invocation.input.split('\n')[0] ?? '' },
        { andThen: () => exitOk('Password updated\n') },
      )
    },
  },
  'user grant-role': {
    flags: {},
    run(invocation) {
      const names = requireArgs(
        invocation,
        2,
        'user grant command requires user name and role name as its argument',
      )
      if (isTask(names)) return names
      const [user = '', role = ''] = names
      const andThen = () => exitOk(`Role ${role} is granted to user ${user}\n`)
      return unaryRpc('etcdserverpb.Auth/UserGrantRole', { user, role }, { andThen })
    },
  },
  'user revoke-role': {
    flags: {},
    run(invocation) {
      const names = requireArgs(
        invocation,
        2,
        'user revoke-role requires user name and role name as its argument',
      )
      if (isTask(names)) return names
      const [name = '', role = ''] = names
      const andThen = () => exitOk(`Role ${role} is revoked from user ${name}\n`)
      return unaryRpc('etcdserverpb.Auth/UserRevokeRole', { name, role }, { andThen })
    },
  },
} as const satisfies Readonly<Record<string, Command>>

function printRoles(invocation: Invocation, [role, ...rest]: readonly string[], out: string): Task {
  if (role === undefined) return exitOk(out)
  const andThen = (response: Message<'AuthRoleGetResponse'>) =>
    printRoles(invocation, rest, `${out}\n${formatRole(invocation, role, response)}`)
  return unaryRpc('etcdserverpb.Auth/RoleGet', { role }, { andThen })
}

const RANGE_FLAGS = { 'from-key': 'switch', prefix: 'switch' } as const
const PERMISSION_TYPES = ['read', 'write', 'readwrite']

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/role_command.go. */
const ROLES = {
  'role add': commandWithName(argumentError('role add command requires role name'), (name) =>
    unaryRpc(
      'etcdserverpb.Auth/RoleAdd',
      { name },
      { andThen: () => exitOk(`Role ${name} created\n`) },
    ),
  ),
  'role delete': commandWithName(argumentError('role delete command requires role name'), (role) =>
    unaryRpc(
      'etcdserverpb.Auth/RoleDelete',
      { role },
      { andThen: () => exitOk(`Role ${role} deleted\n`) },
    ),
  ),
  'role get': commandWithName(
    argumentError('role get command requires role name'),
    (role, invocation) =>
      unaryRpc(
        'etcdserverpb.Auth/RoleGet',
        { role },
        { andThen: (response) => exitOk(formatRole(invocation, role, response)) },
      ),
  ),
  'role list': {
    flags: {},
    run: () =>
      unaryRpc(
        'etcdserverpb.Auth/RoleList',
        {},
        { andThen: ({ roles }) => exitOk(roles.map((role) => `${role}\n`).join('')) },
      ),
  },
  'role grant-permission': {
    flags: RANGE_FLAGS,
    run(invocation) {
      const [name, kind, ...keys] = invocation.args
      if (name === undefined || kind === undefined || keys.length === 0) {
        return exitWithBadArgs(
          'role grant-permission command requires role name, permission type, and key [endkey] as its argument',
        )
      }
      const permType = PERMISSION_TYPES.indexOf(kind.toLowerCase())
      if (permType < 0) return exitWithBadArgs(`invalid permission type: ${kind}`)
      return unaryRpc(
        'etcdserverpb.Auth/RoleGrantPermission',
        { name, perm: { permType, ...parseKeyRange(invocation, keys) } },
        { andThen: () => exitOk(`Role ${name} updated\n`) },
      )
    },
  },
  'role revoke-permission': {
    flags: RANGE_FLAGS,
    run(invocation) {
      const [role, ...keys] = invocation.args
      if (role === undefined || keys.length === 0) {
        return exitWithBadArgs(
          'role revoke-permission command requires role name and key [endkey] as its argument',
        )
      }
      const range = parseKeyRange(invocation, keys)
      const what =
        range.rangeEnd === '' ? `key ${range.key}` : `range ${formatPermissionRange(range)}`
      return unaryRpc(
        'etcdserverpb.Auth/RoleRevokePermission',
        { role, ...range },
        { andThen: () => exitOk(`Permission of ${what} is revoked from role ${role}\n`) },
      )
    },
  },
} as const satisfies Readonly<Record<string, Command>>

function formatPermissionRange({
  key,
  rangeEnd,
}: {
  readonly key: string
  readonly rangeEnd: string
}): string {
  if (rangeEnd === '') return key
  return rangeEnd === '\0' ? `[${key}, <open ended>` : `[${key}, ${rangeEnd})`
}

const BY_PREFIX = { flags: new Map([['prefix', 'true']]) }

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/printer_simple.go, RoleGet. */
function formatRole(
  invocation: Invocation,
  role: string,
  response: Message<'AuthRoleGetResponse'>,
): string {
  const { hasDetailedOutput } = etcdctlProfileOf(invocation)
  const isRoot = hasDetailedOutput && role === 'root' && response.perm.length === 0
  const perm = isRoot ? [{ permType: 2, key: '', rangeEnd: '\0' }] : response.perm
  const lines = (kind: number) =>
    perm
      .filter(({ permType }) => permType === kind || permType === 2)
      .map((permission) => {
        const isPrefix =
          parseKeyRange(BY_PREFIX, [permission.key]).rangeEnd === permission.rangeEnd &&
          !(hasDetailedOutput && permission.key === '')
        return `\t${formatPermissionRange(permission)}${isPrefix ? ` (prefix ${permission.key})` : ''}\n`
      })
      .join('')
  return `Role ${role}\nKV Read:\n${lines(0)}KV Write:\n${lines(1)}`
}

const NO_ROOT_ROLE = 'etcdserver: root user does not have root role'

/**
 * Grants the `root` role to the `root` user if it is missing.
 *
 * Source: etcd v3.4.23, etcdctl/ctlv3/command/auth_command.go.
 */
function enable(): Task {
  const root = { user: 'root', role: 'root' }
  const andThen = () => exitOk('Authentication Enabled\n')
  const grant = () => unaryRpc('etcdserverpb.Auth/UserGrantRole', root, { andThen: enable })
  return unaryRpc(
    'etcdserverpb.Auth/AuthEnable',
    {},
    {
      failed(reason) {
        if (reason !== NO_ROOT_ROLE) return exitWithError(reason)
        return unaryRpc(
          'etcdserverpb.Auth/RoleAdd',
          { name: 'root' },
          { failed: grant, andThen: grant },
        )
      },
      andThen,
    },
  )
}

/** The `auth`, `user` and `role` commands. */
export const USER_COMMANDS = {
  'auth enable': { flags: {}, run: enable },
  'auth disable': {
    flags: {},
    run: () =>
      unaryRpc(
        'etcdserverpb.Auth/AuthDisable',
        {},
        { andThen: () => exitOk('Authentication Disabled\n') },
      ),
  },
  'auth status': {
    flags: {},
    run: () =>
      unaryRpc(
        'etcdserverpb.Auth/AuthStatus',
        {},
        {
          andThen: ({ enabled, authRevision }) =>
            exitOk(`Authentication Status: ${enabled}\nAuthRevision: ${authRevision}\n`),
        },
      ),
  },
  ...USERS,
  ...ROLES,
} as const satisfies Readonly<Record<string, Command>>
