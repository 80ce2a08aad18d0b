/**
 * Runs application code and custom protocols against a simulated etcd cluster, in virtual time.
 * Works with any test framework on Node.
 *
 * `simulate` boots a cluster and passes a `World` to the test, which runs ordinary Node code on the
 * simulated hosts, by means of interop/apps/. check.ts repeats a test with the faults that it gets
 * from the search. When a test fails, failure.ts reports the timeline and saves the run for replay.
 * fuzz.ts searches scenarios without a test body, whether given or generated.
 *
 * @module etcdsim/testing
 */

export type { LinearizabilityResult } from '../../analysis/linearizability/v2-checker.ts'
export type { Message, MessageInit } from '../../etcd/api/schema.ts'
export { always, eventually, sometimes } from '../../harness/engine/properties.ts'
export type { RequestStep } from '../../harness/run/step-runner.ts'
export type { ScenarioArgument } from '../../harness/scenario/build.ts'
export { FUZZ_KINDS, type FuzzKind } from '../../harness/scenario/fuzz-options.ts'
export type { Exemption, WaivedState } from '../../harness/verdict/exemption.ts'
export type {
  App,
  AppContext,
  RunAppOptions,
  Service,
  ServiceOptions,
} from '../../interop/apps/app.ts'
export { type Condition, passes } from '../../interop/apps/condition.ts'
export {
  type Compare,
  type Operation,
  RpcError,
  type Transaction,
  type V3Client,
  type V3Options,
  type WatchEvent,
} from '../../interop/apps/v3.ts'
export type { FaultKind } from '../../search/faults/catalogue.ts'
export type { FaultOptions } from '../../search/faults/space.ts'
export type { ExemptionCount } from '../../search/tally.ts'
export type { Untested } from '../../search/untested.ts'
export type { EventKindPattern, FlatEvent } from '../../world/trace/emitter.ts'
export type { AppEvidence } from './app-evidence.ts'
export { type CheckOptions, check, type Example, type ScenarioCheckOptions } from './check.ts'
export { RunFailedError } from './failure.ts'
export { faults } from './fault-arbitrary.ts'
export {
  type FuzzSearchOptions,
  fuzz,
  type ScenarioSearchOptions,
} from './fuzz.ts'
export type { SearchOptions, SearchResult } from './search.ts'
export { simulate, type WorldOptions } from './simulate.ts'
export type { TestResult, World } from './world.ts'
