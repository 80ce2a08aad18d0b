// Calls of the v2 keys API. Every value is unique, so that a response identifies its writer.

import { isJsonObject, parseJsonObject } from '../../base/json.ts'
import {
  type CallContext,
  type CallGenerator,
  type CallOptions,
  drawKey,
  type KeysCall,
  oneOf,
} from './call.ts'
import { streamOptions } from './kv.ts'

export const keysCall = (
  method: KeysCall['method'],
  path: string,
  body = '',
  options: CallOptions = {},
): KeysCall => ({
  api: 'v2',
  method,
  path,
  body,
  ...options,
})

const newValue = ({ serial }: CallContext): string => `value=v${serial}`

/**
 * Returns the path and query of a conditional write. The condition holds if the key has not changed
 * since a client last saw it.
 */
function drawCondition(context: CallContext): string {
  const key = `/${drawKey(context)}`
  const { value = 'none', index = 1 } = context.known.v2Keys[key] ?? {}
  const conditions = [
    `prevValue=${value}`,
    `prevIndex=${index}`,
    `prevValue=${value}&prevIndex=${index}`,
  ]
  return `${key}?${context.random.pick(conditions)}`
}

export const readTree = (options?: CallOptions) =>
  keysCall('GET', '/k?quorum=true&recursive=true&sorted=true', '', options)

const set: CallGenerator = (context) => {
  const next = context.random.chance(25) ? [readTree({ isImmediate: true })] : []
  return keysCall('PUT', `/${drawKey(context)}`, newValue(context), { next })
}

/**
 * Paths for testing the key tree. At different times, each may be a key, a directory or missing.
 * One of them is hidden.
 */
const TREE_PATHS = ['/k/d', '/k/d/x', '/k/d/x/y', '/k/d/_hidden', '/k/d/z']

const useTree: CallGenerator = (context) => {
  const { random } = context
  const path = random.pick(TREE_PATHS)
  return random.pick([
    keysCall('PUT', path, newValue(context)),
    keysCall('PUT', `${path}?prevExist=${random.chance(50)}`, newValue(context)),
    keysCall('PUT', `${path}?prevIndex=${context.known.v2Index}`, newValue(context)),
    keysCall('PUT', path, 'dir=true'),
    keysCall('GET', `${path}?recursive=${random.chance(50)}`),
    keysCall('DELETE', path + random.pick(['', '?dir=true', '?recursive=true', '?prevValue=none'])),
  ])
}

export const V2_CALLS = oneOf(
  [8, useTree],
  [10, set],
  [4, (context) => keysCall('PUT', drawCondition(context), newValue(context))],
  [
    2,
    (context) =>
      keysCall(
        'PUT',
        `/${drawKey(context)}?prevExist=${context.random.chance(50)}`,
        newValue(context),
      ),
  ],
  [8, (context) => keysCall('GET', `/${drawKey(context)}?quorum=${context.random.chance(75)}`)],
  [2, () => readTree()],
  [
    2,
    (context) =>
      keysCall(
        'DELETE',
        context.random.chance(50) ? drawCondition(context) : `/${drawKey(context)}`,
      ),
  ],
  [2, (context) => keysCall('POST', '/k/queue', newValue(context))],
  [
    1,
    ({ random }) =>
      keysCall(
        'DELETE',
        random.pick(['/k/queue?recursive=true', '/k/queue?dir=true', '/k?recursive=true']),
      ),
  ],
)

const withTtl = (context: CallContext): string =>
  `${newValue(context)}&ttl=${context.random.between(1, 2)}`

export const V2_TTL_CALLS = oneOf(
  [2, (context) => keysCall('PUT', `/${drawKey(context)}`, withTtl(context))],
  [1, (context) => keysCall('PUT', drawCondition(context), withTtl(context))],
  // etcd 0.4 has no `refresh`, and sets an empty value instead.
  [1, (context) => keysCall('PUT', `/${drawKey(context)}?prevExist=true`, 'refresh=true&ttl=2')],
  [1, () => keysCall('GET', '/k/session?quorum=true')],
  [1, ({ random }) => keysCall('PUT', `/k/d?prevExist=${random.chance(50)}`, 'dir=true&ttl=1')],
  // Nothing else overwrites this key, so it lives until it expires.
  [2, (context) => keysCall('PUT', '/k/session?prevExist=false', withTtl(context))],
)

export const V2_WATCH_CALLS: CallGenerator = (context) => {
  const { random, known } = context
  const target = random.chance(50)
    ? `${random.chance(70) ? `/${drawKey(context)}` : random.pick(TREE_PATHS)}?wait=true`
    : '/k?wait=true&recursive=true'
  const index = random.pick([
    0,
    known.v2WatchIndex,
    Math.max(1, known.v2Index - random.between(0, 8)),
  ])
  const query = `${index === 0 ? '' : `&waitIndex=${index}`}${random.chance(30) ? '&stream=true' : ''}`
  return keysCall('GET', `${target}${query}`, '', streamOptions(context))
}

/** Updates the clients' `Knowledge` with the node in a v2 response. */
export function learnFromKeysResponse({ known }: CallContext, call: KeysCall, body: string): void {
  const node = parseJsonObject(body)?.node
  if (!isJsonObject(node)) return
  const { key, value, modifiedIndex: index } = node
  if (typeof index !== 'number') return
  known.v2Index = Math.max(known.v2Index, index)
  if (call.path.includes('wait=true')) known.v2WatchIndex = index + 1
  if (typeof key === 'string' && typeof value === 'string' && !key.includes('queue')) {
    known.v2Keys = { ...known.v2Keys, [key]: { value, index } }
  }
}
