import type { System } from '../../../sim/host/system.ts'
import { discoveryToken } from '../../discovery/discovery-url.ts'
import type { RefusalReason } from '../../discovery/event.ts'
import type { SizedFailure, SizedOutcome } from '../../discovery/v2-outcome.ts'
import { tell as tellEvent } from '../../shared/emit.ts'
import { type Level, say } from '../logger.ts'
import type { Config } from '../options/config.ts'

/**
 * Ends a process that the discovery service turned away, with what to do about it.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, startEtcdOrProxyV2.
 */
export function failJoin(
  config: Config,
  { error, reason }: Extract<SizedOutcome, { kind: 'failed' }>,
  system: System,
): void {
  const { name, discovery, dataDir } = config
  tellRefusal(config, REFUSALS[error], system)
  const tell = (level: Level, text: string) => say(system, level, 'etcdmain', text)
  switch (error) {
    case 'duplicate-id': {
      const quoted = JSON.stringify(name)
      tell(
        'E',
        `member ${quoted} has previously registered with discovery service token (${discovery}).`,
      )
      tell(
        'E',
        `But etcd could not find valid cluster configuration in the given data dir (${dataDir}).`,
      )
      tell('I', 'Please check the given data dir path if the previous bootstrap succeeded')
      tell('I', 'or use a new discovery token if the previous bootstrap failed.')
      system.exit(1)
      return
    }
    case 'duplicate-name':
      tell(
        'E',
        `member with duplicated name has registered with discovery service token(${discovery}).`,
      )
      tell('E', 'please check (cURL) the discovery token for more information.')
      tell(
        'E',
        'please do not reuse the discovery token and generate a new one to bootstrap the cluster.',
      )
      system.exit(1)
      return
    case 'bad-size':
    case 'unanswered':
    case 'other':
      failDiscovery(config, reason, system)
  }
}

/** Tells why a machine is not let in. */
export function tellRefusal({ discovery }: Config, reason: RefusalReason, system: System): void {
  tellEvent(system, { kind: 'discovery.failed', token: discoveryToken(discovery), reason })
}

const REFUSALS: Readonly<Record<SizedFailure, RefusalReason>> = {
  'duplicate-id': 'previously-registered',
  'duplicate-name': 'duplicate-name',
  'bad-size': 'bad-size',
  unanswered: 'service-unreachable',
  other: 'service-error',
}

/** Ends a process whose discovery failed for this reason. */
export function failDiscovery(config: Config, reason: string, system: System): void {
  const tell = (level: Level, text: string) => say(system, level, 'etcdmain', text)
  tell('E', `failed to join discovery cluster (${reason})`)
  tell('I', `discovery token ${config.discovery} was used, but failed to bootstrap the cluster.`)
  tell('I', 'please generate a new discovery token and try to bootstrap again.')
  system.exit(1)
}
