import { memoizeLast } from '../../base/memoize.ts'
import type { TypedStruct } from '../cloudinit/decode.ts'
import { isIgnitionText } from '../cloudinit/user-data.ts'
import { translateButane } from './butane.ts'
import { entryMark, formatEntry } from './butane-report.ts'
import { ignitionReport, readIgnition } from './read.ts'

/** What a machine that Ignition sets up makes of its user-data. */
export type IgnitionConfig =
  | { readonly kind: 'accepted'; readonly config: TypedStruct }
  | {
      readonly kind: 'rejected'
      /** What Ignition, or Butane before it, says of the mistakes, one line each; at least one. */
      readonly report: readonly string[]
      /** Line of the first mistake, from 1; 0 when unknown. */
      readonly line: number
    }

/** Takes a configuration of Ignition's own, or a Butane document, as if that had been translated before. */
export function ignitionConfig(text: string): IgnitionConfig {
  return isIgnitionText(text) ? ownConfig(text) : butaneConfig(text)
}

function ownConfig(text: string): IgnitionConfig {
  const reading = readIgnition(text)
  const isWrong = reading.kind === 'refused' || reading.entries.some(({ kind }) => kind === 'error')
  if (!isWrong) return { kind: 'accepted', config: reading.config }
  const report = ignitionReport(text, reading).filter((line) => line.startsWith('error'))
  return { kind: 'rejected', report, line: lineIn(report[0] ?? '') }
}

/** The machines of a cluster, and all worlds of a test, have the same document. */
const butaneConfig = memoizeLast((text: string): IgnitionConfig => {
  const { document, entries, result } = translateButane(text)
  if (result.kind === 'translated') return { kind: 'accepted', config: result.config }
  const errors = entries.filter(({ kind }) => kind === 'error')
  const report = document === undefined ? [] : errors.map((entry) => formatEntry(document, entry))
  const [first] = errors
  const at = document === undefined || first === undefined ? undefined : entryMark(document, first)
  const line = at === undefined ? lineIn(result.problem) : at.line + 1
  return { kind: 'rejected', report: [...report, result.problem], line }
})

const lineIn = (problem: string): number => Number(/line (\d+)/.exec(problem)?.[1] ?? 0)
