// Decides which of the reader's steps a scenario's file already has. The address keeps the steps after
// Save, so a reload would otherwise add them to the saved file a second time.

import { deepEqual } from 'fast-equals'
import { unlessInvalid } from '../../base/errors.ts'
import type { AddedStep } from './added-step.ts'
import { readWrittenInput } from './build-scenario.ts'
import { SCENARIO_FILE } from './documents.ts'
import type { RunSpec, ScenarioLibrary } from './run-spec.ts'

/** The most recent download of a scenario's file. */
export interface LastSave {
  /** The scenario's text on disk and its text in the editor, at the time of the download. */
  readonly before: readonly string[]
  /** The text that was downloaded, and the added steps that it has. */
  readonly text: string
  readonly steps: readonly AddedStep[]
}

/** Returns the added steps that follow the last one which the file has. Save writes all earlier ones too. */
export function listUnsavedSteps(
  spec: RunSpec,
  library: ScenarioLibrary,
  save: LastSave | undefined,
): readonly AddedStep[] {
  const readSteps = (text: string | undefined): readonly unknown[] => {
    const edits = { ...spec.edits, ...(text !== undefined && { [SCENARIO_FILE]: text }) }
    return [unlessInvalid(() => readWrittenInput({ ...spec, edits }, library).steps) ?? []].flat()
  }
  const written = readSteps(undefined)
  const earlier = save?.before.map(readSteps) ?? []
  const isInFile = (step: AddedStep): boolean => {
    const { at: _, ...action } = step
    if (written.some((one) => isSavedForm(one, step))) return true
    if (!save?.steps.some((one) => deepEqual(one, step))) return false
    // Time passes without a step in the file, and the user may have moved a step since the download.
    return (
      spec.edits[SCENARIO_FILE] === save.text ||
      earlier.every((steps) => countMatches(written, action) > countMatches(steps, action))
    )
  }
  return spec.steps.slice(spec.steps.findLastIndex(isInFile) + 1)
}

/** Save adds `allow-failure` to most steps, and no other field. */
const isSavedForm = (written: unknown, step: AddedStep): boolean =>
  deepEqual({ ...Object(written), 'allow-failure': true }, { ...step, 'allow-failure': true })

const countMatches = (steps: readonly unknown[], fields: object): number =>
  steps.filter((step) =>
    Object.entries(fields).every(([key, value]) => deepEqual(Object(step)[key], value)),
  ).length
