import { MEMBER_CHANGE_ERRORS } from '../apply/membership.ts'

/**
 * etcd's message for each error that rejects a membership change, before it is proposed or when it
 * is applied.
 *
 * Source: etcd v3.4.23, etcdserver/errors.go.
 */
export const MEMBERSHIP_ERRORS = {
  ...MEMBER_CHANGE_ERRORS,
  'not-enough-started': 'etcdserver: re-configuration failed due to not enough started members',
  unhealthy: 'etcdserver: unhealthy cluster',
  'not-leader': 'etcdserver: not leader',
  'learner-not-ready': 'etcdserver: can only promote a learner member which is in sync with leader',
} as const

export type MembershipError = keyof typeof MEMBERSHIP_ERRORS
