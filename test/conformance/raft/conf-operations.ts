import type { ConfOperation } from '../../../src/etcd/raft/conf-change.ts'
import { CommandError } from './rejected.ts'

const KINDS: ReadonlyMap<string, ConfOperation['kind']> = new Map([
  ['v', 'add-node'],
  ['l', 'add-learner-node'],
  ['r', 'remove-node'],
  ['u', 'update-node'],
])

/**
 * Parses space-separated conf change operations such as `v1 l2 r3 u4`.
 *
 * @throws {CommandError} for an invalid token.
 *
 * Source: etcd-io/raft, raftpb/confchange.go, ConfChangesFromString.
 */
export function parseOperations(text: string): readonly ConfOperation[] {
  return text === '' ? [] : text.split(' ').map(parseOperation)
}

function parseOperation(token: string): ConfOperation {
  if (token.length < 2) throw new CommandError(`unknown token ${token}`)
  const kind = KINDS.get(token.charAt(0))
  if (kind === undefined) throw new CommandError(`unknown input: ${token}`)
  return { kind, node: parseId(token.slice(1)) }
}

/** Parses a node ID. Invalid input fails with the message of Go's `strconv.ParseUint`. */
function parseId(text: string): number {
  const id = /^\d+$/.test(text) ? Number(text) : Number.NaN
  if (Number.isSafeInteger(id)) return id
  const reason = Number.isNaN(id) ? 'invalid syntax' : 'value out of range'
  throw new CommandError(`strconv.ParseUint: parsing ${JSON.stringify(text)}: ${reason}`)
}
