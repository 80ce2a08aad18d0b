import type { Issue } from '../../base/errors.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { hasV3Api } from '../../base/version.ts'
import type { Action } from '../../world/runtime/action.ts'
import { withoutTrigger } from '../../world/runtime/triggers.ts'
import type { Scenario } from './scenario.ts'

type StartAction = Extract<Action, { readonly kind: 'start' }>

/**
 * Warns about user-data that refers to a discovery service the scenario does not have, and about
 * steps that use the v2 API on an etcd 3.4 where it is disabled.
 */
export const findScenarioWarnings = (file: string, scenario: Scenario): readonly Issue[] => [
  ...findUnknownDiscoveryHosts(file, scenario),
  ...findDisabledV2Requests(file, scenario),
]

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

/** Returns the assumptions that a run of this scenario makes. They are not mistakes in the file. */
export function findAssumptions(file: string, { machines, steps }: Scenario): readonly Issue[] {
  const launches = steps
    .flatMap(({ actions }) => actions.map(withoutTrigger))
    .filter(({ kind }) => kind === 'start' || kind === 'boot' || kind === 'reboot')
  const settings = JSON.stringify([machines, launches])
  return ASSUMPTIONS.filter(({ setting }) => setting.test(settings)).map(
    ({ code, message, hint }) => ({ severity: 'warning', code, file, message, hint }),
  )
}

/** Matches a discovery URL in user-data, given as an option, a flag or an environment variable. */
const DISCOVERY_URL = /^[^#\n]*?\bdiscovery(?:: *|=)["']?(https?:\/\/([^\s"'/:<]+)[^\s"'\\]*)/gim

function findUnknownDiscoveryHosts(file: string, scenario: Scenario): readonly Issue[] {
  const { machines, discovery } = scenario
  const known = new Set([
    ...(discovery === null ? [] : [discovery.ip, ...discovery.names]),
    ...machines.flatMap(({ privateIpv4, publicIpv4, names = [] }) => [
      privateIpv4,
      publicIpv4,
      ...names,
    ]),
  ])
  const unknownHosts = new Map<string, { readonly url: string; readonly machines: string[] }>()
  for (const { name, userData } of machines) {
    for (const [, url = '', host = ''] of (userData ?? '').matchAll(DISCOVERY_URL)) {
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

/** Only checks etcd processes from `start` steps, not those configured by user-data. */
function findDisabledV2Requests(file: string, scenario: Scenario): readonly Issue[] {
  const { etcdVersion, steps, machines } = scenario
  if (!hasV3Api(etcdVersion)) return []
  const all = steps.flatMap(({ actions }) => actions)
  const starts = all.filter((action): action is StartAction => action.kind === 'start')
  const withoutV2 = machines.filter(({ name }) => {
    const etcdStarts = starts.filter(
      ({ machine, program }) => machine === name && program === 'etcd',
    )
    return etcdStarts.length > 0 && !etcdStarts.some(enablesV2)
  })
  const targets = withoutV2.filter(({ name, privateIpv4, publicIpv4 }) =>
    all.some((action) => {
      const url = getV2Url(action)
      const isLocal =
        'from' in action && action.from === name && /^http:\/\/(127\.|localhost)/.test(url)
      const isOwnAddress = [privateIpv4, publicIpv4].some((ip) => url.startsWith(`http://${ip}:`))
      return isLocal || isOwnAddress
    }),
  )
  return targets.map(({ name }) => ({
    severity: 'warning',
    code: 'SCENARIO_V2_OFF',
    file,
    message: `Steps use the v2 API of ${name}, which etcd 3.4 disables by default, so every request returns 404.`,
    hint: 'Add ETCD_ENABLE_V2: "true" to the env of its start step.',
  }))
}

/** Returns the URL of a v2 API request, or '' for any other action. */
function getV2Url(action: Action): string {
  if (action.kind === 'member') return action.endpoint
  return action.kind === 'request' && /:\d+\/v2\//.test(action.url) ? action.url : ''
}

const enablesV2 = ({ env, args }: StartAction): boolean =>
  env.ETCD_ENABLE_V2 === 'true' || args.some((arg) => /^--?enable-v2(=true)?$/.test(arg))
