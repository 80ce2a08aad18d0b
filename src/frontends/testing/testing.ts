/**
 * Tests of one's own code and protocols against a simulated cluster, for any test framework. Runs in Node.
 *
 * @module etcdsim/testing
 */

export { type Tally, tally } from './coverage.ts'
export type { Fault } from './fault-plan.ts'
export type { Answer, AskStep, EtcdctlStep, Printed } from './request.ts'
export { simulate, type WorldOptions } from './simulate.ts'
export {
  CallFailed,
  type Change,
  type Condition,
  type Operation,
  type Transaction,
  type V3Client,
  type V3Options,
} from './v3.ts'
export type { Workload, WorkloadRequest } from './workload.ts'
export type { App, Client, LiveOptions, World } from './world.ts'
