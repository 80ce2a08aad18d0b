import type { Random } from '../../base/random.ts'
import type { Micros } from '../../base/time.ts'
import type { MethodName, RequestOf } from '../api/methods.ts'
import type { Message, MessageInit } from '../api/schema.ts'
import type { WorkloadConfig } from './config.ts'

/** How a call is sent, and what follows it. */
export interface CallOptions {
  /** Client URL of the member to call. Default: a random member. */
  readonly endpoint?: string | undefined
  /** Default: the workload's timeout. */
  readonly timeoutUs?: Micros
  /** If true, the client sends its next call without waiting for this call's response. */
  readonly isBackground?: boolean
  /** If true, the client does not pause before this call. */
  readonly isImmediate?: boolean
  /**
   * The calls that the client makes after this one. They are skipped if this call fails, unless it
   * runs in the background.
   */
  readonly next?: readonly Call[]
}

export interface Rpc<M extends MethodName = MethodName> extends CallOptions {
  readonly api: 'v3'
  readonly method: M
  /** The request messages. Only a streaming call has more than one. */
  readonly messages: readonly MessageInit<RequestOf<M>>[]
}

export interface KeysCall extends CallOptions {
  readonly api: 'v2'
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  /** The key and the query, such as `/k/a?quorum=true`. */
  readonly path: string
  readonly body: string
}

/** A request that a client is about to send. */
export type Call = Rpc | KeysCall

export function rpc<M extends MethodName>(
  method: M,
  message: MessageInit<RequestOf<M>>,
  options: CallOptions = {},
): Rpc {
  return { api: 'v3', method, messages: [message], ...options }
}

/**
 * The facts that the clients of a workload have learned from responses. They are often out of date,
 * as they would be for a real client. Fields are replaced and never modified, so a copy can be
 * shallow.
 */
export interface Knowledge {
  /** The highest revision seen in any response. */
  revision: number
  /** The highest revision that a client has compacted. */
  compacted: number
  /** The last version of each key that a response contained. */
  keys: Readonly<Record<string, Message<'KeyValue'>>>
  /** The IDs of a few leases that the clients believe to exist. */
  leases: readonly string[]
  /** The last leader key that a campaign returned. Its holder may have resigned since. */
  leaderKey: Message<'LeaderKey'> | undefined
  /** A watch that has ended, with the revision at which to resume it. */
  endedWatch: MessageInit<'WatchCreateRequest'> | undefined
  members: readonly Message<'Member'>[]
  /** The member IDs in the most recent list of alarms. */
  alarmed: readonly string[]
  /** The number of machines in `WorkloadConfig.joiners` that the clients have tried to add. */
  added: number
  /** IDs of the members that a client has tried to remove. */
  removed: readonly string[]
  /** The number of calls in `AUTH_SETUP` that have succeeded. */
  authSteps: number
  /** The highest `modifiedIndex` seen in any v2 response. */
  v2Index: number
  /** The last value and index of each v2 key that a response contained. */
  v2Keys: Readonly<Record<string, { readonly value: string; readonly index: number }>>
  /** The index at which to resume a v2 watch. */
  v2WatchIndex: number
}

export const NO_KNOWLEDGE: Knowledge = {
  revision: 1,
  compacted: 0,
  keys: {},
  leases: [],
  leaderKey: undefined,
  endedWatch: undefined,
  members: [],
  alarmed: [],
  added: 0,
  removed: [],
  authSteps: 0,
  v2Index: 1,
  v2Keys: {},
  v2WatchIndex: 0,
}

/** The inputs for choosing a call or reacting to a response. */
export interface CallContext {
  readonly config: WorkloadConfig
  readonly known: Knowledge
  readonly random: Random
  /** The client's number, from 0. */
  readonly client: number
  /**
   * A number that no other context of this workload has. Unique values and lease IDs are derived
   * from it.
   */
  readonly serial: number
}

export type CallGenerator = (context: CallContext) => Call

/** Combines generators into one that picks among them by weight. */
export const oneOf =
  (...choices: readonly (readonly [weight: number, generate: CallGenerator])[]): CallGenerator =>
  (context) =>
    context.random.weighted(choices)(context)

/** Returns one of the shared keys, such as `k/a`. */
export const drawKey = ({ config, random }: CallContext): string =>
  `k/${String.fromCharCode(97 + random.between(0, config.keys - 1))}`
