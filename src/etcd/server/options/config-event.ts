import { parseRequestTarget } from '../../../sim/network/request-url.ts'
import type { EtcdConfigured } from '../../shared/event.ts'
import type { Config, ListenAddress } from './config.ts'
import { findHttpProxy } from './peer-dialer.ts'
import { isWithoutTls } from './tls.ts'

/** What the process determined from its flags and data directory at start-up. */
export interface StartupInfo {
  readonly branch: 'proxy' | 'restart' | 'new' | 'join'
  /** Member ID in the data directory's WAL, or empty if there is no WAL. */
  readonly storedMemberId: string
}

/** Creates the `etcd.configured` trace event. */
export function createConfiguredEvent(
  config: Config,
  { branch, storedMemberId }: StartupInfo,
): EtcdConfigured {
  const { v3Discovery: v3 } = config
  return {
    kind: 'etcd.configured',
    name: config.name,
    dataDir: config.dataDir,
    storedMemberId,
    bootstrapMode: branch === 'join' ? 'existing' : branch,
    peerUrls: config.advertisePeerUrls,
    clientUrls: config.advertiseClientUrls,
    peerListen: config.peerListen.map(formatListenAddress),
    clientListen: config.clientListen.map(formatListenAddress),
    cluster: config.initialCluster,
    discovery: v3 === null ? config.discovery : `${v3.endpoints[0]}/${v3.token}`,
    heartbeatUs: config.tickUs,
    electionUs: config.tickUs * config.electionTicks,
    traits: [
      ...(config.isV2Enabled ? [] : ['v2-off' as const]),
      ...(config.isNewClusterForced ? ['force-new-cluster' as const] : []),
      ...(Object.values(config.tls).every(isWithoutTls) ? [] : ['tls' as const]),
      ...(dialsThroughProxy(config) ? ['http-proxy' as const] : []),
      ...(v3 === null ? [] : ['v3-discovery' as const]),
    ],
  }
}

const dialsThroughProxy = ({ initialCluster, advertisePeerUrls, peerDialer }: Config): boolean =>
  initialCluster.split(',').some((entry) => {
    const url = entry.slice(entry.indexOf('=') + 1)
    const peer = advertisePeerUrls.includes(url) ? undefined : parseRequestTarget(url)?.endpoint
    const tls = url.startsWith('https:') ? 'anonymous' : 'off'
    return peer !== undefined && findHttpProxy(peerDialer, { ...peer, tls }) !== undefined
  })

const formatListenAddress = ({ host, port }: ListenAddress): string =>
  `${host === '::' ? '0.0.0.0' : host}:${port}`
