import { hostOf, isLocalAddress } from '../../../base/address.ts'
import type { Issue } from '../../../base/errors.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import {
  capabilitiesOf,
  describeSubstitution,
  hasV3Api,
  OTHER_RELEASE_HINT,
  parseEtcdVersion,
} from '../../../base/version.ts'
import { routeOf } from '../../../etcd/api/route.ts'
import { describeFlagVersions } from '../../../etcd/server/options/flag-table.ts'
import { findEtcdImageTags } from '../../../machine/init/container.ts'
import type { Action } from '../../../world/actions/action.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import type { MachineConfig } from '../../../world/config.ts'
import { extraDiscoveryHosts } from '../../../world/hosts.ts'
import { findDiscoveryUrls } from '../discovery-address.ts'
import type { Scenario } from '../scenario.ts'

type StartAction = Extract<Action, { readonly kind: 'start' }>

/**
 * Warns about user-data that refers to a discovery service that the scenario does not have, steps
 * that use the v2 API where it is disabled or missing, and flags of another etcd version.
 */
export const findScenarioWarnings = (file: string, scenario: Scenario): readonly Issue[] => [
  ...findUnknownDiscoveryHosts(file, scenario),
  ...findDisabledV2Requests(file, scenario),
  ...findSettingsOfOtherVersions(file, scenario),
]

/** Checks the flags and variables of `start` steps and etcd services, not those in user-data. */
function findSettingsOfOtherVersions(file: string, scenario: Scenario): readonly Issue[] {
  const installed = new Map(
    scenario.machines.map(({ name, etcdVersion = scenario.etcdVersion }) => [name, etcdVersion]),
  )
  const launches = scenario.machines
    .flatMap(({ name, etcd }) =>
      etcd === undefined ? [] : [{ ...etcd, version: installed.get(name) }],
    )
    .map(({ args, env, version }) => ({ args, env, version }))
  for (const action of scenario.steps.flatMap(({ actions }) => actions)) {
    if (action.kind === 'upgrade') installed.set(action.machine, action.etcdVersion)
    if (action.kind !== 'start' || action.program !== 'etcd') continue
    launches.push({
      args: action.args,
      env: action.env,
      version: action.etcdVersion ?? installed.get(action.machine),
    })
  }
  const messages = launches.flatMap(({ args, env, version = scenario.etcdVersion }) => {
    const settings = [...args.map((arg) => arg.replace(/=.*/s, '')), ...Object.keys(env)]
    return settings.flatMap((setting) => {
      const [, prefix, name = ''] = /^(--?|ETCD_)(.*)/.exec(setting) ?? []
      const versions =
        hasV3Api(version) && describeFlagVersions(name.toLowerCase().replaceAll('_', '-'), version)
      return versions
        ? [
            `${setting} is ${versions}, which ${prefix === 'ETCD_' ? 'ignores it' : 'refuses to start with it'}.`,
          ]
        : []
    })
  })
  const hint = 'Remove the setting, or change etcd-version.'
  return [...new Set(messages)].map((message) => ({
    severity: 'warning',
    code: 'SCENARIO_OTHER_VERSION',
    file,
    message,
    hint,
  }))
}

/** Settings that are simulated only under an assumption, which the output must state. */
const ASSUMPTIONS = [
  {
    setting: /(cert.file|auto.tls)\b/i,
    code: 'SCENARIO_CERTIFICATES_ASSUMED',
    message: 'TLS certificates are not read: they are assumed to be valid and trusted.',
    hint: 'Only http/https mismatches and missing client certificates make a connection fail.',
  },
  {
    setting: /\bhttps?_proxy\b/i,
    code: 'SCENARIO_PROXY_ASSUMED',
    message: 'HTTP proxies are not simulated: a peer request that goes through one fails.',
    hint: 'List the peers in NO_PROXY. Discovery requests ignore HTTP_PROXY.',
  },
] as const

/** Source: etcd issue 20870. */
const V2_LOG_ASSUMPTION = {
  code: 'SCENARIO_V2_LOG_ASSUMED',
  message:
    'The WAL is assumed to hold no v2 write at the upgrade. A real etcd 3.6 that finds one panics with "detected disallowed v2 WAL", even if the key was deleted.',
  hint: 'Before a real upgrade, stop all v2 clients, and let every member take a snapshot.',
}

/** Matches the version in `ETCD_IMAGE_TAG=v3.5.16` or `quay.io/coreos/etcd:v3.5.16`. */
const IMAGE_TAG = /(?:ETCD_IMAGE_TAG\W+|\/etcd:)(v?[\d.]+)/g

/** Returns the assumptions that a run of this scenario makes. They are not errors in the file. */
export function findAssumptions(file: string, { machines, steps }: Scenario): readonly Issue[] {
  const launches = steps
    .flatMap(({ actions }) => actions.map(withoutTrigger))
    .filter(({ kind }) => kind === 'start' || kind === 'boot' || kind === 'reboot')
  const settings = JSON.stringify([machines, launches])
  const tags = [...settings.matchAll(IMAGE_TAG)].map(([, tag = '']) => describeSubstitution(tag))
  const releases = [...new Set(tags)].flatMap((message) =>
    message === undefined
      ? []
      : [{ code: 'SCENARIO_OTHER_RELEASE', message, hint: OTHER_RELEASE_HINT }],
  )
  const changes = launches.map((action) =>
    action.kind === 'boot' || action.kind === 'reboot' ? action.change : undefined,
  )
  const images = findUnversionedImages(
    [...machines, ...changes].map((source) => source?.userData ?? ''),
  )
  const dropsV2Api = steps
    .flatMap(({ actions }) => actions.map(withoutTrigger))
    .some(
      (action) =>
        (action.kind === 'upgrade' || action.kind === 'start') &&
        action.etcdVersion !== undefined &&
        !capabilitiesOf(action.etcdVersion).hasV2Api,
    )
  const v2Log = dropsV2Api && /enable.v2/i.test(settings) ? [V2_LOG_ASSUMPTION] : []
  return [
    ...ASSUMPTIONS.filter(({ setting }) => setting.test(settings)),
    ...v2Log,
    ...releases,
    ...images,
  ].map(({ code, message, hint }) => ({ severity: 'warning', code, file, message, hint }))
}

/** Reports the image tags, such as `latest`, that select none of the simulated versions. */
function findUnversionedImages(userData: readonly string[]) {
  const tags = userData.flatMap((text) => [
    ...findEtcdImageTags(text),
    ...(text.match(/(?<=\bETCD_IMAGE_TAG=["']?)\w[\w.-]*/g) ?? []),
  ])
  return [...new Set(tags)]
    .filter((tag) => parseEtcdVersion(tag) === undefined)
    .map((tag) => ({
      code: 'SCENARIO_IMAGE_VERSION_ASSUMED',
      message: `The etcd image tag "${tag}" names no simulated version, so the machine's etcd version runs.`,
      hint: 'Choose the version with etcd-version, or with a tag such as v3.6.14.',
    }))
}

function findUnknownDiscoveryHosts(file: string, scenario: Scenario): readonly Issue[] {
  const { machines, discovery } = scenario
  const known = new Set([
    ...(discovery === null ? [] : [discovery.ip, ...discovery.names]),
    ...extraDiscoveryHosts(scenario).map(({ ip }) => ip),
    ...machines.flatMap(({ privateIpv4, publicIpv4, names = [] }) => [
      privateIpv4,
      publicIpv4,
      ...names,
    ]),
  ])
  const unknownHosts = new Map<string, { readonly url: string; readonly machines: string[] }>()
  for (const { name, userData } of machines) {
    for (const url of findDiscoveryUrls(userData ?? '')) {
      const host = hostOf(url)
      if (known.has(host)) continue
      const usage = unknownHosts.get(host) ?? { url, machines: [] }
      if (!usage.machines.includes(name)) usage.machines.push(name)
      unknownHosts.set(host, usage)
    }
  }
  return [...unknownHosts].map(([host, { url, machines: names }]) => ({
    severity: 'warning',
    code: 'SCENARIO_NO_SERVICE',
    file,
    message: `The user-data of ${formatNameList(names)} refers to the discovery service ${host}, which this scenario does not define, so discovery will fail.`,
    hint:
      discovery === null
        ? `Add \`discovery: { url: ${url} }\`.`
        : 'Use the same host in the user-data and in `discovery.url`.',
  }))
}

/** Does not check the etcd processes that user-data configures. */
function findDisabledV2Requests(file: string, scenario: Scenario): readonly Issue[] {
  const { etcdVersion, steps, machines } = scenario
  if (!hasV3Api(etcdVersion)) return []
  const all = steps.flatMap(({ actions }) => actions)
  const starts = all.filter((action): action is StartAction => action.kind === 'start')
  // A boot may name a role or an alias, so its settings count for every machine.
  const bootSettings = all.flatMap((action) => {
    const { etcd, flags = [] } = ('change' in action && action.change) || {}
    return { env: etcd?.env ?? {}, args: [...(etcd?.args ?? []), ...flags] }
  })
  const hasV2Api = ({ etcdVersion: own = etcdVersion }: MachineConfig) =>
    capabilitiesOf(own).hasV2Api
  const withoutV2 = machines.filter((config) => {
    const { name, etcd } = config
    const etcdStarts = starts.filter(
      ({ machine, program }) => machine === name && program === 'etcd',
    )
    const launches = etcd === undefined ? etcdStarts : [etcd, ...etcdStarts]
    if (!hasV2Api(config) && etcdStarts.every((start) => start.etcdVersion === undefined))
      return launches.length > 0
    return launches.length > 0 && ![...launches, ...bootSettings].some(enablesV2)
  })
  const targets = withoutV2.filter(({ name, privateIpv4, publicIpv4 }) =>
    all.some((action) => {
      const url = getV2Url(action)
      const isLocal = 'from' in action && action.from === name && isLocalAddress(url)
      const isOwnAddress = [privateIpv4, publicIpv4].some((ip) => url.startsWith(`http://${ip}:`))
      return isLocal || isOwnAddress
    }),
  )
  return targets.map((machine) => ({
    severity: 'warning',
    code: 'SCENARIO_V2_OFF',
    file,
    message: `Steps use the v2 API of ${machine.name}, which etcd ${machine.etcdVersion ?? etcdVersion} ${hasV2Api(machine) ? 'disables by default' : 'does not have'}, so every request returns 404.`,
    hint: hasV2Api(machine)
      ? 'Add --enable-v2 to its flags.'
      : 'Use etcdctl steps, or etcd-version "3.5" with --enable-v2.',
  }))
}

/** Returns the URL of a v2 API request, or '' for any other action. */
function getV2Url(action: Action): string {
  return action.kind === 'request' && routeOf(action).path.startsWith('/v2/') ? action.url : ''
}

const enablesV2 = ({ env, args }: Pick<StartAction, 'env' | 'args'>): boolean =>
  env.ETCD_ENABLE_V2 === 'true' ||
  /^(on|readonly)$/.test(env.ETCD_PROXY ?? '') ||
  args.some((arg) => /^--?(enable-v2(=true)?|proxy(=on|=readonly)?)$/.test(arg))
