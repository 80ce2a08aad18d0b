/**
 * The public API of etcdsim, a deterministic etcd cluster simulator.
 *
 * Build a `Scenario` with `scenario`. `runScenario` runs it to the end and returns a `Run` with its
 * verdict, report and trace; `Simulation` runs it step by step. `always`, `eventually` and `sometimes`
 * state properties of a run. `Program`, `Invariant` and `InjectedBug` are
 * the types of extensions, and `seconds` gives the microseconds that a program's timers take.
 *
 * This module does no I/O and also works in a browser. `etcdsim/node` adds file loading.
 *
 * @module etcdsim
 */

export type { Cause } from './analysis/invariants/cause.ts'
export type {
  CheckerEvent,
  Invariant,
  Violation,
  ViolationData,
} from './analysis/invariants/invariant.ts'
export type { KnownBug, KnownBugName } from './analysis/invariants/known-bugs.ts'
export type {
  ClusterView,
  MemberState,
  Property,
  StateProperty,
} from './analysis/invariants/property.ts'
export type { RequestResult } from './analysis/requests/result.ts'
export { type Issue, SimError } from './base/errors.ts'
export type { Duration } from './base/text/duration.ts'
export { type Micros, type SimTime, seconds } from './base/time.ts'
export type { EtcdVersion } from './base/version.ts'
export type { TokenView } from './etcd/discovery/service/token-view.ts'
export type { Diagnosis } from './harness/engine/diagnoses/diagnoses.ts'
export type { ExpectationResult } from './harness/engine/expectation-monitor.ts'
export type { RunFailure, RunWarning } from './harness/engine/failure.ts'
export { always, eventually, sometimes } from './harness/engine/properties.ts'
export { Simulation } from './harness/engine/simulation.ts'
export type { SimulationLimits, SimulationOptions } from './harness/engine/simulation-options.ts'
export type { ReportCluster, ReportMember, ReportRegistry } from './harness/report/clusters.ts'
export type { ReportEvent } from './harness/report/events.ts'
export { formatReport, type ReportStyle } from './harness/report/format-report.ts'
export { createReport, type Report } from './harness/report/report.ts'
export type { ReportSetting } from './harness/report/settings.ts'
export type { TroubleshootingEntry } from './harness/report/troubleshooting.ts'
export { type Run, type RunOptions, runScenario } from './harness/run/run.ts'
export { type BuildOptions, scenario, type Widened } from './harness/scenario/build.ts'
export type { Scenario } from './harness/scenario/scenario.ts'
export type { Assertions, ScenarioInput, Step } from './harness/scenario/schema.ts'
export type { AssertionEvidence } from './harness/verdict/evidence/assertions.ts'
export type { FaultCounts, FaultEvidence } from './harness/verdict/evidence/faults.ts'
export type { PendingEvidence } from './harness/verdict/evidence/pending.ts'
export type { SystemEvidence } from './harness/verdict/evidence/system.ts'
export type { Evidence, Verdict } from './harness/verdict/verdict.ts'
export type { Disk, WriteId } from './sim/host/disk.ts'
export type { DiskStep } from './sim/host/disk-steps.ts'
export type { DomainEvent } from './sim/host/event.ts'
export type { MemberView } from './sim/host/member-view.ts'
export type { ProcessId, Signal, StartOptions } from './sim/host/process.ts'
export type { Program, ProgramInput } from './sim/host/program.ts'
export type { System, TimestampFormatter } from './sim/host/system.ts'
export type { StopReason } from './sim/kernel/run-loop.ts'
export type {
  Body,
  Endpoint,
  ExchangeId,
  HttpRequest,
  ResponseHead,
  Timeouts,
} from './sim/network/http.ts'
export type { ListenerTls } from './sim/network/tls.ts'
export { CORRECT_HOOKS, type InjectedBug, type WorldHooks } from './world/bug-hooks.ts'
export type { AnyProgram } from './world/processes/processes.ts'
export type { EventKind, RunListener } from './world/trace/emitter.ts'
export type { Trace } from './world/trace/trace-store.ts'
export type { TraceEvent, TraceRecord } from './world/trace-record.ts'
export type { MachineView, RunningMember } from './world/view.ts'
