import * as z from 'zod'
import { formatDuration } from '../../../base/text/duration.ts'
import { decodeUtf8, encodeUtf8 } from '../../../base/text/utf8.ts'
import { type Endpoint, type GrpcBody, parseHttpMethod } from '../../../sim/network/http.ts'
import { createIssue } from '../errors/issues.ts'
import { readIncludedFile } from '../included-file.ts'
import { resolveDuration, validateHostName } from '../resolve/context.ts'
import { durationSchema, machineNameSchema, stringSchema } from '../schema-primitives.ts'
import { type CompanionFiles, canInline } from '../serialize/companion-files.ts'
import {
  type ActionOfKind,
  defineInstantStep,
  type SerializeContext,
  type StepContext,
} from './define-step.ts'

const grpcSchema = z
  .boolean()
  .optional()
  .describe('The body is a JSON array of gRPC messages, as `etcdsim serve --record` writes them.')

const messagesSchema = z.array(z.record(z.string(), z.unknown()))

const rawRequest = z
  .strictObject({
    to: stringSchema.describe('Address and port, such as 10.10.10.1:4001.'),
    from: machineNameSchema
      .optional()
      .describe('The host that sends the request. Default: operator.'),
    method: stringSchema.optional().describe('The HTTP method. Default: GET.'),
    path: stringSchema.describe('The path, including the query string.'),
    headers: z
      .array(z.array(stringSchema).length(2))
      .optional()
      .describe('Header name and value pairs, in order.'),
    body: stringSchema.optional().describe('The request body.'),
    'body-file': stringSchema
      .optional()
      .describe('A file that contains the body, relative to the scenario file.'),
    timeout: durationSchema.optional().describe('Timeout of the whole request. Default: none.'),
    grpc: grpcSchema,
    'connect-timeout': durationSchema
      .optional()
      .describe('Timeout of the connection attempt. Default: none.'),
    open: z.boolean().optional().describe('Keeps the request body open for later send steps.'),
  })
  .describe('Sends one HTTP request verbatim. `as` names it for send and disconnect.')

const send = z
  .strictObject({
    to: stringSchema.describe('The name of the raw-request step.'),
    body: stringSchema.optional().describe('The next chunk of the body. Omit it to end the body.'),
    grpc: grpcSchema,
    paused: z
      .boolean()
      .optional()
      .describe('Instead of sending, stops or resumes reading the response.'),
  })
  .describe('Sends more of the body of an open raw-request step.')

/** Steps that replay the requests of external clients, as recorded by `etcdsim serve`. */
export const RAW_REQUEST_STEPS = {
  'app-call': defineInstantStep({
    schema: z
      .strictObject({
        event: z.enum(['app.requested', 'app.responded']).describe('The event to record.'),
        from: machineNameSchema.describe("The application's host."),
        to: machineNameSchema.describe("The server's host."),
        method: stringSchema.describe('The HTTP method, or an empty string.'),
        path: stringSchema.describe('The request path, or an empty string.'),
        type: z.enum(['unary', 'stream']).describe('The type of the call.'),
      })
      .describe(
        "Records the event of an application's call, in a scenario that a failed test has saved.",
      ),
    resolve({ context, path }, { event: kind, from, ...fields }) {
      validateHostName(context, [...path, 'from'], from)
      validateHostName(context, [...path, 'to'], fields.to)
      return { kind: 'app-call', from, event: { kind, ...fields } }
    },
    serialize: ({ from, event: { kind, ...fields } }: ActionOfKind<'app-call'>) => ({
      event: kind,
      from,
      ...fields,
    }),
  }),
  'raw-request': defineInstantStep({
    schema: rawRequest,
    resolve: resolveRawRequest,
    serialize: serializeRawRequest,
  }),
  send: defineInstantStep({
    schema: send,
    resolve(step, { to: id, body, grpc, paused }) {
      if (paused !== undefined)
        return { kind: 'send', id, body: { kind: 'flow-control', isPaused: paused } }
      return {
        kind: 'send',
        id,
        body: body === undefined ? null : toRequestBody(step, encodeUtf8(body), grpc),
      }
    },
    serialize({ id: to, body }: ActionOfKind<'send'>) {
      if (body === null) return { to }
      if (typeof body === 'string') return { to, body: decodeUtf8(body) }
      return body.kind === 'grpc'
        ? { to, body: formatMessages(body), grpc: true }
        : { to, paused: body.isPaused }
    },
  }),
  disconnect: defineInstantStep({
    schema: stringSchema.describe(
      'Closes the connection of the named raw-request step, even if no response has arrived.',
    ),
    resolve: (_, id) => ({ kind: 'disconnect', id }),
    serialize: ({ id }: ActionOfKind<'disconnect'>) => id,
  }),
}

function resolveRawRequest(
  step: StepContext,
  input: z.output<typeof rawRequest>,
): ActionOfKind<'raw-request'> {
  const { context, path, name } = step
  const { from = 'operator', method: methodName = 'GET', 'connect-timeout': connectTimeout } = input
  if (input.from !== undefined) validateHostName(context, [...path, 'from'], from)
  const method = parseHttpMethod(methodName)
  if (method === undefined) {
    context.errors.push(
      createIssue('SCENARIO_BAD_METHOD', [...path, 'method'], { text: methodName }),
    )
  }
  return {
    kind: 'raw-request',
    id: name,
    from,
    to: resolveEndpoint(step, input.to),
    method: method ?? 'GET',
    path: input.path,
    headers: (input.headers ?? []).map(([header = '', value = '']) => [header, value] as const),
    body: toRequestBody(step, resolveBody(step, input), input.grpc),
    ...(input.timeout === undefined
      ? {}
      : { timeoutUs: resolveDuration(context, [...path, 'timeout'], input.timeout) }),
    ...(connectTimeout === undefined
      ? {}
      : {
          connectTimeoutUs: resolveDuration(context, [...path, 'connect-timeout'], connectTimeout),
        }),
    ...(input.open === true ? { isOpen: true } : {}),
  }
}

function resolveEndpoint({ context, path }: StepContext, text: string): Endpoint {
  const [, host, port] = /^([A-Za-z0-9.-]+):(\d{1,5})$/.exec(text) ?? []
  if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) }
  context.errors.push(createIssue('SCENARIO_BAD_ENDPOINT', [...path, 'to'], { text }))
  return { host: '0.0.0.0', port: 0 }
}

function resolveBody({ context, path }: StepContext, input: z.output<typeof rawRequest>): string {
  const file = input['body-file']
  if (file === undefined) return encodeUtf8(input.body ?? '')
  if (input.body !== undefined) {
    context.errors.push(createIssue('SCENARIO_TWO_BODIES', [...path, 'body-file'], {}, 'key'))
  }
  return readIncludedFile(context, [...path, 'body-file'], file, context.readBytes) ?? ''
}

function serializeRawRequest(
  action: ActionOfKind<'raw-request'>,
  { companionFiles }: SerializeContext,
): z.input<typeof rawRequest> {
  const { from, to, method, path, headers, body, connectTimeoutUs, isOpen } = action
  return {
    to: `${to.host}:${to.port}`,
    ...(from === 'operator' ? {} : { from }),
    ...(method === 'GET' ? {} : { method }),
    path,
    ...(headers.length === 0 ? {} : { headers: headers.map(([name, value]) => [name, value]) }),
    ...serializeBody(companionFiles, typeof body === 'string' ? body : formatMessages(body)),
    ...(typeof body === 'string' ? {} : { grpc: true }),
    ...(action.timeoutUs === undefined ? {} : { timeout: formatDuration(action.timeoutUs) }),
    ...(connectTimeoutUs === undefined
      ? {}
      : { 'connect-timeout': formatDuration(connectTimeoutUs) }),
    ...(isOpen === true ? { open: true } : {}),
  }
}

function serializeBody(companionFiles: CompanionFiles, body: string) {
  if (body === '') return {}
  const text = decodeUtf8(body)
  // Invalid UTF-8 decodes to U+FFFD, so such a body must go into a file.
  if (!text.includes('\ufffd') && canInline(text)) return { body: text }
  return { 'body-file': companionFiles.add('body', body, 'bin') }
}

/**
 * Formats gRPC messages as JSON. Non-ASCII bytes are escaped, so that saving and loading a scenario
 * file does not change them.
 */
function formatMessages({ messages }: GrpcBody): string {
  return JSON.stringify(messages).replace(
    /[\x7f-\xff]/g,
    (byte) => `\\u00${byte.charCodeAt(0).toString(16)}`,
  )
}

function toRequestBody(
  { context, path }: StepContext,
  text: string,
  isGrpc = false,
): string | GrpcBody {
  if (!isGrpc) return text
  try {
    return { kind: 'grpc', messages: messagesSchema.parse(JSON.parse(text)) }
  } catch {
    context.errors.push(createIssue('SCENARIO_BAD_MESSAGES', [...path, 'grpc'], {}, 'key'))
    return ''
  }
}
