import * as z from 'zod'
import { parseUrl } from '../../../base/go/url.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { decodeUtf8, encodeUtf8 } from '../../../base/text/utf8.ts'
import {
  type CallLimits,
  type ClientRequest,
  curlRequest,
  deleteRequest,
  getRequest,
  type KeyTarget,
  putRequest,
  watchRequest,
} from '../../../etcd/client/v2-requests.ts'
import type { Action } from '../../../world/runtime/action.ts'
import { createIssue } from '../issues.ts'
import { resolveDuration, validateHostName } from '../resolve/context.ts'
import {
  durationSchema,
  machineNameSchema,
  methodSchema,
  serializeMethod,
  stringSchema,
} from '../schema-primitives.ts'
import {
  type ActionOfKind,
  defineInstantStep,
  defineShorthandStep,
  type StepContext,
} from './define-step.ts'
import { requestTargetFields, resolveRequestTarget, resolveTimeout } from './request-target.ts'

const redirectsField = z.int().min(0).max(20).optional()

const keyRequestFields = {
  key: stringSchema.describe('The key, starting with a slash.'),
  ...requestTargetFields,
  redirects: redirectsField.describe('How many redirects to follow. Default: 10.'),
}

const conditionFields = {
  'prev-value': stringSchema.optional().describe('Succeeds only if the key has this value.'),
  'prev-index': z
    .int()
    .min(0)
    .optional()
    .describe('Succeeds only if the key was last modified at this index.'),
}

/** The endpoint, key and limits shared by all v2 key requests. */
type KeyRequestOptions = KeyTarget & CallLimits

/** Resolves a v2 key request to one member, sent from the machine in `from`. */
function resolveKeyRequest(
  step: StepContext,
  input: z.output<z.ZodObject<typeof keyRequestFields>>,
  build: (call: KeyRequestOptions) => ClientRequest,
): Action {
  const { context, path, name } = step
  const { from, endpoint } = resolveRequestTarget(step, input)
  const { key, redirects } = input
  if (!key.startsWith('/')) {
    context.errors.push(createIssue('SCENARIO_BAD_KEY', [...path, 'key'], { key }))
  }
  const timeoutUs = resolveTimeout(step, input.timeout)
  return { kind: 'request', id: name, from, ...build({ endpoint, key, redirects, timeoutUs }) }
}

const curl = z
  .strictObject({
    url: stringSchema.describe('The URL, such as http://10.10.10.1:2379/health.'),
    from: machineNameSchema
      .optional()
      .describe('The host that sends the request. Default: operator.'),
    method: methodSchema.optional().describe('Default: GET.'),
    headers: z.record(z.string(), stringSchema).optional().describe('Request headers, by name.'),
    body: stringSchema.optional().describe('The request body.'),
    redirects: redirectsField.describe('How many redirects to follow. Default: 0.'),
    timeout: durationSchema
      .optional()
      .describe('Timeout of the whole request, like curl -m. Default: 5s.'),
    'connect-timeout': durationSchema
      .optional()
      .describe('Timeout of each connection attempt. Default: 127s.'),
  })
  .describe('Sends an HTTP request from any host to any address.')

/** Resolves a `curl` step. The request is sent from the operator host unless `from` is set. */
export function resolveCurl(step: StepContext, input: z.output<typeof curl>): Action {
  const { context, path, name } = step
  const from = input.from ?? 'operator'
  if (input.from !== undefined) validateHostName(context, [...path, 'from'], from)
  const parsed = parseUrl(input.url)
  const reason = parsed.kind === 'failed' ? parsed.failure.reason : validateHttpUrl(parsed.url)
  if (reason !== null) {
    context.errors.push(
      createIssue('SCENARIO_BAD_URL', [...path, 'url'], { text: input.url, reason }),
    )
  }
  const connectTimeout = input['connect-timeout']
  const request = curlRequest({
    url: input.url,
    method: input.method,
    headers: Object.entries(input.headers ?? {}),
    body: encodeUtf8(input.body ?? ''),
    redirects: input.redirects ?? 0,
    timeoutUs: resolveTimeout(step, input.timeout),
    connectTimeoutUs:
      connectTimeout === undefined
        ? undefined
        : resolveDuration(context, [...path, 'connect-timeout'], connectTimeout),
  })
  return { kind: 'request', id: name, from, ...request }
}

const validateHttpUrl = (url: { readonly scheme: string; readonly host: string }): string | null =>
  /^https?$/.test(url.scheme) && url.host !== '' ? null : 'the scheme or host is missing'

function serializeCurl(action: ActionOfKind<'request'>): z.input<typeof curl> {
  const { from, url, headers, body, redirects, timeoutUs, connectTimeoutUs } = action
  return {
    url,
    from,
    method: serializeMethod(action.method),
    ...(headers.length === 0 ? {} : { headers: Object.fromEntries(headers) }),
    ...(body === '' ? {} : { body: decodeUtf8(body) }),
    redirects,
    timeout: formatDuration(timeoutUs),
    ...(connectTimeoutUs === undefined
      ? {}
      : { 'connect-timeout': formatDuration(connectTimeoutUs) }),
  }
}

/**
 * HTTP client steps. `put`, `get`, `delete` and `watch` are shorthands that serialize as `curl`.
 */
export const CLIENT_STEPS = {
  put: defineShorthandStep({
    schema: z
      .strictObject({
        ...keyRequestFields,
        ...conditionFields,
        value: stringSchema.optional().describe('The value to store.'),
        ttl: z.int().optional().describe('TTL in seconds.'),
        dir: z.boolean().optional().describe('The key is a directory.'),
        'prev-exist': z
          .boolean()
          .optional()
          .describe('Succeeds only if the key exists (true) or does not (false).'),
      })
      .describe('Sets a key with the v2 API. For the v3 API, use `etcdctl`.'),
    resolve(step, input) {
      const { value, ttl, dir } = input
      const prevValue = input['prev-value']
      const prevIndex = input['prev-index']
      const prevExist = input['prev-exist']
      return resolveKeyRequest(step, input, (call) =>
        putRequest({ ...call, value, ttl, dir, prevValue, prevIndex, prevExist }),
      )
    },
  }),
  get: defineShorthandStep({
    schema: z
      .strictObject({
        ...keyRequestFields,
        recursive: z.boolean().optional().describe('Includes everything below the key.'),
        sorted: z.boolean().optional().describe('Sorts the keys of a directory.'),
        consistent: z.boolean().optional().describe('Reads from the leader (etcd 0.4).'),
        quorum: z
          .boolean()
          .optional()
          .describe('Makes the read linearizable by sending it through Raft.'),
      })
      .describe('Reads a key with the v2 API. For the v3 API, use `etcdctl`.'),
    resolve(step, input) {
      const { recursive, sorted, consistent, quorum } = input
      return resolveKeyRequest(step, input, (call) =>
        getRequest({ ...call, recursive, sorted, consistent, quorum }),
      )
    },
  }),
  delete: defineShorthandStep({
    schema: z
      .strictObject({
        ...keyRequestFields,
        ...conditionFields,
        recursive: z.boolean().optional().describe('Includes everything below the key.'),
        dir: z.boolean().optional().describe('The key is a directory.'),
      })
      .describe('Deletes a key with the v2 API. For the v3 API, use `etcdctl`.'),
    resolve(step, input) {
      const { recursive, dir } = input
      const prevValue = input['prev-value']
      const prevIndex = input['prev-index']
      return resolveKeyRequest(step, input, (call) =>
        deleteRequest({ ...call, recursive, dir, prevValue, prevIndex }),
      )
    },
  }),
  watch: defineShorthandStep({
    schema: z
      .strictObject({
        ...keyRequestFields,
        recursive: z.boolean().optional().describe('Includes everything below the key.'),
        'wait-index': z
          .int()
          .min(0)
          .optional()
          .describe('Reports changes from this index on (waitIndex).'),
      })
      .describe(
        'Waits for the next change of a key with the v2 API. For the v3 API, use `etcdctl`.',
      ),
    resolve: (step, input) =>
      resolveKeyRequest(step, input, (call) =>
        watchRequest({ ...call, recursive: input.recursive, waitIndex: input['wait-index'] }),
      ),
  }),
  curl: defineInstantStep({
    schema: curl,
    resolve: resolveCurl,
    serialize: (action: ActionOfKind<'request'>) => serializeCurl(action),
  }),
}
