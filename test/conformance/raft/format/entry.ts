import type { ConfOperation } from '../../../../src/etcd/raft/conf-change.ts'
import type { Entry, EntryKind } from '../../../../src/etcd/raft/log/entry.ts'
import { quoteBytes } from './bytes.ts'

const TYPES: Readonly<Record<EntryKind, string>> = {
  normal: 'EntryNormal',
  'conf-change': 'EntryConfChange',
  'conf-change-v2': 'EntryConfChangeV2',
}

const LETTERS: Readonly<Record<ConfOperation['kind'], string>> = {
  'add-node': 'v',
  'add-learner-node': 'l',
  'remove-node': 'r',
  'update-node': 'u',
}

/** Formats as `1/11 EntryNormal "payload"` or `1/4 EntryConfChangeV2 r1 v4`. */
export function describeEntry(entry: Entry): string {
  const text = describePayload(entry)
  return `${entry.term}/${entry.index} ${TYPES[entry.kind]}${text === '' ? '' : ` ${text}`}`
}

/** Formats one entry per line, with a trailing newline. */
export function describeEntries(entries: readonly Entry[]): string {
  return entries.map((entry) => `${describeEntry(entry)}\n`).join('')
}

function describePayload(entry: Entry): string {
  if (entry.kind === 'normal') return quoteBytes(entry.data)
  const operations = entry.change?.operations ?? []
  return operations.map(({ kind, node }) => `${LETTERS[kind]}${node}`).join(' ')
}
