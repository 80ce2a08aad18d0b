// The diagnosis rules. Each file in `rules/` has those of one topic.
//
// To add a rule, export a `DiagnosisRule` from the file of its topic and add it to `RULES`.
// Add its names to `names.ts` and scripts/docs/descriptions.yaml, and give each an input in
// test/analysis/diagnosis/inputs.ts. `lostDisk` is a short example. A rule states only what the events
// that it cites show (`statement.ts`), and never infers a history from the state at the end. It
// may match the output of the simulated programs, but never etcdsim's own messages.

import type { DiagnosisRule } from './rule.ts'
import * as bootstrap from './rules/bootstrap.ts'
import * as clients from './rules/clients.ts'
import * as cloudConfig from './rules/cloud-config.ts'
import * as discovery from './rules/discovery.ts'
import * as membership from './rules/membership.ts'
import * as network from './rules/network.ts'
import * as peerAddresses from './rules/peer-addresses.ts'
import * as quorum from './rules/quorum.ts'
import { startupError } from './rules/startup-error/startup-error.ts'
import * as storage from './rules/storage.ts'
import * as timing from './rules/timing.ts'
import * as units from './rules/units.ts'
import * as versions from './rules/versions.ts'

/** Every diagnosis rule. If two findings rank equally (`ranking.ts`), the earlier rule's is reported. */
export const RULES: readonly DiagnosisRule[] = [
  versions.versionMismatch,
  membership.badPeerUrl,
  quorum.quorumLost,
  network.partitioned,
  quorum.memberUnavailable,
  cloudConfig.startedTooEarly,
  peerAddresses.sharedAddress,
  discovery.tokenMismatch,
  clients.wrongEndpoint,
  timing.electionTimeoutTooShort,
  peerAddresses.loopbackPeers,
  discovery.discoveryOnMember,
  membership.removedMember,
  storage.rebootstrapped,
  storage.badDataDir,
  storage.restoredSnapshots,
  storage.lostDisk,
  storage.wrongDataDir,
  bootstrap.initialClusterIgnored,
  bootstrap.bootstrappedSeparately,
  bootstrap.duplicateNameInInitialCluster,
  membership.initialClusterMismatch,
  bootstrap.noBootstrapMember,
  membership.memberNotAdded,
  membership.memberNameChanged,
  membership.memberAddRejected,
  membership.memberRemoveRejected,
  membership.forceNewCluster,
  network.dnsFailure,
  network.dnsFault,
  peerAddresses.peerPortMismatch,
  peerAddresses.schemeMismatch,
  discovery.notInSrv,
  peerAddresses.peerAddressChanged,
  clients.unreachableEndpoint,
  clients.v2ApiDisabled,
  clients.etcdctlError,
  membership.learnerNotReady,
  clients.wrongApiVersion,
  storage.sharedDataDir,
  discovery.staleToken,
  bootstrap.duplicateName,
  discovery.unknownToken,
  bootstrap.bootstrapMismatch,
  bootstrap.singleMemberLists,
  discovery.secondCluster,
  discovery.noDiscoveryService,
  timing.slowDisk,
  timing.slowNetwork,
  timing.lossyNetwork,
  timing.clockSkew,
  cloudConfig.invalidCloudConfig,
  cloudConfig.tokenPlaceholder,
  cloudConfig.noPrivateAddress,
  cloudConfig.noUserData,
  discovery.serviceUnreachable,
  network.unreachablePeerAddress,
  network.firewall,
  discovery.alreadyRegistered,
  discovery.incompleteCluster,
  discovery.splitBrain,
  discovery.fullCluster,
  network.httpProxy,
  units.userDataError,
  units.failedUnit,
  startupError,
  clients.lifetime,
  quorum.outOfSync,
]

/** The rules that can return notes (`Finding.isNote`). No others run when there are no symptoms. */
export const NOTE_RULES = RULES.filter((rule) =>
  [
    units.userDataError,
    versions.versionMismatch,
    peerAddresses.schemeMismatch,
    cloudConfig.invalidCloudConfig,
    membership.forceNewCluster,
    storage.restoredSnapshots,
    bootstrap.singleMemberLists,
    discovery.fullCluster,
  ].includes(rule),
)

/**
 * The rules that interpret the error with which etcd rejected its configuration. If one of them
 * proves the cause of an exit, unproven findings may not claim to explain that exit.
 */
export const STARTUP_RULES: readonly DiagnosisRule[] = [discovery.notInSrv, startupError]
