import { sha1 } from '@noble/hashes/legacy.js'
import { memoize } from '../../base/memoize.ts'
import { compareBytes } from '../v2store/path.ts'

/**
 * Id of a member or a cluster: 64 bits as lower-case hex without leading zeros, as etcd prints it.
 * Ids are ordered as numbers: see `compareIds`.
 */
export type HexId = string

/** What this program says it is. */
export const SERVER_VERSION = '3.4.23'

/** The first eight bytes of the SHA-1 of a text with a byte per character, big-endian. */
const leadingId = memoize((text: string): HexId => {
  const input = Uint8Array.from(text, (char) => char.charCodeAt(0))
  let hex = ''
  for (const byte of sha1(input).subarray(0, 8)) hex += byte.toString(16).padStart(2, '0')
  return withoutZeros(hex)
})

function withoutZeros(hex: string): HexId {
  const trimmed = hex.replace(/^0+/, '')
  return trimmed === '' ? '0' : trimmed
}

/**
 * Id of a member that is there from the founding on. The name does not count.
 *
 * @param peerUrls In any order.
 * @param token `--initial-cluster-token`, or the discovery URL exactly as given.
 *
 * Source: etcd v3.4.23, etcdserver/api/membership/member.go, NewMember.
 */
export function foundingMemberId(peerUrls: readonly string[], token: string): HexId {
  return leadingId([...peerUrls].sort(compareBytes).join('') + token)
}

/**
 * Id of a member added to a running cluster.
 *
 * @param unixSeconds Clock of the member that handled the request.
 */
export function addedMemberId(peerUrls: readonly string[], unixSeconds: number): HexId {
  return foundingMemberId(peerUrls, String(unixSeconds))
}

/**
 * Id of a cluster: of its founding members, for ever.
 *
 * Source: etcd v3.4.23, etcdserver/api/membership/cluster.go, genID.
 */
export function clusterId(members: readonly HexId[]): HexId {
  const padded = members.map((id) => id.padStart(16, '0')).sort(compareBytes)
  const bytes = padded.join('').replace(/../g, (pair) => String.fromCharCode(Number(`0x${pair}`)))
  return leadingId(bytes)
}

/** Order of ids as numbers: negative, zero or positive. */
export function compareIds(a: HexId, b: HexId): number {
  return a.length - b.length || compareBytes(a, b)
}

/**
 * Number of a member inside Raft: the upper 53 bits of its id, so that the order stays the same.
 * 64-bit hashes that share them all, or have a place at one of the ends, are taken for impossible;
 * a client may name such an id all the same, so it gets the nearest number that Raft has.
 */
export function raftIdOf(id: HexId): number {
  const high = Number.parseInt(id.padStart(16, '0').slice(0, 8), 16)
  const low = Number.parseInt(id.padStart(16, '0').slice(8), 16)
  const number = high * 2 ** 21 + Math.floor(low / 2 ** 11)
  return Math.min(Math.max(number, 1), 2 ** 53 - 3)
}

/** An id as `/members` and Raft's configuration lines print it: unsigned decimal, all 64 bits. */
export function decimalId(id: HexId): string {
  return BigInt(`0x${id}`).toString()
}

/** Reads what `decimalId` gives; undefined for what is no unsigned decimal of 64 bits. */
export function idOfDecimal(text: string): HexId | undefined {
  return /^\d{1,20}$/.test(text) ? parseId(BigInt(text).toString(16)) : undefined
}

/** Reads an id as a path names it; undefined for what is no hex number of 64 bits. */
export function parseId(text: string): HexId | undefined {
  if (!/^[0-9a-fA-F]+$/.test(text)) return undefined
  const id = withoutZeros(text.toLowerCase())
  return id.length > 16 ? undefined : id
}
