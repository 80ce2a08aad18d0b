import * as z from 'zod'
import { parseUrl } from '../../../base/go/url.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { decodeUtf8, encodeUtf8 } from '../../../base/text/utf8.ts'
import { curlRequest, replaceMemberVariable } from '../../../etcd/client/v2-requests.ts'
import { findShellOperator } from '../../../etcd/etcdctl/shell-split.ts'
import type { Action } from '../../../world/actions/action.ts'
import { createIssue } from '../errors/issues.ts'
import {
  isRoleOrAlias,
  resolveDuration,
  validateHostName,
  validateMachineName,
} from '../resolve/context.ts'
import {
  durationSchema,
  machineNameSchema,
  methodSchema,
  serializeMethod,
  stringSchema,
} from '../schema-primitives.ts'
import { type ActionOfKind, defineInstantStep, type StepContext } from './define-step.ts'
import { resolveTimeout } from './request-target.ts'

const curl = z
  .strictObject({
    url: stringSchema.describe(
      'The URL, such as http://10.10.10.1:2379/health. In a path such as /v2/members/$m3, `$m3` stands for the member ID of m3.',
    ),
    from: machineNameSchema
      .optional()
      .describe('The host that sends the request. Default: operator.'),
    method: methodSchema.optional().describe('Default: GET.'),
    headers: z.record(z.string(), stringSchema).optional().describe('Request headers, by name.'),
    body: stringSchema.optional().describe('The request body.'),
    redirects: z
      .int()
      .min(0)
      .max(20)
      .optional()
      .describe('How many redirects to follow. Default: 0.'),
    timeout: durationSchema
      .optional()
      .describe('Timeout of the whole request, like curl -m. Default: 5s.'),
    'connect-timeout': durationSchema
      .optional()
      .describe('Timeout of each connection attempt. Default: 127s.'),
  })
  .describe('Sends an HTTP request from any host to any address.')

/** Resolves a `curl` step. The request is sent from the operator host unless `from` is set. */
function resolveCurl(step: StepContext, input: z.output<typeof curl>): Action {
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
  // Look for shell operators only after the first space, because a URL may contain such characters.
  const operator = findShellOperator(/\s.*/s.exec(input.url)?.[0] ?? '')
  if (operator !== undefined) {
    context.errors.push(createIssue('SCENARIO_SHELL_OPERATOR', [...path, 'url'], { operator }))
  }
  replaceMemberVariable(input.url, (machine) => {
    validateMachineName(context, [...path, 'url'], machine)
    return machine
  })
  // The host of the URL may be a role such as `leader`. `isRoleOrAlias` records that use, so that
  // the role is selected before the step runs.
  if (parsed.kind === 'url') isRoleOrAlias(context, parsed.url.host)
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

export const CLIENT_STEPS = {
  curl: defineInstantStep({
    schema: curl,
    resolve: resolveCurl,
    serialize: (action: ActionOfKind<'request'>) => serializeCurl(action),
  }),
}
