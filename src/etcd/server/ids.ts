import { sha1 } from '@noble/hashes/legacy.js'
import { bytesToHex } from '@noble/hashes/utils.js'
import { memoize } from '../../base/memoize.ts'
import { compareStrings } from '../../base/sorted.ts'
import { decodeHex, toByteArray } from '../../base/text/bytes.ts'

/**
 * A 64-bit member or cluster ID in lowercase hex without leading zeros, as etcd prints it. Use
 * `compareIds` to order IDs numerically.
 */
export type HexId = string

/** Returns the first 8 bytes (big-endian) of the SHA-1 of a byte string. */
const hashToId = memoize(
  (text: string): HexId => trimLeadingZeros(bytesToHex(sha1(toByteArray(text)).subarray(0, 8))),
)

function trimLeadingZeros(hex: string): HexId {
  const trimmed = hex.replace(/^0+/, '')
  return trimmed === '' ? '0' : trimmed
}

/**
 * Computes the ID of an initial member. The member's name does not affect it.
 *
 * @param peerUrls - Peer URLs, in any order.
 * @param token - `--initial-cluster-token`, or the discovery URL exactly as given.
 *
 * Source: etcd v3.4.23, etcdserver/api/membership/member.go, NewMember.
 */
export function computeMemberId(peerUrls: readonly string[], token: string): HexId {
  return hashToId([...peerUrls].sort(compareStrings).join('') + token)
}

/**
 * Computes the ID of a member that is added to a running cluster.
 *
 * @param unixSeconds - Wall clock of the member that handles the request.
 */
export function computeAddedMemberId(peerUrls: readonly string[], unixSeconds: number): HexId {
  return computeMemberId(peerUrls, String(unixSeconds))
}

/**
 * Computes the cluster ID from the IDs of the initial members. It never changes afterwards.
 *
 * Source: etcd v3.4.23, etcdserver/api/membership/cluster.go, genID.
 */
export function computeClusterId(members: readonly HexId[]): HexId {
  const padded = members.map((id) => id.padStart(16, '0')).sort(compareStrings)
  return hashToId(decodeHex(padded.join('')))
}

/** Compares two IDs numerically, for use with `sort`. */
export function compareIds(a: HexId, b: HexId): number {
  return a.length - b.length || compareStrings(a, b)
}

/**
 * Converts a member ID to the number that Raft uses: its upper 53 bits, which preserves the order.
 *
 * Hashed IDs are assumed never to collide in those bits or to fall on the reserved values at either
 * end of the range. A client can still send such an ID, so the result is clamped to the valid
 * range.
 */
export function toRaftId(id: HexId): number {
  const high = Number.parseInt(id.padStart(16, '0').slice(0, 8), 16)
  const low = Number.parseInt(id.padStart(16, '0').slice(8), 16)
  const number = high * 2 ** 21 + Math.floor(low / 2 ** 11)
  return Math.min(Math.max(number, 1), 2 ** 53 - 3)
}

/**
 * Formats an ID as an unsigned 64-bit decimal, as in `/members` and Raft's configuration log lines.
 */
export function formatDecimalId(id: HexId): string {
  return BigInt(`0x${id}`).toString()
}

/** Parses an unsigned 64-bit decimal ID. Returns undefined if it is invalid. */
export function parseDecimalId(text: string): HexId | undefined {
  return /^\d{1,20}$/.test(text) ? parseHexId(BigInt(text).toString(16)) : undefined
}

/** Parses a 64-bit hex ID, such as one in a URL path. Returns undefined if it is invalid. */
export function parseHexId(text: string): HexId | undefined {
  if (!/^[0-9a-fA-F]+$/.test(text)) return undefined
  const id = trimLeadingZeros(text.toLowerCase())
  return id.length > 16 ? undefined : id
}
