// Conformance driver for the v3 API of etcd 3.4, with one or three members.
//
// A recording (sequence.ts) is a sequence of JSON gateway requests, gRPC calls, streams and member
// restarts, with the real cluster's responses. play.ts replays it against an in-process cluster
// (cluster.ts) and also reports invariant violations. normal-form.ts replaces IDs, terms, tokens
// and sizes with placeholders before the comparison.

import type { SyncConformanceKind } from '../kind.ts'
import { playSequence } from './play.ts'
import type { Sequence } from './sequence.ts'

const parseSequence = (text: string): Sequence => JSON.parse(text)

export const v3Keys = {
  extension: '.json',
  play(text) {
    for (const difference of playSequence(parseSequence(text))) return difference
    return undefined
  },
  all: (text) => playSequence(parseSequence(text)),
} satisfies SyncConformanceKind
