// Conformance driver for the v2 API of a single etcd 3.4 member.
//
// A recording (sequence.ts) is a sequence of requests, watches and delays with the real member's
// responses. play.ts replays it against a `TargetMember`: either in-process (member.ts) or over
// real HTTP against `etcdsim serve` (served-member.ts, used by http-kind.ts). Indexes, IDs, URLs
// and times differ between runs, so normal-form.ts replaces them with placeholders before the
// comparison.

import type { ConformanceKind } from '../kind.ts'
import { InProcessMember } from './member.ts'
import { playSequence } from './play.ts'
import type { Sequence } from './sequence.ts'

export const v2Keys: ConformanceKind = {
  extension: '.json',
  play: (text) =>
    playSequence(
      JSON.parse(text) as Sequence,
      ({ watches, flags }) => new InProcessMember(watches, flags),
    ),
}
