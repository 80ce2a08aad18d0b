import type { System } from '../../../sim/host/system.ts'
import { discoveryToken } from '../../discovery/discovery-url.ts'
import type { V2DiscoveryOutcome } from '../../discovery/v2/client.ts'
import type { DiscoveryFailureReason } from '../../shared/discovery-event.ts'
import { emitEvent } from '../../shared/emit.ts'
import type { HexId } from '../ids.ts'
import { type LogEvent, logEvent } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { logStartFailure } from './exit.ts'

/**
 * Logs why joining through discovery failed, with upstream's advice, and exits.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, startEtcdOrProxyV2.
 */
export function handleDiscoveryFailure(
  config: Config,
  memberId: HexId,
  { reason, error }: Extract<V2DiscoveryOutcome, { kind: 'failed' }>,
  system: System,
): void {
  const { name, discovery, dataDir } = config
  emitDiscoveryFailed(config, memberId, reason, system)
  if (reason !== 'previously-registered' && reason !== 'duplicate-name') {
    exitWithDiscoveryError(config, error, system)
    return
  }
  logStartFailure(config, 'server', formatJoinError(error), system)
  if (reason === 'previously-registered') {
    logEvent(system, {
      level: 'warn',
      msg: 'member has been registered with discovery service',
      fields: { name, 'discovery-token': discovery, error },
      capnslog: [
        [
          'E',
          'etcdmain',
          `member ${JSON.stringify(name)} has previously registered with discovery service token (${discovery}).`,
        ],
        [
          'E',
          'etcdmain',
          `But etcd could not find valid cluster configuration in the given data dir (${dataDir}).`,
        ],
        [
          'I',
          'etcdmain',
          'Please check the given data dir path if the previous bootstrap succeeded',
        ],
        ['I', 'etcdmain', 'or use a new discovery token if the previous bootstrap failed.'],
      ],
    })
  } else {
    logEvent(system, {
      level: 'warn',
      msg: 'member with duplicated name has already been registered',
      fields: { 'discovery-token': discovery, error },
      capnslog: [
        [
          'E',
          'etcdmain',
          `member with duplicated name has registered with discovery service token(${discovery}).`,
        ],
        ['E', 'etcdmain', 'please check (cURL) the discovery token for more information.'],
        [
          'E',
          'etcdmain',
          'please do not reuse the discovery token and generate a new one to bootstrap the cluster.',
        ],
      ],
    })
    logEvent(system, DO_NOT_REUSE)
  }
  system.exit(1)
}

const formatJoinError = (reason: string): string => `failed to join discovery cluster (${reason})`

const DO_NOT_REUSE: LogEvent = {
  level: 'warn',
  msg: 'do not reuse discovery token; generate a new one to bootstrap a cluster',
}

export function emitDiscoveryFailed(
  { name, discovery }: Config,
  memberId: HexId,
  reason: DiscoveryFailureReason,
  system: System,
): void {
  emitEvent(system, {
    kind: 'discovery.failed',
    name,
    memberId,
    token: discoveryToken(discovery),
    reason,
  })
}

/** Logs upstream's generic discovery error with the given reason, and exits. */
export function exitWithDiscoveryError(config: Config, reason: string, system: System): void {
  const error = formatJoinError(reason)
  logStartFailure(config, 'server', error, system)
  logEvent(system, {
    level: 'warn',
    msg: 'failed to bootstrap; discovery token was already used',
    fields: { 'discovery-token': config.discovery, error },
    capnslog: [
      ['E', 'etcdmain', error],
      [
        'I',
        'etcdmain',
        `discovery token ${config.discovery} was used, but failed to bootstrap the cluster.`,
      ],
      ['I', 'etcdmain', 'please generate a new discovery token and try to bootstrap again.'],
    ],
  })
  logEvent(system, DO_NOT_REUSE)
  system.exit(1)
}
