import type { SimTime } from '../../base/time.ts'

/**
 * The steps in which etcd 3.x writes its data directory, by procedure and in order. Each
 * description says what has just been done. A fault can stop a process after any of them.
 */
export const DISK_PROCEDURES = {
  'First start or join': {
    'create-database': 'created the database file',
    'create-wal': 'created the WAL',
    'create-buckets': 'committed the empty buckets of the database',
  },
  Running: {
    'wal-append': 'written records to the WAL, but not synced them',
    'database-commit': 'committed applied entries to the database',
  },
  'Own snapshot': {
    'snapshot-commit': 'committed the database for a snapshot',
    'snapshot-file': 'written the .snap file of its snapshot',
    'snapshot-record': 'recorded its snapshot in the WAL',
  },
  'Received snapshot': {
    'receive-database': 'saved a received database as a .snap.db file',
    'receive-file': 'written the .snap file of a received snapshot',
    'receive-record': 'recorded a received snapshot in the WAL',
    'receive-hard-state': 'appended the HardState that commits a received snapshot',
    'receive-install': 'replaced its database with the received one',
  },
  'Forced start': {
    'force-removals': 'appended the removals of the other members to the WAL',
    'force-apply': 'applied the removals and committed them to the database',
  },
  // On 3.4, `restore-index` comes second, and neither step for the members exists.
  Restore: {
    'restore-database': 'copied the backup to the database file',
    'restore-old-members': 'removed the old members from the restored database',
    'restore-wal': 'created the WAL of the restored member',
    'restore-entries': 'appended an entry for each new member, and a HardState',
    'restore-file': 'written the .snap file of the restored member',
    'restore-record': 'recorded the restored snapshot in the WAL',
    'restore-members': 'committed the new members to the restored database',
    'restore-index': 'reset the consistent index of the restored database',
  },
  Defragmentation: {
    'defrag-commit': 'committed the database for a defragmentation',
    'defrag-copy': 'copied the database to a temporary file',
    'defrag-rename': 'replaced its database with the defragmented copy',
  },
} as const

type Procedures = typeof DISK_PROCEDURES

/** A point between two writes to a data directory. See docs/reference/events.md. */
export type DiskStep = { [P in keyof Procedures]: keyof Procedures[P] }[keyof Procedures]

export const DISK_STEP_DESCRIPTIONS: Readonly<Record<DiskStep, string>> = Object.assign(
  {},
  ...Object.values(DISK_PROCEDURES),
)

export const DISK_STEPS = Object.keys(DISK_STEP_DESCRIPTIONS) as readonly DiskStep[]

/** Returns true for the steps that a member takes for every write. */
export const isFrequentStep = (step: DiskStep): boolean =>
  step === 'wal-append' || step === 'database-commit'

/**
 * A program has finished a step. The event is recorded only if a trigger waits for it. Otherwise it
 * is transient, and that of a frequent step is omitted unless an observer asks for it.
 */
export interface DiskStepReached {
  readonly kind: 'disk.step'
  readonly step: DiskStep
  readonly program: string
}

/** A step that a machine has taken. A search places faults at those of its baseline. */
export interface TakenDiskStep {
  readonly at: SimTime
  readonly machine: string
  readonly step: DiskStep
}
