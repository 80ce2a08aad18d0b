import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { requireInput } from '../support/required-input.ts'
import { type ConformanceKind, conformanceFiles } from './kind.ts'
import { raftConfChange } from './raft/confchange/kind.ts'
import { raftInteraction } from './raft/interaction/kind.ts'
import { raftQuorum } from './raft/quorum/kind.ts'

/**
 * A checkout of etcd-io/raft, or copies of its test data with one subfolder per driver. The files are
 * not vendored: docs/CONTRIBUTING.md says how to obtain them.
 */
const FOLDER = process.env.RAFT_FIXTURES

const KINDS: readonly (readonly [name: string, kind: ConformanceKind, upstreamFolder: string])[] = [
  ['raft-interaction', raftInteraction, 'testdata'],
  ['raft-quorum', raftQuorum, 'quorum/testdata'],
  ['raft-confchange', raftConfChange, 'confchange/testdata'],
]

describe.each(KINDS)('%s: output matches etcd-io/raft', (name, kind, upstreamFolder) => {
  const files =
    FOLDER === undefined
      ? []
      : [name, upstreamFolder].flatMap((folder) => conformanceFiles(kind, join(FOLDER, folder)))

  const hint = 'Set RAFT_FIXTURES as docs/CONTRIBUTING.md describes.'
  if (!requireInput({ name: 'raft-fixtures', isPresent: files.length > 0, hint })) return

  test.each(files.map((file) => [basename(file, kind.extension), file]))('%s', (title, file) => {
    expect(kind.play(readFileSync(file, 'utf8'), title)).toBeUndefined()
  })
})
