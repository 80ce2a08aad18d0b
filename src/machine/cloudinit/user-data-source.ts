import type { Micros } from '../../base/time.ts'

/** A datasource of a machine, with its contents and its simulated behaviour. */
export interface UserDataSource {
  /** The unit whose coreos-cloudinit reads this datasource, e.g. "user-configdrive.service". */
  readonly unit: string
  /** The name that coreos-cloudinit logs, e.g. "ec2-metadata-service". */
  readonly type: string
  /** Null if the datasource has no user-data. */
  readonly userData: string | null
  /** Null if the datasource supplies no address. */
  readonly privateIpv4: string | null
  readonly publicIpv4: string | null
  /** The machine's monotonic time at which the datasource becomes available, or `NEVER`. */
  readonly availableFromUs: Micros
  /** If false, availability is checked only once. */
  readonly availabilityChanges: boolean
  /** The HTTP endpoint of the user-data; null if it is read locally. */
  readonly userDataFetch: FetchEndpoint | null
  /** The HTTP endpoint of the meta-data (the addresses); null if it is read locally. */
  readonly metaDataFetch: FetchEndpoint | null
}

/** A simulated HTTP endpoint that serves user-data or meta-data. */
export interface FetchEndpoint {
  readonly url: string
  readonly status: FetchStatus
  /** The machine's monotonic time from which the endpoint responds with 200, or `NEVER`. */
  readonly recoversAtUs: Micros
  /** Whether "not found" means an empty document, as it does for metadata services. */
  readonly mayBeMissing: boolean
}

/** An HTTP status (200 to 599), or `unreachable` if the connection fails. */
export type FetchStatus = number | 'unreachable'

/** Returns the time left before a datasource and its endpoints answer. See `Program.fastForwardLimits`. */
export function listSourceLimits(source: UserDataSource, nowUs: Micros): Micros[] {
  const fetches = [source.userDataFetch, source.metaDataFetch]
  const changesAt = [source.availableFromUs, ...fetches.flatMap((one) => one?.recoversAtUs ?? [])]
  return changesAt.map((atUs) => atUs - nowUs - 1)
}
