import { isJsonObject } from '../../base/json.ts'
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
  const messages = body.messages.slice(0, 1).map((message) => abridge(message) as typeof message)
  return Object.assign(event, { grpcPreview: { ...body, messages } })
}

function abridge(value: unknown): unknown {
  if (typeof value === 'string') return value.slice(0, MAX_STRING_LENGTH)
  if (!isJsonObject(value)) return value
  if (Array.isArray(value)) return value.slice(0, MAX_LIST_LENGTH).map(abridge)
  const fields: Record<string, unknown> = {}
  // Omit the header, which is the same in nearly every response.
  for (const name in value) if (name !== 'header') fields[name] = abridge(value[name])
  return fields
}
