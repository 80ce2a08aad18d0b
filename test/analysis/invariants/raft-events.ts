import type { TraceEvent } from '../../../src/world/trace-record.ts'

const CLUSTER_ID = 'm1@1'

/** A `raft.appended` event whose digest also serves as its command. */
export function appended(
  name: string,
  [index, term, digest]: readonly [number, number, number],
  clusterId = CLUSTER_ID,
): TraceEvent {
  return {
    kind: 'raft.appended',
    name,
    memberId: name,
    clusterId,
    index,
    term,
    command: `${digest}`,
    digest,
  }
}

/** A `raft.applied` event, which implies that the entry is committed. */
export function committed(
  name: string,
  [index, term, digest]: readonly [number, number, number],
  clusterId = CLUSTER_ID,
): TraceEvent {
  return { kind: 'raft.applied', name, memberId: name, clusterId, index, term, digest, store: 0 }
}

export function truncated(name: string, from: number): TraceEvent {
  return { kind: 'raft.truncated', name, memberId: name, clusterId: CLUSTER_ID, index: from }
}

export function becameLeader(name: string, term: number, clusterId = CLUSTER_ID): TraceEvent {
  return { kind: 'raft.became-leader', name, memberId: name, clusterId, term }
}

export function learnedClusterId(name: string, clusterId = CLUSTER_ID): TraceEvent {
  return { kind: 'cluster.id-learned', name, memberId: name, clusterId, token: null }
}

export function clusterCreated(name: string, clusterId: string, token: string | null): TraceEvent {
  return { kind: 'cluster.created', name, memberId: name, clusterId, token }
}

export function bootstrapped(name: string, clusterId: string, token: string | null): TraceEvent {
  return { kind: 'cluster.bootstrapped', name, memberId: name, clusterId, token, memberIds: [name] }
}

export function exited(program: string): TraceEvent {
  return { kind: 'process.exited', process: 1, program, code: 1, signal: null }
}
