/** Events emitted by coreos-cloudinit and Ignition. */
export type ProvisioningEvent =
  | ConfigApplied
  | ConfigRejected
  | DatasourceAwaited
  | DatasourceFailed

/** The user-data was applied. Its unit commands run next. */
export interface ConfigApplied {
  readonly kind: 'config.applied'
  /** "cloud-config", "ignition", "script" or "none". */
  readonly format: string
  /** The units named by unit commands (cloud-config) or enabled by presets (Ignition), in order. */
  readonly units: readonly string[]
}

/** The user-data could not be parsed, so none of it was applied. */
export interface ConfigRejected {
  readonly kind: 'config.rejected'
  /** 1-based line number; 0 if unknown. */
  readonly line: number
  readonly message: string
}

/** A transient event with the paths of the files that the user-data has written. */
export interface ConfigFilesWritten {
  readonly kind: 'config.files-written'
  readonly paths: readonly string[]
  readonly userData: string
  /** The machine's files whose content is known, by path, including those of earlier user-data. */
  readonly files: ReadonlyMap<string, string>
  /** The units that the user-data starts or enables. */
  readonly started: readonly string[]
  /** The paths of Ignition's links, and of its files whose contents are remote, local or appended. */
  readonly omitted: readonly string[]
  /** The sources of the Ignition configs that the user-data refers to. */
  readonly configs: readonly string[]
  readonly skippedKeys: readonly SkippedKey[]
  /** See `ImageChoice`. */
  readonly disputed: readonly string[]
  /** The written paths that only root can read. */
  readonly rootOnly: readonly string[]
  /** The written directories that another user than root can write. */
  readonly givenAway: readonly string[]
  /** The users that the user-data adds to the group docker. */
  readonly dockerUsers: readonly string[]
}

/** A key of a Butane or Ignition config that our schema lacks, but that the config's newer version may define. */
export interface SkippedKey {
  /** With its parents, such as `storage.luks.cex`. */
  readonly key: string
  /** 1-based. */
  readonly line: number
}

/**
 * None of a unit's datasources is available yet, so coreos-cloudinit keeps polling. Emitted once
 * per boot and unit.
 */
export interface DatasourceAwaited {
  readonly kind: 'datasource.awaited'
  /** The unit that runs coreos-cloudinit, e.g. "oem-cloudinit.service". */
  readonly unit: string
  /** Datasource types, e.g. "ec2-metadata-service". */
  readonly sources: readonly string[]
}

/** No datasource became available in time, or a fetch from it failed. */
export interface DatasourceFailed {
  readonly kind: 'datasource.failed'
  readonly unit: string
  /** The error from coreos-cloudinit, e.g. "No datasources available in time". */
  readonly reason: string
}
