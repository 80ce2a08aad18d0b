/**
 * Runs application code and custom protocols against a simulated etcd cluster, in virtual time.
 * Works with any test framework on Node.
 *
 * `simulate` boots a cluster and passes a `World` to the test, which runs ordinary Node code on the
 * simulated hosts, by means of interop/apps/. check.ts repeats a test with the faults that it gets
 * from the search. When a test fails, test-failure.ts reports the timeline and saves the run.
 * fuzz.ts searches scenarios without a test body, whether given or generated.
 *
 * @module etcdsim/testing
 */

export { always, eventually, sometimes } from '../../harness/engine/properties.ts'
export type { ScenarioArgument } from '../../harness/scenario/build.ts'
export type { App, AppContext, Service } from '../../interop/apps/app.ts'
export { type Condition, passes } from '../../interop/apps/condition.ts'
export { RpcError, type V3Client } from '../../interop/apps/v3.ts'
export type { FaultOptions } from '../../search/faults/space.ts'
export { check } from './check.ts'
export type { CheckOptions, ScenarioCheckOptions } from './check-options.ts'
export { RunFailedError } from './failure.ts'
export { faults } from './fault-arbitrary.ts'
export { fuzz } from './fuzz.ts'
export type { SearchResult } from './search.ts'
export { simulate, type WorldOptions } from './simulate.ts'
export type { TestResult, World } from './world.ts'
