import type { DiagnosisRule } from './rule.ts'
import { bootstrapMismatch } from './rules/bootstrap/bootstrap-mismatch.ts'
import { bootstrappedSeparately } from './rules/bootstrap/bootstrapped-separately.ts'
import { duplicateName } from './rules/bootstrap/duplicate-name.ts'
import { nameTwice } from './rules/bootstrap/duplicate-name-in-initial-cluster.ts'
import { noBootstrapMember } from './rules/bootstrap/no-bootstrap-member.ts'
import { rebootstrapped } from './rules/bootstrap/rebootstrapped.ts'
import { etcdctlError } from './rules/client/etcdctl-error/etcdctl-error.ts'
import { listensElsewhere, listensToItself } from './rules/client/listen-address.ts'
import { otherKeySpace } from './rules/client/wrong-api-version.ts'
import { unreachableEndpoint } from './rules/client/unreachable-endpoint.ts'
import { v2ApiOff } from './rules/client/v2-api-off.ts'
import { wrongPort } from './rules/client/wrong-port.ts'
import { electionTooSoon } from './rules/config/election-timeout-too-short.ts'
import { invalidCloudConfig } from './rules/config/invalid-cloud-config.ts'
import { noPrivateAddress } from './rules/config/no-private-address.ts'
import { noUserData } from './rules/config/no-user-data.ts'
import { startedTooEarly } from './rules/config/started-too-early.ts'
import { startupError } from './rules/config/startup-error/startup-error.ts'
import { tokenPlaceholder } from './rules/config/token-placeholder.ts'
import { failedUnit, flawedDocument } from './rules/config/user-data.ts'
import { wrongClock } from './rules/config/clock-skew.ts'
import { burntToken } from './rules/discovery/token-state-without-cluster.ts'
import { deadCluster } from './rules/discovery/dead-cluster.ts'
import { discoveryOnMember } from './rules/discovery/discovery-on-member.ts'
import { fullCluster } from './rules/discovery/full-cluster.ts'
import { incompleteCluster } from './rules/discovery/incomplete-cluster.ts'
import { noServiceResponse } from './rules/discovery/no-service-response.ts'
import { registeredBefore } from './rules/discovery/registered-before.ts'
import { rivalCluster } from './rules/discovery/split-brain.ts'
import { secondCluster } from './rules/discovery/second-cluster.ts'
import { serviceUnreachable } from './rules/discovery/service-unreachable.ts'
import { staleToken } from './rules/discovery/stale-token.ts'
import { tokensDiffer } from './rules/discovery/tokens-differ.ts'
import { unknownToken } from './rules/discovery/unknown-token.ts'
import { additionRefused } from './rules/membership/member-add-rejected.ts'
import { badPeerUrl } from './rules/membership/bad-peer-url.ts'
import { forceNewCluster } from './rules/membership/force-new-cluster.ts'
import { learnerBehind } from './rules/membership/learner-behind.ts'
import { listsDiffer } from './rules/membership/initial-cluster-mismatch.ts'
import { memberGone } from './rules/membership/member-gone.ts'
import { newName } from './rules/membership/new-name.ts'
import { notAdded } from './rules/membership/not-added.ts'
import { quorumLost } from './rules/membership/quorum-lost.ts'
import { removalRefused } from './rules/membership/member-remove-rejected.ts'
import { removedMember } from './rules/membership/removed-member.ts'
import { firewall } from './rules/network/firewall.ts'
import { loopbackAdvertised } from './rules/network/loopback-advertised.ts'
import { loopbackJoiner } from './rules/network/loopback-joiner.ts'
import { loopbackListeners } from './rules/network/loopback-listeners.ts'
import { lossyNetwork } from './rules/network/lossy-network.ts'
import { movedAddress } from './rules/network/moved-address.ts'
import { partitioned } from './rules/network/partitioned.ts'
import { portsDiffer } from './rules/network/ports-differ.ts'
import { sharedAddress } from './rules/network/shared-address.ts'
import { slowNetwork } from './rules/network/slow-network.ts'
import { unknownName } from './rules/network/dns-failure.ts'
import { unreachablePeerAddress } from './rules/network/unreachable-peer-address.ts'
import { badDataDir } from './rules/storage/bad-data-dir.ts'
import { lostDisk } from './rules/storage/lost-disk.ts'
import { otherDirectory } from './rules/storage/wrong-data-dir.ts'
import { sharedDirectory } from './rules/storage/shared-directory.ts'
import { slowDisk } from './rules/storage/slow-disk.ts'
import { unexplained } from './rules/unexplained.ts'

/** Every diagnosis rule. If two findings rank equally, the one from the earlier rule is reported. */
export const RULES: readonly DiagnosisRule[] = [
  badPeerUrl,
  quorumLost,
  partitioned,
  memberGone,
  startedTooEarly,
  sharedAddress,
  tokensDiffer,
  listensElsewhere,
  electionTooSoon,
  loopbackJoiner,
  discoveryOnMember,
  removedMember,
  rebootstrapped,
  badDataDir,
  lostDisk,
  otherDirectory,
  bootstrappedSeparately,
  nameTwice,
  listsDiffer,
  noBootstrapMember,
  notAdded,
  newName,
  additionRefused,
  removalRefused,
  forceNewCluster,
  unknownName,
  loopbackListeners,
  portsDiffer,
  movedAddress,
  loopbackAdvertised,
  listensToItself,
  unreachableEndpoint,
  wrongPort,
  v2ApiOff,
  etcdctlError,
  learnerBehind,
  otherKeySpace,
  sharedDirectory,
  staleToken,
  duplicateName,
  unknownToken,
  bootstrapMismatch,
  secondCluster,
  noServiceResponse,
  slowDisk,
  slowNetwork,
  lossyNetwork,
  wrongClock,
  invalidCloudConfig,
  tokenPlaceholder,
  noPrivateAddress,
  noUserData,
  serviceUnreachable,
  unreachablePeerAddress,
  firewall,
  deadCluster,
  burntToken,
  registeredBefore,
  incompleteCluster,
  rivalCluster,
  fullCluster,
  flawedDocument,
  failedUnit,
  startupError,
]

/** The names that a scenario can expect as a diagnosis, sorted. */
export const CAUSE_NAMES: readonly string[] = [
  ...new Set([...RULES, unexplained].flatMap(({ names }) => names)),
].sort()
