import { isJsonObject } from '../../base/json.ts'
import { memoizeLast } from '../../base/memoize.ts'
import { type Body, type GrpcBody, isGrpcBody } from './http.ts'

/** The field that summarizes a gRPC request or response in a trace event. */
export interface GrpcPreview {
  /**
   * The first message or the error, with long strings and lists truncated. Absent if the body is
   * not gRPC.
   */
  readonly grpcPreview?: GrpcBody
}

const MAX_STRING_LENGTH = 128
const MAX_LIST_LENGTH = 4

/** Adds the preview of a body to a new event, if the body is gRPC. */
export function withGrpcPreview<E extends object>(event: E, body: Body | null): E & GrpcPreview {
  if (body === null || !isGrpcBody(body)) return event
  return Object.assign(event, { grpcPreview: createPreview(body) })
}

/** Memoized because consecutive network and client events report the same body. */
const createPreview = memoizeLast((body: GrpcBody): GrpcBody => {
  const [first] = body.messages
  return first === undefined ? body : { ...body, messages: [abridge(first) as typeof first] }
})

function abridge(value: unknown): unknown {
  if (typeof value === 'string') return value.slice(0, MAX_STRING_LENGTH)
  if (!isJsonObject(value)) return value
  if (Array.isArray(value)) return value.slice(0, MAX_LIST_LENGTH).map(abridge)
  const fields: Record<string, unknown> = {}
  // Omit the header, which is the same in nearly every response.
  for (const name in value) if (name !== 'header') fields[name] = abridge(value[name])
  return fields
}
