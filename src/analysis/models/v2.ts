/** A key or, if `value` is undefined, a directory. */
interface Node {
  readonly value: string | undefined
  readonly createdIndex: number
  readonly modifiedIndex: number
  /** Set if the node expires. */
  readonly ttl: Ttl | undefined
}

/**
 * The earliest and latest time at which a node can expire, in microseconds. The range exists
 * because the TTL starts at an unknown time during the request that set it.
 */
export interface Ttl {
  readonly earliestAt: number
  readonly latestAt: number
}

/** The key tree of the v2 API. */
export interface V2Model {
  /**
   * The number of digits to which the names of in-order keys are padded. etcd 0.4 does not pad
   * them.
   */
  readonly inOrderDigits: number
  index: number
  /** The nodes, by absolute path. */
  readonly nodes: Map<string, Node>
}

const ROOT: Node = { value: undefined, createdIndex: 0, modifiedIndex: 0, ttl: undefined }

export function createV2Model(inOrderDigits: number): V2Model {
  return { inOrderDigits, index: 0, nodes: new Map([['/', ROOT]]) }
}

export const cloneV2Model = (model: V2Model): V2Model => ({ ...model, nodes: new Map(model.nodes) })

/** A request to `/v2/keys`. A condition of `''` or 0 is not checked. */
export interface V2Request {
  readonly method: 'GET' | 'PUT' | 'POST' | 'DELETE'
  /** The key as an absolute, normalized path, such as `/a/b`. */
  readonly key: string
  readonly value: string
  readonly ttl: Ttl | undefined
  readonly dir: boolean
  readonly recursive: boolean
  readonly refresh: boolean
  readonly prevValue: string
  readonly prevIndex: number
  readonly prevExist: boolean | undefined
}

/** A node in a response. `expires` replaces the expiration time, and `nodes` is sorted. */
export interface V2Node {
  readonly key: string
  readonly value?: string | undefined
  readonly dir: boolean
  readonly expires: boolean
  readonly nodes: readonly V2Node[]
  readonly modifiedIndex: number
  readonly createdIndex: number
}

export type V2Response =
  | {
      readonly action: string
      readonly node?: V2Node | undefined
      readonly prevNode?: V2Node | undefined
    }
  | { readonly errorCode: number }

const KEY_NOT_FOUND = { errorCode: 100 }
const COMPARE_FAILED = { errorCode: 101 }
const NOT_A_FILE = { errorCode: 102 }
const NOT_A_DIRECTORY = { errorCode: 104 }
const KEY_EXISTS = { errorCode: 105 }
const ROOT_IS_READ_ONLY = { errorCode: 107 }
const DIRECTORY_NOT_EMPTY = { errorCode: 108 }

const asPrefix = (key: string): string => (key === '/' ? key : `${key}/`)

/** Returns the directories above a key, except the root. */
export const ancestorsOf = (key: string): readonly string[] =>
  [...key.matchAll(/(?<!^)\//g)].map(({ index }) => key.slice(0, index))

const descendantsOf = ({ nodes }: V2Model, key: string): string[] =>
  [...nodes.keys()].filter((other) => other !== key && other.startsWith(asPrefix(key)))

function show(key: string, node: Node, nodes: readonly V2Node[] = []): V2Node {
  const { value, modifiedIndex, createdIndex, ttl } = node
  const dir = value === undefined
  return { key, value, dir, expires: ttl !== undefined, nodes, modifiedIndex, createdIndex }
}

export function executeV2(model: V2Model, request: V2Request): V2Response {
  const { method, prevExist, prevValue, prevIndex } = request
  const name = String(model.index + 1).padStart(model.inOrderDigits, '0')
  const key = method === 'POST' ? asPrefix(request.key) + name : request.key
  const isConditional = prevValue !== '' || prevIndex !== 0
  if (key === '/' && method !== 'GET') {
    return method === 'DELETE' && isConditional ? NOT_A_FILE : ROOT_IS_READ_ONLY
  }
  const isFile = (path: string) => model.nodes.get(path)?.value !== undefined
  if (ancestorsOf(key).some(isFile)) return NOT_A_DIRECTORY
  const node = model.nodes.get(key)
  if (method === 'POST' || (method === 'PUT' && prevExist === false)) {
    return node === undefined ? create(model, key, request, 'create') : KEY_EXISTS
  }
  if (method === 'PUT' && prevExist === undefined && !isConditional) {
    if (node === undefined)
      return request.refresh ? KEY_NOT_FOUND : create(model, key, request, 'set')
    if (node.value === undefined) return NOT_A_FILE
    const value = request.refresh ? node.value : request.value
    return { ...create(model, key, { ...request, value }, 'set'), prevNode: show(key, node) }
  }
  if (node === undefined) return KEY_NOT_FOUND
  if (method === 'GET') return { action: 'get', node: list(model, key, node, request.recursive) }
  if (isConditional) {
    if (node.value === undefined) return NOT_A_FILE
    const isValueOk = prevValue === '' || prevValue === node.value
    if (!isValueOk || (prevIndex !== 0 && prevIndex !== node.modifiedIndex)) return COMPARE_FAILED
  }
  if (method === 'PUT')
    return update(model, node, request, isConditional ? 'compareAndSwap' : 'update')
  if (node.value === undefined && !request.recursive) {
    if (!request.dir) return NOT_A_FILE
    if (descendantsOf(model, key).length > 0) return DIRECTORY_NOT_EMPTY
  }
  return remove(model, key, node, isConditional ? 'compareAndDelete' : 'delete')
}

/**
 * Returns a node with its children. Hidden nodes, whose names begin with an underscore, are
 * omitted.
 */
function list(model: V2Model, key: string, node: Node, isRecursive: boolean): V2Node {
  if (node.value !== undefined) return show(key, node)
  const { length } = asPrefix(key)
  const children = descendantsOf(model, key)
    .filter((path) => !path.includes('/', length) && path[length] !== '_')
    .sort()
    .map((path) => {
      const child = model.nodes.get(path) ?? ROOT
      return isRecursive ? list(model, path, child, true) : show(path, child)
    })
  return show(key, node, children)
}

/** Creates or replaces a node, and any missing directories above it. */
function create(model: V2Model, key: string, { dir, value, ttl }: V2Request, action: string) {
  model.index += 1
  const indexes = { createdIndex: model.index, modifiedIndex: model.index }
  for (const path of ancestorsOf(key)) {
    if (!model.nodes.has(path)) model.nodes.set(path, { ...ROOT, ...indexes })
  }
  const node = { value: dir ? undefined : value, ttl, ...indexes }
  model.nodes.set(key, node)
  return { action, node: show(key, node) }
}

function update(model: V2Model, before: Node, request: V2Request, action: string): V2Response {
  const { key, ttl, refresh } = request
  const isDirectory = before.value === undefined
  if (isDirectory && request.value !== '') return NOT_A_FILE
  model.index += 1
  const value = isDirectory || refresh ? before.value : request.value
  const after = { ...before, value, ttl, modifiedIndex: model.index }
  // Undocumented: a directory keeps its modified index, although the response has the new one.
  model.nodes.set(key, isDirectory ? { ...before, ttl } : after)
  return { action, node: show(key, after), prevNode: show(key, before) }
}

function remove(model: V2Model, key: string, node: Node, action: string): V2Response {
  model.index += 1
  const below = node.value === undefined ? descendantsOf(model, key) : []
  for (const path of [key, ...below]) model.nodes.delete(path)
  const prevNode = show(key, node)
  const removed = { ...prevNode, value: undefined, expires: false, modifiedIndex: model.index }
  return { action, node: removed, prevNode }
}

/**
 * Removes a node that has a TTL, and returns the TTL. Does nothing if the node is missing or has no
 * TTL.
 */
export function expireKey(model: V2Model, key: string): Ttl | undefined {
  const node = model.nodes.get(key)
  if (node?.ttl !== undefined) remove(model, key, node, 'expire')
  return node?.ttl
}
