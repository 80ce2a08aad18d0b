import { expect, test } from 'vitest'
import {
  addRole,
  addUser,
  enableAuth,
  grantPermission,
  grantRole,
} from '../../../src/etcd/auth/admin.ts'
import { NOBODY, refuseAccess } from '../../../src/etcd/auth/permission.ts'
import { createUsers, PERMISSION, type Users } from '../../../src/etcd/auth/store.ts'

function withAnn(): Users {
  const auth = createUsers()
  addUser(auth, 'root', 'r')
  grantRole(auth, 'root', 'root')
  addUser(auth, 'ann', 'a')
  addRole(auth, 'r')
  grantRole(auth, 'ann', 'r')
  const grant = (permType: number, key: string, rangeEnd: string) =>
    grantPermission(auth, 'r', { permType, key, rangeEnd })
  grant(PERMISSION.READ, 'a', 'c')
  grant(PERMISSION.READWRITE, 'c', 'e')
  grant(PERMISSION.WRITE, 'x', '')
  enableAuth(auth)
  return auth
}

test.each([
  ['read', 'a', 'e', undefined],
  ['read', 'a', 'f', 'permission-denied'],
  ['read', 'x', '', 'permission-denied'],
  ['write', 'x', '', undefined],
  ['write', 'b', '', 'permission-denied'],
  ['write', 'c', 'd', undefined],
  ['read', 'a', '\0', 'permission-denied'],
] as const)('may ann %s %s to %j', (kind, key, rangeEnd, refusal) => {
  const auth = withAnn()

  const asked = refuseAccess(
    auth,
    { user: 'ann', revision: auth.revision },
    { kind, key, rangeEnd },
  )

  expect(asked).toBe(refusal)
})

test('whoever has not said a name is refused by name, and an old token by its age', () => {
  const auth = withAnn()
  const access = { kind: 'read', key: 'a', rangeEnd: '' } as const

  expect(refuseAccess(auth, NOBODY, access)).toBe('user-name-empty')
  expect(refuseAccess(auth, { user: 'root', revision: 1 }, access)).toBe('old-auth-revision')
})
