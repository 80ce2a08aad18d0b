import { validateGoDuration } from '../../../base/go/duration.ts'
import type { System } from '../../../sim/host/system.ts'
import { logLine } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { parseUrlsMap } from '../options/urls-map.ts'

/**
 * Returns an error message if the initial cluster cannot be determined.
 *
 * Departure: the simulated DNS has no SRV records, so SRV discovery always fails.
 * Source: etcd v3.4.23, embed/config.go, PeerURLsMapAndToken and GetDNSClusterNames.
 */
export function validateInitialCluster(config: Config, system: System): string | undefined {
  if (config.discovery !== '') return undefined
  if (config.discoverySrv !== '') {
    const suffix = config.discoverySrvName === '' ? '' : `-${config.discoverySrvName}`
    const service = `_etcd-server-ssl${suffix}`
    const lookup = `lookup ${service}._tcp.${config.discoverySrv}: no such host`
    const reason = `error querying DNS SRV records for ${service} ${lookup}`
    logLine(system, 'E', 'embed', `couldn't resolve during SRV discovery (${reason})`)
    return `error setting up initial cluster: ${reason}`
  }
  const parsed = parseUrlsMap(config.initialCluster)
  return parsed.kind === 'error' ? `error setting up initial cluster: ${parsed.message}` : undefined
}

/**
 * Returns an error message if `--auto-compaction-retention` is invalid.
 *
 * Source: etcd v3.4.23, embed/etcd.go, parseCompactionRetention.
 */
export function validateCompactionRetention({
  compactionRetention: text,
}: Config): string | undefined {
  if (text === '' || /^\+?\d{1,18}$/.test(text)) return undefined
  const error = validateGoDuration(text)
  return error && `error parsing CompactionRetention: ${error}`
}

/**
 * Returns an error message if the peer certificate has no key, or the key no certificate.
 *
 * Source: etcd v3.4.23, pkg/transport/listener.go, baseConfig and ClientConfig.
 */
export function validatePeerTls({ tls }: Config): string | undefined {
  const { certFile, keyFile } = tls.peer
  if ((certFile === '') === (keyFile === '')) return undefined
  return `KeyFile and CertFile must both be present[key: ${keyFile}, cert: ${certFile}]`
}
