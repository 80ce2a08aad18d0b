import { ms } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { createInitialEntries } from '../../raft/node.ts'
import { encodeConfChangeContext } from '../apply/conf-change.ts'
import { readDatabase } from '../files/database.ts'
import { appendAndSync, createWal } from '../files/wal.ts'
import { toRaftId } from '../ids.ts'
import type { Member } from '../member.ts'
import { emitDataDirRead } from './recover.ts'
import type { Boot, RaftPlan, StartingLog, StartingStep } from './state.ts'

/** Converts the initial members of a cluster to the form that Raft bootstraps from. */
export const toRaftPeers = (members: readonly Member[]) =>
  members.map((member) => ({
    id: toRaftId(member.id),
    context: encodeConfChangeContext({ id: '', change: { kind: 'add', member } }),
  }))

/** Creates the WAL of a new member, and returns its log. In etcd, that has no entries until Raft has started. */
export function createFirstWal(
  { config, rules }: Boot,
  { kind, id, clusterId, members }: Exclude<RaftPlan, { kind: 'restart' }>,
  system: System,
): StartingLog {
  const { disk } = system
  const wal = createWal(config.dataDir, { id, clusterId }, disk)
  const hasMembers = kind === 'bootstrap' && rules.member.createsWalWithMembers
  const entries = hasMembers ? createInitialEntries(toRaftPeers(members)) : []
  if (hasMembers)
    appendAndSync(wal, [...entries, { term: 1, vote: 0, commit: entries.length }], disk)
  disk.reach('create-wal')
  // A simulated database needs no buckets.
  disk.reach('create-buckets')
  const log = { wal, snapshot: undefined, entries, hardState: wal.hardState, isNew: true }
  if (readDatabase(config.dataDir, disk).consistentIndex > 0)
    emitDataDirRead(config, { ...log, afterGap: undefined }, system)
  return log
}

/** Timer for the delay between the last start-up fsync and the start of Raft. */
export const RAFT_START_TIMER = 'raft-start'

/** Number of fsyncs before the server starts, as counted with etcd 3.4.23. */
const FSYNCS_ON_FIRST_START = 11
const FSYNCS_ON_RESTART = 8
/** Time to create the files and start Raft, excluding fsyncs. Measured in fixtures/etcd-v2. */
const MIN_START_US = ms(5)
const MAX_START_US = ms(40)

/** Starts the sequence of fsyncs that creates or reopens the WAL and related files. */
export function createStartingStep(plan: RaftPlan, system: System): StartingStep {
  system.disk.sync()
  const syncsLeft = plan.kind === 'restart' ? FSYNCS_ON_RESTART : FSYNCS_ON_FIRST_START
  return { kind: 'starting', plan, syncsLeft }
}

/** On each completed fsync, starts the next one. After the last, schedules the start of Raft. */
export function advanceStartingStep(
  step: StartingStep,
  input: ProgramInput,
  system: System,
): StartingStep {
  if (input.kind !== 'synced') return step
  const syncsLeft = step.syncsLeft - 1
  if (syncsLeft > 0) system.disk.sync()
  else
    system.setTimer(
      RAFT_START_TIMER,
      0,
      system.randomInt('raft-start-time', MIN_START_US, MAX_START_US),
    )
  return { kind: 'starting', plan: step.plan, syncsLeft }
}
