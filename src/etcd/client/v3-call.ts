import type { Endpoint, Headers } from '../../sim/network/http.ts'
import type { Failure } from '../api/errors.ts'
import { METHODS, type MethodName, type RequestOf, type ResponseOf } from '../api/methods.ts'
import { readMessage } from '../api/read-json.ts'
import type { Draft, Message } from '../api/schema.ts'
import { textOf, written } from '../api/typed-message.ts'

/** A call of etcd's v3 API, as a client of gRPC makes it. */
export interface V3Call<M extends MethodName> {
  /** Names the answer in events, and the call for what is sent or given up later. */
  readonly id: string
  /** The host on which it is made. */
  readonly via: string
  /** Client port of the member that is asked. */
  readonly to: Endpoint
  readonly method: M
  /** What is sent at once; a stream can begin with none. */
  readonly messages: readonly Draft<RequestOf<M>>[]
  /** `token`, `hasleader` and the like. */
  readonly metadata?: Headers
  /** More will be sent by `v3Further`. */
  readonly isOpen?: boolean
}

/** What members look at besides the message: who asks, how long it waits, and whether there has to be a leader. */
export const CALL_METADATA = ['token', 'authorization', 'hasleader', 'grpc-timeout'] as const

/** Marks a request as a call of gRPC: it has to be the first of its headers. */
export const CALL_MARK = [':scheme', 'http'] as const

/** A call as an intervention: `run.apply(v3Call({...}))`. Its answer comes as the events of a relayed request. */
export function v3Call<M extends MethodName>(call: V3Call<M>) {
  const { id, via, to, method, messages, metadata = [], isOpen = false } = call
  const body = messages.map((message) => v3Line(method, message)).join('')
  const headers: Headers = [CALL_MARK, ...metadata]
  const request = { method: 'POST', path: `/${method}`, headers, body } as const
  return { kind: 'relay', id, via, to, ...request, ...(isOpen ? { isOpen } : {}) } as const
}

/** A message of a call as the line that members read. */
export function v3Line<M extends MethodName>(method: M, message: Draft<RequestOf<M>>): string {
  const name: RequestOf<M> = METHODS[method][0]
  return `${textOf(written(name, message))}\n`
}

/** A further message of an open call; without one the client has said all. */
export function v3Further<M extends MethodName>(
  { id, method }: Pick<V3Call<M>, 'id' | 'method'>,
  message?: Draft<RequestOf<M>>,
) {
  return { kind: 'send', id, body: message === undefined ? null : v3Line(method, message) } as const
}

/** Cuts the body of an answer into lines, as it comes. */
export class AnswerLines {
  private rest = ''

  /** The lines that end in this piece. */
  take(piece: string): readonly string[] {
    const lines = `${this.rest}${piece}`.split('\n')
    this.rest = lines.pop() ?? ''
    return lines
  }

  /** The last line, if nothing has ended it. */
  end(): readonly string[] {
    return this.rest === '' ? [] : [this.rest]
  }
}

/** What a call was answered so far. */
export interface V3Answer<M extends MethodName> {
  readonly messages: readonly Message<ResponseOf<M>>[]
  /** Undefined as long as all is well. */
  readonly failure: Failure | undefined
}

const RESULT = '{"result":'

/** Reads what has come of a call: the body of its answer, whole or in part. */
export function readV3Answer<M extends MethodName>(method: M, body: string): V3Answer<M> {
  const name: ResponseOf<M> = METHODS[method][1]
  const messages: Message<ResponseOf<M>>[] = []
  for (const line of body.split('\n')) {
    if (line.startsWith(RESULT)) {
      const reading = readMessage(name, line.slice(RESULT.length, -1))
      if (reading.kind === 'message') messages.push(reading.message)
    } else if (line !== '') {
      const { error } = JSON.parse(line)
      return { messages, failure: { code: error.grpc_code, text: error.message } }
    }
  }
  return { messages, failure: undefined }
}
