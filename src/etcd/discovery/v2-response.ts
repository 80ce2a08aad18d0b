import { type Fields, isFields } from '../../base/json.ts'

/** A node of the registry. */
export interface RegistryNode {
  readonly key: string
  readonly value: string
  readonly createdIndex: number
  readonly modifiedIndex: number
  readonly nodes: readonly RegistryNode[]
}

/** What an answer came to. */
export type RegistryAnswer =
  /** `index`: the registry's when it answered; 0 when it did not say. */
  | { readonly kind: 'node'; readonly node: RegistryNode; readonly index: number }
  /** The server is in trouble, in the client's words. */
  | { readonly kind: 'trouble'; readonly detail: string }
  /** An error of the registry; code 0 when the answer cannot be used for another reason. */
  | { readonly kind: 'error'; readonly code: number; readonly text: string }
  /** No registry answers here. */
  | { readonly kind: 'not-json' }
  | { readonly kind: 'empty' }
  /** JSON, but no node in it. */
  | { readonly kind: 'no-node' }

/** Texts of statuses that tell of the server. Source: Go, net/http/status.go. */
const STATUS_TEXTS: ReadonlyMap<number, string> = new Map([
  [501, 'Not Implemented'],
  [502, 'Bad Gateway'],
  [504, 'Gateway Timeout'],
  [505, 'HTTP Version Not Supported'],
  [506, 'Variant Also Negotiates'],
  [507, 'Insufficient Storage'],
  [508, 'Loop Detected'],
  [510, 'Not Extended'],
  [511, 'Network Authentication Required'],
])

/**
 * Reads a whole answer of the registry.
 *
 * @param endpoint `scheme://host:port`, for the texts.
 * @param index `X-Etcd-Index` as written; empty without one.
 *
 * Source: etcd v3.4.23, client/client.go, httpClusterClient.Do; client/keys.go,
 * unmarshalHTTPResponse.
 */
export function readAnswer(answer: {
  readonly endpoint: string
  readonly status: number
  readonly index: string
  readonly body: string
}): RegistryAnswer {
  const { endpoint, status, index, body } = answer
  if (status >= 500) return { kind: 'trouble', detail: troubleText(endpoint, status) }
  if (status !== 200 && status !== 201) return readError(body)
  if (body === '') return { kind: 'empty' }
  const fields = parseStruct(body)
  const node = fields === undefined ? undefined : readNode(fields.node)
  if (node === undefined) return { kind: 'not-json' }
  if (!/^\d*$/.test(index)) {
    const text = `strconv.ParseUint: parsing ${JSON.stringify(index)}: invalid syntax`
    return { kind: 'error', code: 0, text }
  }
  return node === null ? { kind: 'no-node' } : { kind: 'node', node, index: Number(index) }
}

function troubleText(endpoint: string, status: number): string {
  const member = `client: etcd member ${endpoint}`
  if (status === 500 || status === 503) return `${member} has no leader`
  return `${member} returns server error [${STATUS_TEXTS.get(status) ?? ''}]`
}

/** Missing members and null are zero; one of another type makes the text unreadable. */
function readError(body: string): RegistryAnswer {
  const fields = parseStruct(body)
  if (fields === undefined) return { kind: 'not-json' }
  const code = numberOf(fields.errorCode)
  const message = textOf(fields.message)
  const cause = textOf(fields.cause)
  const index = numberOf(fields.index)
  const isRead =
    code !== undefined && message !== undefined && cause !== undefined && index !== undefined
  if (!isRead) return { kind: 'not-json' }
  return { kind: 'error', code, text: `${code}: ${message} (${cause}) [${index}]` }
}

/** A JSON object, or null, which is one without members; undefined for everything else. */
function parseStruct(text: string): Fields | undefined {
  try {
    const value: unknown = JSON.parse(text)
    if (value === null) return {}
    return isFields(value) && !Array.isArray(value) ? value : undefined
  } catch {
    return undefined
  }
}

/** Null when there is none; undefined when it is something else than a node. */
function readNode(value: unknown): RegistryNode | null | undefined {
  if (value === undefined || value === null) return null
  if (!isFields(value) || Array.isArray(value)) return undefined
  const key = textOf(value.key)
  const text = textOf(value.value)
  const createdIndex = numberOf(value.createdIndex)
  const modifiedIndex = numberOf(value.modifiedIndex)
  const nodes = readNodes(value.nodes)
  if (key === undefined || text === undefined || nodes === undefined) return undefined
  if (createdIndex === undefined || modifiedIndex === undefined) return undefined
  return { key, value: text, createdIndex, modifiedIndex, nodes }
}

function readNodes(value: unknown): readonly RegistryNode[] | undefined {
  if (value === undefined || value === null) return []
  if (!Array.isArray(value)) return undefined
  const nodes: RegistryNode[] = []
  for (const child of value) {
    const node = readNode(child)
    if (node === undefined || node === null) return undefined
    nodes.push(node)
  }
  return nodes
}

function textOf(value: unknown): string | undefined {
  return value === undefined || value === null ? '' : typeof value === 'string' ? value : undefined
}

function numberOf(value: unknown): number | undefined {
  return value === undefined || value === null ? 0 : typeof value === 'number' ? value : undefined
}
