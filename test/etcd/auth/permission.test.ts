import { expect, test } from 'vitest'
import {
  addRole,
  addUser,
  enableAuth,
  grantPermission,
  grantRole,
} from '../../../src/etcd/auth/admin.ts'
import { ANONYMOUS, checkKeyPermission } from '../../../src/etcd/auth/permission.ts'
import { type AuthStore, createAuthStore, PERMISSION } from '../../../src/etcd/auth/store.ts'

function createStoreWithUser(): AuthStore {
  const auth = createAuthStore()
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
] as const)('checks %s permission for the range from %s to %j', (kind, key, rangeEnd, expected) => {
  const auth = createStoreWithUser()

  const error = checkKeyPermission(
    auth,
    { user: 'ann', revision: auth.revision },
    { kind, key, rangeEnd },
  )

  expect(error).toBe(expected)
})

test('rejects an anonymous request and an outdated auth revision', () => {
  const auth = createStoreWithUser()
  const access = { kind: 'read', key: 'a', rangeEnd: '' } as const

  expect(checkKeyPermission(auth, ANONYMOUS, access)).toBe('user-name-empty')
  expect(checkKeyPermission(auth, { user: 'root', revision: 1 }, access)).toBe('old-auth-revision')
})
