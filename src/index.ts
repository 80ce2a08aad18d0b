/**
 * The public API of etcdsim, a deterministic etcd cluster simulator.
 *
 * Build a `Scenario` with `scenario` or `parseScenario`. `runScenario` runs it to the end and
 * returns a `Run` with its verdict and trace; `Simulation` runs it step by step. The other exports
 * check and render runs.
 *
 * This module does no I/O and also works in a browser. `etcdsim/node` adds file loading.
 *
 * @module etcdsim
 */

export type { Diagnosis } from './analysis/diagnosis/diagnosis.ts'
export type { Invariant, Violation } from './analysis/invariants/invariant.ts'
export { INVARIANTS } from './analysis/invariants/registry.ts'
export {
  checkV2Linearizability,
  type LinearizabilityResult,
} from './analysis/linearizability/v2-checker.ts'
export { type ClientHistory, clientHistory } from './analysis/linearizability/v2-history.ts'
export { checkV3Linearizability } from './analysis/linearizability/v3-checker.ts'
export { type Issue, SimError } from './base/errors.ts'
export { days, hours, minutes, ms, type SimTime, seconds } from './base/time.ts'
export { checkDeterminism } from './harness/run/determinism-check.ts'
export type { VerifiedDiagnosis } from './harness/run/fixes/verified-diagnoses.ts'
export { type Run, type RunOptions, runScenario, type Verdict } from './harness/run/run.ts'
export { Simulation } from './harness/run/simulation.ts'
export type { SimulationOptions } from './harness/run/simulation-options.ts'
export { renderMermaid } from './harness/run/view/mermaid.ts'
export { serializeTrace } from './harness/run/view/trace.ts'
export { renderWalkthrough } from './harness/run/view/walk.ts'
export { scenario } from './harness/scenario/build.ts'
export { type ParseOptions, parseScenario } from './harness/scenario/parse.ts'
export type { Scenario } from './harness/scenario/scenario.ts'
export type { ScenarioInput } from './harness/scenario/schema.ts'
export { serializeScenario } from './harness/scenario/serialize.ts'
export type { MemberView } from './sim/host/member-view.ts'
export type { Program, ProgramInput } from './sim/host/program.ts'
export type { System } from './sim/host/system.ts'
export type { StopReason } from './sim/kernel/run-loop.ts'
export { BUGS } from './world/bugs/registry.ts'
export type { Action } from './world/runtime/action.ts'
export type { InjectedBug } from './world/runtime/bug-hooks.ts'
export type { TraceEvent, TraceRecord } from './world/runtime/trace-record.ts'
export type { MachineView } from './world/runtime/view.ts'
export type { EventPattern } from './world/trace/pattern.ts'
export type { Trace } from './world/trace/trace-store.ts'
