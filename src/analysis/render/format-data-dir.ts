import type { TraceEvent } from '../../world/trace-record.ts'

/** Describes the snapshots, the WAL and the database that a starting member has found. */
export function formatDataDir(found: TraceEvent & { readonly kind: 'data-dir.read' }): string {
  const { snapshotFiles, snapshotIndex, lastIndex, indexAfterGap, commitIndex } = found
  const files =
    snapshotFiles.length === 0
      ? 'no snapshot file'
      : `snapshot files at ${snapshotFiles.join(', ')}`
  const range =
    lastIndex > snapshotIndex ? `entries ${snapshotIndex + 1} to ${lastIndex}` : 'no entries'
  const start = snapshotIndex === 0 ? '' : ` after snapshot ${snapshotIndex}`
  const gap = indexAfterGap === null ? '' : `, a gap before entry ${indexAfterGap}`
  const wal = `a WAL with ${range}${start}${gap} and commit index ${commitIndex}`
  return `${files}; ${wal}; a database at index ${found.databaseIndex}`
}
