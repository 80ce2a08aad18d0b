// Conformance driver for recordings of real etcd 0.4.9 clusters (test/fixtures/etcd-0.4).
//
// recording.ts has the file format. topology.ts, steps.ts and faults.ts convert a recording to
// machines and scheduled steps, and replay.ts runs them. During the run, instrumented-etcd.ts
// substitutes the recorded values for etcd's random draws, and output-collector.ts and traffic.ts
// capture the output. first-difference.ts then runs the compare-*.ts checks, with the tolerances in
// rules.ts.
//
// In this folder, `real` is the recorded run, `sim` is the simulated one, and a boot is one start
// of etcd on a machine, numbered from 1. R1 to R18 are the rules in docs/internals/conformance.md.

import type { ConformanceKind } from '../kind.ts'
import { firstDifference } from './first-difference.ts'
import type { Recording } from './recording.ts'
import { replayRecording } from './replay.ts'

export const etcd04: ConformanceKind = {
  extension: '.json',
  play(text) {
    // The format is fixed by the README next to the recordings.
    const recording = JSON.parse(text) as Recording
    return firstDifference(recording, replayRecording(recording))
  },
}
