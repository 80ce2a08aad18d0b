import type { SimTime } from '../../../base/time.ts'
import {
  DEFAULT_PROVIDER,
  INSTALLED_USER_DATA,
  PROVIDER_NAMES,
} from '../../../machine/cloudinit/datasource.ts'
import { CUSTOM_URL_PROVIDERS, METADATA_SERVICES } from '../../../machine/cloudinit/fetch-urls.ts'
import type { DatasourceConfig } from '../../../world/config.ts'
import { createIssue, type DocumentPath } from '../errors/issues.ts'
import type { MachineShape } from '../schema.ts'
import { resolveUserData } from '../user-data.ts'
import { type ResolveContext, resolveDuration } from './context.ts'

type DatasourceShape = NonNullable<MachineShape['datasources']>[number]
type Key = keyof DatasourceShape

/** Resolves the `datasources` list of a machine, in file order. */
export function resolveDatasources(
  context: ResolveContext,
  machinePath: DocumentPath,
  shape: MachineShape,
): readonly DatasourceConfig[] {
  const seen = new Set<string>()
  const { provider } = shape
  const hasShortForm = provider !== undefined || shape['user-data'] !== undefined
  if (hasShortForm) seen.add(uniquenessKey({ provider: provider ?? DEFAULT_PROVIDER }))
  return (shape.datasources ?? []).map((source, index) => {
    const path = [...machinePath, 'datasources', index]
    const identity = uniquenessKey(source)
    if (seen.has(identity)) {
      const data = { machine: shape.name, name: source.provider }
      context.errors.push(createIssue('SCENARIO_DUPLICATE_DATASOURCE', [...path, 'provider'], data))
    }
    seen.add(identity)
    validateKeys(context, path, source)
    return resolveDatasource(context, path, source)
  })
}

/** A machine may have one datasource per provider, except that each file gets its own unit. */
function uniquenessKey({ provider, path }: Pick<DatasourceShape, 'provider' | 'path'>): string {
  return provider === 'file' ? `file ${path ?? INSTALLED_USER_DATA}` : provider
}

function resolveDatasource(
  context: ResolveContext,
  path: DocumentPath,
  shape: DatasourceShape,
): DatasourceConfig {
  const { provider, status } = shape
  const metadataStatus = shape['metadata-status']
  return {
    provider,
    ...resolveUserData(context, [...path, 'user-data'], shape['user-data']),
    ...(shape.path === undefined ? {} : { path: shape.path }),
    ...(shape.url === undefined ? {} : { url: shape.url }),
    ...(shape.available === undefined
      ? {}
      : { availableAt: resolveTimeOrNever(context, [...path, 'available'], shape.available) }),
    ...(status === undefined ? {} : { status }),
    ...(metadataStatus === undefined ? {} : { metadataStatus }),
    ...(shape['recovers-at'] === undefined
      ? {}
      : { recoversAt: resolveDuration(context, [...path, 'recovers-at'], shape['recovers-at']) }),
  }
}

function resolveTimeOrNever(
  context: ResolveContext,
  path: DocumentPath,
  text: string,
): SimTime | null {
  return text === 'never' ? null : resolveDuration(context, path, text)
}

const HTTP_PROVIDERS: readonly string[] = [...METADATA_SERVICES.keys(), ...CUSTOM_URL_PROVIDERS]

/** The providers that each key applies to. Keys not listed here apply to all providers. */
const PROVIDERS_BY_KEY: readonly (readonly [Key, readonly string[]])[] = [
  ['path', ['file']],
  ['url', [...CUSTOM_URL_PROVIDERS]],
  // The kernel command line exists from the start. Only the server it points to can be unavailable.
  ['available', PROVIDER_NAMES.filter((name) => name !== 'proc-cmdline')],
  ['status', HTTP_PROVIDERS],
  ['metadata-status', [...METADATA_SERVICES.keys()]],
  ['recovers-at', HTTP_PROVIDERS],
]

function validateKeys(context: ResolveContext, path: DocumentPath, shape: DatasourceShape): void {
  const { provider } = shape
  for (const [key, providers] of PROVIDERS_BY_KEY) {
    if (shape[key] === undefined || providers.includes(provider)) continue
    const data = { key, provider, providers }
    context.errors.push(createIssue('SCENARIO_UNUSED_DATASOURCE_KEY', [...path, key], data, 'key'))
  }
  if (shape.path !== undefined && !/^\/./.test(shape.path)) {
    context.errors.push(
      createIssue('SCENARIO_BAD_FILE_PATH', [...path, 'path'], { text: shape.path }),
    )
  }
  if (
    shape.url !== undefined &&
    !/^https?:\/\/[A-Za-z0-9.-]+(:\d{1,5})?(\/\S*)?$/.test(shape.url)
  ) {
    const data = { text: shape.url, reason: 'the scheme or host is missing' }
    context.errors.push(createIssue('SCENARIO_BAD_URL', [...path, 'url'], data))
  }
  const fails = shape.status !== undefined || shape['metadata-status'] !== undefined
  if (shape['recovers-at'] !== undefined && !fails) {
    context.errors.push(
      createIssue('SCENARIO_UNUSED_RECOVERY', [...path, 'recovers-at'], {}, 'key'),
    )
  }
}
