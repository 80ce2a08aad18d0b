import { DIAGNOSERS } from './discovery/registry.ts'
import type { Suspect } from './finding.ts'
import { known } from './known.ts'
import { bootstrapMismatch } from './rules/bootstrap/bootstrap-mismatch.ts'
import { bootstrappedSeparately } from './rules/bootstrap/bootstrapped-separately.ts'
import { duplicateName04 } from './rules/bootstrap/duplicate-name-04.ts'
import { nameTwice } from './rules/bootstrap/name-twice.ts'
import { noBootstrapMember } from './rules/bootstrap/no-bootstrap-member.ts'
import { rebootstrapped } from './rules/bootstrap/rebootstrapped.ts'
import { COMMAND_CAUSES, etcdctlError } from './rules/client/etcdctl-error/etcdctl-error.ts'
import { listensElsewhere, listensToItself } from './rules/client/listen-address.ts'
import { otherKeySpace } from './rules/client/other-key-space.ts'
import { unreachableEndpoint } from './rules/client/unreachable-endpoint.ts'
import { v2ApiOff } from './rules/client/v2-api-off.ts'
import { wrongPort } from './rules/client/wrong-port.ts'
import { electionTooSoon } from './rules/config/election-too-soon.ts'
import { startedTooEarly } from './rules/config/started-too-early.ts'
import { REFUSED_SETTINGS, startupError } from './rules/config/startup-error/startup-error.ts'
import { failedUnit, flawedDocument } from './rules/config/user-data.ts'
import { wrongClock } from './rules/config/wrong-clock.ts'
import { discoveryOnMember } from './rules/discovery/discovery-on-member.ts'
import { noServiceResponse } from './rules/discovery/no-service-response.ts'
import { secondCluster } from './rules/discovery/second-cluster.ts'
import { tokensDiffer } from './rules/discovery/tokens-differ.ts'
import { unknownToken } from './rules/discovery/unknown-token.ts'
import { additionRefused } from './rules/membership/addition-refused.ts'
import { badPeerUrl } from './rules/membership/bad-peer-url.ts'
import { forceNewCluster } from './rules/membership/force-new-cluster.ts'
import { learnerBehind } from './rules/membership/learner-behind.ts'
import { listsDiffer } from './rules/membership/lists-differ.ts'
import { memberGone } from './rules/membership/member-gone.ts'
import { newName } from './rules/membership/new-name.ts'
import { notAdded } from './rules/membership/not-added.ts'
import { quorumLost } from './rules/membership/quorum-lost.ts'
import { removalRefused } from './rules/membership/removal-refused.ts'
import { removedMember } from './rules/membership/removed-member.ts'
import { loopbackAdvertised } from './rules/network/loopback-advertised.ts'
import { loopbackJoiner } from './rules/network/loopback-joiner.ts'
import { loopbackListeners } from './rules/network/loopback-listeners.ts'
import { lossyNetwork } from './rules/network/lossy-network.ts'
import { movedAddress } from './rules/network/moved-address.ts'
import { partitioned } from './rules/network/partitioned.ts'
import { portsDiffer } from './rules/network/ports-differ.ts'
import { sharedAddress } from './rules/network/shared-address.ts'
import { slowNetwork } from './rules/network/slow-network.ts'
import { unknownName } from './rules/network/unknown-name.ts'
import { badDataDir } from './rules/storage/bad-data-dir.ts'
import { lostDisk } from './rules/storage/lost-disk.ts'
import { otherDirectory } from './rules/storage/other-directory.ts'
import { sharedDirectory } from './rules/storage/shared-directory.ts'
import { slowDisk } from './rules/storage/slow-disk.ts'

/** All known kinds of trouble. Of two that explain the same since the same time, the first is told. */
export const SUSPECTS: readonly Suspect[] = [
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
  duplicateName04,
  unknownToken,
  bootstrapMismatch,
  secondCluster,
  noServiceResponse,
  slowDisk,
  slowNetwork,
  lossyNetwork,
  wrongClock,
  known,
  flawedDocument,
  failedUnit,
  startupError,
]

/** Names of everything that can be diagnosed, for expectations. */
export const CAUSE_NAMES: readonly string[] = [
  ...new Set([
    ...DIAGNOSERS.map(({ name }) => name),
    ...['quorum-lost', 'cut-off', 'removed-member', 'lost-disk', 'founded-twice', 'founded-apart'],
    ...[
      'lists-differ',
      'not-added',
      'new-name',
      'addition-refused',
      'forced-apart',
      'forced-alone',
      'member-gone',
      'other-directory',
    ],
    ...[
      'moved-address',
      'not-running',
      'nobody-founds',
      'listens-to-itself',
      'wrong-port',
      'v2-api-off',
      'shared-directory',
    ],
    ...[
      'started-too-early',
      'listens-elsewhere',
      'shared-address',
      'tokens-differ',
      'discovery-on-member',
    ],
    ...['unknown-token', 'misspelt-token', 'founders-disagree', 'second-cluster'],
    ...['ports-differ', 'no-discovery-service'],
    ...['slow-disk', 'slow-network', 'lossy-network', 'wrong-clock'],
    ...['flawed-document', 'missing-file', 'required-unit-failed', 'missing-program'],
    ...['config-not-applied', 'command-before-failed'],
    ...['unknown-specifier', 'not-simulated', 'unexplained'],
    ...['copied-disk', 'old-disk', 'damaged-disk', 'name-twice', 'unknown-name', 'removal-refused'],
    'bad-peer-url',
    ...COMMAND_CAUSES,
    ...REFUSED_SETTINGS,
  ]),
]
