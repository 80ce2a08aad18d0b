import { NEVER } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'
import { InFlight } from '../../sim/network/in-flight.ts'
import { cloneDiscoveryClient, discoveryToken } from '../discovery/v04-client.ts'
import { cloneRaft, type RaftSettings } from '../goraft/raft.ts'
import { dropWatches } from '../shared/v2-watch.ts'
import { cloneStore } from '../v2store/store.ts'
import { cloneJoin } from './boot/join.ts'
import { cloneStandby, createStandby } from './boot/standby-state.ts'
import type { Etcd04Rules } from './bug-hooks.ts'
import type { Config } from './options/config.ts'
import { dataFilesIn } from './raft/data-files.ts'
import { forgetData, type LoadedData, load, loadStandby } from './raft/persistence.ts'
import type { Etcd04, PeerLink, Phase, Server } from './state.ts'

/** A dial may take one heartbeat interval, and its timer fires a little late. */
const LATE_DIAL_US = 900

/** A process with its configuration and what its disk holds, before it asks other members. */
export function createServer(
  config: Config,
  rules: Etcd04Rules,
  system: System,
): { readonly server: Server; readonly loaded: LoadedData } {
  const { heartbeatUs, electionUs } = config
  const files = dataFilesIn(config.dataDir)
  if (config.forgetsData) forgetData(files, system.disk)
  const loaded = load(raftSettings(config, rules), files, system.disk)
  const callLimit = 3 * heartbeatUs + electionUs
  const startedUs = system.wallClock()
  const server: Server = {
    config,
    files,
    peerTimeouts: { dial: heartbeatUs + LATE_DIAL_US, header: callLimit, total: callLimit },
    rules,
    phase: { kind: 'starting' },
    discovery: null,
    standby: createStandby(loadStandby(files, system.disk)),
    raft: loaded.raft,
    store: loaded.store,
    members: new Map(),
    clusterConfig: null,
    clusterId: '',
    token: config.discoveryUrl === '' ? null : discoveryToken(config.discoveryUrl),
    links: new Map(),
    linkNames: [],
    calls: new InFlight(),
    waiting: new Map(),
    watches: new Map(),
    tickers: { syncUs: NEVER, isSyncKept: false, monitorUs: NEVER, startedUs: 0 },
    statistics: {
      startedUs,
      state: '',
      leader: '',
      leaderSinceUs: startedUs,
      receivedAppends: 0,
      sentAppends: 0,
    },
    duties: [],
    joinIndex: 0,
    isRemoved: false,
    retryUnits: 0,
    logFileStart: loaded.logFileStart,
    packedReply: null,
  }
  return { server, loaded }
}

/**
 * Makes a standby's process ready to be a member again: everything in memory is new, and the disk
 * is read as at a start. Waiting clients of former times never get an answer.
 *
 * Source: etcd v0.4.9, etcd/etcd.go, runServer.
 */
export function renewServer(server: Server, system: System): LoadedData {
  const loaded = load(raftSettings(server.config, server.rules), server.files, system.disk)
  server.raft = loaded.raft
  server.store = loaded.store
  server.logFileStart = loaded.logFileStart
  server.members = new Map()
  for (const link of server.links.values()) link.endpoint = undefined
  server.calls = new InFlight()
  server.waiting = new Map()
  dropWatches(server, system)
  server.duties = []
  server.isRemoved = false
  server.packedReply = null
  return loaded
}

function raftSettings(config: Config, rules: Etcd04Rules): RaftSettings {
  const { name, heartbeatUs, electionUs } = config
  return { name, rules: rules.goraft, heartbeatUs, electionUs }
}

/** Uses other rules from now on; a member that runs keeps everything else. */
export function adoptRules(server: Server, rules: Etcd04Rules): void {
  server.rules = rules
  const settings: RaftSettings = { ...server.raft.settings, rules: rules.goraft }
  server.raft = { ...server.raft, settings }
}

/** A copy that shares only immutable values. */
export function cloneEtcd(etcd: Etcd04): Etcd04 {
  return { server: etcd.server === null ? null : cloneServer(etcd.server) }
}

function cloneServer(server: Server): Server {
  const { discovery } = server
  return {
    ...server,
    phase: clonePhase(server.phase),
    discovery: discovery === null ? null : cloneDiscoveryClient(discovery),
    standby: cloneStandby(server.standby),
    raft: cloneRaft(server.raft),
    store: cloneStore(server.store),
    members: new Map(server.members),
    links: cloneValues(server.links, cloneLink),
    linkNames: [...server.linkNames],
    calls: server.calls.clone(),
    waiting: new Map(server.waiting),
    watches: new Map(server.watches),
    tickers: { ...server.tickers },
    statistics: { ...server.statistics },
    duties: [...server.duties],
  }
}

function clonePhase(phase: Phase): Phase {
  return phase.kind === 'joining' ? { ...phase, attempt: cloneJoin(phase.attempt) } : phase
}

function cloneLink(link: PeerLink): PeerLink {
  return { ...link, latency: { ...link.latency } }
}

function cloneValues<K, V>(values: ReadonlyMap<K, V>, clone: (value: V) => V): Map<K, V> {
  const copy = new Map<K, V>()
  for (const [key, value] of values) copy.set(key, clone(value))
  return copy
}
