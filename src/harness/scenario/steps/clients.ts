import * as z from 'zod'
import { parseUrl } from '../../../base/go/url.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import {
  type CallLimits,
  type ClientRequest,
  curlRequest,
  deleteRequest,
  getRequest,
  type KeyPlace,
  putRequest,
  watchRequest,
} from '../../../etcd/client/v2-requests.ts'
import { bytesFromText, textFromBytes } from '../../../sim/network/http.ts'
import type { Action } from '../../../world/runtime/action.ts'
import { problem } from '../issues.ts'
import { checkHost, durationAt } from '../resolve/context.ts'
import { duration, machineName, method, text, writeMethod } from '../schema-primitives.ts'
import { act, type Of, type Step, short } from './define-step.ts'
import { asked, askedMember, timeoutOf } from './request-target.ts'

const place = {
  key: text.describe('Begins with a slash.'),
  ...asked,
  redirects: z.int().min(0).max(20).optional(),
}

const conditions = {
  'prev-value': text.optional(),
  'prev-index': z.int().min(0).optional(),
}

/** Where a key is and how the call is made: what all requests to a member share. */
type MemberCall = KeyPlace & CallLimits

/** A request to the key space of one machine, made on a machine (`via`). */
function askMember(
  step: Step,
  said: z.output<z.ZodObject<typeof place>>,
  build: (call: MemberCall) => ClientRequest,
): Action {
  const { into, path, name } = step
  const { via, endpoint } = askedMember(step, said)
  const { key, redirects } = said
  if (!key.startsWith('/')) {
    into.problems.push(problem('SCENARIO_BAD_KEY', [...path, 'key'], { key }))
  }
  const timeoutUs = timeoutOf(step, said.timeout)
  return { kind: 'request', id: name, via, ...build({ endpoint, key, redirects, timeoutUs }) }
}

const curl = z.strictObject({
  url: text,
  via: machineName.optional(),
  method: method.optional(),
  headers: z.record(z.string(), text).optional(),
  body: text.optional(),
  redirects: z.int().min(0).max(20).optional(),
  timeout: duration.optional().describe('Limit of the whole call, as -m; 5s when left out.'),
  'connect-timeout': duration.optional().describe('Limit of each dial; 127s when left out.'),
})

/** The request of a `curl` step, made outside of all machines unless `via` says where. */
export function readCurl(step: Step, said: z.output<typeof curl>): Action {
  const { into, path, name } = step
  const via = said.via ?? 'operator'
  if (said.via !== undefined) checkHost(into, [...path, 'via'], via)
  const parsed = parseUrl(said.url)
  const why = parsed.kind === 'failed' ? parsed.failure.reason : whatIsMissing(parsed.url)
  if (why !== null) {
    into.problems.push(problem('SCENARIO_BAD_URL', [...path, 'url'], { text: said.url, why }))
  }
  const dialLimit = said['connect-timeout']
  const request = curlRequest({
    url: said.url,
    method: said.method,
    headers: Object.entries(said.headers ?? {}),
    body: bytesFromText(said.body ?? ''),
    redirects: said.redirects ?? 0,
    timeoutUs: timeoutOf(step, said.timeout),
    connectTimeoutUs:
      dialLimit === undefined
        ? undefined
        : durationAt(into, [...path, 'connect-timeout'], dialLimit),
  })
  return { kind: 'request', id: name, via, ...request }
}

const whatIsMissing = (url: { readonly scheme: string; readonly host: string }): string | null =>
  /^https?$/.test(url.scheme) && url.host !== '' ? null : 'scheme or host is missing'

function writeCurl(does: Of<'request'>): z.input<typeof curl> {
  const { via, url, headers, body, redirects, timeoutUs, connectTimeoutUs } = does
  return {
    url,
    via,
    method: writeMethod(does.method),
    ...(headers.length === 0 ? {} : { headers: Object.fromEntries(headers) }),
    ...(body === '' ? {} : { body: textFromBytes(body) }),
    redirects,
    timeout: formatDuration(timeoutUs),
    ...(connectTimeoutUs === undefined
      ? {}
      : { 'connect-timeout': formatDuration(connectTimeoutUs) }),
  }
}

/** What clients ask for. All of it is written as a `curl` step. */
export const CLIENT_WORDS = {
  put: short({
    schema: z.strictObject({
      ...place,
      ...conditions,
      value: text.optional(),
      ttl: z.int().optional().describe('Seconds.'),
      dir: z.boolean().optional(),
      'prev-exist': z.boolean().optional(),
    }),
    read(step, said) {
      const { value, ttl, dir } = said
      const prevValue = said['prev-value']
      const prevIndex = said['prev-index']
      const prevExist = said['prev-exist']
      return askMember(step, said, (call) =>
        putRequest({ ...call, value, ttl, dir, prevValue, prevIndex, prevExist }),
      )
    },
  }),
  get: short({
    schema: z.strictObject({
      ...place,
      recursive: z.boolean().optional(),
      sorted: z.boolean().optional(),
      consistent: z.boolean().optional(),
      quorum: z.boolean().optional(),
    }),
    read(step, said) {
      const { recursive, sorted, consistent, quorum } = said
      return askMember(step, said, (call) =>
        getRequest({ ...call, recursive, sorted, consistent, quorum }),
      )
    },
  }),
  delete: short({
    schema: z.strictObject({
      ...place,
      ...conditions,
      recursive: z.boolean().optional(),
      dir: z.boolean().optional(),
    }),
    read(step, said) {
      const { recursive, dir } = said
      const prevValue = said['prev-value']
      const prevIndex = said['prev-index']
      return askMember(step, said, (call) =>
        deleteRequest({ ...call, recursive, dir, prevValue, prevIndex }),
      )
    },
  }),
  watch: short({
    schema: z.strictObject({
      ...place,
      recursive: z.boolean().optional(),
      after: z.int().min(0).optional().describe('The first index that counts (waitIndex).'),
    }),
    read: (step, said) =>
      askMember(step, said, (call) =>
        watchRequest({ ...call, recursive: said.recursive, waitIndex: said.after }),
      ),
  }),
  curl: act({
    schema: curl,
    read: readCurl,
    write: (does: Of<'request'>) => writeCurl(does),
  }),
}
