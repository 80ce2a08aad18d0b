import { parseGoDuration } from '../../../base/go/duration.ts'
import { readTlsFlags } from '../../client/grpc-endpoint.ts'
import type { V3DiscoverySettings } from '../../discovery/v3/connection.ts'
import { getSetting, type Settings } from './flags.ts'

const CREDENTIALS = ['cert', 'key', 'cacert', 'user', 'password']

const flagReader = (settings: Settings) => (name: string) =>
  getSetting(settings, `discovery-${name}`)

/** Source: etcd v3.6.14, embed/config.go, Validate. */
export function validateV3Discovery(settings: Settings): string | undefined {
  const get = flagReader(settings)
  const v3Flags = ['token', 'endpoints', ...CREDENTIALS]
  const usesV2 = getSetting(settings, 'discovery') !== '' || get('proxy') !== ''
  if (usesV2 && v3Flags.some((name) => get(name) !== '')) {
    const names = v3Flags.map((name) => `discovery-${name}`).join(', ')
    return `both v2 discovery settings (discovery, discovery-proxy) and v3 discovery settings (${names}) are set`
  }
  if ((get('token') === '') !== (get('endpoints') === '')) {
    return 'both --discovery-token and --discovery-endpoints must be set'
  }
  const hasEmpty =
    get('endpoints') !== '' &&
    get('endpoints')
      .split(',')
      .some((url) => url.trim() === '')
  return hasEmpty ? '--discovery-endpoints must not contain empty endpoints' : undefined
}

/** Returns the validated settings of v3 discovery, or null if it is not used. */
export function parseV3Discovery(settings: Settings): V3DiscoverySettings | null {
  const get = flagReader(settings)
  if (get('token') === '') return null
  const duration = (name: string) => Math.max(0, parseGoDuration(get(name)) ?? 0)
  return {
    token: get('token'),
    endpoints: [...new Set(get('endpoints').split(','))].sort(),
    tls: readTlsFlags(get),
    // `--discovery-dial-timeout=0` disables the dial timeout, so only the request timeout applies.
    dialTimeoutUs: duration('dial-timeout') || duration('request-timeout'),
    requestTimeoutUs: duration('request-timeout'),
  }
}
