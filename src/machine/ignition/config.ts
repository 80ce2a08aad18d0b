import { memoizeLast } from '../../base/memoize.ts'
import type { TypedStruct } from '../cloudinit/decode.ts'
import { looksLikeIgnition } from '../cloudinit/user-data.ts'
import { translateButane } from './butane.ts'
import { formatReportEntry, locateEntry } from './butane-report.ts'
import { formatIgnitionReport, parseIgnition } from './read.ts'

/** The result of loading user-data on a machine provisioned by Ignition. */
export type IgnitionConfig =
  | { readonly kind: 'accepted'; readonly config: TypedStruct }
  | {
      readonly kind: 'rejected'
      /** The error lines from Ignition or Butane. Never empty. */
      readonly report: readonly string[]
      /** 1-based line of the first error; 0 if unknown. */
      readonly line: number
    }

/** Loads an Ignition config. A Butane config is also accepted and is translated first. */
export function loadIgnitionConfig(text: string): IgnitionConfig {
  return looksLikeIgnition(text) ? loadJsonConfig(text) : loadButaneConfig(text)
}

function loadJsonConfig(text: string): IgnitionConfig {
  const parsed = parseIgnition(text)
  const hasErrors = parsed.kind === 'failed' || parsed.entries.some(({ kind }) => kind === 'error')
  if (!hasErrors) return { kind: 'accepted', config: parsed.config }
  const report = formatIgnitionReport(text, parsed).filter((line) => line.startsWith('error'))
  return { kind: 'rejected', report, line: parseLineNumber(report[0] ?? '') }
}

/**
 * Memoized because the machines of a cluster, and the worlds of a test, usually share one config.
 */
const loadButaneConfig = memoizeLast((text: string): IgnitionConfig => {
  const { document, entries, result } = translateButane(text)
  if (result.kind === 'translated') return { kind: 'accepted', config: result.config }
  const errors = entries.filter(({ kind }) => kind === 'error')
  const report =
    document === undefined ? [] : errors.map((entry) => formatReportEntry(document, entry))
  const [first] = errors
  const at =
    document === undefined || first === undefined ? undefined : locateEntry(document, first)
  const line = at === undefined ? parseLineNumber(result.problem) : at.line + 1
  return { kind: 'rejected', report: [...report, result.problem], line }
})

const parseLineNumber = (problem: string): number => Number(/line (\d+)/.exec(problem)?.[1] ?? 0)
