import type { Head } from '../../../src/sim/network/http.ts'
import type { Request } from './sequence.ts'

/** What was heard of an answer so far. */
export interface Heard {
  readonly head: Head | null
  /** Bytes. */
  readonly body: string
  readonly end: 'none' | 'whole' | 'failed'
}

/**
 * A fresh cluster of one to which a sequence is played: in this process, or behind a real port. Time
 * passes for it only where it is let pass.
 */
export interface AskedMember {
  readonly clientUrl: string
  readonly peerUrl: string
  /** Wall clock of its machine, microseconds since 1970. */
  readonly nowUs: number
  wait(us: number): void | Promise<void>
  /** Makes a request and waits for its whole answer. */
  ask(request: Request): Heard | Promise<Heard>
  /** Makes a request and waits for the head of its answer; the rest is heard as it comes. */
  watch(name: string, request: Request): Heard | Promise<Heard>
  /** Drops the connection of a watch. */
  cancel(name: string): void | Promise<void>
  /** Everything that is on its way arrives. `isThere` tells when all that is expected has come. */
  settle(isThere: () => boolean): void | Promise<void>
}

/** What a member is begun with. */
export interface MemberNeeds {
  /** Names of the calls that may be cancelled. */
  readonly watches: readonly string[]
  /** Flags besides the usual ones. */
  readonly flags: readonly string[]
}
