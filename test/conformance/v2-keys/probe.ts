import { NEVER } from '../../../src/base/time.ts'
import type { StartOptions } from '../../../src/sim/host/process.ts'
import type { Program } from '../../../src/sim/host/program.ts'
import type { HttpRequest, ResponseHead } from '../../../src/sim/network/http.ts'
import type { WorldSink } from '../../../src/world/trace-record.ts'
import type { ReceivedResponse } from './target-member.ts'

/** A request and the part of its response received so far. */
export interface Call extends ReceivedResponse {
  readonly request: HttpRequest
  readonly port: number
  head: ResponseHead | null
  /** A byte string (one character per byte). */
  body: string
  end: 'none' | 'whole' | 'failed'
}

const TIMEOUTS = { dial: NEVER, header: NEVER, total: NEVER }

/**
 * Creates a client program that sends `calls[$CALL]` and stores the response as it arrives. Each
 * probe has its own program name, so that it can be killed individually.
 */
export function createProbe(name: string, calls: readonly Call[]): Program<{ call: number }> {
  return {
    name,
    timers: [],
    start: (system, { env }: StartOptions) => {
      const call = Number(env.get('CALL'))
      const pending = calls[call]
      if (pending === undefined) return { call }
      system.request({ host: '127.0.0.1', port: pending.port }, pending.request, TIMEOUTS)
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

/** Discards all trace events. Only the responses are compared. */
export const NULL_SINK: WorldSink = {
  emit() {},
  emitTransient() {},
  packet() {},
}
