// Conformance driver for the Raft library of etcd 3.4.23.
//
// A schedule (recording.ts) lists every input that the nodes of a real cluster received, with the
// `Ready` values, errors and panics that resulted. The driver gives the same inputs and election
// timeouts to our implementation (node.ts) and compares each result.

import type { RaftConfig } from '../../../../src/etcd/raft/config.ts'
import type { Message } from '../../../../src/etcd/raft/message.ts'
import { RAFT_3_4, type RaftVersion } from '../../../../src/etcd/raft/version.ts'
import { BASE_RAFT_CONFIG } from '../../../etcd/raft/member.ts'
import type { SyncConformanceKind } from '../../kind.ts'
import { RecordedNode } from './node.ts'
import { type Header, type Line, toMessage } from './recording.ts'

export const raft34: SyncConformanceKind = {
  extension: '.ndjson',
  play: (text) => playSchedule(text, RAFT_3_4),
  all: (text) => differences(text, RAFT_3_4),
}

/** Replays a schedule against a Raft version and returns the first difference. */
export function playSchedule(text: string, version: RaftVersion): string | undefined {
  for (const difference of differences(text, version)) return difference
  return undefined
}

function* differences(text: string, version: RaftVersion): Generator<string> {
  const [first = '{}', ...rest] = text.trimEnd().split('\n')
  const { electionTicks, heartbeatTicks, ...header } = JSON.parse(first) as Header
  const { maxInflightMessages, maxSizePerMessage, preVote, checkQuorum } = header
  const options: Omit<RaftConfig, 'id'> = {
    ...BASE_RAFT_CONFIG,
    electionTicks,
    heartbeatTicks,
    maxInflightMessages,
    maxSizePerMessage,
    preVote,
    checkQuorum,
    version,
  }
  const nodes = new Map<number, RecordedNode>()
  const messages = new Map<number, Message>()
  for (const [position, lineText] of rest.entries()) {
    const line = JSON.parse(lineText) as Line
    for (const sent of (line.ready ?? []).flatMap((recorded) => recorded.messages ?? [])) {
      messages.set(sent.id ?? 0, toMessage(sent, line.node))
    }
    const node = nodes.get(line.node) ?? new RecordedNode({ ...options, id: line.node })
    nodes.set(line.node, node)
    const difference = node.play(line, messages)
    if (difference !== undefined) {
      yield `line ${position + 2} (node ${line.node}, ${line.do}): ${difference}`
    }
  }
}
