import { readFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { requireInput } from '../support/required-input.ts'
import { type ConformanceKind, conformanceFiles } from './kind.ts'
import { raftConfChange } from './raft/confchange/kind.ts'
import { raftInteraction } from './raft/interaction/kind.ts'
import { raftQuorum } from './raft/quorum/kind.ts'

/**
 * Location of etcd-io/raft's test data, with one subfolder per driver. The files are not vendored:
 * set `RAFT_FIXTURES` if they are not next to this repository.
 */
const FOLDER = process.env.RAFT_FIXTURES ?? resolve(import.meta.dirname, '../../../shared/fixtures')

const KINDS: readonly (readonly [string, ConformanceKind])[] = [
  ['raft-interaction', raftInteraction],
  ['raft-quorum', raftQuorum],
  ['raft-confchange', raftConfChange],
]

describe.each(KINDS)('%s: output matches etcd-io/raft', (name, kind) => {
  const folder = join(FOLDER, name)
  const files = conformanceFiles(kind, folder)

  const hint = `Put etcd-io/raft's test data into ${folder}, or set RAFT_FIXTURES.`
  if (!requireInput({ name: 'raft-fixtures', isPresent: files.length > 0, hint })) return

  test.each(files.map((file) => [basename(file, kind.extension), file]))('%s', (title, file) => {
    expect(kind.play(readFileSync(file, 'utf8'), title)).toBeUndefined()
  })
})
