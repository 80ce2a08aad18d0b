import { jsonComplaint } from '../../../base/go/json-syntax.ts'
import type { System } from '../../../sim/host/system.ts'
import {
  type Bytes,
  bytesFromText,
  type ExchangeId,
  type HttpRequest,
  headerOf,
  textFromBytes,
} from '../../../sim/network/http.ts'
import { CHANGE_REFUSALS, type ChangeRefusal, idOf } from '../apply/membership.ts'
import { addedMemberId, type HexId, parseId } from '../ids.ts'
import { say } from '../logger.ts'
import type { Member } from '../member.ts'
import { readUrls } from '../options/urls.ts'
import type { Outcome, Purpose } from '../raft/pending-requests.ts'
import { proposeMemberChange } from '../raft/propose.ts'
import { renderMember, renderMembers, reply } from './cluster.ts'
import { sayMerged } from './merge-logger.ts'
import {
  type Answer,
  empty,
  INTERNAL_ERROR,
  json,
  jsonError,
  methodNotAllowed,
  type Recipient,
  sendAnswer,
  textError,
} from './responses.ts'
import type { AnswersTo, ApiMember, RoutedRequest } from './state.ts'
import { refuseAddition, refuseRemoval } from './strict-reconfig-check.ts'
import { readAuthFlag } from './v2-auth.ts'

const PREFIX = '/v2/members'
const PACKAGE = 'etcdserver/api/v2http'

/** A change of the membership that a client waits for. */
type MemberPurpose = Purpose<keyof typeof CHANGES>

/**
 * Answers a request about the members.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, membersHandler.ServeHTTP.
 */
export function handleMembers(server: ApiMember, asked: RoutedRequest, system: System): void {
  const { recipient, request } = asked
  switch (request.method) {
    case 'GET':
      reply(server, recipient, listing(server, asked.path), system)
      return
    case 'POST':
      readAuthFlag(server, system)
      addMember(server, asked, system)
      return
    case 'PUT':
    case 'DELETE':
      readAuthFlag(server, system)
      changeMember(server, asked, system)
      return
    default:
      sendAnswer(system, recipient, methodNotAllowed('GET,POST,DELETE,PUT'))
  }
}

/** What follows the prefix, one slash in front cut off. */
const restOf = (path: string): string => path.slice(PREFIX.length).replace(/^\//, '')

function listing(server: ApiMember, path: string): Answer {
  switch (restOf(path)) {
    case '':
      return json(`${renderMembers(server)}\n`)
    case 'leader': {
      const leader = server.membership.members.get(idOf(server.membership, server.raft.leader))
      if (leader === undefined) return jsonError(503, 'During election')
      return json(`${renderMember(leader)}\n`)
    }
    default:
      return jsonError(404, 'Not found')
  }
}

function addMember(server: ApiMember, { recipient, request }: RoutedRequest, system: System): void {
  const reading = readMembersRequest(request)
  if (reading.kind === 'refused') {
    reply(server, recipient, jsonError(reading.status, reading.message), system)
    return
  }
  const unixSeconds = Math.floor(system.wallClock() / 1_000_000)
  const member = unstarted(addedMemberId(reading.urls, unixSeconds), reading.urls)
  const refusal = refuseAddition(server, member, system)
  const purpose = { kind: 'member-add', member } as const
  if (refusal === undefined) proposeChange(server, recipient, purpose, system)
  else reply(server, recipient, failure(server, purpose, refusal, system), system)
}

function changeMember(
  server: ApiMember,
  { recipient, request, path }: RoutedRequest,
  system: System,
): void {
  const text = restOf(path)
  if (text === '') {
    reply(server, recipient, textError(405, 'Method Not Allowed'), system)
    return
  }
  const id = parseId(text)
  if (id === undefined) {
    reply(server, recipient, jsonError(404, `No such member: ${text}`), system)
    return
  }
  if (request.method === 'DELETE') {
    removeMember(server, recipient, id, system)
    return
  }
  const reading = readMembersRequest(request)
  if (reading.kind === 'urls') {
    const purpose = { kind: 'member-update', member: unstarted(id, reading.urls) } as const
    proposeChange(server, recipient, purpose, system)
  } else reply(server, recipient, jsonError(reading.status, reading.message), system)
}

function removeMember(server: ApiMember, recipient: Recipient, id: HexId, system: System): void {
  const purpose = { kind: 'member-remove', member: unstarted(id, []) } as const
  const refusal = refuseRemoval(server, id, system)
  if (refusal === undefined) proposeChange(server, recipient, purpose, system)
  else reply(server, recipient, failure(server, purpose, refusal, system), system)
}

function unstarted(id: HexId, peerUrls: readonly string[]): Member {
  return { id, peerUrls, name: '', clientUrls: [], isLearner: false }
}

const CHANGES = {
  'member-add': 'add',
  'member-update': 'update',
  'member-remove': 'remove',
} as const

function proposeChange(
  server: ApiMember,
  { exchange }: Recipient,
  purpose: MemberPurpose,
  system: System,
): void {
  const waiting = { exchange, purpose, startedUs: system.monotonic() }
  const { kind, member } = purpose
  proposeMemberChange(server, { kind: CHANGES[kind], member }, waiting, system)
}

function answerChange(
  server: ApiMember,
  { exchange, purpose }: { readonly exchange: ExchangeId; readonly purpose: MemberPurpose },
  outcome: Outcome,
  system: System,
): void {
  const recipient: Recipient = { exchange, port: 'client', isHead: false }
  reply(server, recipient, answerFor(server, purpose, outcome, system), system)
}

/** Answers to changes of the membership. */
export const MEMBERS_ANSWERS: AnswersTo<MemberPurpose['kind']> = {
  'member-add': answerChange,
  'member-update': answerChange,
  'member-remove': answerChange,
}

function answerFor(
  server: ApiMember,
  purpose: MemberPurpose,
  outcome: Outcome,
  system: System,
): Answer {
  switch (outcome.kind) {
    case 'stored':
    case 'done':
    case 'v3':
    case 'readable':
    case 'leader-changed':
      if (purpose.kind !== 'member-add') return empty(204)
      return json(`${renderMember(purpose.member)}\n`, 201)
    case 'refused':
      return answerRefusal(server, purpose, outcome.reason, system)
    case 'timed-out':
      return failure(server, purpose, outcome.cause, system)
  }
}

function answerRefusal(
  server: ApiMember,
  purpose: MemberPurpose,
  reason: ChangeRefusal,
  system: System,
): Answer {
  const { kind, member } = purpose
  if (reason === 'peer-url-exists' && kind !== 'member-remove') {
    return jsonError(409, CHANGE_REFUSALS[reason])
  }
  if (reason === 'id-exists' && kind === 'member-add')
    return jsonError(409, CHANGE_REFUSALS[reason])
  if (reason === 'id-not-found' && kind !== 'member-add') {
    return jsonError(404, `No such member: ${member.id}`)
  }
  if (reason === 'id-removed' && kind === 'member-remove') {
    return jsonError(410, `Member permanently removed: ${member.id}`)
  }
  return failure(server, purpose, CHANGE_REFUSALS[reason], system)
}

const GERUNDS = {
  'member-add': 'adding',
  'member-update': 'updating',
  'member-remove': 'removing',
} as const

/** Refusals that the second line names as they are. Source: api/etcdhttp/base.go, WriteError. */
const KNOWN: ReadonlySet<string> = new Set([
  'etcdserver: re-configuration failed due to not enough started members',
  'etcdserver: unhealthy cluster',
  'etcdserver: request timed out, possibly due to previous leader failure',
  'etcdserver: request timed out, possibly due to connection lost',
])

/** A failure whose reason stands in the journal only. */
function failure(
  server: ApiMember,
  { kind, member }: MemberPurpose,
  reason: string,
  system: System,
): Answer {
  say(system, 'E', PACKAGE, `error ${GERUNDS[kind]} member ${member.id} (${reason})`)
  const text = KNOWN.has(reason) ? reason : `got unexpected response error (${reason})`
  sayMerged(server, 'etcdserver/api/etcdhttp', text, system)
  return INTERNAL_ERROR
}

/** The peer URLs that a request names, sorted, or the answer that refuses it. */
export type MembersReading =
  | { readonly kind: 'urls'; readonly urls: readonly string[] }
  | { readonly kind: 'refused'; readonly status: 400 | 415; readonly message: string }

const JSON_TYPE = 'application/json'

/**
 * Reads the body of an addition or update: `{"peerURLs":[...]}`.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, unmarshalRequest; httptypes/member.go,
 * UnmarshalJSON.
 */
export function readMembersRequest({ headers, body }: HttpRequest): MembersReading {
  const type = contentType(headerOf(headers, 'Content-Type') ?? '')
  if (type !== JSON_TYPE) {
    const message = `Bad Content-Type ${type}, accept ${JSON_TYPE}`
    return { kind: 'refused', status: 415, message }
  }
  const listed = readPeerUrls(typeof body === 'string' ? body : '')
  const reading = listed.kind === 'error' ? listed : readUrls(listed.texts)
  if (reading.kind === 'urls') return { kind: 'urls', urls: reading.urls.map(bytesFromText) }
  return { kind: 'refused', status: 400, message: bytesFromText(reading.message) }
}

/** Only what has parameters is cut and put in lower case. */
function contentType(given: string): string {
  const semicolon = given.indexOf(';')
  return semicolon === -1 ? given : given.slice(0, semicolon).trim().toLowerCase()
}

type PeerUrlList =
  | { readonly kind: 'texts'; readonly texts: readonly string[] }
  | { readonly kind: 'error'; readonly message: string }

const TARGET = 'struct { PeerURLs []string "json:\\"peerURLs\\"" }'

/**
 * What Go's decoder makes of the text: the name's case does not matter, unknown members are passed
 * over, null leaves things as they are, and the last of equal names wins.
 */
function readPeerUrls(text: Bytes): PeerUrlList {
  const complaint = jsonComplaint(text)
  if (complaint !== undefined) return { kind: 'error', message: complaint }
  const value: unknown = JSON.parse(textFromBytes(text))
  if (value === null) return { kind: 'texts', texts: [] }
  if (typeof value !== 'object' || Array.isArray(value)) {
    return mismatch(value, `Go value of type ${TARGET}`)
  }
  let listed: PeerUrlList = { kind: 'texts', texts: [] }
  for (const [name, member] of Object.entries(value)) {
    if (name.toLowerCase() === 'peerurls' && listed.kind === 'texts') listed = readTexts(member)
  }
  return listed
}

function readTexts(value: unknown): PeerUrlList {
  if (value === null) return { kind: 'texts', texts: [] }
  if (!Array.isArray(value)) return mismatch(value, 'Go struct field .peerURLs of type []string')
  const texts: string[] = []
  for (const item of value) {
    if (item !== null && typeof item !== 'string') {
      return mismatch(item, 'Go struct field .peerURLs of type string')
    }
    texts.push(item ?? '')
  }
  return { kind: 'texts', texts }
}

function mismatch(value: unknown, target: string): PeerUrlList {
  const kind = typeof value === 'boolean' ? 'bool' : Array.isArray(value) ? 'array' : typeof value
  return { kind: 'error', message: `json: cannot unmarshal ${kind} into ${target}` }
}
