/**
 * Runs application code and custom protocols against a simulated etcd cluster, in virtual time.
 * Works with any test framework on Node.
 *
 * `simulate` boots a cluster and passes a `World` to the test. `World.runApp` runs ordinary
 * asynchronous code on the simulated machines: shims (shims.ts) redirect its timers, clocks,
 * randomness and HTTP to its `AppInstance`, and the `Scheduler` interleaves it deterministically
 * with the simulation. gRPC clients connect through grpc/. `FaultInjector` injects the test's
 * faults, which fast-check.ts can generate and shrink. When a test fails, failure.ts saves the run
 * for replay.
 *
 * @module etcdsim/testing
 */

export type { MethodName, RequestOf, ResponseOf } from '../../etcd/api/methods.ts'
export type { Message, MessageInit, MessageName } from '../../etcd/api/schema.ts'
export type { HeaderList } from './app-context.ts'
export { type Coverage, coverage } from './coverage.ts'
export type { Fault } from './fault-injector.ts'
export type { SimulatedEtcd3 } from './grpc/etcd3.ts'
export type { EtcdctlResult, EtcdctlStep, HttpResult, RequestStep } from './request.ts'
export { simulate, type WorldOptions } from './simulate.ts'
export {
  type Compare,
  type KeyRangeOptions,
  type Operation,
  RpcError,
  type Transaction,
  type V3Client,
  type V3Options,
  type WatchEvent,
} from './v3.ts'
export type { Workload, WorkloadRequest } from './workload.ts'
export type { App, AppContext, RunAppOptions, World } from './world.ts'
