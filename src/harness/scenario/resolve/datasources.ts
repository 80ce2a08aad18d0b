import type { SimTime } from '../../../base/time.ts'
import {
  DEFAULT_PROVIDER,
  INSTALLED_USER_DATA,
  PROVIDER_NAMES,
} from '../../../machine/cloudinit/datasource.ts'
import { METADATA_SERVICES, TAKES_URL } from '../../../machine/cloudinit/fetch-urls.ts'
import type { DatasourceConfig } from '../../../world/runtime/config.ts'
import { type Path, problem } from '../issues.ts'
import type { ScenarioShape } from '../schema.ts'
import { userDataAt } from '../user-data.ts'
import { durationAt, type Resolving } from './context.ts'

type MachineShape = ScenarioShape['machines'][number]
type DatasourceShape = NonNullable<MachineShape['datasources']>[number]
type Key = keyof DatasourceShape

/** The further datasources of a machine, in the order of the file. */
export function resolveDatasources(
  into: Resolving,
  machine: Path,
  shape: MachineShape,
): readonly DatasourceConfig[] {
  const seen = new Set<string>()
  const { provider } = shape
  const hasShortForm = provider !== undefined || shape['user-data'] !== undefined
  if (hasShortForm) seen.add(identityOf({ provider: provider ?? DEFAULT_PROVIDER }))
  return (shape.datasources ?? []).map((source, position) => {
    const path = [...machine, 'datasources', position]
    const identity = identityOf(source)
    if (seen.has(identity)) {
      const data = { machine: shape.name, name: source.provider }
      into.problems.push(problem('SCENARIO_DUPLICATE_DATASOURCE', [...path, 'provider'], data))
    }
    seen.add(identity)
    checkKeys(into, path, source)
    return datasourceOf(into, path, source)
  })
}

/** A unit has one datasource of a kind, but there is a unit for each file. */
function identityOf({ provider, path }: Pick<DatasourceShape, 'provider' | 'path'>): string {
  return provider === 'file' ? `file ${path ?? INSTALLED_USER_DATA}` : provider
}

function datasourceOf(into: Resolving, path: Path, shape: DatasourceShape): DatasourceConfig {
  const { provider, answers } = shape
  const metaDataAnswers = shape['meta-data-answers']
  return {
    provider,
    ...userDataAt(into, [...path, 'user-data'], shape['user-data']),
    ...(shape.path === undefined ? {} : { path: shape.path }),
    ...(shape.url === undefined ? {} : { url: shape.url }),
    ...(shape.available === undefined
      ? {}
      : { availableAt: timeAt(into, [...path, 'available'], shape.available) }),
    ...(answers === undefined ? {} : { answers }),
    ...(metaDataAnswers === undefined ? {} : { metaDataAnswers }),
    ...(shape.recovers === undefined
      ? {}
      : { recoversAt: durationAt(into, [...path, 'recovers'], shape.recovers) }),
  }
}

function timeAt(into: Resolving, path: Path, text: string): SimTime | null {
  return text === 'never' ? null : durationAt(into, path, text)
}

const FETCHED: readonly string[] = [...METADATA_SERVICES.keys(), ...TAKES_URL]

/** To whose datasources a key means something; to all, when it is left out here. */
const MEANT_FOR: readonly (readonly [Key, readonly string[]])[] = [
  ['path', ['file']],
  ['url', [...TAKES_URL]],
  // The kernel's command line is there from the start: what may be late is the server it names.
  ['available', PROVIDER_NAMES.filter((name) => name !== 'proc-cmdline')],
  ['answers', FETCHED],
  ['meta-data-answers', [...METADATA_SERVICES.keys()]],
  ['recovers', FETCHED],
]

function checkKeys(into: Resolving, path: Path, shape: DatasourceShape): void {
  const { provider } = shape
  for (const [key, providers] of MEANT_FOR) {
    if (shape[key] === undefined || providers.includes(provider)) continue
    const data = { key, provider, providers }
    into.problems.push(problem('SCENARIO_UNUSED_DATASOURCE_KEY', [...path, key], data, 'key'))
  }
  if (shape.path !== undefined && !/^\/./.test(shape.path)) {
    into.problems.push(problem('SCENARIO_BAD_FILE_PATH', [...path, 'path'], { text: shape.path }))
  }
  if (
    shape.url !== undefined &&
    !/^https?:\/\/[A-Za-z0-9.-]+(:\d{1,5})?(\/\S*)?$/.test(shape.url)
  ) {
    const data = { text: shape.url, why: 'it does not name scheme and host' }
    into.problems.push(problem('SCENARIO_BAD_URL', [...path, 'url'], data))
  }
  const fails = shape.answers !== undefined || shape['meta-data-answers'] !== undefined
  if (shape.recovers !== undefined && !fails) {
    into.problems.push(problem('SCENARIO_NOTHING_RECOVERS', [...path, 'recovers'], {}, 'key'))
  }
}
