// The keys and the lease that an audit writes. They are reserved: a user's properties do not see them,
// no matter which client has written them.

import { formatLeaseId } from '../../base/text/hex-id.ts'

/** The v2 keys have no directory, because a key of the user could have its name. */
export const AUDIT_KEYS = {
  v3: 'k/audit',
  v2: '/etcdsim-audit',
  v2WithTtl: '/etcdsim-audit-ttl',
} as const

/** The decimal ID of the audit's lease. Its bytes spell `audit`. */
export const AUDIT_LEASE = BigInt('0x6175646974').toString()

/** Recorded events have the ID of a lease in hexadecimal, and those of the v3 API in decimal. */
const LEASE_IDS: readonly unknown[] = [AUDIT_LEASE, formatLeaseId(AUDIT_LEASE)]
const KEYS: readonly unknown[] = Object.values(AUDIT_KEYS)

/** Returns true if an event is about one of these keys, or about this lease. */
export const isAboutAuditData = (event: object): boolean =>
  ('key' in event && KEYS.includes(event.key)) ||
  ('lease' in event && LEASE_IDS.includes(event.lease))
