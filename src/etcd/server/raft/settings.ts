import type { System } from '../../../sim/host/system.ts'
import type { RaftConfig, RaftContext } from '../../raft/config.ts'
import type { RaftEvent } from '../../raft/trace-events.ts'
import type { EtcdServerRules } from '../bug-hooks.ts'
import type { Config } from '../options/config.ts'
import { profileOf } from '../profile.ts'

/**
 * Maximum size of the entries in one MsgApp.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, maxSizePerMsg.
 */
const MAX_MESSAGE_BYTES = 1024 * 1024
/**
 * Maximum number of in-flight MsgApps per peer.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, maxInflightMsgs.
 */
const MAX_IN_FLIGHT = 512

/**
 * Returns the Raft configuration that etcd uses.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, startNode.
 */
export function createRaftConfig(
  config: Config,
  rules: EtcdServerRules,
  raftId: number,
): RaftConfig {
  return {
    id: raftId,
    electionTicks: config.electionTicks,
    heartbeatTicks: 1,
    maxSizePerMessage: rules.limits.messageBytes ?? MAX_MESSAGE_BYTES,
    maxCommittedSizePerReady: 0,
    maxUncommittedSize: 0,
    maxInflightMessages: rules.limits.inflightMessages ?? MAX_IN_FLIGHT,
    maxInflightBytes: 0,
    applied: 0,
    checkQuorum: true,
    preVote: config.isPreVote,
    readOnly: 'safe',
    disableProposalForwarding: false,
    disableConfChangeValidation: false,
    stepDownOnRemoval: false,
    asyncStorageWrites: false,
    version: profileOf(config).raft,
    hooks: rules.raft,
  }
}

/**
 * Gives Raft its randomness and collects its trace events. `system` is set only while an input is
 * being handled. Events are buffered until `flushRaftEvents`.
 */
export class ServerRaftContext implements RaftContext {
  system: System | null = null
  events: RaftEvent[] = []
  readonly observe = (event: RaftEvent): void => {
    this.events.push(event)
  }

  /** Returns a random timeout in ticks, in the range [electionTicks, 2 * electionTicks). */
  drawElectionTimeout(electionTicks: number): number {
    return (
      this.system?.randomInt('election-timeout', electionTicks, 2 * electionTicks - 1) ??
      electionTicks
    )
  }
}
