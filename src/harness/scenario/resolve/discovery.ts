import type { DiscoveryConfig, DiscoveryService } from '../../../world/runtime/config.ts'
import { type Path, problem } from '../issues.ts'
import type { ScenarioShape } from '../schema.ts'
import { isIpv4, type Resolving } from './context.ts'

/** Cluster size of a token that is given none. Source: the public service, /new. */
const DEFAULT_SIZE = 3

/** Address of the discovery service that a scenario gives none. */
const DEFAULT_DISCOVERY_IP = '10.10.10.200'

type Reading = Pick<Resolving, 'edition' | 'problems'>
type DiscoveryShape = NonNullable<ScenarioShape['discovery']>

/** The service of the discovery URL, and the URL's own token; both null without one. */
export function resolveDiscovery(
  into: Reading,
  shape: ScenarioShape['discovery'],
): { readonly service: DiscoveryConfig | null; readonly token: string | null } {
  if (shape === undefined) return { service: null, token: null }
  const path: Path = ['discovery']
  const url = splitUrl(into, [...path, 'url'], shape)
  const ip = shape.ip ?? (isIpv4(url.host) ? url.host : DEFAULT_DISCOVERY_IP)
  if (!isIpv4(ip))
    into.problems.push(problem('SCENARIO_BAD_ADDRESS', [...path, 'ip'], { text: ip }))
  const service: DiscoveryConfig = {
    ip,
    names: [...(isIpv4(url.host) ? [] : [url.host]), ...(shape.names ?? [])],
    tokens: [url.token, ...tokensOf(into, shape)],
    ...(shape.service === undefined ? {} : { service: serviceFor(shape.service, url) }),
    ...sizeOf(into, path, shape),
    ...membersOf(into, path, shape),
    ...furtherIpsOf(into, path, shape),
    ...(shape['public-url'] === undefined ? {} : { publicUrl: shape['public-url'] }),
  }
  return { service, token: url.token }
}

/** A token of the service of 2019, and one that etcd 3.4 uses, always has a size. */
function sizeOf(into: Reading, path: Path, { size, service }: DiscoveryShape): { size?: number } {
  if (into.edition === '3.4') return { size: size ?? DEFAULT_SIZE }
  if (size !== undefined) {
    const key = 'size'
    into.problems.push(problem('SCENARIO_EDITION_ONLY_34', [...path, key], { key }, 'key'))
  }
  return service === 'public-2019' ? { size: DEFAULT_SIZE } : {}
}

function membersOf(into: Reading, path: Path, shape: DiscoveryShape): { members?: 1 | 3 } {
  const { members = 1 } = shape
  if (members === 3) return { members }
  if (members !== 1) {
    into.problems.push(
      problem('SCENARIO_NOT_YET', [...path, 'members'], {
        thing: `A discovery service on ${members} machines`,
        instead: 'Write `members: 1` or `members: 3`.',
      }),
    )
  }
  return {}
}

function furtherIpsOf(
  into: Reading,
  path: Path,
  shape: DiscoveryShape,
): { furtherIps?: readonly string[] } {
  const furtherIps = shape['further-ips']
  if (furtherIps === undefined) return {}
  for (const [position, text] of furtherIps.entries()) {
    if (isIpv4(text)) continue
    into.problems.push(
      problem('SCENARIO_BAD_ADDRESS', [...path, 'further-ips', position], { text }),
    )
  }
  return { furtherIps }
}

interface SplitUrl {
  readonly host: string
  readonly port: number
  /** Key above the token; empty at the root. */
  readonly directory: string
  readonly token: string
}

function serviceFor(
  kind: NonNullable<DiscoveryShape['service']>,
  { port, directory }: SplitUrl,
): DiscoveryService {
  return kind === 'registry' ? { kind, port, directory } : { kind }
}

function splitUrl(into: Reading, path: Path, { url: text, service }: DiscoveryShape): SplitUrl {
  const match = /^(https?):\/\/([A-Za-z0-9.-]+)(?::(\d{1,5}))?(\/[^?#]*)?$/.exec(text)
  const [, scheme, host = 'discovery.etcd.io', port, where = ''] = match ?? []
  const parts = where.split('/').filter((part) => part !== '')
  const token = parts.at(-1) ?? ''
  const isKeys = parts[0] === 'v2' && parts[1] === 'keys'
  if (match === null) {
    const why = 'it does not name scheme and host'
    into.problems.push(problem('SCENARIO_BAD_URL', path, { text, why }))
  } else if (service === 'registry' && (!isKeys || parts.length < 3)) {
    const why = 'a registry is asked for keys: its path begins with /v2/keys/ and ends in the token'
    into.problems.push(problem('SCENARIO_BAD_URL', path, { text, why }))
  } else if (service !== 'registry' && !TOKEN.test(token)) {
    into.problems.push(problem('SCENARIO_BAD_TOKEN', path, { text }))
  }
  const above = isKeys ? parts.slice(2, -1) : []
  return {
    host,
    port: Number(port ?? (scheme === 'https' ? 443 : 80)),
    directory: above.map((part) => `/${part}`).join(''),
    token,
  }
}

const TOKEN = /^[0-9a-f]{32}$/

function tokensOf(into: Reading, { tokens = [], service }: DiscoveryShape): readonly string[] {
  for (const [position, text] of tokens.entries()) {
    if (service === 'registry' || TOKEN.test(text)) continue
    into.problems.push(problem('SCENARIO_BAD_TOKEN', ['discovery', 'tokens', position], { text }))
  }
  return tokens
}
