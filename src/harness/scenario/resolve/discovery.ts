import { hasV3Api } from '../../../base/version.ts'
import type { DiscoveryConfig, DiscoveryService } from '../../../world/runtime/config.ts'
import { createIssue, type DocumentPath } from '../issues.ts'
import type { ScenarioShape } from '../schema.ts'
import { isIpv4, type ResolveContext } from './context.ts'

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
  const url = parseDiscoveryUrl(context, [...path, 'url'], shape)
  const ip = shape.ip ?? (isIpv4(url.host) ? url.host : DEFAULT_DISCOVERY_IP)
  if (!isIpv4(ip))
    context.errors.push(createIssue('SCENARIO_BAD_ADDRESS', [...path, 'ip'], { text: ip }))
  const service: DiscoveryConfig = {
    ip,
    names: [...(isIpv4(url.host) ? [] : [url.host]), ...(shape.names ?? [])],
    tokens: [url.token, ...resolveExtraTokens(context, shape)],
    ...(shape.service === undefined ? {} : { service: toDiscoveryService(shape.service, url) }),
    ...resolveSize(context, path, shape),
    ...resolveMemberCount(context, path, shape),
    ...resolveExtraIps(context, path, shape),
    ...(shape['public-url'] === undefined ? {} : { publicUrl: shape['public-url'] }),
  }
  return { service, token: url.token }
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
    context.errors.push(createIssue('SCENARIO_REQUIRES_ETCD_34', [...path, key], { key }, 'key'))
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

function toDiscoveryService(
  kind: NonNullable<DiscoveryShape['service']>,
  { port, directory, isHttps }: DiscoveryUrlParts,
): DiscoveryService {
  return kind === 'registry' ? { kind, port, directory, ...(isHttps ? { isHttps } : {}) } : { kind }
}

function parseDiscoveryUrl(
  context: DiscoveryContext,
  path: DocumentPath,
  { url: text, service }: DiscoveryShape,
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
  { tokens = [], service }: DiscoveryShape,
): readonly string[] {
  for (const [index, text] of tokens.entries()) {
    if (service === 'registry' || TOKEN_PATTERN.test(text)) continue
    context.errors.push(createIssue('SCENARIO_BAD_TOKEN', ['discovery', 'tokens', index], { text }))
  }
  return tokens
}
