// Turns the first argument of a `check` without a body into the subject that `etcdsim fuzz FILE` uses.

import { unlessInvalid } from '../../base/errors.ts'
import { type Duration, formatDuration, MAX_DURATION_US } from '../../base/text/duration.ts'
import { ms, type SimTime, seconds } from '../../base/time.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import { isScenario, type ScenarioArgument, toPlainData } from '../../harness/scenario/build.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import { deadlineOf } from '../../harness/scenario/timing.ts'
import {
  documentFromScenario,
  resolveDocument,
  type ScenarioDocument,
} from '../../search/document.ts'
import { readTimes } from '../../search/faults/space.ts'
import { type CaseOptions, ScenarioSubject } from '../../search/scenario-subject.ts'
import { latestBootOf } from '../../world/config.ts'
import { loadScenarioArgument } from '../files/load-scenario.ts'
import { isClusterUp } from './cluster.ts'

/** A scenario without a `duration` ends this long after its last boot, step or expectation. */
const DEFAULT_TAIL_US = seconds(30)

/** @param from The moment from which the times in `options.faults` count. */
export function openScenario(
  argument: ScenarioArgument,
  seed: string,
  options: CaseOptions,
  from: 'up' | 'power-on',
): ScenarioSubject {
  const document = toDocument(argument)
  if (from === 'power-on') return new ScenarioSubject(document, seed, options)
  const upAt = findUpTime(
    Simulation.start(resolveDocument(document), { ...options.extensions, seed, properties: [] }),
  )
  const { afterUs, withinUs } = readTimes(options.faults ?? {})
  const shift = (timeUs: number) => formatDuration(upAt + timeUs) as Duration
  const faults = {
    ...options.faults,
    after: shift(afterUs),
    ...(withinUs < Infinity && { within: shift(withinUs) }),
  }
  return new ScenarioSubject(document, seed, { ...options, faults })
}

/** Returns 0 if no cluster forms, which the baseline then reports. */
function findUpTime(run: Simulation): SimTime {
  while (!isClusterUp(run)) {
    if (run.now >= run.scenario.endsAt) return 0
    // Longer strides allow idle time to be skipped while a late machine is awaited.
    run.runUntil(run.now + ms(100) * (1 + Math.floor(run.now / seconds(5))))
  }
  return run.now
}

/** Keeps the notation of the argument, unless it includes files. */
function toDocument(argument: ScenarioArgument): ScenarioDocument {
  if (isScenario(argument)) return documentFromScenario(argument)
  const resolved = loadScenarioArgument(argument)
  const times = [
    ...resolved.machines.map(latestBootOf),
    ...resolved.steps.map(({ at }) => at),
    ...resolved.expect.map(({ timing }) => deadlineOf(timing)),
  ]
  const lastAt = Math.max(0, ...times.filter((time) => time < MAX_DURATION_US))
  const given = typeof argument === 'number' ? { cluster: argument } : argument
  const duration = given.duration ?? formatDuration(lastAt + DEFAULT_TAIL_US)
  const input = toPlainData({ ...given, duration }, 'scenario') as ScenarioInput
  const document = { input, identity: { name: 'check', file: null }, edits: [], files: new Map() }
  return unlessInvalid(() => resolveDocument(document))
    ? document
    : documentFromScenario(loadScenarioArgument(input))
}
