import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { isSameJson } from '../../../base/json.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import type { Run } from '../../../harness/run/run.ts'
import { serializeRecord, type TraceFile } from '../../../world/trace/ndjson.ts'
import { readTrace } from '../../../world/trace/ndjson-reader.ts'
import { quotePath } from '../../files/platform.ts'
import type { BaselineComparison, RunReport } from '../reporters/run-report.ts'
import { readNdjsonFile } from '../saved-trace.ts'
import { toFileName } from './trace-folder.ts'

/** A directory of traces, optionally gzipped, that an earlier version wrote with `--trace`. */
export class BaselineTraces {
  private readonly folder: string
  private readonly names: ReadonlySet<string>

  /** @throws {SimError} CLI_NO_TRACES if the directory contains no traces, and the codes of `readTrace`. */
  constructor(folder: string) {
    this.folder = folder
    this.names = new Set(listTraces(folder))
    const [first] = this.names
    if (first !== undefined) {
      // Reject a directory of another trace schema before any run starts.
      this.read(first)
      return
    }
    throwIssue({
      code: 'CLI_NO_TRACES',
      message: `No traces found in "${folder}".`,
      hint: `Record them with the baseline version: \`etcdsim run FILES --trace ${quotePath(folder)}\`.`,
    })
  }

  /** Compares a run's trace with its baseline and describes the first difference. */
  compare(run: Run, report: RunReport): BaselineComparison {
    const name = `${toFileName(report)}.ndjson`
    const found = [name, `${name}.gz`].find((candidate) => this.names.has(candidate))
    if (found === undefined) return { kind: 'missing', version: '' }
    const { header, events } = this.read(found)
    const { version } = header
    const baseline = events.map(serializeRecord)
    let index = 0
    for (const record of run.trace) {
      const actualLine = serializeRecord(record)
      const baselineLine = baseline[index]
      if (actualLine !== baselineLine)
        return {
          kind: 'changed',
          version,
          message: formatDifference(actualLine, baselineLine, version),
        }
      index += 1
    }
    const rest = baseline[index]
    if (rest === undefined) return { kind: 'same', version }
    return { kind: 'changed', version, message: formatDifference(undefined, rest, version) }
  }

  private read(name: string): TraceFile {
    const path = join(this.folder, name)
    return readTrace(readNdjsonFile(path), path)
  }
}

function listTraces(folder: string): readonly string[] {
  try {
    return readdirSync(folder).filter((name) => /\.ndjson(\.gz)?$/.test(name))
  } catch {
    return []
  }
}

function formatDifference(
  actualLine: string | undefined,
  baselineLine: string | undefined,
  version: string,
): string {
  const [actual, expected] = [parseEvent(actualLine), parseEvent(baselineLine)]
  const t = Number(actual?.t ?? expected?.t)
  const at = formatDuration(t - (t % 1000))
  const [actualSummary, expectedSummary] = [actual, expected].map((event) =>
    event === undefined ? 'the end of the trace' : summarizeEvent(event),
  )
  if (actual === undefined || expected === undefined || actualSummary !== expectedSummary) {
    return `at ${at}: ${actualSummary}, but ${version} had ${expectedSummary}`
  }
  const field = Object.keys({ ...actual, ...expected }).find(
    (name) => !isSameJson(actual[name], expected[name]),
  )
  const [value, baselineValue] = [actual, expected].map((event) =>
    JSON.stringify(event[field ?? ''])?.slice(0, 60),
  )
  return `at ${at}: ${actualSummary} with ${field} ${value}, but ${version} had ${baselineValue}`
}

type Event = Readonly<Record<string, unknown>>

const parseEvent = (line: string | undefined): Event | undefined =>
  line === undefined ? undefined : (JSON.parse(line) as Event)

/** Fields that best identify an event, in order of preference. */
const SUMMARY_FIELDS = ['text', 'to', 'program', 'unit', 'id', 'name', 'invariant']

/** Summarizes an event in a few words: `m3 http.failed to m1`. */
function summarizeEvent(event: Event): string {
  const field = SUMMARY_FIELDS.find((name) => typeof event[name] === 'string')
  const value = `${field === undefined ? '' : event[field]}`.slice(0, 60)
  const suffix = field === 'to' ? ` to ${value}` : ` "${value}"`
  return `${event.machine ?? 'outside'} ${event.kind}${field === undefined ? '' : suffix}`
}
