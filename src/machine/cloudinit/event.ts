import type { IssueData } from '../../base/errors.ts'

/** What the readers of user-data tell. */
export type ProvisioningEvent =
  | ConfigApplied
  | ConfigRejected
  | ConfigFlawed
  | DatasourceAwaited
  | DatasourceFailed

/** The user-data was applied; unit commands follow. */
export interface ConfigApplied {
  readonly kind: 'config.applied'
  /** "cloud-config", "script", "none". */
  readonly format: string
  /** Units started by command, in order. */
  readonly units: readonly string[]
}

/** The user-data could not be parsed: nothing of it was applied. */
export interface ConfigRejected {
  readonly kind: 'config.rejected'
  /** Line as an editor counts it, from 1; 0 when unknown. */
  readonly line: number
  readonly message: string
}

/** The user-data was applied, but hardly as its writer meant it. The machine does not know this. */
export interface ConfigFlawed {
  readonly kind: 'config.warning'
  /** A code of `lintUserData`: "CLOUD_CONFIG_UNKNOWN_KEY". */
  readonly code: string
  /** Line as an editor counts it, from 1; 0 when unknown. */
  readonly line: number
  /** The `data` of the lint issue. The event has no text; `describeWarning` produces it. */
  readonly data: IssueData
}

/** No datasource of a unit is there yet: it is looked for again. Told once per boot and unit. */
export interface DatasourceAwaited {
  readonly kind: 'datasource.awaited'
  /** "oem-cloudinit.service". */
  readonly unit: string
  /** As coreos-cloudinit names them: "ec2-metadata-service". */
  readonly sources: readonly string[]
}

/** A datasource was not there in time, or did not give what was asked of it. */
export interface DatasourceFailed {
  readonly kind: 'datasource.failed'
  readonly unit: string
  /** As coreos-cloudinit words it: "No datasources available in time". */
  readonly why: string
}
