import type { Micros } from '../../base/time.ts'
import type { ConfigFlawed } from './event.ts'

/** One datasource of a machine, and what it will say. */
export interface UserDataSource {
  /** The unit whose coreos-cloudinit asks it: "user-configdrive.service". */
  readonly unit: string
  /** As coreos-cloudinit names it in its log: "ec2-metadata-service". */
  readonly type: string
  /** Null when it has none. */
  readonly userData: string | null
  /** What its writer should know of the user-data. Neither the machine nor its journal know of it. */
  readonly flaws: readonly DocumentFlaw[]
  /** Null: it supplies none. */
  readonly privateIpv4: string | null
  readonly publicIpv4: string | null
  /** When it is there, on the machine's monotonic clock; `NEVER`: not at all. */
  readonly availableFromUs: Micros
  /** False: it is asked once, as it is there from the start or never. */
  readonly availabilityChanges: boolean
  /** How the user-data are fetched; null when they are read and no server is asked. */
  readonly userDataFetch: Fetch | null
  /** The same for the addresses. */
  readonly metaDataFetch: Fetch | null
}

/** Something that is applied, but hardly as its writer meant it. */
export interface DocumentFlaw extends ConfigFlawed {
  /** It is one as long as the machine has no such address; null: always. */
  readonly variable: 'private_ipv4' | 'public_ipv4' | null
}

/** A document behind a URL. */
export interface Fetch {
  readonly url: string
  readonly answer: FetchAnswer
  /** From then on it is answered by 200, on the machine's monotonic clock; `NEVER`: not at all. */
  readonly recoversAtUs: Micros
  /** Whether a document that is not found counts as an empty one, as metadata services have it. */
  readonly mayBeMissing: boolean
}

/** An HTTP status, 200..599; `unreachable`: there is no connection. */
export type FetchAnswer = number | 'unreachable'
