import type { Issue } from '../../base/errors.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { Scenario } from './scenario.ts'

type Start = Extract<Action, { readonly kind: 'start' }>

/**
 * What a scenario is likely not to mean: user-data that name a discovery service which it does not have, and steps
 * that use the API of version 2 where etcd 3.4 has it off.
 */
export const adviceFor = (file: string, scenario: Scenario): readonly Issue[] => [
  ...unknownServices(file, scenario),
  ...closedApis(file, scenario),
]

/** A discovery URL in user-data, as an option, a flag or a variable. */
const DISCOVERY = /^[^#\n]*?\bdiscovery(?:: *|=)["']?(https?:\/\/([^\s"'/:<]+)[^\s"'\\]*)/gim

function unknownServices(file: string, scenario: Scenario): readonly Issue[] {
  const { machines, discovery } = scenario
  const known = new Set([
    ...(discovery === null ? [] : [discovery.ip, ...discovery.names]),
    ...machines.flatMap(({ privateIpv4, publicIpv4, names = [] }) => [
      ...[privateIpv4, publicIpv4],
      ...names,
    ]),
  ])
  const asked = new Map<string, { readonly url: string; readonly machines: string[] }>()
  for (const { name, userData } of machines) {
    for (const [, url = '', host = ''] of (userData ?? '').matchAll(DISCOVERY)) {
      if (known.has(host)) continue
      const one = asked.get(host) ?? { url, machines: [] }
      if (!one.machines.includes(name)) one.machines.push(name)
      asked.set(host, one)
    }
  }
  return [...asked].map(([host, { url, machines: who }]) => ({
    severity: 'warning',
    code: 'SCENARIO_NO_SERVICE',
    file,
    message: `The user-data of ${formatNameList(who)} name the discovery service ${host}, which this story does not have: nobody will answer.`,
    hint:
      discovery === null
        ? `Add \`discovery: { url: ${url} }\`.`
        : `Write the host of \`discovery: url:\` into the user-data, or the other way round.`,
  }))
}

/** Of machines with user-data nothing is said. */
function closedApis(file: string, scenario: Scenario): readonly Issue[] {
  const { edition, steps, machines } = scenario
  if (edition !== '3.4') return []
  const all = steps.flatMap(({ does }) => does)
  const starts = all.filter((does): does is Start => does.kind === 'start')
  const closed = machines.filter(({ name }) => {
    const own = starts.filter(({ machine, program }) => machine === name && program === 'etcd')
    return own.length > 0 && !own.some(hasV2)
  })
  const asked = closed.filter(({ name, privateIpv4, publicIpv4 }) =>
    all.some((does) => {
      const url = urlOf(does)
      const isLocal = 'via' in does && does.via === name && /^http:\/\/(127\.|localhost)/.test(url)
      const isItsOwn = [privateIpv4, publicIpv4].some((ip) => url.startsWith(`http://${ip}:`))
      return isLocal || isItsOwn
    }),
  )
  return asked.map(({ name }) => ({
    severity: 'warning',
    code: 'SCENARIO_V2_OFF',
    file,
    message: `Steps use the v2 API of ${name}, which is off in etcd 3.4: every path answers 404.`,
    hint: `Start it with ETCD_ENABLE_V2: "true" in its env.`,
  }))
}

/** What a step asks by the API of version 2; empty for anything else. */
function urlOf(does: Action): string {
  if (does.kind === 'member') return does.endpoint
  return does.kind === 'request' && /:\d+\/v2\//.test(does.url) ? does.url : ''
}

const hasV2 = ({ env, args }: Start): boolean =>
  env.ETCD_ENABLE_V2 === 'true' || args.some((arg) => /^--?enable-v2(=true)?$/.test(arg))
