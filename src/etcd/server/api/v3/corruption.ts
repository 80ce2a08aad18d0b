import { goDuration } from '../../../../base/go/duration.ts'
import { NEVER } from '../../../../base/time.ts'
import type { ProgramInput } from '../../../../sim/host/program.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { HttpRequest } from '../../../../sim/network/http.ts'
import { hashKeys, type KeyHash } from '../../../mvcc/key-hash.ts'
import { isRefused } from '../../../mvcc/response.ts'
import { ALARM_TYPE } from '../../apply/v3/backend.ts'
import { say } from '../../logger.ts'
import { type Member, sortedMembers } from '../../member.ts'
import { awaitReadable, requestLimitUs } from '../../raft/propose.ts'
import { requestFailure } from '../../transport/failure.ts'
import { askMember } from '../../transport/request.ts'
import { clusterHeader } from '../cluster.ts'
import { type Answer, json, methodNotAllowed, type Recipient, sendAnswer } from '../responses.ts'
import type { ApiMember } from '../state.ts'
import { proposeAlone } from './propose.ts'
import type { Comparison, HashedKeys } from './state.ts'

// Members compare the hashes of their keys. Source: etcd v3.4.23, etcdserver/corrupt.go; recorded with a database
// in which a value was changed by hand.

/** The timer of the leader's next comparison. */
export const CORRUPTION_TIMER = 'corruption-check'

/** Where members ask each other for hashes. */
export const HASH_PATH = '/members/hashkv'

function ownKeys({ backend: { keys } }: ApiMember): HashedKeys {
  const found = hashKeys(keys, 0)
  const { revision, compacted: compactRevision } = keys
  return isRefused(found) ? { hash: 0, compactRevision, revision } : { ...found, revision }
}

/** Begins to compare now and then, if a flag wants it. Source: monitorKVHash. */
export function startComparing(server: ApiMember, system: System): void {
  const { corruptCheckUs } = server.config.v3
  if (corruptCheckUs <= 0) return
  const what = `enabled corruption checking with ${goDuration(corruptCheckUs)} interval`
  say(system, 'I', 'etcdserver', what)
  system.setTimer(CORRUPTION_TIMER, 0, corruptCheckUs)
}

/**
 * Compares a member that starts again with the others, if a flag wants it. It knows them from a snapshot of its log
 * only: without one it finds that all is well.
 *
 * Departure: it serves meanwhile.
 *
 * Source: CheckInitialHashKV; embed/etcd.go, StartEtcd.
 */
export function compareAtStart(server: ApiMember, known: readonly Member[], system: System): void {
  const limit = goDuration(requestLimitUs(server))
  const what = `starting initial corruption check with timeout ${limit}...`
  say(system, 'I', 'etcdserver', `${server.id} ${what}`)
  beginComparison(server, true, known, system)
}

/** The leader compares; the others wait for their turn. */
export function onCorruptionTimer(server: ApiMember, system: System): void {
  if (server.raft.leader !== server.raft.id) rest(server, system)
  else beginComparison(server, false, [...server.membership.members.values()], system)
}

function rest({ calls, config }: ApiMember, system: System): void {
  calls.comparison = null
  const { corruptCheckUs } = config.v3
  if (corruptCheckUs > 0) system.setTimer(CORRUPTION_TIMER, 0, corruptCheckUs)
}

function beginComparison(
  server: ApiMember,
  isAtStart: boolean,
  members: readonly Member[],
  system: System,
): void {
  const left = sortedMembers(members).filter(({ id }) => id !== server.id)
  askNext(
    server,
    { isAtStart, own: ownKeys(server), asked: null, exchange: 0, left, found: [] },
    system,
  )
}

function askNext(server: ApiMember, comparison: Comparison, system: System): void {
  const [member, ...left] = comparison.left
  if (member !== undefined) {
    ask(server, { ...comparison, left }, { member, position: 0 }, system)
    return
  }
  server.calls.comparison = { ...comparison, asked: null, exchange: 0 }
  if (comparison.isAtStart) judgeStart(server, comparison, system)
  else {
    const purpose = { kind: 'v3', task: { kind: 'compare-hashes' } } as const
    awaitReadable(server, { exchange: 0, purpose, startedUs: system.monotonic() }, system)
  }
}

function ask(
  server: ApiMember,
  comparison: Comparison,
  asked: { readonly member: Member; readonly position: number },
  system: System,
): void {
  const { revision } = comparison.own
  const body = { kind: 'peer-call', message: { revision } } as const
  const request = { method: 'GET', path: HASH_PATH, body } as const
  const limits = { dial: NEVER, header: NEVER, total: requestLimitUs(server) }
  const exchange = askMember(asked.member.peerUrls[asked.position] ?? '', request, limits, system)
  server.calls.comparison = { ...comparison, asked, exchange }
}

/** Whether an input is about a hash that was asked for. */
export function isHashInput({ calls }: ApiMember, input: ProgramInput): boolean {
  const exchange = calls.comparison?.exchange ?? 0
  return 'exchange' in input && exchange !== 0 && input.exchange === exchange
}

/** Takes the hash of another member. Source: getPeerHashKVs. */
export function takeHashInput(server: ApiMember, input: ProgramInput, system: System): void {
  const { comparison } = server.calls
  const asked = comparison?.asked ?? null
  if (comparison === null || asked === null) return
  const { member, position } = asked
  if (input.kind === 'answered' && input.status === 200 && typeof input.body === 'string') {
    const { header, hash, compact_revision: compactRevision } = JSON.parse(input.body)
    const keys = { revision: header.revision, hash, compactRevision }
    askNext(server, { ...comparison, found: [...comparison.found, { member, keys }] }, system)
  } else if (input.kind === 'answered' || input.kind === 'failed') {
    const url = member.peerUrls[position] ?? ''
    const why =
      input.kind === 'failed'
        ? requestFailure('GET', `${url}${HASH_PATH}`, input.failure)
        : 'unknown error'
    const what = `hash-kv error ${JSON.stringify(why)} on peer "${url}"`
    say(system, 'W', 'etcdserver', `${server.id} ${what} with revision ${comparison.own.revision}`)
    if (position + 1 === member.peerUrls.length) askNext(server, comparison, system)
    else ask(server, comparison, { member, position: position + 1 }, system)
  }
}

/** Source: CheckInitialHashKV. */
function judgeStart(server: ApiMember, { own, found }: Comparison, system: System): void {
  const { id } = server
  let differing = 0
  for (const { member, keys } of found) {
    if (keys.hash === own.hash) continue
    if (keys.compactRevision !== own.compactRevision) {
      const why = `peer has a different compact revision ${keys.compactRevision}`
      const what = `${id} cannot check hash of peer(${member.id}): ${why}`
      say(system, 'W', 'etcdserver', `${what} (revision:${own.revision})`)
      continue
    }
    differing += 1
    const what = `${id}'s hash ${own.hash} != ${member.id}'s hash ${keys.hash}`
    const revisions = `revision ${own.revision}, peer revision ${keys.revision}`
    const where = `(${revisions}, compact revision ${own.compactRevision})`
    say(system, 'E', 'etcdserver', `${what} ${where}`)
  }
  server.calls.comparison = null
  if (differing > 0) {
    say(system, 'C', 'etcdmain', `${id} found data inconsistency with peers`)
    server.driver.isStopped = true
    system.exit(1)
    return
  }
  const what = 'succeeded on initial corruption checking: no corruption'
  say(system, 'I', 'etcdserver', `${id} ${what}`)
}

/**
 * The leader is sure that it leads, and judges: the first member that differs raises the alarm, which names nobody.
 *
 * Source: checkHashKV.
 */
export function compareHashes(server: ApiMember, isServed: boolean, system: System): void {
  const { comparison } = server.calls
  if (comparison === null) return
  if (isServed) judge(server, comparison, system)
  rest(server, system)
}

function judge(server: ApiMember, { own, found }: Comparison, system: System): void {
  const now = ownKeys(server)
  const complaints: string[] = []
  for (const { member, keys } of found) {
    const { revision, compactRevision, hash } = keys
    const by = `from member ${member.id}, expected`
    if (revision > now.revision) {
      complaints.push(`revision ${revision} ${by} at most ${now.revision}`)
    }
    if (compactRevision > now.compactRevision) {
      const most = `at most ${now.compactRevision}`
      complaints.push(`compact revision ${compactRevision} ${by} ${most}`)
    }
    if (compactRevision === own.compactRevision && hash !== own.hash) {
      complaints.push(`hash ${hash} at revision ${own.revision} ${by} hash ${own.hash}`)
    }
  }
  for (const complaint of complaints) say(system, 'W', 'etcdserver', complaint)
  say(system, 'I', 'etcdserver', 'finished peer corruption check')
  if (complaints.length === 0) return
  const request = { action: 1, memberId: '0', alarm: ALARM_TYPE.CORRUPT }
  proposeAlone(server, { kind: 'alarm', request }, system)
}

/**
 * Answers another member, or whoever asks at its port. A revision that cannot be hashed ends the connection without
 * an answer: the handler uses a log that is not there.
 *
 * Source: hashKVHandler; measured.
 */
export function answerHash(
  server: ApiMember,
  recipient: Recipient,
  { method, body }: Pick<HttpRequest, 'method' | 'body'>,
  system: System,
): void {
  if (method !== 'GET') {
    sendAnswer(system, recipient, methodNotAllowed('GET'))
    return
  }
  const revision = revisionIn(body)
  const found = revision === undefined ? undefined : hashKeys(server.backend.keys, revision)
  if (found === undefined || isRefused(found)) system.drop(recipient.exchange)
  else sendAnswer(system, recipient, hashAnswer(server, found))
}

function hashAnswer(server: ApiMember, { hash, compactRevision }: KeyHash): Answer {
  const { revision } = server.backend.keys
  const fields = { header: { revision }, hash, compact_revision: compactRevision }
  const answer = json(JSON.stringify(fields))
  return { ...answer, headers: [...answer.headers, clusterHeader(server)] }
}

function revisionIn(body: HttpRequest['body']): number | undefined {
  if (typeof body !== 'string') {
    return (body.message as { readonly revision?: number }).revision ?? 0
  }
  try {
    const { revision = 0 } = JSON.parse(body) ?? {}
    return Number.isSafeInteger(revision) ? revision : undefined
  } catch {
    return undefined
  }
}
