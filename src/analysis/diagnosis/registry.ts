// The diagnosis rules. The files in `rules/` are grouped by topic:
//
// - bootstrap: the initial members form no cluster, or more than one
// - client: requests that use the wrong address or API version, or that the server rejects
// - config: errors in user-data, flags and clocks
// - discovery: stale or mismatched tokens, and an unreachable discovery service
// - membership: lost quorum and failed member changes
// - network: partitions, firewalls, DNS and unreachable peer addresses
// - storage: lost, corrupt, shared or slow data directories
//
// To add a rule, export a `DiagnosisRule` from a new file in a topic folder and add it to `RULES`.
// Add its names to `names.ts` and scripts/docs/descriptions.yaml, and give each an input in
// test/analysis/diagnosis/inputs.ts. `rules/storage/lost-disk.ts` is a short example. A rule
// may match the output of the simulated programs, but never etcdsim's own messages.

import type { DiagnosisRule } from './rule.ts'
import { bootstrapMismatch } from './rules/bootstrap/bootstrap-mismatch.ts'
import { bootstrappedSeparately } from './rules/bootstrap/bootstrapped-separately.ts'
import { duplicateName } from './rules/bootstrap/duplicate-name.ts'
import { duplicateNameInInitialCluster } from './rules/bootstrap/duplicate-name-in-initial-cluster.ts'
import { initialClusterIgnored } from './rules/bootstrap/initial-cluster-ignored.ts'
import { noBootstrapMember } from './rules/bootstrap/no-bootstrap-member.ts'
import { rebootstrapped } from './rules/bootstrap/rebootstrapped.ts'
import { etcdctlError } from './rules/client/etcdctl-error/etcdctl-error.ts'
import { lifetime } from './rules/client/lifetime.ts'
import { listenAddressMismatch, listensOnLoopback } from './rules/client/listen-address.ts'
import { unreachableEndpoint } from './rules/client/unreachable-endpoint.ts'
import { v2ApiDisabled } from './rules/client/v2-api-disabled.ts'
import { wrongApiVersion } from './rules/client/wrong-api-version.ts'
import { wrongPort } from './rules/client/wrong-port.ts'
import { clockSkew } from './rules/config/clock-skew.ts'
import { electionTimeoutTooShort } from './rules/config/election-timeout-too-short.ts'
import { invalidCloudConfig } from './rules/config/invalid-cloud-config.ts'
import { noPrivateAddress } from './rules/config/no-private-address.ts'
import { noUserData } from './rules/config/no-user-data.ts'
import { startedTooEarly } from './rules/config/started-too-early.ts'
import { startupError } from './rules/config/startup-error/startup-error.ts'
import { tokenPlaceholder } from './rules/config/token-placeholder.ts'
import { failedUnit, userDataError } from './rules/config/user-data.ts'
import { versionMismatch } from './rules/config/version-mismatch.ts'
import { alreadyRegistered } from './rules/discovery/already-registered.ts'
import { discoveryOnMember } from './rules/discovery/discovery-on-member.ts'
import { fullCluster } from './rules/discovery/full-cluster.ts'
import { incompleteCluster } from './rules/discovery/incomplete-cluster.ts'
import { noServiceResponse } from './rules/discovery/no-service-response.ts'
import { notInSrv } from './rules/discovery/not-in-srv.ts'
import { secondCluster } from './rules/discovery/second-cluster.ts'
import { serviceUnreachable } from './rules/discovery/service-unreachable.ts'
import { splitBrain } from './rules/discovery/split-brain.ts'
import { staleToken } from './rules/discovery/stale-token.ts'
import { tokenMismatch } from './rules/discovery/token-mismatch.ts'
import { unknownToken } from './rules/discovery/unknown-token.ts'
import { badPeerUrl } from './rules/membership/bad-peer-url.ts'
import { forceNewCluster } from './rules/membership/force-new-cluster.ts'
import { initialClusterMismatch } from './rules/membership/initial-cluster-mismatch.ts'
import { learnerNotReady } from './rules/membership/learner-not-ready.ts'
import { memberAddRejected } from './rules/membership/member-add-rejected.ts'
import { memberNameChanged } from './rules/membership/member-name-changed.ts'
import { memberNotAdded } from './rules/membership/member-not-added.ts'
import { memberRemoveRejected } from './rules/membership/member-remove-rejected.ts'
import { memberUnavailable } from './rules/membership/member-unavailable.ts'
import { outOfSync } from './rules/membership/out-of-sync.ts'
import { quorumLost } from './rules/membership/quorum-lost.ts'
import { removedMember } from './rules/membership/removed-member.ts'
import { dnsFailure, dnsFault } from './rules/network/dns-failure.ts'
import { firewall } from './rules/network/firewall.ts'
import { httpProxy } from './rules/network/http-proxy.ts'
import { loopbackPeers } from './rules/network/loopback-peers.ts'
import { lossyNetwork } from './rules/network/lossy-network.ts'
import { partitioned } from './rules/network/partitioned.ts'
import { peerAddressChanged } from './rules/network/peer-address-changed.ts'
import { peerPortMismatch } from './rules/network/peer-port-mismatch.ts'
import { schemeMismatch } from './rules/network/scheme-mismatch.ts'
import { sharedAddress } from './rules/network/shared-address.ts'
import { slowNetwork } from './rules/network/slow-network.ts'
import { unreachablePeerAddress } from './rules/network/unreachable-peer-address.ts'
import { badDataDir } from './rules/storage/bad-data-dir.ts'
import { lostDisk } from './rules/storage/lost-disk.ts'
import { sharedDataDir } from './rules/storage/shared-data-dir.ts'
import { slowDisk } from './rules/storage/slow-disk.ts'
import { wrongDataDir } from './rules/storage/wrong-data-dir.ts'

/** Every diagnosis rule. If two findings rank equally (`ranking.ts`), the earlier rule's is reported. */
export const RULES: readonly DiagnosisRule[] = [
  versionMismatch,
  badPeerUrl,
  quorumLost,
  partitioned,
  memberUnavailable,
  startedTooEarly,
  sharedAddress,
  tokenMismatch,
  listenAddressMismatch,
  electionTimeoutTooShort,
  loopbackPeers,
  discoveryOnMember,
  removedMember,
  rebootstrapped,
  badDataDir,
  lostDisk,
  wrongDataDir,
  initialClusterIgnored,
  bootstrappedSeparately,
  duplicateNameInInitialCluster,
  initialClusterMismatch,
  noBootstrapMember,
  memberNotAdded,
  memberNameChanged,
  memberAddRejected,
  memberRemoveRejected,
  forceNewCluster,
  dnsFailure,
  dnsFault,
  peerPortMismatch,
  schemeMismatch,
  notInSrv,
  peerAddressChanged,
  listensOnLoopback,
  unreachableEndpoint,
  wrongPort,
  v2ApiDisabled,
  etcdctlError,
  learnerNotReady,
  wrongApiVersion,
  sharedDataDir,
  staleToken,
  duplicateName,
  unknownToken,
  bootstrapMismatch,
  secondCluster,
  noServiceResponse,
  slowDisk,
  slowNetwork,
  lossyNetwork,
  clockSkew,
  invalidCloudConfig,
  tokenPlaceholder,
  noPrivateAddress,
  noUserData,
  serviceUnreachable,
  unreachablePeerAddress,
  firewall,
  alreadyRegistered,
  incompleteCluster,
  splitBrain,
  fullCluster,
  httpProxy,
  userDataError,
  failedUnit,
  startupError,
  lifetime,
  outOfSync,
]
