import { NEVER } from '../../../src/base/time.ts'
import type { StartOptions } from '../../../src/sim/host/process.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { Head, HttpRequest } from '../../../src/sim/network/http.ts'
import type { WorldSink } from '../../../src/world/runtime/trace-record.ts'
import type { Heard } from './target-member.ts'

/** One request and what was heard of its answer so far. */
export interface Call extends Heard {
  readonly request: HttpRequest
  readonly port: number
  head: Head | null
  /** Bytes. */
  body: string
  end: 'none' | 'whole' | 'failed'
}

const TIMEOUTS = { dial: NEVER, header: NEVER, total: NEVER }

/**
 * A client that makes the call whose position `CALL` names, and keeps everything it hears as it
 * comes. Each has a name of its own, so that it can be stopped by itself.
 */
export function createProbe(name: string, calls: readonly Call[]): Program<{ call: number }> {
  return {
    name,
    timers: [],
    start: (system, { env }: StartOptions) => {
      const call = Number(env.get('CALL'))
      const made = calls[call]
      if (made === undefined) return { call }
      system.request({ host: '127.0.0.1', port: made.port }, made.request, TIMEOUTS)
      return { call }
    },
    handle: (state, input, system) => {
      const call = calls[state.call]
      if (call === undefined) return
      if (input.kind === 'head') call.head = input.head
      else if (input.kind === 'chunk' && typeof input.body === 'string') call.body += input.body
      else if (input.kind === 'ended' || input.kind === 'failed') {
        call.end = input.kind === 'ended' ? 'whole' : 'failed'
        system.exit(0)
      }
    },
    clone: (state) => ({ ...state }),
  }
}

/** Hears nothing: the answers tell enough. */
export const DEAF: WorldSink = {
  emit() {},
  routine() {},
  packet() {},
}
