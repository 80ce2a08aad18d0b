import { parseUrl } from '../../../base/go/url.ts'
import type { System } from '../../../sim/host/system.ts'
import { logLine } from '../logger.ts'
import type { Config } from './config.ts'

/**
 * Returns and logs the URL of the HTTP proxy for discovery requests. Returns an empty string if
 * there is none.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, newProxyFunc.
 */
export function resolveDiscoveryProxy({ discoveryProxy }: Config, system: System): string {
  if (discoveryProxy === '') return ''
  const parsed = parseUrl(discoveryProxy)
  const hasScheme = parsed.kind === 'url' && parsed.url.scheme.startsWith('http')
  const url = hasScheme ? discoveryProxy : `http://${discoveryProxy}`
  logLine(system, 'I', 'discovery', `using proxy ${JSON.stringify(url)}`)
  return url
}
