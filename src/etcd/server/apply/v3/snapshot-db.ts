import { hashSync } from 'bcryptjs'
import { hashDigits } from '../../../../base/hash.ts'
import { encodeVarint } from '../../../../base/varint.ts'
import { textFromBytes } from '../../../../sim/network/http.ts'
import type { Permission, User, Users } from '../../../auth/store.ts'
import type { Leases } from '../../../lease/lessor.ts'
import { bigEndian, revisionBytes, valueBytes } from '../../../mvcc/encoding.ts'
import type { Int64Text } from '../../../mvcc/event.ts'
import type { Mvcc } from '../../../mvcc/mvcc.ts'
import { decimalId } from '../../ids.ts'
import type { Member } from '../../member.ts'
import type { Replica } from '../state-machine.ts'
import type { Alarm } from './backend.ts'
import { type Bucket, boltFile } from './bolt-file.ts'

type Entries = Bucket['entries']

/**
 * The database of a member as a file that a real etcd goes on with, in bytes with one character each.
 *
 * Source: etcd v3.4.23, mvcc/kvstore.go, lease/lessor.go, auth/store.go, etcdserver/api/membership/store.go and
 * etcdserver/api/v3alarm/alarms.go; etcdctl's `snapshot restore` takes it.
 */
export function databaseFile({ backend, membership, applied }: Replica): string {
  const { keys, leases, users, alarms, size } = backend
  const { members, removed, version } = membership
  const buckets: Readonly<Record<string, Entries>> = {
    key: keys.changes.map((change) => [revisionBytes(change), valueBytes(change)]),
    meta: [['consistent_index', bigEndian(applied.index)], ...compactionOf(keys)],
    lease: leasesOf(leases),
    alarm: alarms.map((alarm) => [alarmBytes(alarm), '']),
    auth: [
      ['authEnabled', users.isEnabled ? '\x01' : '\0'],
      ['authRevision', bigEndian(users.revision)],
    ],
    authUsers: usersOf(users),
    authRoles: [...users.roles].map(([name, permissions]) => [name, roleBytes(name, permissions)]),
    members: [...members.values()].map((member) => [member.id, memberJson(member)]),
    members_removed: [...removed].map((id) => [id, 'removed']),
    cluster: version === null ? [] : [['clusterVersion', version]],
  }
  const listed = Object.entries(buckets).map(([name, entries]) => ({ name, entries }))
  return boltFile(listed, size.file)
}

function compactionOf({ compacted }: Mvcc): Entries {
  if (compacted < 0) return []
  const revision = revisionBytes({ modRevision: compacted, sub: 0, isDelete: false })
  return [
    ['finishedCompactRev', revision],
    ['scheduledCompactRev', revision],
  ]
}

const leasesOf = ({ byId }: Leases): Entries =>
  [...byId.values()].map(({ id, ttlSeconds }) => [
    eightBytes(id),
    `\x08${encodeVarint(id)}\x10${encodeVarint(ttlSeconds)}`,
  ])

function eightBytes(id: Int64Text): string {
  const digits = BigInt.asUintN(64, BigInt(id)).toString(16).padStart(16, '0')
  return digits.replace(/../g, (pair) => String.fromCharCode(Number.parseInt(pair, 16)))
}

const alarmBytes = ({ memberId, alarm }: Alarm): string =>
  `${memberId === '0' ? '' : `\x08${encodeVarint(memberId)}`}\x10${encodeVarint(alarm)}`

const usersOf = ({ users }: Users): Entries =>
  [...users].map(([name, user]) => [name, userBytes(name, user)])

/** A field of a message with bytes in it; nothing of empty ones. */
const field = (number: number, bytes: string): string =>
  bytes === '' ? '' : `${encodeVarint(number * 8 + 2)}${encodeVarint(bytes.length)}${bytes}`

/** Source: etcd v3.4.23, auth/authpb/auth.proto, User. */
function userBytes(name: string, { password, roles }: User): string {
  const hash = password === null ? '' : hashPassword(name, password)
  const options = password === null ? '\x22\x02\x08\x01' : '\x22\0'
  return `${field(1, name)}${field(2, hash)}${roles.map((role) => field(3, role)).join('')}${options}`
}

/**
 * Departure: the least cost that there is, and a salt that follows from the name: nothing here is worth stealing, and
 * the same world gives the same file.
 */
function hashPassword(name: string, password: string): string {
  const salt = hashDigits(name).slice(0, 21)
  return hashSync(textFromBytes(password), `$2a$04$${salt}.`)
}

const roleBytes = (name: string, permissions: readonly Permission[]): string =>
  `${field(1, name)}${permissions.map((one) => field(2, permissionBytes(one))).join('')}`

const permissionBytes = ({ permType, key, rangeEnd }: Permission): string =>
  `${permType === 0 ? '' : `\x08${encodeVarint(permType)}`}${field(2, key)}${field(3, rangeEnd)}`

/** Source: etcd v3.4.23, etcdserver/api/membership/member.go, Member. */
function memberJson({ id, peerUrls, isLearner, name, clientUrls }: Member): string {
  const raft = { peerURLs: peerUrls, ...(isLearner ? { isLearner } : {}) }
  const published = { ...(name === '' ? {} : { name }), clientURLs: clientUrls }
  return `{"id":${decimalId(id)},${JSON.stringify({ ...raft, ...published }).slice(1)}`
}
