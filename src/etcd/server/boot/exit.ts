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

/** The error of a client listener whose server has stopped before it was ready. */
export const STOPPED_BEFORE_READY = 'server is stopping'

/**
 * Ends a member that was removed from its cluster. If it was never ready, its listener fails as the
 * server stops, and Go's select chooses between the two at random.
 *
 * Source: etcd v3.6.14, etcdmain/etcd.go, startEtcdOrProxyV2. Measured on 3.5 to 3.7: 15 of 30 starts ended with code 1.
 */
export function exitAsRemoved(wasReady: boolean, system: System): void {
  const canFail = !wasReady && profileOf(system).failsListenerAtStop
  const hasFailed = canFail && system.randomInt('go-select', 0, 1) === 1
  if (hasFailed)
    logEvent(system, {
      level: 'fatal',
      msg: 'listener failed',
      fields: { error: STOPPED_BEFORE_READY },
    })
  system.exit(hasFailed ? 1 : 0)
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
