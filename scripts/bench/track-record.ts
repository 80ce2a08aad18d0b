// Reads the first table of docs/track-record.md, so that the benchmark and the tests repeat exactly
// the searches that the page reports.

import { readFileSync } from 'node:fs'
import { KNOWN_BUGS, type KnownBugName } from '../../src/analysis/invariants/known-bugs.ts'
import { assertDefined } from '../../src/base/assert.ts'
import type { FuzzOptions } from '../../src/harness/scenario/fuzz-options.ts'
import { parseFuzzName } from '../../src/search/clusters/names.ts'
import { findBugs } from '../../src/world/bugs/registry.ts'
import type { SoughtBug } from './bug-detection.ts'

/** The page, relative to the root of the checkout. */
export const TRACK_RECORD_PAGE = 'docs/track-record.md'

/** An upstream bug that the fuzzer finds. */
export interface TrackedBug {
  /** The name of the injected or known bug, and of its scenario. */
  readonly name: string
  readonly bug: SoughtBug
  /** The invariant that usually reports the bug first. */
  readonly invariant: string
  readonly fuzz: FuzzOptions
}

/** Matches the cells "Scenario", "Invariant" and "Runs" of a row. */
const ROW = /\| `(bugs|upstream)\/([^`]+)`[^|]*\| `([^`]+)` \| `([^`]+)` \|/g

const isKnownBug = (name: string): name is KnownBugName => name in KNOWN_BUGS

/** @throws If a row names a bug or a kind of fuzz run that does not exist. */
export function readTrackRecord(): readonly TrackedBug[] {
  const rows = [...readFileSync(TRACK_RECORD_PAGE, 'utf8').matchAll(ROW)]
  return rows.map(([, folder, name = '', invariant = '', runs = '']) => {
    const bug = folder === 'upstream' && isKnownBug(name) ? name : findBugs([name])[0]
    return {
      name,
      bug: assertDefined(bug, `${name} is a bug`),
      invariant,
      fuzz: assertDefined(parseFuzzName(runs), `${runs} names fuzz runs`),
    }
  })
}
