import { parseUrl } from '../../../base/go/url.ts'
import type { System } from '../../../sim/host/system.ts'
import { say } from '../logger.ts'
import type { Config } from './config.ts'

/**
 * The URL of the HTTP proxy through which the discovery service is asked, and says so; empty for none.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, newProxyFunc.
 */
export function useProxy({ discoveryProxy }: Config, system: System): string {
  if (discoveryProxy === '') return ''
  const parsed = parseUrl(discoveryProxy)
  const isWhole = parsed.kind === 'url' && parsed.url.scheme.startsWith('http')
  const url = isWhole ? discoveryProxy : `http://${discoveryProxy}`
  say(system, 'I', 'discovery', `using proxy ${JSON.stringify(url)}`)
  return url
}
