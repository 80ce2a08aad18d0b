import type { Message } from '../api/schema.ts'
import { type Command, isOn, type Typed } from './args.ts'
import { ask, complain, done, refuseArguments, type Task } from './command-step.ts'
import { rangeOf } from './ranges.ts'

/** So many arguments, or what the command ends with. */
function namesIn({ args }: Typed, count: number, refusal: string): readonly string[] | Task {
  return args.length === count ? args : refuseArguments(refusal)
}

const isTask = (value: readonly string[] | Task): value is Task => 'kind' in value

/** A command about one name. */
const about = (refusal: string, run: (name: string, typed: Typed) => Task): Command => ({
  flags: {},
  run(typed) {
    const names = namesIn(typed, 1, refusal)
    return isTask(names) ? names : run(names[0] ?? '', typed)
  },
})

const needs = (what: string) => `${what} as its argument`

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/user_command.go. */
const USERS: Readonly<Record<string, Command>> = {
  'user add': {
    flags: { interactive: 'switch', 'new-user-password': 'text', 'no-password': 'switch' },
    run(typed) {
      const names = namesIn(typed, 1, needs('user add command requires user name'))
      if (isTask(names)) return names
      const [, user = '', inName] = /^([^:]*)(?::(.*))?$/s.exec(names[0] ?? '') ?? []
      const noPassword = isOn(typed, 'no-password')
      const given = typed.flags.get('new-user-password') ?? inName ?? typed.input.split('\n')[0]
      const password = noPassword ? '' : (given ?? '')
      if (user === '') return refuseArguments('empty user name is not allowed')
      return ask(
        'etcdserverpb.Auth/UserAdd',
        { name: user, password, options: { noPassword } },
        { go: () => done(`User ${user} created\n`) },
      )
    },
  },
  'user delete': about(needs('user delete command requires user name'), (name) =>
    ask('etcdserverpb.Auth/UserDelete', { name }, { go: () => done(`User ${name} deleted\n`) }),
  ),
  'user get': {
    flags: { detail: 'switch' },
    run(typed) {
      const names = namesIn(typed, 1, needs('user get command requires user name'))
      if (isTask(names)) return names
      const [name = ''] = names
      const go = ({ roles }: Message<'AuthRolesResponse'>) =>
        isOn(typed, 'detail')
          ? sayRoles(roles, `User: ${name}\n`)
          : done(`User: ${name}\nRoles:${roles.map((role) => ` ${role}`).join('')}\n`)
      return ask('etcdserverpb.Auth/UserGet', { name }, { go })
    },
  },
  'user list': {
    flags: {},
    run: () =>
      ask(
        'etcdserverpb.Auth/UserList',
        {},
        { go: ({ users }) => done(users.map((user) => `${user}\n`).join('')) },
      ),
  },
  'user passwd': {
    flags: { interactive: 'switch' },
    run(typed) {
      const names = namesIn(typed, 1, needs('user passwd command requires user name'))
      if (isTask(names)) return names
      const [name = ''] = names
      return ask(
        'etcdserverpb.Auth/UserChangePassword',
        { name, password: typed.input.split('\n')[0] ?? '' },
        { go: () => done('Password updated\n') },
      )
    },
  },
  'user grant-role': {
    flags: {},
    run(typed) {
      const names = namesIn(
        typed,
        2,
        'user grant command requires user name and role name as its argument',
      )
      if (isTask(names)) return names
      const [user = '', role = ''] = names
      const go = () => done(`Role ${role} is granted to user ${user}\n`)
      return ask('etcdserverpb.Auth/UserGrantRole', { user, role }, { go })
    },
  },
  'user revoke-role': {
    flags: {},
    run(typed) {
      const names = namesIn(
        typed,
        2,
        'user revoke-role requires user name and role name as its argument',
      )
      if (isTask(names)) return names
      const [name = '', role = ''] = names
      const go = () => done(`Role ${role} is revoked from user ${name}\n`)
      return ask('etcdserverpb.Auth/UserRevokeRole', { name, role }, { go })
    },
  },
}

function sayRoles([role, ...rest]: readonly string[], out: string): Task {
  if (role === undefined) return done(out)
  const go = (answer: Message<'AuthRoleGetResponse'>) =>
    sayRoles(rest, `${out}\n${printRole(role, answer)}`)
  return ask('etcdserverpb.Auth/RoleGet', { role }, { go })
}

const RANGE_FLAGS = { 'from-key': 'switch', prefix: 'switch' } as const
const KINDS = ['read', 'write', 'readwrite']

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/role_command.go. */
const ROLES: Readonly<Record<string, Command>> = {
  'role add': about(needs('role add command requires role name'), (name) =>
    ask('etcdserverpb.Auth/RoleAdd', { name }, { go: () => done(`Role ${name} created\n`) }),
  ),
  'role delete': about(needs('role delete command requires role name'), (role) =>
    ask('etcdserverpb.Auth/RoleDelete', { role }, { go: () => done(`Role ${role} deleted\n`) }),
  ),
  'role get': about(needs('role get command requires role name'), (role) =>
    ask('etcdserverpb.Auth/RoleGet', { role }, { go: (answer) => done(printRole(role, answer)) }),
  ),
  'role list': {
    flags: {},
    run: () =>
      ask(
        'etcdserverpb.Auth/RoleList',
        {},
        { go: ({ roles }) => done(roles.map((role) => `${role}\n`).join('')) },
      ),
  },
  'role grant-permission': {
    flags: RANGE_FLAGS,
    run(typed) {
      const [name, kind, ...keys] = typed.args
      if (name === undefined || kind === undefined || keys.length === 0) {
        return refuseArguments(
          'role grant-permission command requires role name, permission type, and key [endkey] as its argument',
        )
      }
      const permType = KINDS.indexOf(kind.toLowerCase())
      if (permType < 0) return refuseArguments(`invalid permission type: ${kind}`)
      return ask(
        'etcdserverpb.Auth/RoleGrantPermission',
        { name, perm: { permType, ...rangeOf(typed, keys) } },
        { go: () => done(`Role ${name} updated\n`) },
      )
    },
  },
  'role revoke-permission': {
    flags: RANGE_FLAGS,
    run(typed) {
      const [role, ...keys] = typed.args
      if (role === undefined || keys.length === 0) {
        return refuseArguments(
          'role revoke-permission command requires role name and key [endkey] as its argument',
        )
      }
      const range = rangeOf(typed, keys)
      const what = range.rangeEnd === '' ? `key ${range.key}` : `range ${printPermitted(range)}`
      return ask(
        'etcdserverpb.Auth/RoleRevokePermission',
        { role, ...range },
        { go: () => done(`Permission of ${what} is revoked from role ${role}\n`) },
      )
    },
  },
}

function printPermitted({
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
function printRole(role: string, { perm }: Message<'AuthRoleGetResponse'>): string {
  const lines = (kind: number) =>
    perm
      .filter(({ permType }) => permType === kind || permType === 2)
      .map((one) => {
        const isPrefix = rangeOf(BY_PREFIX, [one.key]).rangeEnd === one.rangeEnd
        return `\t${printPermitted(one)}${isPrefix ? ` (prefix ${one.key})` : ''}\n`
      })
      .join('')
  return `Role ${role}\nKV Read:\n${lines(0)}KV Write:\n${lines(1)}`
}

const NO_ROOT_ROLE = 'etcdserver: root user does not have root role'

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/auth_command.go: the role of root is given when it is missing. */
function enable(): Task {
  const root = { user: 'root', role: 'root' }
  const go = () => done('Authentication Enabled\n')
  const grant = () => ask('etcdserverpb.Auth/UserGrantRole', root, { go: enable })
  return ask(
    'etcdserverpb.Auth/AuthEnable',
    {},
    {
      failed(why) {
        if (why !== NO_ROOT_ROLE) return complain(why)
        return ask('etcdserverpb.Auth/RoleAdd', { name: 'root' }, { failed: grant, go: grant })
      },
      go,
    },
  )
}

/** Commands about who may do what. */
export const USER_COMMANDS: Readonly<Record<string, Command>> = {
  'auth enable': { flags: {}, run: enable },
  'auth disable': {
    flags: {},
    run: () =>
      ask('etcdserverpb.Auth/AuthDisable', {}, { go: () => done('Authentication Disabled\n') }),
  },
  ...USERS,
  ...ROLES,
}
