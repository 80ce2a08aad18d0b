import type { System } from '../../../sim/host/system.ts'
import { discoveryToken } from '../../discovery/discovery-url.ts'
import type { DiscoveryFailureReason } from '../../discovery/event.ts'
import type { V2DiscoveryFailure, V2DiscoveryOutcome } from '../../discovery/v2-outcome.ts'
import { emitEvent } from '../../shared/emit.ts'
import { type LogLevel, logLine } from '../logger.ts'
import type { Config } from '../options/config.ts'

/**
 * Logs why joining through discovery failed, with upstream's advice, and exits.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, startEtcdOrProxyV2.
 */
export function handleDiscoveryFailure(
  config: Config,
  { error, reason }: Extract<V2DiscoveryOutcome, { kind: 'failed' }>,
  system: System,
): void {
  const { name, discovery, dataDir } = config
  emitDiscoveryFailed(config, FAILURE_REASONS[error], system)
  const log = (level: LogLevel, text: string) => logLine(system, level, 'etcdmain', text)
  switch (error) {
    case 'duplicate-id': {
      const quoted = JSON.stringify(name)
      log(
        'E',
        `member ${quoted} has previously registered with discovery service token (${discovery}).`,
      )
      log(
        'E',
        `But etcd could not find valid cluster configuration in the given data dir (${dataDir}).`,
      )
      log('I', 'Please check the given data dir path if the previous bootstrap succeeded')
      log('I', 'or use a new discovery token if the previous bootstrap failed.')
      system.exit(1)
      return
    }
    case 'duplicate-name':
      log(
        'E',
        `member with duplicated name has registered with discovery service token(${discovery}).`,
      )
      log('E', 'please check (cURL) the discovery token for more information.')
      log(
        'E',
        'please do not reuse the discovery token and generate a new one to bootstrap the cluster.',
      )
      system.exit(1)
      return
    case 'bad-size':
    case 'timeout':
    case 'other':
      exitWithDiscoveryError(config, reason, system)
  }
}

export function emitDiscoveryFailed(
  { discovery }: Config,
  reason: DiscoveryFailureReason,
  system: System,
): void {
  emitEvent(system, { kind: 'discovery.failed', token: discoveryToken(discovery), reason })
}

const FAILURE_REASONS: Readonly<Record<V2DiscoveryFailure, DiscoveryFailureReason>> = {
  'duplicate-id': 'previously-registered',
  'duplicate-name': 'duplicate-name',
  'bad-size': 'bad-size',
  timeout: 'service-unreachable',
  other: 'service-error',
}

/** Logs upstream's generic discovery error with the given reason, and exits. */
export function exitWithDiscoveryError(config: Config, reason: string, system: System): void {
  const log = (level: LogLevel, text: string) => logLine(system, level, 'etcdmain', text)
  log('E', `failed to join discovery cluster (${reason})`)
  log('I', `discovery token ${config.discovery} was used, but failed to bootstrap the cluster.`)
  log('I', 'please generate a new discovery token and try to bootstrap again.')
  system.exit(1)
}
