/**
 * The public API of etcdsim: stories, runs, and what a run is made of. It reads no files and runs in a browser
 * as well; `etcdsim/node` adds files.
 *
 * @module etcdsim
 */

export type { Diagnosis } from './analysis/diagnosis/diagnosis.ts'
export type { Invariant, Violation } from './analysis/invariants/invariant.ts'
export { INVARIANTS } from './analysis/invariants/registry.ts'
export {
  checkLinearizability,
  type Linearizability,
} from './analysis/linearizability/v2-checker.ts'
export { type ClientHistory, clientHistory } from './analysis/linearizability/v2-history.ts'
export { checkKeysLinearizability } from './analysis/linearizability/v3-checker.ts'
export { type Issue, SimError } from './base/errors.ts'
export { days, hours, minutes, ms, type SimTime, seconds } from './base/time.ts'
export { repeatRun } from './harness/run/determinism-check.ts'
export type { Trouble } from './harness/run/fixes/verified-diagnoses.ts'
export { type Run, type RunOptions, runScenario, type Verdict } from './harness/run/run.ts'
export { Simulation } from './harness/run/simulation.ts'
export type { SimulationOptions } from './harness/run/simulation-options.ts'
export { mermaidOf } from './harness/run/view/mermaid.ts'
export { traceRun } from './harness/run/view/trace.ts'
export { walkRun } from './harness/run/view/walk.ts'
export { scenario } from './harness/scenario/build.ts'
export { type ParseOptions, parseScenario } from './harness/scenario/parse.ts'
export type { Scenario } from './harness/scenario/scenario.ts'
export type { ScenarioInput } from './harness/scenario/schema.ts'
export { writeScenario } from './harness/scenario/write.ts'
export type { MemberView } from './sim/host/member-view.ts'
export type { Program, ProgramInput } from './sim/host/program.ts'
export type { System } from './sim/host/system.ts'
export type { RunEnd } from './sim/kernel/run-loop.ts'
export { BUGS } from './world/bugs/registry.ts'
export type { Intervention } from './world/runtime/action.ts'
export type { BugSwitch } from './world/runtime/bug-hooks.ts'
export type { Stamped } from './world/runtime/trace-record.ts'
export type { MachineView } from './world/runtime/view.ts'
export type { Recorded, TraceEvent } from './world/trace/event.ts'
export type { EventPattern } from './world/trace/pattern.ts'
export type { ChronicleView } from './world/trace/trace-store.ts'
