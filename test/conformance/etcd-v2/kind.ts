// Conformance driver for recordings of real etcd 3.4.23 clusters that use v2 discovery and the v2
// API (test/fixtures/etcd-v2). It also checks the member and cluster ID vectors (ids.ts).
//
// recording.ts has the file format. topology.ts and steps.ts convert a recording to machines and
// scheduled steps, and replay.ts runs them, with a fault-injecting proxy (endpoint.ts) in front of
// the discovery registry. instrumented-member.ts pins each member's random draws and message timing
// to the recording, and fitting.ts searches for the timing that was not recorded. differences.ts
// then runs the compare-*.ts checks, with the tolerances in rules.ts.
//
// In this folder, `real` is the recorded run, `sim` is the simulated one, and a boot is one start
// of etcd on a machine, numbered from 1. E1 to E15 are the rules in docs/internals/conformance.md.

import type { SyncConformanceKind } from '../kind.ts'
import { findDifferences } from './differences.ts'
import { replayBestFit } from './fitting.ts'
import { compareIds, type IdVectors } from './ids.ts'
import type { Recording } from './recording.ts'

export const etcdV2: SyncConformanceKind = {
  extension: '.json',
  play(text) {
    const [first] = allDifferences(text)
    return first
  },
  all: allDifferences,
}

/** The formats are fixed by the README next to the recordings and by the vector file itself. */
function allDifferences(text: string): Iterable<string> {
  const file = JSON.parse(text) as Recording | IdVectors
  return 'operations' in file ? findDifferences(file, replayBestFit(file)) : compareIds(file)
}
