import { parseUrl } from '../../base/go/url.ts'
import { type Fields, isFields, parseFields, textField } from '../../base/json.ts'
import type { Micros } from '../../base/time.ts'
import { type ClientRequest, curlRequest } from './v2-requests.ts'

/** What is to become of one member. Source: etcd 3.4, the members API. */
export type MemberChange =
  | { readonly kind: 'add'; readonly member: string; readonly peerUrls: readonly string[] }
  | (Listed & { readonly kind: 'remove' })
  | (Listed & { readonly kind: 'update'; readonly peerUrls: readonly string[] })
  /** Makes a voter of a learner. */
  | (Listed & { readonly kind: 'promote' })

/** A member that is found on the list by where its peer URLs lead: a dead or new one has no name. */
interface Listed {
  readonly member: string
  /** Addresses of its machine. */
  readonly hosts: readonly string[]
}

/** What a change must know before it can be asked for, in this order. */
export type Question = 'members' | 'leader'

/** What has been answered so far. */
export interface Knowledge {
  /** Hex id of the member; undefined when nobody on the list has its address. */
  readonly id?: string
  /** Peer URL of the leader. */
  readonly leader?: string
}

/** How the API is asked. */
export interface ApiCall {
  /** Client URL of a member, without a slash at the end. */
  readonly endpoint: string
  readonly timeoutUs: Micros
}

const QUESTIONS: Readonly<Record<MemberChange['kind'], readonly Question[]>> = {
  add: [],
  remove: ['members'],
  update: ['members'],
  promote: ['members', 'leader'],
}

/** What a change must ask first. */
export const questionsOf = ({ kind }: MemberChange): readonly Question[] => QUESTIONS[kind]

/** The request that asks it. */
export function questionRequest(
  question: Question,
  { endpoint, timeoutUs }: ApiCall,
): ClientRequest {
  const path = question === 'members' ? '/v2/members' : '/v2/members/leader'
  return curlRequest({ url: `${endpoint}${path}`, timeoutUs })
}

/** What the body of an answer adds to what is known; nothing when it is no such answer. */
export function learn(question: Question, body: string, change: MemberChange): Knowledge {
  const answer = parseFields(body)
  if (question === 'leader') return { leader: peerUrlsOf(answer)[0] ?? '' }
  const hosts = change.kind === 'add' ? [] : change.hosts
  const found = listOf(answer?.members).find((member) =>
    peerUrlsOf(member).some((url) => hosts.includes(hostOf(url))),
  )
  return found === undefined ? {} : { id: textField(found, 'id') }
}

/**
 * The request that makes the change. Who is on no list is asked for by the machine's name, and told
 * by the API itself that there is no such member.
 *
 * A promotion goes to the leader's peer port, where members pass it on to: the second version's API
 * has none.
 */
export function changeRequest(
  change: MemberChange,
  { id, leader = '' }: Knowledge,
  { endpoint, timeoutUs }: ApiCall,
): ClientRequest {
  const members = `${endpoint}/v2/members`
  const url = `${members}/${id ?? change.member}`
  switch (change.kind) {
    case 'add':
      return curlRequest({ url: members, method: 'POST', timeoutUs, ...bodyOf(change.peerUrls) })
    case 'remove':
      return curlRequest({ url, method: 'DELETE', timeoutUs })
    case 'update':
      return curlRequest({ url, method: 'PUT', timeoutUs, ...bodyOf(change.peerUrls) })
    case 'promote': {
      const number = id === undefined ? change.member : BigInt(`0x${id}`).toString()
      return curlRequest({ url: `${leader}/members/promote/${number}`, method: 'POST', timeoutUs })
    }
  }
}

function bodyOf(peerURLs: readonly string[]) {
  const headers = [['Content-Type', 'application/json']] as const
  return { headers, body: JSON.stringify({ peerURLs }) }
}

const listOf = (value: unknown): readonly Fields[] =>
  Array.isArray(value) ? value.filter(isFields) : []

const peerUrlsOf = (member: Fields | undefined): readonly string[] =>
  Array.isArray(member?.peerURLs) ? member.peerURLs.map(String) : []

function hostOf(url: string): string {
  const parsed = parseUrl(url)
  return parsed.kind === 'failed' ? '' : parsed.url.host
}
