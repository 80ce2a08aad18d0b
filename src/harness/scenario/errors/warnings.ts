import { hostOf, isLocalAddress } from '../../../base/address.ts'
import type { Issue } from '../../../base/errors.ts'
import { readSetting } from '../../../base/text/flag-variable.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import {
  capabilitiesOf,
  describeSubstitution,
  findNearestVersion,
  hasV3Api,
  OTHER_RELEASE_HINT,
  parseEtcdVersion,
} from '../../../base/version.ts'
import { routeOf } from '../../../etcd/api/route.ts'
import { describeFlagVersions } from '../../../etcd/server/options/flag-table.ts'
import type { Action } from '../../../world/actions/action.ts'
import { withoutTrigger } from '../../../world/actions/triggers.ts'
import type { MachineConfig } from '../../../world/config.ts'
import { extraDiscoveryHosts } from '../../../world/hosts.ts'
import { findDiscoveryUrls } from '../discovery-address.ts'
import { type Launch, listLaunches, mayServeV2 } from '../launches.ts'
import type { Scenario } from '../scenario.ts'

/**
 * Warns about user-data that refers to a discovery service that the scenario does not have, steps
 * that use the v2 API where it is disabled or missing, and flags of another etcd version.
 */
export const findScenarioWarnings = (file: string, scenario: Scenario): readonly Issue[] => [
  ...findUnknownDiscoveryHosts(file, scenario),
  ...findDisabledV2Requests(file, scenario),
  ...findSettingsOfOtherVersions(file, scenario),
]

function findSettingsOfOtherVersions(file: string, scenario: Scenario): readonly Issue[] {
  // The linter reports those of Flatcar's wrapper, with their lines.
  const launches = listLaunches(scenario).filter(({ executable }) => executable !== 'etcd-wrapper')
  const messages = launches.flatMap(({ args, env, etcdVersion: version }) => {
    const settings = [...args.map((arg) => arg.replace(/=.*/s, '')), ...env.keys()]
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

/** Returns the assumptions that a run of this scenario makes. They are not errors in the file. */
export function findAssumptions(file: string, scenario: Scenario): readonly Issue[] {
  const actions = scenario.steps.flatMap(({ actions }) => actions.map(withoutTrigger))
  const starts = actions.filter(
    ({ kind }) => kind === 'start' || kind === 'boot' || kind === 'reboot',
  )
  const launches = listLaunches(scenario)
  // Of user-data, only what reaches etcd counts.
  const settings = JSON.stringify(
    [scenario.machines, starts, launches.map(listSettings)],
    (key, value: unknown) => (key === 'userData' ? undefined : value),
  )
  const tags = [...new Set(launches.flatMap(({ imageTag }) => imageTag ?? []))]
  const releases = [...new Set(tags.map(describeSubstitution))].flatMap((message) =>
    message === undefined
      ? []
      : [{ code: 'SCENARIO_OTHER_RELEASE', message, hint: OTHER_RELEASE_HINT }],
  )
  const dropsV2Api = actions.some(
    (action) =>
      (action.kind === 'upgrade' || action.kind === 'start') &&
      action.etcdVersion !== undefined &&
      !capabilitiesOf(action.etcdVersion).hasV2Api,
  )
  const v2Log = dropsV2Api && launches.some(mayServeV2) ? [V2_LOG_ASSUMPTION] : []
  return [
    ...ASSUMPTIONS.filter(({ setting }) => setting.test(settings)),
    ...v2Log,
    ...releases,
    ...findUnversionedImages(tags),
  ].map(({ code, message, hint }) => ({ severity: 'warning', code, file, message, hint }))
}

const listSettings = ({ args, env, files }: Launch) => [
  args,
  [...env.keys()],
  files?.get(readSetting('config-file', args, env) ?? ''),
]

/** Reports the image tags, such as `latest`, that select none of the simulated versions. */
function findUnversionedImages(tags: readonly string[]) {
  return tags
    .filter((tag) => parseEtcdVersion(tag) === undefined)
    .map((tag) => ({
      code: 'SCENARIO_IMAGE_VERSION_ASSUMED',
      message: `The etcd image tag "${tag}" names no simulated version, so ${formatNearest(tag)} runs.`,
      hint: 'Choose the version with a tag such as v3.6.14, or with etcd-version and no tag.',
    }))
}

function formatNearest(tag: string): string {
  const version = findNearestVersion(tag)
  return version === undefined ? "the machine's etcd version" : `etcd ${version}`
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

function findDisabledV2Requests(file: string, scenario: Scenario): readonly Issue[] {
  const { etcdVersion, steps, machines } = scenario
  if (!hasV3Api(etcdVersion)) return []
  const all = steps.flatMap(({ actions }) => actions)
  const launches = listLaunches(scenario)
  const hasV2Api = ({ etcdVersion: own = etcdVersion }: MachineConfig) =>
    capabilitiesOf(own).hasV2Api
  const lacksV2 = (name: string) => {
    const own = launches.filter(({ machine }) => machine === name)
    return own.length > 0 && !own.some(mayServeV2)
  }
  const targets = machines.filter(({ name, privateIpv4, publicIpv4 }) =>
    all.some((action) => {
      const url = getV2Url(action)
      const isLocal = 'from' in action && action.from === name && isLocalAddress(url)
      const isOwnAddress = [privateIpv4, publicIpv4].some((ip) => url.startsWith(`http://${ip}:`))
      return (isLocal || isOwnAddress) && lacksV2(name)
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
