import { type MemberRole, type MemberView, NO_MEMBER } from '../../sim/host/member-view.ts'
import { isHidden } from '../v2store/path.ts'
import { countFiles, listChildren, peekNode } from '../v2store/read.ts'
import { digestStore, storeIndex } from '../v2store/store.ts'
import { parseClusterConfig } from './apply/cluster-config.ts'
import { CLUSTER_CONFIG_KEY, peekMembers } from './registry.ts'
import type { Etcd04, Server } from './state.ts'

/** Returns a read-only view of a running etcd 0.4. */
export function inspectEtcd04(etcd: Etcd04): MemberView {
  const { server } = etcd
  if (server === null) return NO_MEMBER
  const { raft, store, clusterId, standby } = server
  const peekValue = (key: string) => {
    const node = peekNode(store, key)
    return node?.kind === 'file' ? node.value : undefined
  }
  return {
    name: server.config.name,
    role: roleOf(server),
    isLearner: false,
    nextExpiry: store.expiries.entries[0],
    clusterConfig: () => parseClusterConfig(peekValue(CLUSTER_CONFIG_KEY) ?? ''),
    standby:
      server.phase.kind === 'standby'
        ? {
            peerUrls: standby.info.cluster.map(({ peerUrl }) => peerUrl),
            syncIntervalUs: standby.intervalUs,
          }
        : undefined,
    timeouts: { dialUs: server.config.heartbeatUs, electionUs: server.config.electionUs },
    term: raft.term,
    leader: raft.leader,
    clusterId: clusterId === '' ? null : clusterId,
    members: peekMembers(server).map(({ name, peerUrl, clientUrl }) => ({
      name,
      peerUrl,
      clientUrl,
    })),
    commitIndex: raft.commitIndex,
    lastIndex: raft.log.lastIndex,
    lastTerm: raft.log.lastTerm,
    // goraft applies entries as it commits them. Source: goraft, log.go, setCommitIndex.
    appliedIndex: raft.commitIndex,
    storeIndex: storeIndex(store),
    getV2: peekValue,
    childrenOf: (key) =>
      listChildren(store, key)
        .map((node) => node.path)
        .filter((path) => !isHidden(path)),
    creationOf: (key) => peekNode(store, key)?.createdIndex,
    expiryOf: (key) => store.expiries.entries.find(({ path }) => path === key)?.expirationUs,
    keys: () => ({ count: countFiles(store, '/'), v3: null, digest: digestStore(store) }),
  }
}

function roleOf(server: Server): MemberRole {
  switch (server.phase.kind) {
    case 'starting':
    case 'discovering':
      return 'discovering'
    case 'joining':
      return 'joining'
    case 'demoting':
    case 'standby':
    case 'promoting':
      return 'standby'
    case 'exited':
      return 'stopped'
    case 'opening':
    case 'serving':
      return server.raft.state
  }
}
