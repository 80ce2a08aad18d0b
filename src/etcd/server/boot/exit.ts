import type { System } from '../../../sim/host/system.ts'
import { logEvent } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { profileOf } from '../profile.ts'

/** Source: etcd v3.5.30, embed/etcd.go, Close. */
export function logServerClosed(config: Config, system: System): void {
  logEvent(system, {
    level: 'info',
    msg: 'closed etcd server',
    fields: {
      name: config.name,
      'data-dir': config.dataDir,
      'advertise-peer-urls': config.advertisePeerUrls,
      'advertise-client-urls': config.advertiseClientUrls,
    },
  })
}

/** Whether an error arose while the listeners were set up, or later, while the server was created. */
type Stage = 'listeners' | 'server'

/**
 * Logs the lines that etcd prints before the final, fatal message of a failed start.
 *
 * Source: etcd v3.5.30 and v3.6.14, etcdmain/etcd.go, startEtcdOrProxyV2.
 */
export function logStartFailure(config: Config, stage: Stage, error: string, system: System): void {
  const { hasBootstrapPhase } = profileOf(system)
  const fields = { error }
  if (hasBootstrapPhase && stage === 'server') {
    logEvent(system, { level: 'error', msg: 'bootstrap failed', fields })
  }
  logServerClosed(config, system)
  if (!hasBootstrapPhase) logEvent(system, { level: 'warn', msg: 'failed to start etcd', fields })
}

/** Exits because the member cannot start. */
export function failStart(config: Config, stage: Stage, error: string, system: System): undefined {
  logStartFailure(config, stage, error, system)
  return exitWithError(error, system)
}

/**
 * Exits with a start-up error. As upstream, the JSON log reports any such error as "discovery
 * failed".
 */
export function exitWithError(error: string, system: System): undefined {
  logEvent(system, {
    level: 'fatal',
    msg: 'discovery failed',
    fields: { error },
    capnslog: [['C', 'etcdmain', error]],
  })
  system.exit(1)
  return undefined
}
