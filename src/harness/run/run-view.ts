import type { Diagnosis } from '../../analysis/diagnosis/diagnosis.ts'
import type { Violation } from '../../analysis/invariants/invariant.ts'
import type { TokenView } from '../../etcd/discovery/token-view.ts'
import type { MachineView, RunningMember } from '../../world/runtime/view.ts'
import type { Recorded } from '../../world/trace/event.ts'

/** What claims are judged by: a look at a run at one moment. Reading changes nothing. */
export interface RunView {
  /** Every machine, in the scenario's order. */
  machines(): readonly MachineView[]
  /** Every etcd that runs, by machine. */
  members(): readonly RunningMember[]
  /** What stands under the scenario's own token; undefined without one, or with no storage. */
  registry(): TokenView | undefined
  /** Name of the machine whose etcd has or had this name; the name itself when it is nobody's. */
  machineOf(member: string): string
  /** What broke an invariant so far, first things first. */
  violations(): readonly Violation[]
  /** Events of these kinds so far, in order; those that are not kept any more are left out. */
  happened(kinds: ReadonlySet<string>): Iterable<Recorded>
  /** False when the first events are not kept any more: then there are no diagnoses. */
  readonly isWhole: boolean
  /** Looks through all events: costly. */
  diagnoses(): readonly Diagnosis[] | null
}
