import { RECONFIGURATION_REFUSALS } from '../../api/errors.ts'
import { MEMBER_CHANGE_ERRORS } from '../apply/membership.ts'

/**
 * etcd's message for each error that rejects a membership change, before it is proposed or when it
 * is applied.
 *
 * Source: etcd v3.4.23, etcdserver/errors.go.
 */
export const MEMBERSHIP_ERRORS = {
  ...MEMBER_CHANGE_ERRORS,
  ...RECONFIGURATION_REFUSALS,
} as const

export type MembershipError = keyof typeof MEMBERSHIP_ERRORS
