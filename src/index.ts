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

import { enableDiagnosis } from './harness/run/fixes/enable-diagnosis.ts'

export type { Diagnosis } from './analysis/diagnosis/diagnosis.ts'
export type { Health } from './analysis/diagnosis/facts/facts.ts'
export type { AdviceFix, EditFix, Fix, RunbookFix } from './analysis/diagnosis/fixes/fix.ts'
export type { HealthProblem } from './analysis/health.ts'
export type {
  CheckerEvent,
  Invariant,
  InvariantInfo,
  Violation,
  ViolationData,
} from './analysis/invariants/invariant.ts'
export { INVARIANTS } from './analysis/invariants/registry.ts'
export {
  checkV2Linearizability,
  type LinearizabilityLimits,
  type LinearizabilityResult,
} from './analysis/linearizability/v2-checker.ts'
export {
  type ClientHistory,
  type ClientOperation,
  type ClientOutcome,
  clientHistory,
  type KnownChange,
} from './analysis/linearizability/v2-history.ts'
export type { Divergence } from './analysis/render/divergence.ts'
export type { TimelineEvent } from './analysis/render/violation-timeline.ts'
export type { RequestResult } from './analysis/requests/result.ts'
export {
  type Issue,
  type IssueData,
  type Severity,
  SimError,
  type TextEdit,
} from './base/errors.ts'
export type { Duration } from './base/text/duration.ts'
export { days, hours, type Micros, minutes, ms, type SimTime, seconds } from './base/time.ts'
export type { EtcdVersion } from './base/version.ts'
export type { TokenEntry, TokenView } from './etcd/discovery/service/token-view.ts'
export type { InternalLimits } from './etcd/shared/limits.ts'
export type { WorkloadConfig, WorkloadFeature, WorkloadJoiner } from './etcd/workload/config.ts'
export { checkDeterminism, type DeterminismResult } from './harness/run/determinism-check.ts'
export type { ExpectationResult } from './harness/run/expectation-monitor.ts'
export type { RunFailure } from './harness/run/failure.ts'
export type { MemberUrls } from './harness/run/member-names.ts'
export {
  type Run,
  type RunCheck,
  type RunOptions,
  runScenario,
  type Verdict,
} from './harness/run/run.ts'
export type { ApplicationLogRow } from './harness/run/saved-run.ts'
export { Simulation } from './harness/run/simulation.ts'
export type { SimulationLimits, SimulationOptions } from './harness/run/simulation-options.ts'
export type { RunTotals } from './harness/run/totals.ts'
export { type MermaidWindow, renderMermaid } from './harness/run/view/mermaid.ts'
export {
  serializeTrace,
  type TraceOptions,
} from './harness/run/view/trace.ts'
export { renderWalkthrough } from './harness/run/view/walk.ts'
export type { WalkthroughOptions } from './harness/run/view/walk-style.ts'
export { type BuildOptions, scenario } from './harness/scenario/build.ts'
export { type ParseOptions, parseScenario } from './harness/scenario/parse.ts'
export type {
  Expectation,
  FuzzOptions,
  Scenario,
  ScenarioStep,
  SourceLocation,
} from './harness/scenario/scenario.ts'
export type { ScenarioInput, Step } from './harness/scenario/schema.ts'
export { type SerializedScenario, serializeScenario } from './harness/scenario/serialize.ts'
export type { EtcdService } from './machine/init/etcd-service.ts'
export type { Disk, WriteId } from './sim/host/disk.ts'
export type { DomainEvent } from './sim/host/event.ts'
export type {
  KeyRevision,
  KeyStats,
  ListedMember,
  MemberRole,
  MemberView,
} from './sim/host/member-view.ts'
export type { ProcessId, Signal, StartOptions, TimerName } from './sim/host/process.ts'
export type { Program, ProgramInput } from './sim/host/program.ts'
export type { ListenResult, System, TimestampFormatter } from './sim/host/system.ts'
export type { StopReason } from './sim/kernel/run-loop.ts'
export type { SrvRecord } from './sim/network/dns.ts'
export type { NetworkInput, RejectedHandshake } from './sim/network/environment.ts'
export type { FirewallAction, FirewallRule } from './sim/network/firewall.ts'
export type { GrpcPreview } from './sim/network/grpc-preview.ts'
export type {
  Body,
  Bytes,
  ConnectionFailure,
  Endpoint,
  ExchangeId,
  ExtensionMethod,
  FlowControl,
  GrpcBody,
  GrpcMessage,
  Headers,
  HttpRequest,
  Method,
  ResponseHead,
  Timeouts,
} from './sim/network/http.ts'
export type { Reachability } from './sim/network/reachability.ts'
export type { HostMode } from './sim/network/state.ts'
export type { ClientTls, HandshakeFailure, ListenerTls } from './sim/network/tls.ts'
export { BUGS } from './world/bugs/registry.ts'
export type { Action, Trigger } from './world/runtime/action.ts'
export type { InjectedBug, WorldHooks } from './world/runtime/bug-hooks.ts'
export type {
  DiscoveryConfig,
  DiscoveryService,
  MachineConfig,
  MicrosRange,
  NetworkConfig,
  ScheduledStep,
} from './world/runtime/config.ts'
export type { ProcessExit } from './world/runtime/machines.ts'
export type { EventPattern, PatternValue } from './world/runtime/pattern.ts'
export type { AnyProgram } from './world/runtime/processes.ts'
export type { UnresolvedRole } from './world/runtime/role-aliases.ts'
export type { TraceEvent, TraceRecord } from './world/runtime/trace-record.ts'
export type { ArmedTrigger } from './world/runtime/triggers.ts'
export type { MachineView, OpenPort, RunningMember } from './world/runtime/view.ts'
export type { EventKind, RunListener, TraceRecordOf } from './world/trace/emitter.ts'
export type { IdlePeriod, Packet, PacketLevel, PacketLog } from './world/trace/packets.ts'
export type { Trace } from './world/trace/trace-store.ts'

// The library is synchronous, so it cannot load diagnosis on demand as the CLI does.
enableDiagnosis()
