import type { Micros } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import { InFlight } from '../../../sim/network/in-flight.ts'
import type { Applied } from '../apply/state-machine.ts'
import type { HexId } from '../ids.ts'
import type { Member } from '../member.ts'
import type { Task } from './continuation.ts'

/** What an answer needs to know, by what it is about. */
interface Purposes {
  /** `isSilent`: noValueOnSuccess. */
  readonly keys: { readonly isSilent: boolean }
  readonly 'member-add': { readonly member: Member }
  readonly 'member-update': { readonly member: Member }
  readonly 'member-remove': { readonly member: Member }
  readonly promotion: { readonly id: HexId }
  readonly health: unknown
  readonly publish: unknown
  readonly 'cluster-version': unknown
  /** A call of version 3's API: the answer says whether it was done, no more. */
  readonly 'remote-call': unknown
  readonly v3: { readonly task: Task }
}

/** Names of what answers are about. */
export type PurposeKind = keyof Purposes

/** What an answer is about; of one kind, or of any. */
export type Purpose<K extends PurposeKind = PurposeKind> = {
  [Kind in K]: { readonly kind: Kind } & Purposes[Kind]
}[K]

/** A request that waits for its entry of the log. */
export interface Waiting {
  /** 0: this member itself. */
  readonly exchange: ExchangeId
  readonly purpose: Purpose
  /** Monotonic clock. */
  readonly startedUs: Micros
  /** How long it may take, where that is not as long as for all others. */
  readonly limitUs?: Micros
}

/** How waiting ends. */
export type Outcome =
  | Applied
  | { readonly kind: 'timed-out'; readonly cause: string }
  /** A read may be served: it will not be older than its request. */
  | { readonly kind: 'readable' }
  /** A read has to be asked for again. */
  | { readonly kind: 'leader-changed' }

/** Requests of this member that are under way. */
export interface Requests {
  /** By their numbers. */
  readonly waiting: InFlight<Waiting>
  /** When they reach their time limits, soonest first. */
  readonly limits: { readonly id: string; readonly dueUs: Micros }[]
  /** Those that need not wait any longer, in the order in which they are answered. */
  concluded: { readonly waiting: Waiting; readonly outcome: Outcome }[]
  /** Number of the next request of this process. */
  next: number
  /** What stands before the number in this process's request ids. */
  readonly prefix: string
}

/** An id that no other request of the cluster has. */
export function nextRequestId(requests: Requests): string {
  const id = `${requests.prefix}${requests.next}`
  requests.next += 1
  return id
}

/** The number of a request by its id; 0 for another process's. */
export function requestNumber({ prefix }: Requests, id: string): number {
  if (!id.startsWith(prefix)) return 0
  let number = 0
  for (let place = prefix.length; place < id.length; place += 1) {
    number = number * 10 + id.charCodeAt(place) - 48
  }
  return number
}

/** No requests yet. */
export function createRequests(prefix: string): Requests {
  return { waiting: new InFlight(), limits: [], concluded: [], next: 1, prefix }
}

/** A copy that goes its own way. */
export function cloneRequests(requests: Requests): Requests {
  return {
    ...requests,
    waiting: requests.waiting.clone(),
    limits: [...requests.limits],
    concluded: [...requests.concluded],
  }
}

/** An entry was applied: who waits for it here is told after Raft has done what it wants. */
export function conclude(requests: Requests, id: string, outcome: Applied, system: System): void {
  const number = requestNumber(requests, id)
  const waiting = requests.waiting.get(number)
  if (waiting === undefined) return
  requests.waiting.delete(number)
  const place = requests.limits.findIndex((limit) => limit.id === id)
  if (place >= 0) requests.limits.splice(place, 1)
  if (place === 0) armLimit(requests, system)
  requests.concluded.push({ waiting, outcome })
}

/** The timer of the request that reaches its time limit next. */
export const LIMIT_TIMER = 'request-limit'

/** Arms the timer for the first limit. */
export function armLimit({ limits: [first] }: Requests, system: System): void {
  if (first === undefined) system.clearTimer(LIMIT_TIMER, 0)
  else system.setTimer(LIMIT_TIMER, 0, Math.max(0, first.dueUs - system.monotonic()))
}
