import { durationComplaint } from '../../../base/go/duration.ts'
import type { System } from '../../../sim/host/system.ts'
import { say } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { isWithoutTls } from '../options/tls.ts'
import { parseUrlsMap } from '../options/urls-map.ts'

/**
 * Why the list of members cannot be read; undefined when it can.
 *
 * Departure: no name has service records here, so that a domain never names members.
 *
 * Source: etcd v3.4.23, embed/config.go, PeerURLsMapAndToken and GetDNSClusterNames.
 */
export function clusterTrouble(config: Config, system: System): string | undefined {
  if (config.discovery !== '') return undefined
  if (config.discoverySrv !== '') {
    const suffix = config.discoverySrvName === '' ? '' : `-${config.discoverySrvName}`
    const service = `_etcd-server-ssl${suffix}`
    const lookup = `lookup ${service}._tcp.${config.discoverySrv}: no such host`
    const why = `error querying DNS SRV records for ${service} ${lookup}`
    say(system, 'E', 'embed', `couldn't resolve during SRV discovery (${why})`)
    return `error setting up initial cluster: ${why}`
  }
  const parsed = parseUrlsMap(config.initialCluster)
  return parsed.kind === 'error' ? `error setting up initial cluster: ${parsed.message}` : undefined
}

/**
 * Why old revisions cannot be thrown away as wished; undefined when they can.
 *
 * Source: etcd v3.4.23, embed/etcd.go, parseCompactionRetention.
 */
export function retentionTrouble({ compactionRetention: text }: Config): string | undefined {
  if (text === '' || /^\+?\d{1,18}$/.test(text)) return undefined
  const complaint = durationComplaint(text)
  return complaint && `error parsing CompactionRetention: ${complaint}`
}

/**
 * Why members cannot speak TLS to each other; undefined when they need not. The simulated machines hold
 * no certificates but those that etcd makes itself.
 *
 * Source: etcd v3.4.23, pkg/transport/listener.go, baseConfig and ClientConfig.
 */
export function peerTlsTrouble({ tls, dataDir }: Config): string | undefined {
  const { certFile, keyFile, trustedCaFile } = tls.peer
  if (!isWithoutTls(tls.peer)) {
    if (certFile === '' || keyFile === '') {
      return `KeyFile and CertFile must both be present[key: ${keyFile}, cert: ${certFile}]`
    }
    const isSelfMade = certFile.startsWith(`${dataDir}/fixtures/`)
    if (!isSelfMade) return `open ${certFile}: no such file or directory`
  }
  return trustedCaFile === '' ? undefined : `open ${trustedCaFile}: no such file or directory`
}
