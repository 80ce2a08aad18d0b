/**
 * The public API of etcdsim, a deterministic etcd cluster simulator.
 *
 * Build a `Scenario` with `scenario`. `runScenario` runs it to the end and returns a `Run` with its
 * verdict, report and trace; `Simulation` runs it step by step. `always`, `eventually` and `sometimes`
 * state properties of a run. `Program`, `Invariant` and `InjectedBug` are
 * the types of extensions, and `seconds` gives the microseconds that a program's timers take.
 *
 * docs/stability.md says which names are stable. A type is exported only if a user annotates with it,
 * or a function returns it.
 *
 * This module does no I/O and also works in a browser. `etcdsim/node` adds file loading.
 *
 * @module etcdsim
 */

export type { CheckerEvent, Invariant } from './analysis/invariants/invariant.ts'
export type {
  ClusterView,
  MemberState,
  Property,
  StateProperty,
} from './analysis/invariants/property.ts'
export { SimError } from './base/errors.ts'
export { seconds } from './base/time.ts'
export type { EtcdVersion } from './base/version.ts'
export { always, eventually, sometimes } from './harness/engine/properties.ts'
export { Simulation } from './harness/engine/simulation.ts'
export { formatReport } from './harness/report/format-report.ts'
export { createReport, type Report } from './harness/report/report.ts'
export { type Run, runScenario } from './harness/run/run.ts'
export { scenario } from './harness/scenario/build.ts'
export type { Scenario } from './harness/scenario/scenario.ts'
export type { Assertions, ScenarioInput, Step } from './harness/scenario/schema.ts'
export type { Program, ProgramInput } from './sim/host/program.ts'
export type { System } from './sim/host/system.ts'
export { CORRECT_HOOKS, type InjectedBug } from './world/bug-hooks.ts'
export type { TraceRecord } from './world/trace-record.ts'
