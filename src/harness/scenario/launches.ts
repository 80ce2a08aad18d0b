// Lists the settings with which a scenario starts etcd, however it launches it.

import { capabilitiesOf, type EtcdVersion, hasV3Api } from '../../base/version.ts'
import { parseEtcdConfig } from '../../etcd/server/options/config.ts'
import type { EtcdCommand } from '../../machine/init/etcd-command.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
import { listEtcdCommands, type MachineConfig } from '../../world/config.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { Scenario, ScenarioStep } from './scenario.ts'

export interface Launch extends EtcdCommand {
  readonly machine: string
  readonly etcdVersion: EtcdVersion
}

/** Returns the launches by units, by `start` steps, and by boots that change the settings. */
export function listLaunches(
  scenario: Pick<Scenario, 'etcdVersion' | 'machines'> & {
    readonly steps: readonly Pick<ScenarioStep, 'actions'>[]
  },
): readonly Launch[] {
  const { machines, steps, etcdVersion: fallback } = scenario
  const configs = new Map(machines.map((config) => [config.name, config]))
  const toLaunches = (config: MachineConfig, flags: readonly string[] = []) =>
    listEtcdCommands(config).map((command) => ({
      ...command,
      machine: config.name,
      etcdVersion: command.etcdVersion ?? config.etcdVersion ?? fallback,
      args: [...command.args, ...flags],
    }))
  const launches: Launch[] = machines.flatMap((config) => toLaunches(config))
  for (const action of steps.flatMap(({ actions }) => actions.map(withoutTrigger))) {
    if (!('machine' in action)) continue
    // A role or an alias may stand for any machine.
    const named = configs.get(action.machine)
    for (const config of named ? [named] : [...configs.values()]) {
      const { name: machine } = config
      if (action.kind === 'upgrade') {
        configs.set(machine, { ...config, etcdVersion: action.etcdVersion })
      } else if (action.kind === 'start' && isEtcd(action.program)) {
        const { args, etcdVersion = config.etcdVersion ?? fallback } = action
        const env = new Map(Object.entries(action.env))
        launches.push({ machine, executable: 'etcd', etcdVersion, args, env })
      } else if ('change' in action && action.change !== undefined) {
        const changed = { ...config, ...action.change }
        configs.set(machine, changed)
        launches.push(...toLaunches(changed, action.change.flags))
      }
    }
  }
  return launches
}

/** Returns the user-data of the machines, their datasources and the steps. A saved run has references. */
export const listScenarioUserData = ({
  machines,
  steps,
}: Pick<Scenario, 'machines' | 'steps'>): readonly string[] =>
  [
    ...machines.flatMap((machine) => [machine, ...(machine.datasources ?? [])]),
    ...steps
      .flatMap(({ actions }) => actions.map(withoutTrigger))
      .flatMap((action) => ('change' in action && action.change) || []),
  ].flatMap(({ userData }) => userData ?? [])

export const hasUserData = (scenario: Pick<Scenario, 'machines' | 'steps'>): boolean =>
  listScenarioUserData(scenario).length > 0

/** Settings that etcd rejects may serve it, because they may lack a value that only a boot supplies. */
export function mayServeV2({ etcdVersion, args, env, files }: Launch): boolean {
  if (!capabilitiesOf(etcdVersion).hasV2Api) return false
  if (!hasV3Api(etcdVersion)) return true
  const parsed = parseEtcdConfig({ etcdVersion, args, env, files: (path) => files?.get(path) })
  return parsed.kind === 'exits' || parsed.config.isV2Enabled || parsed.config.proxy !== 'off'
}

/** Returns the scenario's version, unless every machine has another one of its own. */
export function findSimulatedVersion(scenario: Scenario): EtcdVersion {
  const versions = listLaunches(scenario).map(({ etcdVersion }) => etcdVersion)
  return versions.find((one) => one === scenario.etcdVersion) ?? versions[0] ?? scenario.etcdVersion
}
