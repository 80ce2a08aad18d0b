import type { System } from '../../../sim/host/system.ts'
import { say } from '../logger.ts'
import type { Replica } from './state-machine.ts'

/** How a process ends that cannot apply an entry. */
export type Collapse =
  /** Its logger says why; with a `panic` Go says it again. */
  | { readonly kind: 'panic' | 'fatal'; readonly source: string; readonly text: string }
  /** Go finds that something is not there. */
  | { readonly kind: 'nothing-there' }

const NOTHING_THERE = 'runtime error: invalid memory address or nil pointer dereference'

/**
 * Ends the process in the middle of an entry, as the real one does: and again, whenever it comes to this entry.
 *
 * Source: coreos/pkg capnslog, pkg_logger.go, Panicf and Fatalf.
 */
export function endBroken(
  replica: Pick<Replica, 'leaving'>,
  collapse: Collapse,
  system: System,
): void {
  if (collapse.kind !== 'nothing-there') say(system, 'C', collapse.source, collapse.text)
  const isFatal = collapse.kind === 'fatal'
  const text = collapse.kind === 'nothing-there' ? NOTHING_THERE : collapse.text
  if (!isFatal) system.log(`panic: ${text}`)
  replica.leaving = { kind: 'broken' }
  system.exit(isFatal ? 1 : 2)
}
