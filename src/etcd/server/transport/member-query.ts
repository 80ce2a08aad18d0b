// Asks one member for its version, or whether a downgrade is enabled. Both the leader's version
// monitor and a joining member use these queries.
//
// Source: etcd v3.5.30, etcdserver/cluster_util.go, getVersion and getDowngradeEnabled.

import type { Micros } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import { logEvent } from '../logger.ts'
import type { Member } from '../member.ts'
import type { PeerDialer } from '../options/peer-dialer.ts'
import { formatRequestFailure } from './failure.ts'
import { EMPTY_PEER_BODY, sendPeerRequest } from './request.ts'

export const DOWNGRADE_ENABLED_PATH = '/downgrade/enabled'

interface Question {
  readonly member: Member
  readonly path: '/version' | typeof DOWNGRADE_ENABLED_PATH
  readonly dialer: PeerDialer
  /** Timeout for each peer URL. It is `NEVER` before 3.6, which waits for a frozen member. */
  readonly timeoutUs: Micros
}

/** A query in progress, which tries the member's peer URLs in order. */
export interface MemberQuery extends Question {
  readonly kind: 'pending'
  /** Index of the peer URL that is being tried. */
  readonly position: number
  readonly exchange: ExchangeId
  /** The part of the response that has arrived. */
  readonly body: string
}

/** `body` is empty if every peer URL has failed. */
interface FinishedQuery {
  readonly kind: 'finished'
  readonly body: string
}

export function startMemberQuery(question: Question, system: System, position = 0): MemberQuery {
  const { member, path, dialer, timeoutUs } = question
  const request = { method: 'GET', path, body: EMPTY_PEER_BODY } as const
  const peer = { url: member.peerUrls[position] ?? '', dialer }
  const exchange = sendPeerRequest(peer, request, { total: timeoutUs }, system)
  return { kind: 'pending', member, path, dialer, timeoutUs, position, exchange, body: '' }
}

/** Returns true if the input belongs to the query's current request. */
export function isMemberQueryInput(query: MemberQuery | null, input: ProgramInput): boolean {
  return 'exchange' in input && input.kind !== 'request' && input.exchange === query?.exchange
}

/** Handles a part of the response, or the failure of the request. */
export function advanceMemberQuery(
  query: MemberQuery,
  input: ProgramInput,
  system: System,
): MemberQuery | FinishedQuery {
  const { member, path, position, dialer } = query
  const url = member.peerUrls[position] ?? ''
  const fields = { address: `${url}${path}`, 'remote-member-id': member.id }
  if (input.kind === 'failed') {
    const error = formatRequestFailure('GET', fields.address, input.failure, dialer)
    const message = `failed to reach the peerURL(${url}) of member ${member.id}`
    logEvent(system, {
      level: 'warn',
      msg: 'failed to reach the peer URL',
      fields: { ...fields, error },
      capnslog: [['W', 'etcdserver', `${message} (${error})`]],
    })
    return tryNextUrl(query, error, system)
  }
  const body = query.body + ('body' in input && typeof input.body === 'string' ? input.body : '')
  if (input.kind !== 'ended' && input.kind !== 'response') return { ...query, body }
  if (path === '/version' || body === 'true' || body === 'false') return { kind: 'finished', body }
  const error = `strconv.ParseBool: parsing ${JSON.stringify(body)}: invalid syntax`
  logEvent(system, {
    level: 'warn',
    msg: 'failed to convert response',
    fields: { ...fields, error },
  })
  return tryNextUrl(query, error, system)
}

function tryNextUrl(
  query: MemberQuery,
  error: string,
  system: System,
): MemberQuery | FinishedQuery {
  const { member, path, position } = query
  if (position + 1 < member.peerUrls.length) return startMemberQuery(query, system, position + 1)
  logEvent(system, {
    level: 'warn',
    msg: path === '/version' ? 'failed to get version' : 'failed to get downgrade enabled status',
    fields: { 'remote-member-id': member.id, error },
    capnslog: [['W', 'etcdserver', `cannot get the version of member ${member.id} (${error})`]],
  })
  return { kind: 'finished', body: '' }
}
