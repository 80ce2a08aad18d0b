/** Paths of the files in a data directory. The names are upstream's. */
export interface DataFiles {
  readonly log: string
  readonly conf: string
  readonly snapshot: string
  readonly standbyInfo: string
}

/**
 * Returns the file paths for a data directory. As in 0.4.9, there is no lock, so two processes that
 * share a directory overwrite each other's files.
 */
export function dataFilePaths(directory: string): DataFiles {
  return {
    log: `${directory}/log`,
    conf: `${directory}/conf`,
    snapshot: `${directory}/snapshot`,
    standbyInfo: `${directory}/standby_info`,
  }
}
