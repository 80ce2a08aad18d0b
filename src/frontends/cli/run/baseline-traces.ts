import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { throwIssue } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import type { Run } from '../../../harness/run/run.ts'
import { formatEvent } from '../../../world/trace/ndjson.ts'
import type { Comparison } from '../reporters/run-report.ts'
import { traceName } from './trace-folder.ts'

/** Traces that an earlier version has written by `--trace`; packed by gzip or not. */
export class EarlierTraces {
  private readonly folder: string
  private readonly names: ReadonlySet<string>

  /** @throws {SimError} CLI_NO_TRACES when the folder has none. */
  constructor(folder: string) {
    this.folder = folder
    this.names = new Set(tracesIn(folder))
    if (this.names.size > 0) return
    throwIssue({
      code: 'CLI_NO_TRACES',
      message: `There are no traces in "${folder}".`,
      hint: `Write them with the earlier version: \`etcdsim run FILES --trace ${folder}\`.`,
    })
  }

  /** Whether a run tells the same story as its earlier trace, and where it first does not. */
  compare(run: Run): Comparison {
    const name = `${traceName(run)}.ndjson`
    const found = [name, `${name}.gz`].find((one) => this.names.has(one))
    if (found === undefined) return { kind: 'missing', version: '' }
    const bytes = readFileSync(join(this.folder, found))
    const text = (found.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString('utf8')
    const lines = text.trimEnd().split('\n')
    const version = versionIn(lines[0] ?? '')
    const before = lines.slice(1, -1)
    let place = 0
    for (const recorded of run.trace) {
      const now = formatEvent(recorded)
      const then = before[place]
      if (now !== then) return { kind: 'changed', version, message: sayChange(now, then, version) }
      place += 1
    }
    const rest = before[place]
    if (rest === undefined) return { kind: 'same', version }
    return { kind: 'changed', version, message: sayChange(undefined, rest, version) }
  }
}

function tracesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder).filter((name) => /\.ndjson(\.gz)?$/.test(name))
  } catch {
    return []
  }
}

function versionIn(header: string): string {
  const { version } = JSON.parse(header) as { readonly version?: string }
  return version ?? 'unknown'
}

function sayChange(now: string | undefined, then: string | undefined, version: string): string {
  const [one, two] = [eventIn(now), eventIn(then)]
  const t = Number(one?.t ?? two?.t)
  const at = formatDuration(t - (t % 1000))
  const [here, there] = [one, two].map((event) =>
    event === undefined ? 'the end' : sayEvent(event),
  )
  if (one === undefined || two === undefined || here !== there) {
    return `at ${at}: ${here}, where ${version} had ${there}`
  }
  const field = Object.keys({ ...one, ...two }).find(
    (name) => JSON.stringify(one[name]) !== JSON.stringify(two[name]),
  )
  const [value, before] = [one, two].map((event) =>
    JSON.stringify(event[field ?? ''])?.slice(0, 60),
  )
  return `at ${at}: ${here} with ${field} ${value}, where ${version} had ${before}`
}

type Event = Readonly<Record<string, unknown>>

const eventIn = (line: string | undefined): Event | undefined =>
  line === undefined ? undefined : (JSON.parse(line) as Event)

/** Fields of events that say most about them, the first one there counts. */
const TELLING = ['text', 'to', 'program', 'unit', 'id', 'name', 'invariant']

/** An event in a few words: `m3 http.failed to m1`. */
function sayEvent(event: Event): string {
  const field = TELLING.find((name) => typeof event[name] === 'string')
  const value = `${field === undefined ? '' : event[field]}`.slice(0, 60)
  const more = field === 'to' ? ` to ${value}` : ` "${value}"`
  return `${event.machine ?? 'outside'} ${event.kind}${field === undefined ? '' : more}`
}
