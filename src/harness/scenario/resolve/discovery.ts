import { isIpv4 } from '../../../base/address.ts'
import { hasV3Api } from '../../../base/version.ts'
import { V3_REGISTRY_ROOT } from '../../../etcd/discovery/v3/registry.ts'
import type { SrvRecord } from '../../../sim/network/dns.ts'
import type { DiscoveryConfig, DiscoveryService } from '../../../world/runtime/config.ts'
import { createIssue, type DocumentPath } from '../issues.ts'
import type { ScenarioShape } from '../schema.ts'
import type { ResolveContext } from './context.ts'

/** Default cluster size of a token. Source: the public discovery service, /new. */
const DEFAULT_SIZE = 3

const DEFAULT_DISCOVERY_IP = '10.10.10.200'

type DiscoveryContext = Pick<ResolveContext, 'etcdVersion' | 'errors'>
type DiscoveryShape = NonNullable<ScenarioShape['discovery']>

/**
 * Resolves the discovery service and the token of its URL. Both are null if `discovery` is omitted.
 */
export function resolveDiscovery(
  context: DiscoveryContext,
  shape: ScenarioShape['discovery'],
): { readonly service: DiscoveryConfig | null; readonly token: string | null } {
  if (shape === undefined) return { service: null, token: null }
  const path: DocumentPath = ['discovery']
  validateProtocol(context, shape)
  const isV3 = shape.token !== undefined
  const url = isV3
    ? parseV3Endpoint(context, shape)
    : parseDiscoveryUrl(context, [...path, 'url'], shape)
  const ip = shape.ip ?? (isIpv4(url.host) ? url.host : DEFAULT_DISCOVERY_IP)
  if (!isIpv4(ip))
    context.errors.push(createIssue('SCENARIO_BAD_ADDRESS', [...path, 'ip'], { text: ip }))
  const service: DiscoveryConfig = {
    ip,
    names: [...(isIpv4(url.host) ? [] : [url.host]), ...(shape.names ?? [])],
    tokens: [url.token, ...resolveExtraTokens(context, shape)],
    ...(shape.service === undefined ? {} : { service: toDiscoveryService(shape.service, url) }),
    ...(isV3 ? { service: { ...toRegistry(url), api: 'v3' } } : {}),
    ...resolveSize(context, path, shape),
    ...resolveMemberCount(context, path, shape),
    ...resolveExtraIps(context, path, shape),
    ...(shape['public-url'] === undefined ? {} : { publicUrl: shape['public-url'] }),
  }
  return { service, token: url.token }
}

/**
 * Reports an error if `discovery` has neither `url` nor `token`, mixes the keys of different
 * protocols, or uses v3 discovery on a version without the v3 API.
 */
function validateProtocol({ errors, etcdVersion }: DiscoveryContext, shape: DiscoveryShape): void {
  const isV3 = shape.token !== undefined
  if (!isV3 && shape.url === undefined) {
    errors.push(createIssue('SCENARIO_NO_DISCOVERY_PROTOCOL', ['discovery'], {}, 'key'))
  }
  const foreign = isV3 ? (['url', 'service', 'public-url'] as const) : (['endpoint'] as const)
  for (const key of foreign.filter((name) => shape[name] !== undefined)) {
    errors.push(createIssue('SCENARIO_MIXED_DISCOVERY', ['discovery', key], { key }, 'key'))
  }
  if (isV3 && !hasV3Api(etcdVersion)) {
    const key = 'token'
    errors.push(createIssue('SCENARIO_REQUIRES_ETCD_3', ['discovery', key], { key }, 'key'))
  }
}

const V3_PORT = 2379

function parseV3Endpoint(
  context: DiscoveryContext,
  { token = '', endpoint: text = DEFAULT_DISCOVERY_IP, ip }: DiscoveryShape,
): DiscoveryUrlParts {
  const match = /^(?:(https?):\/\/)?([A-Za-z0-9.-]+)(?::(\d{1,5}))?$/.exec(text)
  const [, scheme, host = ip ?? DEFAULT_DISCOVERY_IP, digits = V3_PORT] = match ?? []
  const port = Number(digits)
  if (match === null || port < 1 || port > 65_535 || port === V3_PORT + 1) {
    const reason = `expected http://HOST:PORT, with a port other than the peer port ${V3_PORT + 1}`
    context.errors.push(
      createIssue('SCENARIO_BAD_URL', ['discovery', 'endpoint'], { text, reason }),
    )
  }
  return { host, port, isHttps: scheme === 'https', directory: V3_REGISTRY_ROOT, token }
}

/** Tokens always have a size with etcd 3.4 and with the 2019 service. */
function resolveSize(
  context: DiscoveryContext,
  path: DocumentPath,
  { size, service }: DiscoveryShape,
): { size?: number } {
  if (hasV3Api(context.etcdVersion)) return { size: size ?? DEFAULT_SIZE }
  if (size !== undefined) {
    const key = 'size'
    context.errors.push(createIssue('SCENARIO_REQUIRES_ETCD_3', [...path, key], { key }, 'key'))
  }
  return service === 'public-2019' ? { size: DEFAULT_SIZE } : {}
}

function resolveMemberCount(
  context: DiscoveryContext,
  path: DocumentPath,
  shape: DiscoveryShape,
): { members?: 1 | 3 } {
  const { members = 1 } = shape
  if (members === 3) return { members }
  if (members !== 1) {
    context.errors.push(
      createIssue('SCENARIO_UNSUPPORTED', [...path, 'members'], {
        feature: `A discovery service on ${members} machines`,
        instead: 'Write `members: 1` or `members: 3`.',
      }),
    )
  }
  return {}
}

function resolveExtraIps(
  context: DiscoveryContext,
  path: DocumentPath,
  shape: DiscoveryShape,
): { extraIps?: readonly string[] } {
  const extraIps = shape['extra-ips']
  if (extraIps === undefined) return {}
  for (const [index, text] of extraIps.entries()) {
    if (isIpv4(text)) continue
    context.errors.push(
      createIssue('SCENARIO_BAD_ADDRESS', [...path, 'extra-ips', index], { text }),
    )
  }
  return { extraIps }
}

interface DiscoveryUrlParts {
  readonly host: string
  readonly port: number
  readonly isHttps: boolean
  /** The key of the token's parent directory. Empty at the root. */
  readonly directory: string
  readonly token: string
}

const toRegistry = ({ port, directory, isHttps }: DiscoveryUrlParts) =>
  ({ kind: 'registry', port, directory, ...(isHttps ? { isHttps } : {}) }) as const

const toDiscoveryService = (
  kind: NonNullable<DiscoveryShape['service']>,
  url: DiscoveryUrlParts,
): DiscoveryService => (kind === 'registry' ? toRegistry(url) : { kind })

/** Stands in for a missing `url`, which is reported separately. */
const PLACEHOLDER_URL = `https://discovery.etcd.io/v2/keys/${'0'.repeat(32)}`

function parseDiscoveryUrl(
  context: DiscoveryContext,
  path: DocumentPath,
  { url: text = PLACEHOLDER_URL, service }: DiscoveryShape,
): DiscoveryUrlParts {
  const match = /^(https?):\/\/([A-Za-z0-9.-]+)(?::(\d{1,5}))?(\/[^?#]*)?$/.exec(text)
  const [, scheme, host = 'discovery.etcd.io', port, urlPath = ''] = match ?? []
  const parts = urlPath.split('/').filter((part) => part !== '')
  const token = parts.at(-1) ?? ''
  const isKeysApi = parts[0] === 'v2' && parts[1] === 'keys'
  if (match === null) {
    const reason = 'the scheme or host is missing'
    context.errors.push(createIssue('SCENARIO_BAD_URL', path, { text, reason }))
  } else if (service === 'registry' && (!isKeysApi || parts.length < 3)) {
    const reason = 'the path of a registry URL must start with /v2/keys/ and end with the token'
    context.errors.push(createIssue('SCENARIO_BAD_URL', path, { text, reason }))
  } else if (service !== 'registry' && !TOKEN_PATTERN.test(token)) {
    context.errors.push(createIssue('SCENARIO_BAD_TOKEN', path, { text }))
  }
  const parents = isKeysApi ? parts.slice(2, -1) : []
  return {
    host,
    port: Number(port ?? (scheme === 'https' ? 443 : 80)),
    isHttps: scheme === 'https',
    directory: parents.map((part) => `/${part}`).join(''),
    token,
  }
}

const TOKEN_PATTERN = /^[0-9a-f]{32}$/

function resolveExtraTokens(
  context: DiscoveryContext,
  { tokens = [], service, token }: DiscoveryShape,
): readonly string[] {
  for (const [index, text] of tokens.entries()) {
    if (service === 'registry' || token !== undefined || TOKEN_PATTERN.test(text)) continue
    context.errors.push(createIssue('SCENARIO_BAD_TOKEN', ['discovery', 'tokens', index], { text }))
  }
  return tokens
}

/** Resolves `network.srv`. Names may end with a dot, as in a zone file. */
export function resolveSrvRecords(
  { errors }: DiscoveryContext,
  records: Readonly<Record<string, readonly string[]>>,
): readonly SrvRecord[] {
  return Object.entries(records).flatMap(([key, targets]) => {
    const path: DocumentPath = ['network', 'srv', key]
    const name = key.replace(/\.$/, '')
    if (!/^_[\w-]+\._tcp\.[\w.-]+$/.test(name)) {
      errors.push(createIssue('SCENARIO_BAD_SRV_RECORD', path, { text: key }, 'key'))
    }
    return targets.map((text, index) => {
      const [, host = '', digits] = /^([\w.-]+?)\.?:(\d+)$/.exec(text) ?? []
      const port = Number(digits)
      if (!(port >= 1 && port <= 65_535)) {
        errors.push(createIssue('SCENARIO_BAD_SRV_RECORD', [...path, index], { text }))
      }
      return { name, host, port }
    })
  })
}
