import type { System } from '../../../sim/host/system.ts'
import type { RaftConfig, RaftContext } from '../../raft/config.ts'
import type { RaftEvent } from '../../raft/trace-events.ts'
import { RAFT_3_4 } from '../../raft/version.ts'
import type { Etcd34Rules } from '../bug-hooks.ts'
import type { Config } from '../options/config.ts'

/** Bytes of entries in one append. Source: etcd v3.4.23, etcdserver/raft.go, maxSizePerMsg. */
const MAX_BYTES = 1024 * 1024
/** Appends in flight per peer. Source: the same, maxInflightMsgs. */
const MAX_IN_FLIGHT = 512

/**
 * Raft as etcd 3.4 runs it.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, startNode.
 */
export function raftSettings(config: Config, rules: Etcd34Rules, raftId: number): RaftConfig {
  return {
    id: raftId,
    electionTicks: config.electionTicks,
    heartbeatTicks: 1,
    maxSizePerMessage: MAX_BYTES,
    maxCommittedSizePerReady: 0,
    maxUncommittedSize: 0,
    maxInflightMessages: MAX_IN_FLIGHT,
    maxInflightBytes: 0,
    applied: 0,
    checkQuorum: true,
    preVote: config.isPreVote,
    readOnly: 'safe',
    disableProposalForwarding: false,
    disableConfChangeValidation: false,
    stepDownOnRemoval: false,
    asyncStorageWrites: false,
    version: RAFT_3_4,
    hooks: rules.raft,
  }
}

/**
 * What Raft sees of its member: chance, and a listener. The system is there only while an input is
 * handled; what Raft tells is kept until its member reads it.
 */
export class RaftSurroundings implements RaftContext {
  system: System | null = null
  told: RaftEvent[] = []
  readonly observe = (observation: RaftEvent): void => {
    this.told.push(observation)
  }

  /** Ticks from `electionTicks` to twice as many less one. */
  drawElectionTimeout(electionTicks: number): number {
    return (
      this.system?.draw('election-timeout', electionTicks, 2 * electionTicks - 1) ?? electionTicks
    )
  }
}
