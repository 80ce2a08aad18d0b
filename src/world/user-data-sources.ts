import { assertDefined } from '../base/assert.ts'
import { type Micros, NEVER, type SimTime } from '../base/time.ts'
import {
  cloudinitUnitName,
  DATASOURCES,
  DEFAULT_PROVIDER,
  INSTALLED_USER_DATA,
} from '../machine/cloudinit/datasource.ts'
import {
  CUSTOM_URL_PROVIDERS,
  DEFAULT_USER_DATA_URL,
  FIXED_AVAILABILITY_PROVIDERS,
  METADATA_SERVICES,
} from '../machine/cloudinit/fetch-urls.ts'
import type {
  FetchEndpoint,
  FetchStatus,
  UserDataSource,
} from '../machine/cloudinit/user-data-source.ts'
import { type MachineClock, monotonicAt } from '../sim/kernel/clock.ts'
import type { DatasourceConfig, MachineConfig } from './config.ts'

/** A machine's clock and the virtual time at power-on. */
export interface BootClock {
  readonly clock: MachineClock
  readonly now: SimTime
}

/**
 * Returns a machine's datasources: the one defined by `provider` and `userData`, then the
 * additional ones. The first is omitted if the machine configures only additional ones.
 */
export function createUserDataSources(
  machine: MachineConfig,
  at: BootClock,
): readonly UserDataSource[] {
  const additional = (machine.datasources ?? []).map((source) => createSource(machine, source, at))
  const { provider, userData } = machine
  if (additional.length > 0 && provider === undefined && userData === null) return additional
  const first = { provider: provider ?? DEFAULT_PROVIDER, userData }
  return [createSource(machine, first, at), ...additional]
}

function createSource(
  { privateIpv4, publicIpv4 }: MachineConfig,
  config: Omit<DatasourceConfig, 'userDataFile'>,
  at: BootClock,
): UserDataSource {
  const { provider, userData, availableAt = 0, recoversAt = null } = config
  const datasource = assertDefined(DATASOURCES.get(provider), 'the provider is known')
  const service = METADATA_SERVICES.get(provider)
  const ownUrl = CUSTOM_URL_PROVIDERS.has(provider) ? (config.url ?? DEFAULT_USER_DATA_URL) : null
  const recoversAtUs = toMonotonic(recoversAt, at)
  const fetch = (url: string | null, status: FetchStatus = 200): FetchEndpoint | null =>
    url === null ? null : { url, status, recoversAtUs, mayBeMissing: service !== undefined }
  return {
    unit: cloudinitUnitName(provider, config.path ?? INSTALLED_USER_DATA),
    type: datasource.type,
    userData,
    privateIpv4: datasource.suppliesPrivate && privateIpv4 !== '' ? privateIpv4 : null,
    publicIpv4: datasource.suppliesPublic ? publicIpv4 : null,
    availableFromUs: toMonotonic(availableAt, at),
    availabilityChanges: !FIXED_AVAILABILITY_PROVIDERS.has(provider),
    userDataFetch: fetch(service?.userData ?? ownUrl, config.status),
    metaDataFetch: fetch(service?.metaData ?? null, config.metadataStatus),
  }
}

/**
 * Converts a virtual time to the machine's monotonic clock. Returns 0 for past times and `NEVER`
 * for null.
 */
function toMonotonic(time: SimTime | null, { clock, now }: BootClock): Micros {
  if (time === null) return NEVER
  return time <= now ? 0 : monotonicAt(clock, time)
}
