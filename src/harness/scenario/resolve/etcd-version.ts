import {
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  hasV3Api,
  parseEtcdVersion,
} from '../../../base/version.ts'
import { FLATCAR_ETCD_VERSION, readSetup } from '../../../machine/init/setup.ts'
import { createIssue, type DocumentPath, type ScenarioIssue } from '../errors/issues.ts'
import type { MachineShape, ScenarioShape } from '../schema.ts'
import { nameMachines, toClusterOptions } from './cluster.ts'

/** A part of the scenario that configures etcd on a machine: user-data, or else flags. */
interface Source {
  readonly path: DocumentPath
  readonly userData: string | undefined
}

/**
 * Returns the first `etcd-version`, or else the version on which its machines agree. An etcd
 * that could have any version has the default, except beside 0.4 or Flatcar's image. An invalid
 * `etcd-version` counts as none, so that the rest can still be validated.
 */
export function resolveEtcdVersion(
  errors: ScenarioIssue[],
  shape: ScenarioShape,
  readUserData: (text: string) => string,
): EtcdVersion {
  const named = parseEtcdVersion(String([shape['etcd-version']].flat()[0]))
  if (named !== undefined) return named
  const implied = listSources(shape).flatMap(({ path, userData }) => {
    const setup = userData === undefined ? undefined : readSetup(readUserData(userData))
    const version = setup?.etcdVersion
    if (version === undefined && setup?.commands.length === 0) return []
    return { path, version, runsFlatcarImage: setup?.runsFlatcarImage }
  })
  const versions = new Set(implied.map(({ version }) => version ?? DEFAULT_ETCD_VERSION))
  if (!versions.has('0.4')) {
    if (implied.some(({ runsFlatcarImage }) => runsFlatcarImage)) return FLATCAR_ETCD_VERSION
    return (versions.size === 1 && [...versions][0]) || DEFAULT_ETCD_VERSION
  }
  const [first, ...others] = implied.flatMap(({ path, version }) =>
    version ? { path, version } : [],
  )
  const other = others.find(({ version }) => (version === '0.4') !== (first?.version === '0.4'))
  if (first === undefined || other === undefined) return '0.4'
  const data = { version: other.version, other: first.version }
  errors.push(createIssue('SCENARIO_AMBIGUOUS_ETCD_VERSION', other.path, data))
  return first.version
}

function listSources({ cluster, machines = [], steps = [] }: ScenarioShape): readonly Source[] {
  const sourceAt = (
    path: DocumentPath,
    settings: Pick<MachineShape, 'user-data' | 'etcd'>,
  ): Source[] => {
    const { 'user-data': userData, etcd } = settings
    return (userData ?? etcd) === undefined ? [] : [{ path: [...path, 'user-data'], userData }]
  }
  const { size = 0, spares = 0, 'user-data': userData } = toClusterOptions(cluster ?? 0)
  const isInherited = nameMachines(size + spares).some((name) =>
    machines.every((one) => one.name !== name || one['user-data'] === undefined),
  )
  return [
    ...(isInherited ? [{ path: ['cluster', 'user-data'], userData }] : []),
    ...machines.flatMap((machine, index) => {
      const own = parseEtcdVersion(String(machine['etcd-version']))
      if (own !== undefined && hasV3Api(own)) return []
      const others = (machine.datasources ?? []).flatMap((source, at) =>
        sourceAt(['machines', index, 'datasources', at], source),
      )
      return [...sourceAt(['machines', index], machine), ...others]
    }),
    ...steps.flatMap((step, index) =>
      (['boot', 'reboot'] as const).flatMap((key) =>
        sourceAt(['steps', index, key], Object(step[key])),
      ),
    ),
  ]
}
