import fc from 'fast-check'
import { checkV2Linearizability } from '../../../src/analysis/linearizability/v2-checker.ts'
import { clientHistory } from '../../../src/analysis/linearizability/v2-history.ts'
import { assert, assertDefined } from '../../../src/base/assert.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import {
  machineFaults,
  resolveIndexes,
  v2Request,
} from '../../../test/property/etcd-34-arbitraries.ts'
import { bareCluster, clientUrl } from './cluster.ts'

const CLUSTER = bareCluster(5)
const FAULTS = 27
/**
 * By this time the members have a leader, have published their URLs and agree on a cluster version.
 */
const BOOTSTRAPPED_AT = seconds(12)
const FAULT_DURATION = ms(1500)
const FAULT_INTERVAL = ms(2500)
const DURATION = seconds(90)
const REQUEST_INTERVAL = ms(500)
const REQUESTS = Math.ceil((FAULTS * FAULT_INTERVAL) / REQUEST_INTERVAL)
const FORM: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]

const machine = fc.constantFrom(...CLUSTER.names)
const exactly = (count: number) => ({ minLength: count, maxLength: count })

const faultSchedule = fc.record({
  faults: fc.array(fc.oneof(...machineFaults(CLUSTER.names)), exactly(FAULTS)),
  requests: fc.array(fc.record({ at: machine, asks: v2Request }), exactly(REQUESTS)),
})

/** The faults and requests of one 90-second run of five members. */
export type FaultSchedule = typeof faultSchedule extends fc.Arbitrary<infer T> ? T : never

/** Generates `count` fault schedules from a fixed seed. */
export const generateSchedules = (count: number): readonly FaultSchedule[] =>
  fc.sample(faultSchedule, { seed: 1, numRuns: count })

/**
 * Runs five members for 90 s, with a 1.5 s fault every 2.5 s (27 in all) and a request every 500
 * ms. Checks all invariants and linearizability.
 */
export function runSchedule({ faults, requests }: FaultSchedule, seed: string): void {
  const run = Simulation.start(CLUSTER.scenario, { seed })
  run.runUntil(BOOTSTRAPPED_AT)
  scheduleRequests(run, requests)
  for (const { at, action } of faults) {
    const next = run.now + FAULT_INTERVAL
    run.applyAction(action)
    run.runUntil(run.now + FAULT_DURATION)
    recover(run, at)
    run.runUntil(next)
  }
  run.runUntil(DURATION)

  assert(run.violations().length === 0, 'no invariant is violated')
  const { kind } = checkV2Linearizability(clientHistory(run.trace))
  assert(kind === 'linearizable', 'the history is linearizable')
}

function scheduleRequests(run: Simulation, requests: FaultSchedule['requests']): void {
  const first = assertDefined(run.members()[0], 'a cluster has members')
  for (const [turn, { at, asks }] of requests.entries()) {
    const { method, path, body } = resolveIndexes(first.view.storeIndex, asks)
    const headers = body === '' ? [] : FORM
    const request = { method, url: `${clientUrl(at)}${path}`, headers, body } as const
    const limits = { redirects: 0, timeoutUs: seconds(10) }
    const id = `r${turn}`
    run.schedule(run.now + turn * REQUEST_INTERVAL, {
      kind: 'request',
      id,
      from: 'operator',
      ...request,
      ...limits,
    })
  }
}

/** Heals all faults of a machine and restarts every member that has exited. */
function recover(run: Simulation, machine: string): void {
  run.applyAction({ kind: 'heal' })
  run.applyAction({ kind: 'resume', machine })
  run.applyAction({ kind: 'boot', machine })
  for (const { name, programs } of run.machines()) {
    if (!programs.includes('etcd')) run.applyAction(CLUSTER.startAction(name))
  }
}
