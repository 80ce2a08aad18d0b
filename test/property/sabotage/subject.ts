// A test as the sabotage property sees it, and the entry points through which it can be run.

import fc from 'fast-check'
import { AssertionError } from '../../../src/base/assert.ts'
import { parseDuration } from '../../../src/base/text/duration.ts'
import { check, simulate, type World } from '../../../src/frontends/testing/testing.ts'
import type { RunWarning } from '../../../src/harness/engine/failure.ts'
import { loadScenarioArgument } from '../../../src/harness/files/load-scenario.ts'
import type { ScenarioArgument } from '../../../src/harness/scenario/build.ts'
import { type Run, runScenario, SimError } from '../../../src/index.ts'

export type Fields = Readonly<Record<string, unknown>>

/** A scenario in the notation of a file. A damaged one may be invalid, so the type is loose. */
export interface Document extends Fields {
  readonly cluster?: number | Fields
  readonly machines?: readonly Fields[]
  readonly steps?: readonly Fields[]
  readonly expect?: readonly Fields[]
  readonly duration?: string
}

type Origin = 'built-in' | 'documented' | 'generated' | 'application'

export interface Subject {
  readonly origin: Origin
  readonly name: string
  readonly scenario: Document
  /** The options and the body of a test that is written for the library. */
  readonly options?: { readonly hosts?: readonly string[]; readonly from?: 'up' | 'power-on' }
  readonly body?: (world: World) => unknown
  /** True if the body returns at once, without letting a second of virtual time pass. */
  readonly isBrief?: boolean
  /** Steps that the body passes to `world.apply` before anything else. */
  readonly applied?: readonly Fields[]
}

export type Route = 'run' | 'simulate' | 'check'

export type Result =
  | { readonly kind: 'passed'; readonly warnings: readonly RunWarning[] }
  | { readonly kind: 'failed' }
  | { readonly kind: 'rejected'; readonly error: SimError }

export const toUs = (duration: unknown): number => parseDuration(String(duration)) ?? 0

export const resolveDocument = (document: Document) =>
  loadScenarioArgument(document as ScenarioArgument)

export const runDocument = (document: Document): Run => runScenario(resolveDocument(document))

/** `check` gets one fault that most tests tolerate, so that only the damage can make it fail. */
const MILD_FAULTS = fc.constant([{ at: '0s', delay: { from: '*', to: '*', by: '100us' } }])

/** The errors of a defect in etcdsim. No damage throws one of them. */
const DEFECTS = [TypeError, ReferenceError, RangeError, AssertionError]

/** @throws An error that is neither a failure of the test nor a `SimError`. */
export async function execute(subject: Subject, route: Route): Promise<Result> {
  try {
    if (route !== 'run') return { kind: 'passed', warnings: await executeInLibrary(subject, route) }
    const { verdict, warnings } = runDocument(subject.scenario)
    return verdict.kind === 'passed' ? { kind: 'passed', warnings } : { kind: 'failed' }
  } catch (error) {
    if (error instanceof SimError) return { kind: 'rejected', error }
    if (route === 'run' || DEFECTS.some((type) => error instanceof type)) throw error
    return { kind: 'failed' }
  }
}

async function executeInLibrary(subject: Subject, route: Route): Promise<readonly RunWarning[]> {
  const { scenario, options = { from: 'power-on' }, body, applied = [] } = subject
  let first: World | undefined
  const test = async (world: World): Promise<unknown> => {
    first ??= world
    for (const step of applied) await world.apply(step)
    return body?.(world)
  }
  const argument = scenario as ScenarioArgument
  const seed = Number(scenario.seed ?? 1)
  if (route === 'simulate') await simulate(argument, { ...options, faults: [], echo: false }, test)
  else await check(argument, { ...options, seed, runs: 1, faults: MILD_FAULTS }, test)
  return first?.result?.warnings ?? []
}
