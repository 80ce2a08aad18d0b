import type { System } from '../../sim/host/system.ts'
import { cloneSized } from '../discovery/v2-client.ts'
import { cloneRaft, createRaft } from '../raft/create.ts'
import type { MemoryStorage } from '../raft/log/memory-storage.ts'
import { recoverStore } from '../v2store/snapshot.ts'
import { cloneStore, createStore } from '../v2store/store.ts'
import { cloneCalls, createCalls } from './api/v3/state.ts'
import { decodeState } from './apply/apply.ts'
import { cloneMembership, createMembership, recoverMembership } from './apply/membership.ts'
import { cloneBackend, createBackend, recoverBackend } from './apply/v3/backend.ts'
import type { Boot, BootStep } from './boot/state.ts'
import { raftIdOf } from './ids.ts'
import { cloneProxy } from './proxy/proxy.ts'
import { createLeadership } from './raft/events.ts'
import { cloneCounters, createCounters } from './raft/metrics.ts'
import { cloneRequests, createRequests } from './raft/pending-requests.ts'
import { NO_TICKER } from './raft/raft-node.ts'
import { createReads } from './raft/read-index.ts'
import { RaftSurroundings, raftSettings } from './raft/settings.ts'
import type { Driver } from './raft/state.ts'
import type { LoadedMember } from './raft/storage.ts'
import type { Etcd34, Server, Stage } from './state.ts'
import { viewOf } from './transport/request.ts'
import { cloneTransport, createTransport } from './transport/state.ts'

/** A member as its log and snapshot make it, or one that knows nothing yet but itself. */
export function createServer(
  { config, rules, startedUs }: Boot,
  { id, clusterId, storage, snapshot }: LoadedMember,
  system: System,
): Server {
  const saved = snapshot === null ? null : decodeState(snapshot.data)
  const membership = createMembership(clusterId, id)
  if (saved !== null) recoverMembership(membership, saved.nodes)
  const backend = createBackend(storage.hardState.commit)
  if (saved?.v3 !== undefined) recoverBackend(backend, saved.v3)
  const { term = 0 } = snapshot ?? {}
  const { commit } = storage.hardState
  const index = snapshot === null ? 0 : rules.member.resumesAfter(snapshot.index, commit)
  const surroundings = new RaftSurroundings()
  surroundings.system = system
  const settings = { ...raftSettings(config, rules, raftIdOf(id)), applied: index }
  return {
    config,
    rules,
    id,
    raft: createRaft(settings, storage, surroundings),
    store: saved === null ? createStore('3.4') : recoverStore(saved),
    backend,
    membership,
    transport: createTransport(viewOf({ id, config, membership })),
    watches: new Map(),
    applied: { index, term },
    leaving: null,
    driver: createDriver(storage, surroundings, index),
    requests: createRequests(`${id}-${system.wallClock()}-`),
    leadership: createLeadership(system.wallClock()),
    reads: createReads(),
    counters: createCounters(),
    calls: createCalls(startedUs),
    sweep: { isArmed: false, unreadSinceUs: system.monotonic() },
    monitor: { asked: null, found: [], left: [], startedUs: 0 },
    serving: {
      isReady: false,
      held: [],
      relays: new Map(),
      mergedLines: [],
      processStartUs: startedUs,
    },
    pollsLeft: 0,
  }
}

function createDriver(
  storage: MemoryStorage,
  surroundings: RaftSurroundings,
  snapshotIndex: number,
): Driver {
  return {
    storage,
    surroundings,
    ticker: { startUs: surroundings.system?.monotonic() ?? 0, ...NO_TICKER },
    isDriving: false,
    isStopped: false,
    saving: null,
    walBuffer: [],
    snapshotIndex,
    heartbeats: new Map(),
    proposals: [],
  }
}

/** A copy that shares only immutable values. */
export function cloneEtcd34({ stage }: Etcd34): Etcd34 {
  return { stage: cloneStage(stage) }
}

function cloneStage(stage: Stage): Stage {
  switch (stage.kind) {
    case 'booting':
      return { kind: 'booting', boot: { ...stage.boot, step: cloneStep(stage.boot.step) } }
    case 'member':
      return { kind: 'member', server: cloneServer(stage.server) }
    case 'proxy':
      return { kind: 'proxy', proxy: cloneProxy(stage.proxy) }
    case 'ended':
      return stage
  }
}

function cloneStep(step: BootStep): BootStep {
  switch (step.kind) {
    case 'asking-founders':
    case 'fetching-cluster':
      return { ...step, fetch: { ...step.fetch } }
    case 'discovering':
      return { ...step, client: cloneSized(step.client) }
    case 'locked-out':
    case 'starting':
      return step
  }
}

function cloneServer(server: Server): Server {
  const driver = cloneDriver(server.driver)
  const membership = cloneMembership(server.membership)
  const { leadership, sweep, serving } = server
  return {
    ...server,
    raft: cloneRaft(server.raft, driver.storage, driver.surroundings),
    store: cloneStore(server.store),
    backend: cloneBackend(server.backend),
    membership,
    transport: cloneTransport(server.transport, viewOf({ ...server, membership })),
    watches: new Map(server.watches),
    driver,
    requests: cloneRequests(server.requests),
    leadership: { ...leadership, statistics: { ...leadership.statistics } },
    reads: { ...server.reads },
    counters: cloneCounters(server.counters),
    calls: cloneCalls(server.calls),
    sweep: { ...sweep },
    monitor: { ...server.monitor },
    serving: { ...serving, relays: new Map(serving.relays) },
  }
}

function cloneDriver(driver: Driver): Driver {
  const surroundings = new RaftSurroundings()
  surroundings.told = [...driver.surroundings.told]
  const { storage, ticker, walBuffer } = driver
  return {
    ...driver,
    storage: storage.clone(),
    surroundings,
    ticker: { ...ticker },
    walBuffer: [...walBuffer],
    heartbeats: new Map(driver.heartbeats),
  }
}
