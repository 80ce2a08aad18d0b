import {
  isJsonObject,
  type JsonObject,
  numberField,
  parseJsonObject,
  stringField,
} from '../../base/json.ts'
import type { KeysRoute } from '../../etcd/api/route.ts'
import type { KeyResult } from '../../etcd/client/key-request.ts'

const KEY_NOT_FOUND = 100

/**
 * Decodes a response of the v2 keys API. Returns null for any other text, and for an error other
 * than "Key not found".
 */
export function parseV2Result(route: KeysRoute | undefined, body: string): KeyResult | null {
  if (route === undefined) return null
  const response = parseJsonObject(body)
  if (numberField(response, 'errorCode') === KEY_NOT_FOUND) {
    const missing = { key: stringField(response, 'cause'), value: null, index: 0 }
    const isRead = route.operation === 'read' || route.operation === 'quorum-read'
    return isRead ? { ...missing, values: {} } : missing
  }
  const node = response?.node
  if (!isJsonObject(node)) return null
  const action = stringField(response, 'action')
  const isGone = /delete|expire/i.test(action)
  return {
    key: stringField(node, 'key') || '/',
    value: isGone || node.dir === true ? null : stringField(node, 'value'),
    index: numberField(node, 'modifiedIndex'),
    ...(action === 'get' ? { values: Object.fromEntries(listValues(node)) } : {}),
  }
}

function listValues(node: JsonObject): readonly (readonly [key: string, value: string])[] {
  if (node.dir !== true) return [[stringField(node, 'key'), stringField(node, 'value')]]
  return Array.isArray(node.nodes) ? node.nodes.filter(isJsonObject).flatMap(listValues) : []
}
