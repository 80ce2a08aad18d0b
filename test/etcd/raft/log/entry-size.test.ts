import { expect, test } from 'vitest'
import type { ConfChange } from '../../../../src/etcd/raft/conf-change.ts'
import type { Entry } from '../../../../src/etcd/raft/log/entry.ts'
import { encodedSize, limitSize, payloadSize } from '../../../../src/etcd/raft/log/entry-size.ts'
import { entriesOf } from '../single-node.ts'

const CHANGE: ConfChange = {
  transition: 'auto',
  operations: [{ kind: 'add-node', node: 1 }],
  context: '',
}

function entryOf(fields: Partial<Entry>): Entry {
  return { kind: 'normal', term: 1, index: 1, data: '', change: undefined, ...fields }
}

// Source: etcd-io/raft, raftpb/raft.proto. Each field has a one-byte tag, the type takes one byte,
// and numbers are varints.
test.each<[string, number, Partial<Entry>]>([
  ['no data', 6, {}],
  ['five bytes', 13, { data: 'abcde' }],
  ['128 bytes, which need a two-byte length', 137, { data: 'x'.repeat(128) }],
  ['the largest one-byte index', 6, { index: 127 }],
  ['the smallest two-byte index', 7, { index: 128 }],
  ['a term and an index of 2^53-1', 20, { term: 2 ** 53 - 1, index: 2 ** 53 - 1 }],
])('an entry with %s is encoded in %i bytes', (_, size, fields) => {
  expect(encodedSize(entryOf(fields))).toBe(size)
})

test.each<[string, number, Partial<Entry>]>([
  ['of one node', 6, { kind: 'conf-change', change: CHANGE }],
  [
    'of one node, with a context',
    10,
    { kind: 'conf-change', change: { ...CHANGE, context: 'ab' } },
  ],
  ['of one node, as a ConfChangeV2', 8, { kind: 'conf-change-v2', change: CHANGE }],
  [
    'that leaves a joint configuration automatically',
    0,
    { kind: 'conf-change-v2', change: { ...CHANGE, operations: [] } },
  ],
])('a configuration change %s has a payload of %i bytes', (_, size, fields) => {
  expect(payloadSize(entryOf(fields))).toBe(size)
})

test.each([
  [0, 1],
  [9, 1],
  [17, 1],
  [18, 2],
  [26, 2],
  [27, 3],
  [Number.POSITIVE_INFINITY, 3],
])('limitSize with %d bytes keeps %i of three 9-byte entries', (limit, count) => {
  const entries = entriesOf(1, [1, 1, 1])

  expect(limitSize(entries, limit)).toEqual(entries.slice(0, count))
})
