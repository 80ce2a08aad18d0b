import { withFlags, withServiceFlags } from '../../../analysis/diagnosis/facts/flags.ts'
import { type ConfigChange, FRESH_TOKEN } from '../../../analysis/diagnosis/fixes/fix.ts'
import type { UserDataEdit } from '../../../analysis/diagnosis/fixes/step.ts'
import { seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import { v3SizeKey } from '../../../etcd/discovery/v3/registry.ts'
import { autofixCloudConfig } from '../../../machine/lint/autofix.ts'
import type { Action } from '../../../world/runtime/action.ts'
import { isV3Registry } from '../../../world/runtime/config.ts'
import { discoveryServiceOf, getTokenLocation } from '../../../world/runtime/discovery-storage.ts'
import { resolveDiscovery } from '../../scenario/resolve/discovery.ts'
import type { Scenario } from '../../scenario/scenario.ts'
import { withEtcdSettings } from './options.ts'

/** Returns a copy of a scenario with a configuration change applied. */
export function applyConfigChange(scenario: Scenario, change: ConfigChange): Scenario {
  const { discovery } = scenario
  switch (change.kind) {
    case 'token-size':
      return discovery === null
        ? scenario
        : { ...scenario, discovery: { ...discovery, size: change.size } }
    case 'service': {
      const { etcdVersion } = scenario
      const service = change.url.includes('/v2/keys/') ? { service: 'registry' as const } : {}
      const size = hasV3Api(etcdVersion) ? { size: change.size } : {}
      const shape = { url: change.url, ...service, ...size }
      return {
        ...scenario,
        discovery: resolveDiscovery({ etcdVersion, errors: [] }, shape).service,
      }
    }
    case 'flags': {
      const steps = scenario.steps.map((step) => ({
        ...step,
        actions: step.actions.map((action) =>
          action.kind === 'start' && action.machine === change.machine
            ? withFlags(action, change.flags)
            : action,
        ),
      }))
      const hasStartAction = steps.some(({ actions }) =>
        actions.some(
          (candidate) => candidate.kind === 'start' && candidate.machine === change.machine,
        ),
      )
      const machines = scenario.machines.map((machine) => {
        const { name, etcd, userData } = machine
        if (hasStartAction || name !== change.machine) return machine
        if (etcd !== undefined) return { ...machine, etcd: withServiceFlags(etcd, change.flags) }
        return userData === null
          ? machine
          : { ...machine, userData: withEtcdSettings(userData, change.flags) }
      })
      return withToken({ ...scenario, machines, steps }, Object.values(change.flags).join(' '))
    }
    case 'autofix': {
      const machines = scenario.machines.map((machine) =>
        machine.name !== change.machine || machine.userData === null
          ? machine
          : { ...machine, userData: autofixCloudConfig(machine.userData) },
      )
      return { ...scenario, machines }
    }
    case 'user-data': {
      const machines = scenario.machines.map((machine) => {
        const { userData, name } = machine
        const applies = change.machine === '*' || change.machine === name
        if (!applies || userData === null) return machine
        return { ...machine, userData: replaceIndented(userData, change) }
      })
      return withToken({ ...scenario, machines }, change.put)
    }
  }
}

/** Creates `FRESH_TOKEN` on the discovery service if a changed setting uses it. */
function withToken(scenario: Scenario, text: string): Scenario {
  const { discovery } = scenario
  const isKnown = discovery === null || discovery.tokens.includes(FRESH_TOKEN)
  if (isKnown || !text.includes(FRESH_TOKEN)) return scenario
  return { ...scenario, discovery: { ...discovery, tokens: [...discovery.tokens, FRESH_TOKEN] } }
}

/** Replaces a string, indenting the inserted lines to the column of the match. */
function replaceIndented(
  text: string,
  { find, put }: Extract<ConfigChange, { readonly kind: 'user-data' }>,
): string {
  return text.split(find).reduce((before, after) => {
    const column = before.length - before.lastIndexOf('\n') - 1
    return before + put.replace(/\n(?=.)/g, `\n${' '.repeat(column)}`) + after
  })
}

/** Returns the changes to the user-data of each machine. */
export function diffUserData(before: Scenario, after: Scenario): readonly UserDataEdit[] {
  const linesOf = (text: string) => text.split('\n').filter((line) => line.trim() !== '')
  const only = (own: string, other: string): readonly string[] =>
    linesOf(own)
      .filter((line) => !linesOf(other).includes(line))
      .map((line) => line.trim())
  return after.machines.flatMap(({ name: machine, userData }, index) => {
    const old = before.machines[index]?.userData ?? ''
    if (userData === null || userData === old) return []
    return [{ machine, userData, removed: only(old, userData), added: only(userData, old) }]
  })
}

/** Builds the request that creates a token, as the discovery service's `/new` endpoint does. */
export function createTokenRequest(
  { discovery }: Scenario,
  token: string,
): Extract<Action, { readonly kind: 'request' | 'etcdctl' }> {
  const { port, directory } = getTokenLocation(discoveryServiceOf(discovery))
  const size = discovery?.size
  if (isV3Registry(discovery)) {
    const args = ['put', v3SizeKey(token), String(size ?? 3), `--endpoints=127.0.0.1:${port}`]
    const id = 'fix:token'
    return { kind: 'etcdctl', id, from: 'discovery', args, input: '', endpoints: [], limitUs: null }
  }
  const key = size === undefined ? token : `${token}/_config/size`
  return {
    kind: 'request',
    id: 'fix:token',
    from: 'discovery',
    method: 'PUT',
    url: `http://127.0.0.1:${port}/v2/keys${directory}/${key}`,
    headers: [['Content-Type', 'application/x-www-form-urlencoded']],
    body: size === undefined ? 'dir=true' : `value=${size}`,
    redirects: 0,
    timeoutUs: seconds(5),
  }
}
