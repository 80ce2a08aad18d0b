import { hostOf, portOf } from '../../base/address.ts'
import { redactArgs, redactText, redactVariable } from '../../base/text/redact.ts'
import { capabilitiesOf, type EtcdVersion, hasV3Api } from '../../base/version.ts'
import type { MachineInput, ScenarioInput } from '../scenario/schema.ts'
import type { Deployment, Limit } from './deployment.ts'
import { listLimits } from './limits.ts'
import {
  getSetting,
  isReadByEtcd,
  listConnectionFlags,
  listInitialCluster,
  listUrls,
} from './settings.ts'
import { type PlacedMember, placeMembers, type Topology } from './topology.ts'
import { chooseVersion } from './versions.ts'

type Steps = NonNullable<ScenarioInput['steps']>

/** A deployment as a scenario that passes if all members form one cluster. */
export interface DeploymentScenario extends Topology {
  readonly input: ScenarioInput
  /**
   * Steps that fail unless every member serves requests. Diagnosis does not need them, because it
   * has its own health check.
   */
  readonly checks: Steps
  readonly limits: readonly Limit[]
}

/** In seconds: the time for a bootstrap, and for each member that joins later. */
const BOOTSTRAP_SECONDS = 30
const JOIN_SECONDS = 15
/** The time allowed for the steps in `checks`, which must be longer than etcdctl's timeout. */
const CHECK_SECONDS = 6

/**
 * Converts a deployment to a scenario.
 * @param forced Overrides the etcd versions that the files name.
 */
export function toScenario(
  deployment: Deployment,
  title: string,
  forced?: EtcdVersion,
): DeploymentScenario {
  const topology = placeMembers(deployment.members)
  const { members } = topology
  const versions = members.map((member) =>
    forced === undefined ? chooseVersion(member, members) : { version: forced, assumption: null },
  )
  const version = versions[0]?.version ?? forced
  const discoveryUrls = listValues(members, 'discovery')
  const rewrite = (text: string): string =>
    discoveryUrls
      .reduce((result, url) => result.replaceAll(url, () => withoutCredentials(url)), text)
      .replace(/(?<=:\/\/)[\w.-]+:\d+/g, (endpoint) => topology.endpoints.get(endpoint) ?? endpoint)
  const machines = members.map((member, index) => {
    const own = versions[index]?.version
    return { ...toMachine(member, rewrite), ...(own === version ? {} : { 'etcd-version': own }) }
  })
  const joiners = members
    .filter(({ joinsLater }) => joinsLater)
    .toSorted((a, b) => listInitialCluster(a).length - listInitialCluster(b).length)
  const initialMember = members.find(({ joinsLater }) => !joinsLater)
  const steps = joiners.flatMap((member, index) =>
    initialMember === undefined
      ? []
      : // Ask the newest member: an older one may still regard the newest as inactive, and reject the request.
        toJoinSteps(member, joiners[index - 1] ?? initialMember, {
          at: (index + 1) * JOIN_SECONDS,
          rewrite,
        }),
  )
  const discovery =
    toV3Discovery(members) ?? toSrvRecords(members) ?? toUrlDiscovery(members, version)
  const checkAt = BOOTSTRAP_SECONDS + joiners.length * JOIN_SECONDS
  const checks =
    version !== undefined && hasV3Api(version)
      ? members.map((member) => toHealthCheck(member, checkAt, rewrite))
      : []
  const duration = `${checkAt + CHECK_SECONDS}s`
  const names = members.map(({ name }) => name)
  const input: ScenarioInput = {
    title,
    'etcd-version': version,
    ...discovery.input,
    machines,
    steps,
    expect: [
      { at: duration, leader: 'any' },
      ...names.map((on) => ({ at: duration, members: [...names], on })),
    ],
    duration,
  }
  const usesTls = members.some((member) =>
    ['listen-peer-urls', 'listen-client-urls'].some((flag) =>
      listUrls(member, flag).some((url) => url.startsWith('https:')),
    ),
  )
  const assumptions = [
    ...deployment.assumptions,
    ...topology.assumptions,
    ...versions.flatMap(({ assumption }) => assumption ?? []),
    ...discovery.assumptions,
    ...(usesTls ? ['The certificates were not seen. They exist and are valid.'] : []),
    'The data directories are empty at first, and no firewall is in the way.',
  ]
  return {
    ...topology,
    input,
    checks,
    assumptions: [...new Set(assumptions)],
    limits: listLimits(deployment, forced !== undefined),
  }
}

/** Removes `user:password@` from a discovery URL, since the simulated service has no accounts. */
const withoutCredentials = (url: string): string => url.replace(/(?<=:\/\/)[^/]*@/, '')

type Rewrite = (text: string) => string

function toMachine(member: PlacedMember, rewrite: Rewrite): MachineInput {
  const { name, addresses, hostnames, configFile, platform } = member
  const [privateIpv4, publicIpv4] = addresses
  const env = [...member.env]
    .filter(([variable]) => isReadByEtcd(variable))
    .map(([variable, { text }]) => [variable, redactVariable(variable, rewrite(text))])
  const etcd = {
    flags: [...redactArgs(member.args.map(({ text }) => rewrite(text)))],
    ...(env.length === 0 ? {} : { env: Object.fromEntries(env) }),
    ...(configFile === null
      ? {}
      : { files: { [configFile.path]: redactText(rewrite(configFile.source.text)) } }),
  }
  const userData = `${redactText(rewrite(member.at.source.text)).trimEnd()}\n`
  // A cloud provider gives each machine a public address too. 203.0.113.0/24 is reserved for examples.
  const cloudAddress =
    platform.kind === 'user-data' ? `203.0.113.${privateIpv4?.split('.')[3]}` : undefined
  const publicAddress = publicIpv4 ?? cloudAddress
  return {
    name,
    'private-ipv4': privateIpv4,
    ...(publicAddress === undefined ? {} : { 'public-ipv4': publicAddress }),
    ...(hostnames.length === 0 ? {} : { names: [...hostnames] }),
    'boot-at': member.isHeldBack === true || member.joinsLater ? 'never' : '0s',
    ...(platform.kind === 'user-data' ? { 'user-data': userData } : { etcd }),
  }
}

function toJoinSteps(
  member: PlacedMember,
  via: PlacedMember,
  { at, rewrite }: { readonly at: number; readonly rewrite: Rewrite },
): Steps {
  const name = getSetting(member, 'name')?.text ?? 'default'
  const listed = listInitialCluster(member)
    .filter((entry) => entry.name === name)
    .map(({ url }) => url)
  const peerUrls = listed.length > 0 ? listed : listUrls(member, 'initial-advertise-peer-urls')
  const run = [
    'member',
    'add',
    name,
    `--peer-urls=${peerUrls.join()}`,
    ...listConnectionFlags(via),
  ].map(rewrite)
  return [
    { at: `${at}s`, etcdctl: { run, from: via.name } },
    { at: `${at + 1}s`, boot: member.name },
  ]
}

function toHealthCheck(member: PlacedMember, at: number, rewrite: Rewrite): Steps[number] {
  const run = ['endpoint', 'health', ...listConnectionFlags(member)].map(rewrite)
  return {
    at: `${at}s`,
    etcdctl: { run, from: member.name },
    as: `health-of-${member.name}`,
  }
}

/** The discovery service or SRV records that the members' bootstrap method needs. */
interface BootstrapSetup {
  readonly input: Partial<ScenarioInput>
  readonly assumptions: readonly string[]
}

const listValues = (members: readonly PlacedMember[], flag: string): readonly string[] => [
  ...new Set(members.flatMap((member) => getSetting(member, flag)?.text ?? [])),
]

function toV3Discovery(members: readonly PlacedMember[]): BootstrapSetup | undefined {
  const [token, ...tokens] = listValues(members, 'discovery-token')
  const [first] = listValues(members, 'discovery-endpoints').flatMap((list) => list.split(','))
  if (token === undefined || first === undefined) return undefined
  const endpoint = first.includes('://') ? first : `http://${first}`
  return {
    input: {
      discovery: {
        token,
        endpoint,
        size: members.length,
        ...(tokens.length === 0 ? {} : { tokens }),
      },
    },
    assumptions: [
      `The discovery service is reachable, and the token is unused and has size ${members.length}.`,
    ],
  }
}

function toSrvRecords(members: readonly PlacedMember[]): BootstrapSetup | undefined {
  const [domain] = listValues(members, 'discovery-srv')
  if (domain === undefined) return undefined
  const suffix = listValues(members, 'discovery-srv-name').map((name) => `-${name}`)[0] ?? ''
  const urls = members.flatMap((member) => listUrls(member, 'initial-advertise-peer-urls'))
  const name = `_etcd-server${urls[0]?.startsWith('https:') ? '-ssl' : ''}${suffix}._tcp.${domain}`
  const targets = urls.map((url) => `${hostOf(url)}:${portOf(url)}`)
  return {
    input: { network: { srv: { [name]: targets } } },
    assumptions: [`The SRV records of ${name} are ${targets.join(', ')}.`],
  }
}

/**
 * Replaces a discovery URL whose token is a placeholder, so that the scenario still has a discovery
 * service, which then rejects the placeholder.
 */
const PUBLIC_DISCOVERY_URL = 'https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3'

function toUrlDiscovery(
  members: readonly PlacedMember[],
  version: EtcdVersion | undefined,
): BootstrapSetup {
  const urls = listValues(members, 'discovery').map(withoutCredentials).map(redactText)
  const [first] = urls
  if (first === undefined || version === undefined) return { input: {}, assumptions: [] }
  const isValid = (url: string) => /^https?:\/\/[\w.-]+(:\d+)?(\/[\w.-]+)+$/.test(url)
  const url = isValid(first) ? first : PUBLIC_DISCOVERY_URL
  const tokens = urls
    .slice(1)
    .filter(isValid)
    .map((other) => other.slice(other.lastIndexOf('/') + 1))
  const size =
    hasV3Api(version) && capabilitiesOf(version).hasV2Discovery ? members.length : undefined
  return {
    input: {
      discovery: {
        url,
        ...(url.includes('/v2/keys/') ? { service: 'registry' } : {}),
        ...(tokens.length === 0 ? {} : { tokens }),
        ...(size === undefined ? {} : { size }),
      },
    },
    assumptions: [
      `The discovery service is reachable, and the token is unused${size === undefined ? '' : ` and has size ${size}`}.`,
    ],
  }
}
