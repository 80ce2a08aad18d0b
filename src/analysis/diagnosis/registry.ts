import {
  deafAddress,
  loopbackAdvertised,
  movedAddress,
  sharedDirectory,
  v2Off,
  wrongPort,
} from './addresses.ts'
import { badPeerUrl } from './commands/bad-url.ts'
import {
  brokenCommand,
  COMMAND_CAUSES,
  learnerBehind,
  otherKeySpace,
} from './commands/etcdctl-errors.ts'
import {
  discoveryOnMember,
  lateHeartbeats,
  loopbackJoiner,
  sharedAddress,
  startedTooEarly,
  tokensDiffer,
} from './coreos.ts'
import { DIAGNOSERS } from './discovery/registry.ts'
import type { Suspect } from './finding.ts'
import {
  duplicateName,
  forcedApart,
  foundedApart,
  lostDisk,
  newName,
  otherDirectory,
  removedMember,
} from './identity.ts'
import { listsDiffer, nobodyFounds, notAdded } from './initial-cluster.ts'
import { oddDisk } from './joining/bad-data-dir.ts'
import { unknownName } from './joining/dns.ts'
import { nameTwice } from './joining/duplicate-name.ts'
import { hiddenPeers } from './joining/loopback-peers.ts'
import { foundedTwice } from './joining/rebootstrap.ts'
import { additionRefused, removalRefused } from './joining/refused.ts'
import { known } from './known.ts'
import { listensElsewhere, listensToItself } from './listening.ts'
import { portsDiffer } from './ports.ts'
import { cutOff, memberGone, quorumLost } from './quorum-lost.ts'
import { noAnswerFromService } from './service.ts'
import { REFUSED_SETTINGS, refusedSetting } from './settings.ts'
import { lossyNetwork, slowDisk, slowNetwork, wrongClock } from './timing.ts'
import { rivalFounders, secondCluster, unknownToken } from './tokens.ts'
import { failedUnit, flawedDocument } from './user-data.ts'

/** All known kinds of trouble. Of two that explain the same since the same time, the first is told. */
export const SUSPECTS: readonly Suspect[] = [
  badPeerUrl,
  quorumLost,
  cutOff,
  memberGone,
  startedTooEarly,
  sharedAddress,
  tokensDiffer,
  listensElsewhere,
  lateHeartbeats,
  loopbackJoiner,
  discoveryOnMember,
  removedMember,
  foundedTwice,
  oddDisk,
  lostDisk,
  otherDirectory,
  foundedApart,
  nameTwice,
  listsDiffer,
  nobodyFounds,
  notAdded,
  newName,
  additionRefused,
  removalRefused,
  forcedApart,
  unknownName,
  hiddenPeers,
  portsDiffer,
  movedAddress,
  loopbackAdvertised,
  listensToItself,
  deafAddress,
  wrongPort,
  v2Off,
  brokenCommand,
  learnerBehind,
  otherKeySpace,
  sharedDirectory,
  duplicateName,
  unknownToken,
  rivalFounders,
  secondCluster,
  noAnswerFromService,
  slowDisk,
  slowNetwork,
  lossyNetwork,
  wrongClock,
  known,
  flawedDocument,
  failedUnit,
  refusedSetting,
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
