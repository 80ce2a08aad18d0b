import { hashSync } from 'bcryptjs'
import { hashToHexId } from '../../../../base/hash.ts'
import { decodeHex } from '../../../../base/text/bytes.ts'
import { decodeUtf8 } from '../../../../base/text/utf8.ts'
import { encodeVarint } from '../../../../base/varint.ts'
import type { AuthStore, Permission, User } from '../../../auth/store.ts'
import type { Lessor } from '../../../lease/lessor.ts'
import { encodeKeyValue, encodeRevision, encodeUint64BE } from '../../../mvcc/encoding.ts'
import type { Int64Text } from '../../../mvcc/event.ts'
import type { Mvcc } from '../../../mvcc/mvcc.ts'
import { formatDecimalId } from '../../ids.ts'
import type { Member } from '../../member.ts'
import type { Replica } from '../state-machine.ts'
import type { Alarm } from './backend.ts'
import { type Bucket, buildBoltFile } from './bolt-file.ts'

type Entries = Bucket['entries']

/**
 * gRPC metadata with which the simulated etcdctl asks for a `DatabaseFile`, which is cheaper to
 * write and read than the bbolt file that other clients receive.
 */
export const PLAIN_SNAPSHOT_HEADER = 'plain-snapshot'

/**
 * Exports a member's backend as a bbolt file (a byte string) that real `etcdctl snapshot restore`
 * accepts.
 * Source: etcd v3.4.23, mvcc/kvstore.go, lease/lessor.go, auth/store.go,
 * etcdserver/api/membership/store.go and etcdserver/api/v3alarm/alarms.go.
 */
export function buildSnapshotDb({ backend, membership, applied }: Replica): string {
  const { keys, leases, users, alarms, size } = backend
  const { members, removed, version } = membership
  const buckets: Readonly<Record<string, Entries>> = {
    key: keys.changes.map((change) => [encodeRevision(change), encodeKeyValue(change)]),
    meta: [['consistent_index', encodeUint64BE(applied.index)], ...compactionEntries(keys)],
    lease: leaseEntries(leases),
    alarm: alarms.map((alarm) => [alarmBytes(alarm), '']),
    auth: [
      ['authEnabled', users.isEnabled ? '\x01' : '\0'],
      ['authRevision', encodeUint64BE(users.revision)],
    ],
    authUsers: userEntries(users),
    authRoles: [...users.roles].map(([name, permissions]) => [name, roleBytes(name, permissions)]),
    members: [...members.values()].map((member) => [member.id, memberJson(member)]),
    members_removed: [...removed].map((id) => [id, 'removed']),
    cluster: version === null ? [] : [['clusterVersion', version]],
  }
  const bucketList = Object.entries(buckets).map(([name, entries]) => ({ name, entries }))
  return buildBoltFile(bucketList, size.file)
}

function compactionEntries({ compacted }: Mvcc): Entries {
  if (compacted < 0) return []
  const revision = encodeRevision({ modRevision: compacted, sub: 0, isDelete: false })
  return [
    ['finishedCompactRev', revision],
    ['scheduledCompactRev', revision],
  ]
}

const leaseEntries = ({ byId }: Lessor): Entries =>
  [...byId.values()].map(({ id, ttlSeconds }) => [
    encodeLeaseId(id),
    varintField(1, id) + varintField(2, ttlSeconds),
  ])

const encodeLeaseId = (id: Int64Text): string =>
  decodeHex(BigInt.asUintN(64, BigInt(id)).toString(16).padStart(16, '0'))

const alarmBytes = ({ memberId, alarm }: Alarm): string =>
  (memberId === '0' ? '' : varintField(1, memberId)) + varintField(2, alarm)

const userEntries = ({ users }: AuthStore): Entries =>
  [...users].map(([name, user]) => [name, userBytes(name, user)])

/**
 * The wire types of protobuf. The playground bundles this file, and cannot include @bufbuild/protobuf,
 * which ships without the text of its licence.
 */
const [VARINT, LENGTH_DELIMITED] = [0, 2]

const tag = (number: number, wireType: number): string => encodeVarint(number * 8 + wireType)

/** Encodes a protobuf field of 64 bits, signed or not. The value may be a decimal string. */
const varintField = (number: number, value: number | string): string =>
  tag(number, VARINT) + encodeVarint(value)

/** Encodes a length-delimited protobuf field, even an empty one. */
const delimitedField = (number: number, bytes: string): string =>
  tag(number, LENGTH_DELIMITED) + encodeVarint(bytes.length) + bytes

/** Encodes a length-delimited protobuf field. An empty value is omitted. */
const field = (number: number, bytes: string): string =>
  bytes === '' ? '' : delimitedField(number, bytes)

/** Source: etcd v3.4.23, auth/authpb/auth.proto, User. */
function userBytes(name: string, { password, roles, isLocked }: User): string {
  const hash = password === null || isLocked ? '' : hashPassword(name, password)
  const options = delimitedField(4, password === null ? varintField(1, 1) : '')
  return `${field(1, name)}${field(2, hash)}${roles.map((role) => field(3, role)).join('')}${options}`
}

/**
 * Departure: uses the minimum bcrypt cost and a salt derived from the user name. Simulated
 * passwords need no protection, and the file must be deterministic.
 */
function hashPassword(name: string, password: string): string {
  const salt = hashToHexId(name).slice(0, 21)
  return hashSync(decodeUtf8(password), `$2a$04$${salt}.`)
}

const roleBytes = (name: string, permissions: readonly Permission[]): string =>
  `${field(1, name)}${permissions.map((permission) => field(2, permissionBytes(permission))).join('')}`

const permissionBytes = ({ permType, key, rangeEnd }: Permission): string =>
  (permType === 0 ? '' : varintField(1, permType)) + field(2, key) + field(3, rangeEnd)

/** Source: etcd v3.4.23, etcdserver/api/membership/member.go, Member. */
function memberJson({ id, peerUrls, isLearner, name, clientUrls }: Member): string {
  const raft = { peerURLs: peerUrls, ...(isLearner ? { isLearner } : {}) }
  const published = { ...(name === '' ? {} : { name }), clientURLs: clientUrls }
  return `{"id":${formatDecimalId(id)},${JSON.stringify({ ...raft, ...published }).slice(1)}`
}
