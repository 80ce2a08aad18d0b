import type { System } from '../../sim/host/system.ts'
import { cloneV2Discovery } from '../discovery/v2/client.ts'
import { cloneV3Discovery } from '../discovery/v3/client.ts'
import { cloneRaft, createRaft } from '../raft/create.ts'
import type { MemoryStorage } from '../raft/log/memory-storage.ts'
import { recoverStore } from '../v2store/snapshot.ts'
import { cloneStore, createStore } from '../v2store/store.ts'
import { cloneV3ApiState, createV3ApiState } from './api/v3/state.ts'
import { decodeSnapshotState } from './apply/apply.ts'
import { openVersionRecord } from './apply/cluster-version.ts'
import { cloneMembership, createMembership, recoverMembership } from './apply/membership.ts'
import { toConfState, useStoredMembers } from './apply/stored-members.ts'
import { cloneBackend, createBackend, recoverBackend } from './apply/v3/backend.ts'
import type { Boot, BootStep } from './boot/state.ts'
import { toRaftId } from './ids.ts'
import type { Config } from './options/config.ts'
import { profileOf } from './profile.ts'
import { cloneProxy } from './proxy/proxy.ts'
import { createApplyLoop } from './raft/apply-loop.ts'
import { createDatabaseState } from './raft/database.ts'
import { createLeadership } from './raft/events.ts'
import { cloneServerMetrics, createServerMetrics } from './raft/metrics.ts'
import { clonePendingRequests, createPendingRequests } from './raft/pending-requests.ts'
import { INITIAL_TICKER } from './raft/raft-node.ts'
import { createPendingReads } from './raft/read-index.ts'
import { createRaftConfig, ServerRaftContext } from './raft/settings.ts'
import type { RaftDriver } from './raft/state.ts'
import {
  databaseFile,
  type LoadedMember,
  readConsistentIndex,
  readDatabaseContent,
  readStoredMembers,
  readUnloggedWrites,
} from './raft/storage.ts'
import type { EtcdServer, ProcessPhase, Server } from './state.ts'
import { drawPhase } from './timer-phase.ts'
import { createTransportView } from './transport/request.ts'
import { cloneTransport, createTransport } from './transport/state.ts'
import { LINK_HEARTBEAT_US } from './transport/stream-writer.ts'

/** Creates a member's state from its WAL and snapshot, or from empty storage for a new member. */
export function createServer(
  { config, rules, startedUs }: Boot,
  { id, clusterId, storage, snapshot }: LoadedMember,
  system: System,
): Server {
  const saved = snapshot === null ? null : decodeSnapshotState(snapshot.data)
  const membership = createMembership(clusterId, id)
  if (saved !== null) recoverMembership(membership, saved.nodes)
  const lastApplied = Math.max(readConsistentIndex(config, system), storage.hardState.commit)
  const versions = openVersionRecord(config, lastApplied, system)
  if (profileOf(system).hasBootstrapPhase)
    membership.version = versions.cluster ?? membership.version
  const backend = createBackend(storage.hardState.commit)
  if (saved?.v3 !== undefined) recoverBackend(backend, saved.v3, rules.member)
  const { term = 0 } = snapshot ?? {}
  const { commit } = storage.hardState
  const index = snapshot === null ? 0 : rules.member.appliedIndexOnRestart(snapshot.index, commit)
  const { readsMembersFromDatabase, readsVotersFromDatabase } = profileOf(system)
  const inDatabase = readsMembersFromDatabase ? readStoredMembers(config, system) : undefined
  const storedMembers = inDatabase !== undefined && inDatabase.index > index ? inDatabase : null
  if (storedMembers !== null) useStoredMembers(membership, storedMembers)
  const confState =
    readsVotersFromDatabase && storedMembers ? toConfState(storedMembers) : undefined
  const raftContext = new ServerRaftContext()
  raftContext.system = system
  const settings = { ...createRaftConfig(config, rules, toRaftId(id)), applied: index }
  const raft = createRaft(settings, storage, raftContext, confState)
  return {
    config,
    rules,
    id,
    raft,
    confState: raft.members.configuration,
    store: saved === null ? createStore('3.4') : recoverStore(saved),
    backend,
    membership,
    storedMembers,
    transport: createTransport(
      createTransportView({ id, config, membership, rules }),
      drawPhase(system, LINK_HEARTBEAT_US),
    ),
    watches: new Map(),
    applied: { index, term },
    versions,
    migrationDueUs: 0,
    needsSnapshot: false,
    leaving: null,
    driver: {
      ...createDriver(storage, raftContext, index),
      unlogged: readUnloggedWrites(config, system),
    },
    applyLoop: createApplyLoop(index),
    database: createDatabaseState(system.monotonic()),
    requests: createPendingRequests(`${id}-${system.wallClock()}-`),
    leadership: createLeadership(system.wallClock()),
    reads: createPendingReads(),
    metrics: createServerMetrics(),
    calls: createV3ApiState(startedUs),
    v2Sync: { isArmed: false, unreadSinceUs: system.monotonic() },
    monitor: { inFlight: null, results: [], remaining: [], startedUs: 0, term: 0 },
    serving: {
      isReady: false,
      held: [],
      waits: [],
      relays: new Map(),
      mergedLines: [],
      processStartUs: startedUs,
    },
    pollsLeft: 0,
    stored: readUnreplayedKeys(config, commit, system),
  }
}

function readUnreplayedKeys(config: Config, commit: number, system: System): Server['stored'] {
  const index = readConsistentIndex(config, system)
  const content = readDatabaseContent(databaseFile(config), system.disk)
  if (index <= commit || typeof content !== 'object') return null
  const backend = createBackend(0)
  recoverBackend(backend, content.v3)
  return { index, keys: backend.keys }
}

function createDriver(
  storage: MemoryStorage,
  raftContext: ServerRaftContext,
  snapshotIndex: number,
): Omit<RaftDriver, 'unlogged'> {
  const nowUs = raftContext.system?.monotonic() ?? 0
  return {
    storage,
    raftContext,
    ticker: { startUs: nowUs, ...INITIAL_TICKER },
    isDriving: false,
    isStopped: false,
    stall: null,
    walWait: 'none',
    walBuffer: [],
    snapshotIndex,
    heartbeats: new Map(),
    proposals: [],
    snapshots: [],
  }
}

/** Returns a deep copy of the process state. Only immutable values are shared. */
export function cloneEtcdServer({ phase }: EtcdServer): EtcdServer {
  return { phase: clonePhase(phase) }
}

function clonePhase(phase: ProcessPhase): ProcessPhase {
  switch (phase.kind) {
    case 'booting':
      return { kind: 'booting', boot: { ...phase.boot, step: cloneBootStep(phase.boot.step) } }
    case 'member':
      return { kind: 'member', server: cloneServer(phase.server) }
    case 'proxy':
      return { kind: 'proxy', proxy: cloneProxy(phase.proxy) }
    case 'loading':
    case 'ended':
      return phase
  }
}

function cloneBootStep(step: BootStep): BootStep {
  switch (step.kind) {
    case 'checking-bootstrapped':
    case 'fetching-cluster':
      return { ...step, fetch: { ...step.fetch } }
    case 'discovering':
      return { ...step, client: cloneV2Discovery(step.client) }
    case 'discovering-v3':
      return { ...step, client: cloneV3Discovery(step.client) }
    case 'checking-versions':
    case 'locked-out':
    case 'resolving':
    case 'starting':
      return step
  }
}

function cloneServer(server: Server): Server {
  const driver = cloneDriver(server.driver)
  const membership = cloneMembership(server.membership)
  const { leadership, v2Sync, serving, applyLoop, database } = server
  return {
    ...server,
    raft: cloneRaft(server.raft, driver.storage, driver.raftContext),
    store: cloneStore(server.store),
    backend: cloneBackend(server.backend),
    membership,
    transport: cloneTransport(server.transport, createTransportView({ ...server, membership })),
    watches: new Map(server.watches),
    driver,
    applyLoop: { ...applyLoop, queue: [...applyLoop.queue] },
    database: { ...database, batch: database.batch && { ...database.batch } },
    requests: clonePendingRequests(server.requests),
    leadership: { ...leadership, statistics: { ...leadership.statistics } },
    reads: { ...server.reads },
    metrics: cloneServerMetrics(server.metrics),
    calls: cloneV3ApiState(server.calls),
    v2Sync: { ...v2Sync },
    monitor: { ...server.monitor },
    serving: { ...serving, waits: [...serving.waits], relays: new Map(serving.relays) },
  }
}

function cloneDriver(driver: RaftDriver): RaftDriver {
  const raftContext = new ServerRaftContext()
  raftContext.events = [...driver.raftContext.events]
  const { storage, ticker, walBuffer } = driver
  return {
    ...driver,
    storage: storage.clone(),
    raftContext,
    ticker: { ...ticker },
    walBuffer: [...walBuffer],
    heartbeats: new Map(driver.heartbeats),
  }
}
