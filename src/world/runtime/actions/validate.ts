import { type Issue, SimError, throwIssue } from '../../../base/errors.ts'
import { parseUrl } from '../../../base/go/url.ts'
import { nearestName } from '../../../base/text/suggest.ts'
import { days, NEVER } from '../../../base/time.ts'
import type { Action } from '../action.ts'
import type { Core } from '../core.ts'
import { hostsOf } from './registry.ts'

/**
 * Refuses what names no host or no program, and numbers that mean nothing, before anything is done.
 *
 * @throws {SimError} WORLD_UNKNOWN_HOST, WORLD_UNKNOWN_PROGRAM, WORLD_BAD_URL, WORLD_BAD_NUMBER.
 */
export function checkAction(core: Core, does: Action): void {
  for (const name of hostsOf(does)) {
    if (name !== '*' && !core.hostNumbers.has(name)) refuseHost(core, name, does.kind)
  }
  if (does.kind === 'start') checkProgram(core, does)
  const url = urlIn(does)
  if (url !== undefined && parseUrl(url).kind !== 'url') {
    throwIssue({
      code: 'WORLD_BAD_URL',
      message: `"${url}" is not a URL.`,
      hint: 'Write it as http://10.10.10.1:4001/v2/keys/a.',
    })
  }
  checkNumbers(does)
}

type Start = Extract<Action, { readonly kind: 'start' }>

function checkProgram(core: Core, { machine, program }: Start): void {
  if (core.programs.find(program, core.machineNamed(machine).edition) !== undefined) return
  throwIssue({
    code: 'WORLD_UNKNOWN_PROGRAM',
    message: `No program is called "${program}".`,
    hint: 'Start "etcd".',
  })
}

function urlIn(does: Action): string | undefined {
  if (does.kind === 'member') return does.endpoint
  return does.kind === 'request' ? does.url : undefined
}

/** Host names that a message lists: a fleet has thousands. */
const MAX_LISTED = 12

/** Says that no host has a name that `where` gives. */
export function refuseHost(core: Core, name: string, where: string): never {
  const known = [...core.hostNumbers.keys()]
  const close = nearestName(name, known)
  const listed = known.slice(0, MAX_LISTED).join(', ')
  const more = known.length > MAX_LISTED ? ', ...' : ''
  return throwIssue({
    code: 'WORLD_UNKNOWN_HOST',
    message: `No host is called "${name}" (in ${where}).`,
    hint: `${close === undefined ? '' : `Did you mean "${close}"? `}Use one of ${listed}${more}.`,
  })
}

/** What a number can be, with an example. */
interface Range {
  readonly least: number
  readonly most: number
  readonly example: string
}

/** A hundred years: beyond, dates have no whole microseconds. */
const LONGEST = days(36_500)
const SPAN: Range = { least: 0, most: LONGEST, example: 'ms(50)' }
const LIMIT: Range = { least: 0, most: NEVER, example: 'seconds(5)' }

/** By field. */
const RANGES: ReadonlyMap<string, Range> = new Map([
  ['lastsUs', { ...SPAN, example: 'seconds(5), or leave it out' }],
  ['byUs', SPAN],
  ['timeoutUs', LIMIT],
  ['connectTimeoutUs', LIMIT],
  ['perMillion', { least: 0, most: 1_000_000, example: '50_000 for 5 %' }],
  ['driftPpm', { least: -100_000, most: 100_000, example: '200' }],
  ['port', { least: 1, most: 65_535, example: '2380' }],
  ['nth', { least: 1, most: 2 ** 31 - 1, example: '1' }],
])

function checkNumbers(does: Action): void {
  const issues: Issue[] = []
  collectIssues(does.kind, does, issues)
  if (issues.length > 0) throw new SimError(issues)
}

function collectIssues(kind: Action['kind'], fields: object, issues: Issue[]): void {
  for (const field in fields) {
    const value = (fields as Readonly<Record<string, unknown>>)[field]
    if (field === 'effect' && typeof value === 'object' && value !== null) {
      collectIssues(kind, value, issues)
    }
    if (typeof value !== 'number') continue
    const range = RANGES.get(field)
    if (range === undefined) continue
    // Only a clock goes back.
    const least = kind === 'skew' && field === 'byUs' ? -LONGEST : range.least
    const isWhole = Number.isInteger(value) || value === NEVER
    if (isWhole && value >= least && value <= range.most) continue
    issues.push({
      severity: 'error',
      code: 'WORLD_BAD_NUMBER',
      message: `"${field}" of ${kind} is ${value}: no whole number from ${least} to ${range.most}.`,
      hint: `Write one, such as ${range.example}.`,
    })
  }
}
