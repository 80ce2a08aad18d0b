import { present } from '../../base/assert.ts'
import { type Micros, NEVER, type SimTime } from '../../base/time.ts'
import {
  DATASOURCES,
  DEFAULT_PROVIDER,
  INSTALLED_USER_DATA,
  unitOfProvider,
} from '../../machine/cloudinit/datasource.ts'
import {
  DEFAULT_URL,
  METADATA_SERVICES,
  NEVER_LATE,
  TAKES_URL,
} from '../../machine/cloudinit/fetch-urls.ts'
import type {
  Fetch,
  FetchAnswer,
  UserDataSource,
} from '../../machine/cloudinit/user-data-source.ts'
import { documentFlaws } from '../../machine/lint/boot-warnings.ts'
import { type MachineClock, monotonicAt } from '../../sim/kernel/clock.ts'
import type { DatasourceConfig, MachineConfig } from './config.ts'

/** A machine's clock at its power-on. */
export interface PowerOn {
  readonly clock: MachineClock
  readonly now: SimTime
}

/**
 * What the datasources of a machine will tell it: that of its provider and user-data first, then its
 * further ones. A machine that names further ones only has no other.
 */
export function sourcesOf(worldConfig: MachineConfig, at: PowerOn): readonly UserDataSource[] {
  const further = (worldConfig.datasources ?? []).map((source) => sourceOf(worldConfig, source, at))
  const { provider, userData } = worldConfig
  if (further.length > 0 && provider === undefined && userData === null) return further
  const first = { provider: provider ?? DEFAULT_PROVIDER, userData }
  return [sourceOf(worldConfig, first, at), ...further]
}

function sourceOf(
  { privateIpv4, publicIpv4 }: MachineConfig,
  worldConfig: Omit<DatasourceConfig, 'userDataFile'>,
  at: PowerOn,
): UserDataSource {
  const { provider, userData, availableAt = 0, recoversAt = null } = worldConfig
  const datasource = present(DATASOURCES.get(provider), 'a machine has a provider that is known')
  const service = METADATA_SERVICES.get(provider)
  const ownUrl = TAKES_URL.has(provider) ? (worldConfig.url ?? DEFAULT_URL) : null
  const recoversAtUs = onClock(recoversAt, at)
  const fetch = (url: string | null, answer: FetchAnswer = 200): Fetch | null =>
    url === null ? null : { url, answer, recoversAtUs, mayBeMissing: service !== undefined }
  return {
    unit: unitOfProvider(provider, worldConfig.path ?? INSTALLED_USER_DATA),
    type: datasource.type,
    userData,
    flaws: userData === null ? [] : documentFlaws(datasource.type, userData),
    privateIpv4: datasource.suppliesPrivate && privateIpv4 !== '' ? privateIpv4 : null,
    publicIpv4: datasource.suppliesPublic ? publicIpv4 : null,
    availableFromUs: onClock(availableAt, at),
    availabilityChanges: !NEVER_LATE.has(provider),
    userDataFetch: fetch(service?.userData ?? ownUrl, worldConfig.answers),
    metaDataFetch: fetch(service?.metaData ?? null, worldConfig.metaDataAnswers),
  }
}

/** A true time on the machine's clock, as it goes now: 0 for what is past, `NEVER` for null. */
function onClock(time: SimTime | null, { clock, now }: PowerOn): Micros {
  if (time === null) return NEVER
  return time <= now ? 0 : monotonicAt(clock, time)
}
