// Turns the edits that rules propose into verified diffs.
//
// 1. edit-files.ts makes all edits together in the text of the user's files, with the help of
//    written-settings.ts. scenario-text.ts and `deployment/edits.ts` say where each machine is.
// 2. diff.ts restores the files' line endings and formats the diff.
// 3. The patched files are imported again and run from the start, and health.ts checks the cluster.
//
// An edit that fails is dropped. One that cannot be made, or that would not be safe for the members
// that are already running, is reported as advice.

import type { EtcdStart, RunFacts } from '../../../analysis/diagnosis/facts/facts.ts'
import { hasServed } from '../../../analysis/diagnosis/facts/members.ts'
import {
  advice,
  type EditFix,
  type Fix,
  type ProposedFix,
} from '../../../analysis/diagnosis/fixes/fix.ts'
import { unlessInvalid } from '../../../base/errors.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { listReleases } from '../../scenario/releases.ts'
import type { Simulation } from '../simulation.ts'
import { formatDiff, restoreText } from './diff.ts'
import { type ClusterText, editFiles } from './edit-files.ts'
import { collectFacts } from './facts.ts'

/** The files that a simulation was made from. */
export interface EditableFiles extends ClusterText {
  /** Returns a file exactly as it is on disk. */
  readonly readOriginal: (file: string) => string
  /**
   * Imports the files again, with `patched` in place of the originals, and runs the result.
   * @throws {SimError} if the patched files are invalid.
   */
  readonly rerun: (patched: ReadonlyMap<string, string>) => Rerun
}

export interface Rerun {
  readonly simulation: Simulation
  /**
   * The names of the diagnoses that remain after the edits. Null if the cluster is healthy and has
   * no diagnosis.
   */
  readonly remaining: readonly string[] | null
}

/** A diagnosis with the fix that its rule proposes. */
export interface Proposal {
  readonly name: string
  readonly fix: ProposedFix | null
}

/**
 * Returns the fix to report for each proposal. The edits were verified together, so they share one
 * diff, which is attached to the fix of the last edit.
 *
 * @param files - Undefined if the simulation was not made from files.
 */
export function verifyEdits(
  simulation: Simulation,
  proposals: readonly Proposal[],
  files: EditableFiles | undefined,
): readonly (Fix | null)[] {
  const edits = proposals.filter(
    ({ fix }) =>
      files !== undefined && fix?.kind === 'edit' && editFiles(files, fix.changes) !== undefined,
  )
  const others = proposals.filter((proposal) => !edits.includes(proposal))
  const result =
    files === undefined || edits.length === 0
      ? 'unverified'
      : tryEdits(simulation, files, edits, others)
  return proposals.map((proposal) => {
    const { fix } = proposal
    if (fix?.kind !== 'edit') return fix
    if (!edits.includes(proposal) || result === 'unverified') return advice(fix.text)
    if (result === 'failed') return null
    if (proposal === edits.at(-1)) return { kind: 'edit', text: fix.text, ...result }
    return advice(`${fix.text.replace(/\.$/, '')} (included in the diff below).`)
  })
}

function tryEdits(
  simulation: Simulation,
  files: EditableFiles,
  edits: readonly Proposal[],
  others: readonly Proposal[],
): Omit<EditFix, 'kind' | 'text'> | 'failed' | 'unverified' {
  const edited = editFiles(
    files,
    edits.flatMap(({ fix }) => (fix?.kind === 'edit' ? fix.changes : [])),
  )
  if (edited === undefined) return 'unverified'
  const changes = [...edited].map(([file, text]) => {
    const before = files.readOriginal(file)
    return { file, before, after: restoreText(before, text) }
  })
  const diff = formatDiff(changes)
  if (diff === undefined) return 'unverified'
  const patched = new Map(changes.map(({ file, after }) => [file, after]))
  const rerun = unlessInvalid(() => files.rerun(patched))
  if (rerun === undefined) return 'failed'
  // Problems that were reported before, and need other fixes, do not count against the edits.
  if (rerun.remaining !== null)
    return rerun.remaining.every((name) => others.some((other) => other.name === name))
      ? 'unverified'
      : 'failed'

  const before = collectFacts(simulation, {})
  const displaced = findDisplacedMembers(before, collectFacts(rerun.simulation, {})).filter(
    (machine) => files.locate(machine) !== undefined,
  )
  if (displaced.some((machine) => hasServed(before, machine))) return 'unverified'
  return { ...diff, verification: formatVerification(rerun.simulation, displaced) }
}

/**
 * Returns the machines that an edit puts in another cluster or data directory. The rerun starts with
 * empty disks, so it says nothing about the data that these machines already have.
 */
function findDisplacedMembers(before: RunFacts, after: RunFacts): readonly string[] {
  const isKept = ({ machine, clusterId, config }: EtcdStart): boolean =>
    after.starts.some(
      (other) =>
        other.machine === machine &&
        other.clusterId === clusterId &&
        other.config.dataDir === config.dataDir,
    )
  const displaced = before.starts.filter((start) => start.clusterId !== '' && !isKept(start))
  return [...new Set(displaced.map(({ machine }) => machine))]
}

function formatVerification({ scenario }: Simulation, displaced: readonly string[]): string {
  const result = `The edit is verified on etcd ${formatNameList(listReleases(scenario))}: read again and started with empty data directories, the patched text gives a healthy cluster.`
  if (displaced.length === 0) return result
  return `${result} In the simulation, etcd on ${formatNameList(displaced)} stored the old settings but never served a client. Only if yours did the same, move the data directory aside first.`
}
