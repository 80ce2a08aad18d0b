import type { EtcdConfigured } from '../../shared/event.ts'
import type { Config, ListenAddress } from './config.ts'

/** What a process has found out before it does anything. */
export interface Beginning {
  readonly branch: 'proxy' | 'restart' | 'new' | 'join'
  /** Id of the member whose log lies in the data directory; empty without one. */
  readonly onDisk: string
}

/** The settings of a process, as the trace tells them. */
export function configured(config: Config, { branch, onDisk }: Beginning): EtcdConfigured {
  return {
    kind: 'etcd.configured',
    name: config.name,
    dataDir: config.dataDir,
    onDisk,
    begins: branch === 'join' ? 'existing' : branch,
    peerUrls: config.advertisePeerUrls,
    clientUrls: config.advertiseClientUrls,
    peerListen: config.peerListen.map(placeOf),
    clientListen: config.clientListen.map(placeOf),
    cluster: config.initialCluster,
    discovery: config.discovery,
    heartbeatUs: config.tickUs,
    electionUs: config.tickUs * config.electionTicks,
    traits: [
      ...(config.isV2Enabled ? [] : ['v2-off' as const]),
      ...(config.isNewClusterForced ? ['forced' as const] : []),
    ],
  }
}

const placeOf = ({ host, port }: ListenAddress): string =>
  `${host === '::' ? '0.0.0.0' : host}:${port}`
