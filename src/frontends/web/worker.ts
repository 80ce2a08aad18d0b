import type { Issue } from '../../base/errors.ts'
// The web worker that runs the simulator, so that long runs never block the UI thread.

import { type ContactIntervals, computeContactIntervals } from './contact-intervals.ts'
import { findRunDifference, type RunDifference } from './difference.ts'
import {
  lintFile,
  type PlayResult,
  play,
  type RunSpec,
  type ScenarioLibrary,
  simulate,
} from './play.ts'
import { type ExportFormat, exportRun } from './save.ts'

export type WorkerRequest =
  | { readonly id: number; readonly kind: 'play'; readonly runSpec: RunSpec }
  | {
      readonly id: number
      readonly kind: 'save'
      readonly runSpec: RunSpec
      readonly as: ExportFormat
    }
  | { readonly id: number; readonly kind: 'contacts'; readonly runSpec: RunSpec }
  | {
      readonly id: number
      readonly kind: 'compare'
      readonly runSpec: RunSpec
      readonly baselineSpec: RunSpec
    }
  | { readonly id: number; readonly kind: 'lint'; readonly file: string; readonly text: string }

export type WorkerResponse = { readonly id: number } & WorkerResult

type WorkerResult =
  | PlayResult
  | { readonly kind: 'issues'; readonly issues: readonly Issue[] }
  | { readonly kind: 'contacts'; readonly contacts: ContactIntervals }
  | { readonly kind: 'difference'; readonly difference: RunDifference | null }
  | { readonly kind: 'text'; readonly text: string }

/** Defined by the build. */
declare const LIBRARY: ScenarioLibrary

function handleRequest(request: WorkerRequest): WorkerResult {
  switch (request.kind) {
    case 'play':
      return play(request.runSpec, LIBRARY)
    case 'save':
      return { kind: 'text', text: exportRun(request.runSpec, LIBRARY, request.as) }
    case 'contacts':
      return {
        kind: 'contacts',
        contacts: computeContactIntervals(simulate(request.runSpec, LIBRARY)),
      }
    case 'compare': {
      const [current, baseline] = [
        simulate(request.runSpec, LIBRARY),
        simulate(request.baselineSpec, LIBRARY),
      ]
      return { kind: 'difference', difference: findRunDifference(current, baseline) }
    }
    case 'lint':
      return { kind: 'issues', issues: lintFile(request.file, request.text, LIBRARY) }
  }
}

addEventListener('message', ({ data }: MessageEvent<WorkerRequest>) => {
  const response: WorkerResponse = { id: data.id, ...handleRequest(data) }
  postMessage(response)
})
