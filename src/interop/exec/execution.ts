// One run of `etcdsim exec`: the command against a fresh served cluster, and the verdict on both.

import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { formatDuration } from '../../base/text/duration.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import type { FailureFacts } from '../../harness/engine/failure.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { evaluateRun, type Run } from '../../harness/run/run.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Baseline } from '../../harness/verdict/baseline.ts'
import {
  type CaseDecision,
  decideStuckClients,
  recoverAndDecide,
} from '../../harness/verdict/search-verdict.ts'
import type { ClientCall } from '../../search/faults/profile.ts'
import { Bridge } from '../serve/bridge.ts'
import { runToEnd } from '../serve/controller.ts'
import { bootstrapTimeOf, describeEndpoints } from '../serve/server.ts'
import { type ProcessEnd, runProcessTree } from './process-tree.ts'

export interface ExecutionSettings {
  readonly command: readonly string[]
  readonly env: Readonly<Record<string, string | undefined>>
  /** The command is killed after this much real time. */
  readonly timeoutUs: Micros
  readonly failOnKnownBugs: boolean
  /** Undefined for the run without generated faults. */
  readonly baseline: Baseline | undefined
}

export interface Execution extends ProcessEnd {
  readonly run: Run
  /** See `CaseDecision.exemptions`. */
  readonly exemptions: CaseDecision['exemptions']
  readonly droppedChecks: CaseDecision['droppedChecks']
  readonly simulation: Simulation
  readonly calls: readonly ClientCall[]
  /** The virtual time at which the command ended. */
  readonly endedAt: SimTime
  /** How long the command ran, in real time. */
  readonly seconds: number
}

const LOOPBACK = '127.0.0.1'

export const hasFailed = ({ run }: Execution): boolean => run.verdict.kind === 'failed'

/**
 * Runs the command once. Virtual time stands still until its first request, so the time that it
 * takes to start does not shift the faults.
 * @returns Undefined if `signal` has aborted the run.
 * @throws {SimError} EXEC_CANNOT_START, or the codes of `Bridge.open`.
 */
export async function execute(
  scenario: Scenario,
  { command, env, timeoutUs, failOnKnownBugs, baseline }: ExecutionSettings,
  signal: AbortSignal,
): Promise<Execution | undefined> {
  const calls: ClientCall[] = []
  const errors: Error[] = []
  const bridge: Bridge = await Bridge.open(scenario, {
    speed: { kind: 'manual' },
    from: bootstrapTimeOf(scenario),
    isRecording: false,
    failOnKnownBugs,
    binding: { kind: 'ports', first: { address: LOOPBACK, port: 0 }, advertiseHost: LOOPBACK },
    tls: undefined,
    sharesPorts: true,
    onError: (error) => errors.push(error),
    onCall(caller, { request: { method, path, body }, isWatch }) {
      if (calls.length === 0) bridge.speed = { kind: 'scaled', factor: 1 }
      calls.push({ caller, method, path, body, isStream: isWatch, at: bridge.session.run.now })
    },
  })
  const endpoints = describeEndpoints(bridge).endpoints.join(',')
  const startedAt = performance.now()
  const end = await runProcessTree(command, {
    env: { ...env, ETCD_ENDPOINTS: endpoints, ETCDCTL_ENDPOINTS: endpoints },
    timeoutMs: timeoutUs / 1000,
    signal,
  }).finally(() => bridge.close())
  if (errors.length > 0) throw errors[0]
  if (signal.aborted) return undefined
  const seconds = (performance.now() - startedAt) / 1000
  const simulation = bridge.session.run
  const endedAt = simulation.now
  const otherFailures = describeFailure(end, calls, timeoutUs).map(
    (failure): FailureFacts => ({ ...failure, kind: 'test', at: endedAt, location: null }),
  )
  await runToEnd(simulation)
  simulation.decideExpectations()
  const hasGeneratedFaults = baseline !== undefined
  const decision = recoverAndDecide(simulation, baseline, {
    otherFailures,
    hasGeneratedFaults,
    isSearch: true,
  })
  const stuck =
    baseline && otherFailures.length > 0 ? decideStuckClients(simulation, baseline) : undefined
  const run = evaluateRun(decision.recovered, undefined, stuck ?? decision)
  const { exemptions, droppedChecks } = stuck ?? decision
  return { ...end, run, exemptions, droppedChecks, simulation, calls, endedAt, seconds }
}

function describeFailure({ status }: ProcessEnd, calls: readonly ClientCall[], timeoutUs: Micros) {
  if (status === 'timeout') {
    const message = `The command was still running after ${formatDuration(timeoutUs)}, and was killed.`
    return [{ name: status, message, hint: 'If it needs longer, pass --timeout.' }]
  }
  if (status !== 0) {
    const end = typeof status === 'number' ? `exited with status ${status}` : `died of ${status}`
    return [{ name: `exit ${status}`, message: `The command ${end}.` }]
  }
  return calls.length > 0
    ? []
    : [{ name: 'idle', message: 'The command sent no request to the cluster.' }]
}

const IDLE_CHECK_MS = 50
const MAX_UTILIZATION = 0.5

/**
 * Resolves once the event loop is idle for more than half of the time. Starting another run on a
 * busy event loop would slow down all clusters, until their clients time out without any fault.
 */
export async function waitForSpareTime(signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    const before = performance.eventLoopUtilization()
    await sleep(IDLE_CHECK_MS)
    if (performance.eventLoopUtilization(before).utilization < MAX_UTILIZATION) return
  }
}
