import type { StoreProfile } from '../../../src/etcd/v2store/version-profile.ts'
import { type Command, START_US } from './command.ts'

/** A node of the model; `value` is null for a directory. */
export interface ModelNode {
  readonly value: string | null
  readonly createdIndex: number
  readonly modifiedIndex: number
  readonly expirationUs: number | null
}

/** A reference model of the v2 store: a flat map of paths, slow but simple. */
export interface Model {
  readonly etcdVersion: StoreProfile
  index: number
  readonly nodes: Map<string, ModelNode>
}

/** The changed keys in order, or an error code. */
export type ModelOutcome = { readonly keys: readonly string[] } | { readonly code: number }

export function applyToModel(model: Model, cmd: Command): ModelOutcome {
  const key = keyOf(model, cmd)
  if (cmd.kind === 'expire') return expire(model, START_US + cmd.at * 1_000_000)
  const errorCode = findErrorCode(model, cmd, key)
  if (errorCode !== null) return { code: errorCode }
  model.index += 1
  switch (cmd.kind) {
    case 'remove':
    case 'swap-delete':
      removeSubtree(model, key)
      break
    case 'set':
    case 'create':
      put(model, cmd, key)
      break
    default:
      change(model, cmd, key)
  }
  return { keys: [key] }
}

function keyOf(model: Model, cmd: Command): string {
  if (cmd.kind !== 'create' || !cmd.isInOrder) return cmd.path
  const name = String(model.index + 1).padStart(model.etcdVersion === '0.4' ? 1 : 20, '0')
  return `${cmd.path === '/' ? '' : cmd.path}/${name}`
}

function findErrorCode(model: Model, cmd: Command, key: string): number | null {
  const node = model.nodes.get(key)
  const isDirectory = key === '/' || node?.value === null
  if (key === '/' && cmd.kind !== 'swap-delete') return 107
  const above = ancestorsOf(key).find((path) => typeof model.nodes.get(path)?.value === 'string')
  if (above !== undefined) return 104
  if (cmd.kind === 'set') return isDirectory ? 102 : null
  if (cmd.kind === 'create') return node === undefined ? null : 105
  if (node === undefined && key !== '/') return 100
  if (cmd.kind === 'remove') {
    if (!isDirectory || cmd.isRecursive) return null
    if (!cmd.isDirectory) return 102
    return [...model.nodes.keys()].some((path) => path.startsWith(`${key}/`)) ? 108 : null
  }
  if (cmd.kind === 'update') return isDirectory && cmd.value !== '' ? 102 : null
  if (isDirectory) return 102
  return node?.value === cmd.prevValue ? null : 101
}

function put(model: Model, cmd: Command, key: string): void {
  const indexes = { createdIndex: model.index, modifiedIndex: model.index }
  for (const path of ancestorsOf(key)) {
    if (!model.nodes.has(path)) {
      model.nodes.set(path, { value: null, expirationUs: null, ...indexes })
    }
  }
  const value = cmd.isDirectory ? null : cmd.value
  model.nodes.set(key, { value, expirationUs: expirationOf(cmd), ...indexes })
}

function change(model: Model, cmd: Command, key: string): void {
  const node = model.nodes.get(key)
  if (node === undefined) return
  const expirationUs = expirationOf(cmd)
  const update = { value: cmd.value, modifiedIndex: model.index }
  model.nodes.set(key, { ...node, expirationUs, ...(node.value === null ? {} : update) })
}

function expire(model: Model, cutoffUs: number): ModelOutcome {
  const keys: string[] = []
  for (;;) {
    const due = [...model.nodes]
      .filter(([, node]) => (node.expirationUs ?? Infinity) <= cutoffUs)
      .sort(([a, x], [b, y]) => compareDue(model.etcdVersion, { a, x, b, y }))[0]
    if (due === undefined) return { keys }
    model.index += 1
    removeSubtree(model, due[0])
    keys.push(due[0])
  }
}

interface Pair {
  readonly a: string
  readonly x: ModelNode
  readonly b: string
  readonly y: ModelNode
}

function compareDue(etcdVersion: StoreProfile, { a, x, b, y }: Pair): number {
  const sooner = (x.expirationUs ?? 0) - (y.expirationUs ?? 0)
  const older = etcdVersion === '3.4' ? x.modifiedIndex - y.modifiedIndex : 0
  return sooner || older || (a < b ? -1 : 1)
}

function removeSubtree(model: Model, key: string): void {
  for (const path of [...model.nodes.keys()]) {
    if (path === key || path.startsWith(`${key}/`)) model.nodes.delete(path)
  }
}

function expirationOf(cmd: Command): number | null {
  return cmd.ttl === null ? null : START_US + cmd.ttl * 1_000_000
}

function ancestorsOf(key: string): string[] {
  const components = key.split('/').slice(1, -1)
  return components.map((_, position) => `/${components.slice(0, position + 1).join('/')}`)
}
