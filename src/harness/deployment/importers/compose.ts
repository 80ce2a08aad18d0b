import { flagChange } from '../../../analysis/diagnosis/fixes/fix.ts'
import { hostOf, isIpAddress } from '../../../base/address.ts'
import type { SourceText } from '../../../base/text/source.ts'
import { shellSplit } from '../../../etcd/etcdctl/shell-split.ts'
import {
  type Container,
  type Deployment,
  type ImportOptions,
  type Limit,
  type Member,
  mergeDeployments,
  type Obstacle,
  throwNotUnderstood,
  type Word,
} from '../deployment.ts'
import {
  createCommandLimit,
  createDnsLimit,
  createLimit,
  createRestartLimit,
  createSetupLimit,
} from '../limits.ts'
import {
  findConfigPath,
  getSetting,
  isInDirectory,
  isReadByEtcd,
  listInitialCluster,
  listUrls,
  needsPeers,
  resolveDataDir,
} from '../settings.ts'
import { listPublishedUrls } from '../topology.ts'
import {
  ALLOWS_NO_PASSWORD,
  applyImageDefaults,
  findImageObstacles,
  findImageTag,
  findImageWorkingDir,
  isEtcdImage,
  readLaunch,
  runsClient,
  runsEtcd,
} from './command.ts'
import { readVariables } from './environment.ts'
import { type Field, parseDocuments } from './yaml.ts'

/** The state of the import of one Compose file. */
interface ComposeFile extends ImportOptions {
  readonly source: SourceText
  /** The variables of `.env`. */
  readonly variables: ReadonlyMap<string, Word>
  /** One assumption for each variable whose default value was used. */
  readonly assumptions: string[]
  readonly holds: Hold[]
  readonly limits: Limit[]
}

/** Imports the services of a Compose file that run the etcd server. Source: compose-spec.io. */
export function importCompose(source: SourceText, options: ImportOptions): Deployment {
  const dotEnv = options.readRelative(source, '.env')
  const file: ComposeFile = {
    ...options,
    source,
    variables: dotEnv === undefined ? new Map() : readVariables(dotEnv),
    assumptions: [],
    holds: [],
    limits: [],
  }
  const [root] = parseDocuments(source)
  const include = root?.get('include')
  if (include?.isList === true) throwUnmerged(include, 'include')
  const services =
    (root?.get('services').exists === true ? root.get('services') : root)?.entries ?? []
  const members = services.flatMap(([name, service]) => importService(file, name, service) ?? [])
  const holds = [
    ...file.holds,
    ...members.flatMap(findHostListeners),
    ...services.flatMap(([name, service]) =>
      findDeadlocks(members, new Map(services), name, service),
    ),
    ...findConflicts(file, members, new Map(services)),
    ...findSeparateNetworks(members, new Map(services)),
  ]
  return mergeDeployments([
    {
      members: members.map((member) => ({
        ...member,
        isHeldBack: holds.some(({ waiter }) => waiter === member.name),
      })),
      assumptions: file.assumptions,
      limits: file.limits,
      obstacles: holds.filter(
        (hold, index) => holds.findIndex(({ cause }) => cause === hold.cause) === index,
      ),
    },
  ])
}

function importService(file: ComposeFile, name: string, service: Field): Member | undefined {
  if (service.get('extends').exists) throwUnmerged(service.get('extends'), 'extends')
  // Variables may be unset in services that do not run etcd, so the command is not yet expanded.
  const rawCommand = ['entrypoint', 'command'].flatMap((key) => splitCommand(service.get(key)))
  const image = service.get('image').word
  const lenientImage = image.text.replace(
    VARIABLE,
    (match, ...groups) => lookUp(file, match, groups) ?? 'latest',
  )
  if (!runsEtcd(rawCommand, lenientImage)) {
    if (isEtcdImage(lenientImage) || rawCommand.some(({ text }) => /etcd[cu]tl/.test(text)))
      file.limits.push(createSetupLimit(service.at, `the service ${name}`))
    return undefined
  }
  const replicas = [service.get('deploy', 'replicas'), service.get('scale')].find(
    ({ text = '1' }) => text !== '1',
  )
  if (replicas !== undefined) {
    throwNotUnderstood(
      replicas.at,
      'Replicas of a service share one configuration, but each member needs its own.',
      'Define one service for each member.',
    )
  }
  const command = ['entrypoint', 'command'].flatMap((key) =>
    splitCommand(service.get(key), (word) => interpolate(file, word)),
  )
  const defaults = applyImageDefaults(
    { ...image, text: lenientImage },
    command,
    readEnvironment(file, service),
  )
  const { args, env } = readLaunch(command, defaults.env, (variable) =>
    variable === 'HOSTNAME'
      ? service.get('hostname').text
      : readEnvironment(file, service, (other) => other === variable).get(variable)?.text,
  )
  file.limits.push(...defaults.limits, ...findServiceLimits(service))
  const obstacles = findImageObstacles({ ...image, text: lenientImage }, command, env)
  file.holds.push(...obstacles.map((obstacle) => ({ ...obstacle, waiter: name })))
  const mounts = service.get('volumes').items.map((volume) => readMount(file, volume))
  return {
    name,
    at: service.at,
    platform: { kind: 'compose' },
    container:
      service.get('network_mode').text === 'host' || service.get('net').text === 'host'
        ? null
        : readContainer(file, name, service),
    args,
    env,
    configFile: findMountedConfig(file, { args, env }, mounts),
    imageTag: findImageTag(lenientImage),
    workingDir: service.get('working_dir').text ?? findImageWorkingDir(lenientImage),
    volumes: mounts.filter(({ host }) => host !== '').map(({ inside }) => inside),
  }
}

function throwUnmerged({ at }: Field, key: string): never {
  return throwNotUnderstood(
    at,
    `"${key}" is not supported.`,
    'Pass the output of `docker compose config`.',
  )
}

/** The keys of a service that are not simulated and could matter. */
const IGNORED_KEYS = {
  healthcheck: createLimit,
  mem_limit: createLimit,
  read_only: createLimit,
  user: createLimit,
  volumes_from: createRestartLimit,
  dns: createDnsLimit,
  dns_search: createDnsLimit,
  domainname: createDnsLimit,
  external_links: createDnsLimit,
  extra_hosts: createDnsLimit,
  links: createDnsLimit,
}

const findServiceLimits = (service: Field): readonly Limit[] => [
  ...Object.entries(IGNORED_KEYS).flatMap(([key, create]) =>
    service.get(key).exists ? create(service.get(key).at, `"${key}"`) : [],
  ),
  ...['pre_start', 'post_start', 'pre_stop'].flatMap((key) =>
    service
      .get(key)
      .items.map((hook) =>
        createCommandLimit(hook.at, `the ${key} hook`, hook.get('command').words),
      ),
  ),
]

/** Compose substitutes variables first, and then splits a string as a shell would. */
function splitCommand(field: Field, expand = ({ text }: Word): string => text): readonly Word[] {
  if (field.isList) return field.items.map(({ word }) => ({ ...word, text: expand(word) }))
  const words = shellSplit(expand(field.word))
  if (words === undefined)
    throwNotUnderstood(field.at, 'A quote in this command is not closed.', 'Close it.')
  return words.map((text) => ({ text, at: field.find(text.replace(/=.*/s, '=')) }))
}

/** `$$`, `$NAME`, `${NAME}` and `${NAME:-default}`, whose default may contain one more variable. */
const VARIABLE =
  /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(?:(:?)([-+?])((?:[^{}]|\{[^{}]*\})*))?\})/g

/** Returns undefined if the variable is not set and has no default. */
function lookUp(
  file: ComposeFile,
  match: string,
  groups: readonly (string | undefined)[],
): string | undefined {
  const [bare, name = bare, colon, operator, fallback = ''] = groups
  if (name === undefined) return match.slice(1)
  const value = file.variables.get(name)?.text
  const isSet = value !== undefined && (colon !== ':' || value !== '')
  const expandFallback = () =>
    fallback.replace(VARIABLE, (inner, ...rest) => lookUp(file, inner, rest) ?? '')
  if (operator === '+') return isSet ? expandFallback() : ''
  return operator === '-' && !isSet ? expandFallback() : value
}

function interpolate(file: ComposeFile, { text, at }: Word): string {
  return text.replace(VARIABLE, (match, ...groups) => {
    const name = groups[0] ?? groups[1]
    const value = lookUp(file, match, groups)
    if (value === undefined) {
      throwNotUnderstood(
        at,
        `The variable ${name} has no value.`,
        'Set it in a .env file next to this one, or pass the output of `docker compose config`.',
      )
    }
    if (name !== undefined && !file.variables.has(name))
      file.assumptions.push(`${name} is not set, so its default applies.`)
    return value
  })
}

/**
 * Returns the environment variables of a service. By default, only those that etcd or its start
 * script reads are expanded, because the others may refer to unset variables.
 */
function readEnvironment(
  file: ComposeFile,
  service: Field,
  isNeeded = (name: string) => isReadByEtcd(name) || name === ALLOWS_NO_PASSWORD,
): ReadonlyMap<string, Word> {
  const fromFiles = service.get('env_file').items.flatMap((item) => {
    const path = interpolate(file, item.text === undefined ? item.get('path').word : item.word)
    const source = file.readRelative(file.source, path)
    if (source === undefined && item.get('required').text !== 'false') {
      throwNotUnderstood(
        item.at,
        `The environment file ${path} was not found.`,
        'Put it at that path, relative to this file.',
      )
    }
    return source === undefined ? [] : [...readVariables(source)]
  })
  const environment = service.get('environment')
  const written = environment.isList
    ? environment.items.map(({ word: { text, at } }) => {
        const [name = '', ...value] = text.split('=')
        return [name, { text: value.length === 0 ? `\${${name}-}` : value.join('='), at }] as const
      })
    : environment.entries.map(
        ([name, value]) =>
          [name, value.exists ? value.word : { text: `\${${name}-}`, at: value.at }] as const,
      )
  const expanded = written
    .filter(([name]) => isNeeded(name))
    .map(([name, word]) => [name, { ...word, text: interpolate(file, word) }] as const)
  return new Map([...fromFiles, ...expanded])
}

function listNetworks(service: Field): readonly string[] {
  const networks = service.get('networks')
  if (!networks.exists) return ['default']
  return networks.isList
    ? networks.items.map(({ word }) => word.text)
    : networks.entries.map(([name]) => name)
}

function readContainer(file: ComposeFile, name: string, service: Field): Container {
  const networks = service.get('networks').entries.map(([, network]) => network)
  const names = [
    service.get('container_name'),
    service.get('hostname'),
    ...networks.flatMap((network) => network.get('aliases').items),
  ]
  const address = networks
    .map((network) => network.get('ipv4_address'))
    .find(({ exists }) => exists)
  const ports = service.get('ports').items.flatMap((port) => {
    const [inside, published] =
      port.text === undefined
        ? [port.get('target'), port.get('published')].map(({ word }) => interpolate(file, word))
        : interpolate(file, port.word)
            .replace(/\/\w+$/, '')
            .split(':')
            .reverse()
    return published && inside ? [[published, inside] as const] : []
  })
  return {
    hostnames: [
      name,
      ...names.filter(({ exists }) => exists).map(({ word }) => interpolate(file, word)),
    ],
    address: address === undefined ? null : interpolate(file, address.word),
    ports: new Map(ports),
  }
}

interface Mount {
  /** A host path or the name of a volume. Empty for an anonymous volume or a tmpfs. */
  readonly host: string
  readonly inside: string
}

function readMount(file: ComposeFile, volume: Field): Mount {
  // An unset variable in the host path is tolerated, because the data persists wherever it is.
  const expand = (text = '') =>
    text.replace(VARIABLE, (match, ...groups) => lookUp(file, match, groups) ?? '.')
  if (volume.text === undefined)
    return { host: expand(volume.get('source').text), inside: expand(volume.get('target').text) }
  const [host = '', inside] = expand(volume.text).split(':')
  return inside === undefined ? { host: '', inside: host } : { host, inside }
}

function findMountedConfig(
  file: ComposeFile,
  launch: Pick<Member, 'args' | 'env'>,
  mounts: readonly Mount[],
): Member['configFile'] {
  const setting = findConfigPath(launch)
  if (setting === undefined) return null
  const path = setting.text
  const mount = mounts.find(({ inside }) => isInDirectory(path, inside))
  const source =
    mount &&
    file.readRelative(
      file.source,
      `${mount.host}/${path.slice(mount.inside.length)}`.replace(/\/+$/, ''),
    )
  if (source !== undefined) return { path, source }
  return throwNotUnderstood(
    setting.at,
    `The configuration file ${path} was not found.`,
    'Mount it from a path relative to this file, or pass it instead of this file.',
  )
}

/** An obstacle that keeps the member `waiter` from running. */
type Hold = Obstacle & { readonly waiter: string }

/**
 * Finds a container that is configured to listen on an address of its host, which fails in reality.
 * The simulation cannot reproduce that error, because one machine stands for both the container and
 * the host.
 */
function findHostListeners(member: Member): readonly Hold[] {
  const published = listPublishedUrls(member).map(hostOf)
  return ['listen-peer-urls', 'listen-client-urls'].flatMap((flag) => {
    const setting = getSetting(member, flag)
    const host = listUrls(member, flag)
      .map(hostOf)
      .find((own) => isIpAddress(own) && published.includes(own))
    if (setting === undefined || host === undefined) return []
    return {
      waiter: member.name ?? '',
      name: 'address-not-local',
      at: setting.at,
      cause: `${setting.spelling} of ${member.name} has ${host}, an address of the host. A container cannot listen on it, so etcd exits.`,
      fix: `Listen on 0.0.0.0, and keep ${host} in the advertised URLs.`,
      changes: [
        flagChange(member.name ?? '', { [flag]: setting.text.replaceAll(host, '0.0.0.0') }),
      ],
    }
  })
}

/** Finds members that wait for a peer to be healthy, although the peer needs them for its quorum. */
function findDeadlocks(
  members: readonly Member[],
  services: ReadonlyMap<string, Field>,
  waiter: string,
  service: Field,
): readonly Hold[] {
  if (!members.some(({ name }) => name === waiter)) return []
  return service.get('depends_on').entries.flatMap(([name, dependency]) => {
    const member = members.find((candidate) => candidate.name === name)
    const condition = dependency.get('condition')
    if (member === undefined || condition.text !== 'service_healthy' || !needsPeers(member))
      return []
    const check = services.get(name)?.get('healthcheck', 'test')
    if (check?.exists === true && !runsClient(check.words)) return []
    return {
      waiter,
      name: 'ordered-start',
      at: condition.at,
      cause: `${waiter} starts only once ${name} is healthy, but ${name} does not serve clients without a quorum.`,
      fix: `Remove ${name} from the depends_on of ${waiter}, so that the members start together.`,
    }
  })
}

/**
 * Finds members that share no network with an earlier peer. The simulation has only one network, so
 * it represents this mistake by not starting those members.
 */
function findSeparateNetworks(
  members: readonly Member[],
  services: ReadonlyMap<string, Field>,
): readonly Hold[] {
  return members.flatMap((member, index) => {
    const waiter = member.name ?? ''
    const service = services.get(waiter)
    if (service === undefined || member.container === null) return []
    const hosts = listInitialCluster(member).map(({ url }) => hostOf(url))
    const unreachable = members.slice(0, index).find(({ name, container }) => {
      const other = services.get(name ?? '')
      const isDialed = hosts.some(
        (host) => container?.hostnames.includes(host) || container?.address === host,
      )
      return (
        isDialed &&
        other !== undefined &&
        !listNetworks(other).some((network) => listNetworks(service).includes(network))
      )
    })
    if (unreachable === undefined) return []
    return {
      waiter,
      name: 'separate-networks',
      at: service.get('networks').at,
      cause: `${waiter} and ${unreachable.name} have no network in common, so they cannot reach each other.`,
      fix: 'Attach all members to one network.',
    }
  })
}

/** A port or data directory of the host, which only one container can use. */
interface Claim {
  readonly name: 'host-port-conflict' | 'shared-data-dir'
  readonly resource: string
  readonly at: Obstacle['at']
}

function listClaims(file: ComposeFile, member: Member, service: Field): readonly Claim[] {
  // A Swarm service may be on another host, and a service with a profile may not be started.
  if (service.get('deploy', 'placement').exists || service.get('profiles').exists) return []
  const ports = (member.container === null ? [] : service.get('ports').items).flatMap((port) => {
    const text = interpolate(file, port.word)
    const [, published] = /^(?:0\.0\.0\.0:)?((?:.+:)?[1-9]\d*):\d+(?:\/tcp)?$/.exec(text) ?? []
    return published === undefined
      ? []
      : ({ name: 'host-port-conflict', resource: `port ${published}`, at: port.at } as const)
  })
  const dataDir = resolveDataDir(member) ?? ''
  const [innermost] = service
    .get('volumes')
    .items.map((volume) => ({ volume, ...readMount(file, volume) }))
    .filter((mount) => isInDirectory(dataDir, mount.inside))
    .toSorted((a, b) => b.inside.length - a.inside.length)
  if (innermost === undefined || innermost.host === '') return ports
  const { volume, host, inside } = innermost
  // Two paths with variables may differ, even if their defaults are the same.
  if ((volume.text ?? volume.get('source').text)?.includes('$') === true) return ports
  const path = `${host}/${dataDir.slice(inside.length)}`.replace(/\/+(?=\/|$)/g, '')
  return [...ports, { name: 'shared-data-dir', resource: `data directory ${path}`, at: volume.at }]
}

/**
 * Finds members that share a port or directory of the host. The simulation would not show the
 * conflict, because it gives each member its own machine.
 */
function findConflicts(
  file: ComposeFile,
  members: readonly Member[],
  services: ReadonlyMap<string, Field>,
): readonly Hold[] {
  const claims = members.flatMap((member) => {
    const waiter = member.name ?? ''
    const service = services.get(waiter)
    return service === undefined
      ? []
      : listClaims(file, member, service).map((claim) => ({ ...claim, waiter }))
  })
  return claims.flatMap(({ name, resource, at, waiter }) => {
    const owner = claims.find((other) => other.resource === resource)?.waiter
    if (owner === waiter) return []
    return {
      waiter,
      name,
      at,
      cause: `${owner} and ${waiter} both use the ${resource} on the host, so only one of them can run.`,
      fix:
        name === 'shared-data-dir'
          ? 'Give each member a volume of its own, and keep the shared one for the member whose data it holds.'
          : `Publish ${waiter} on another port of the host.`,
    }
  })
}
