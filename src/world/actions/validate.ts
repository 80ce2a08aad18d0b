import { type Issue, SimError, throwIssue } from '../../base/errors.ts'
import { parseUrl } from '../../base/go/url.ts'
import { MAX_DURATION_US } from '../../base/text/duration.ts'
import { findClosestName } from '../../base/text/suggest.ts'
import { NEVER } from '../../base/time.ts'
import { type EtcdVersion, hasV3Api, V3_VERSIONS } from '../../base/version.ts'
import type { Core } from '../core.ts'
import type { Action } from './action.ts'
import { referencedHosts } from './registry.ts'

/**
 * Validates an action's hosts, program, URL and numeric fields.
 *
 * @throws {SimError} WORLD_UNKNOWN_HOST, WORLD_UNKNOWN_PROGRAM, WORLD_BAD_ETCD_VERSION,
 *   WORLD_BAD_URL, WORLD_BAD_NUMBER,
 *   WORLD_BAD_TRIGGER.
 */
export function validateAction(core: Core, action: Action): void {
  for (const name of referencedHosts(action)) {
    if (name !== '*' && !core.hostNumbers.has(name)) throwUnknownHost(core, name, action.kind)
  }
  if (action.kind === 'start') validateProgram(core, action)
  if (action.kind === 'trigger' && (action.when.length === 0 || action.action.kind === 'trigger')) {
    throwIssue({
      code: 'WORLD_BAD_TRIGGER',
      message: 'A trigger needs at least one event pattern, and cannot contain another trigger.',
      hint: 'List the events to wait for in "when", in order.',
    })
  }
  if (action.kind === 'start' || action.kind === 'upgrade') validateEtcdVersion(core, action)
  const url = urlIn(action)
  if (url !== undefined && parseUrl(url).kind !== 'url') {
    throwIssue({
      code: 'WORLD_BAD_URL',
      message: `Invalid URL "${url}".`,
      hint: 'Use a URL such as http://10.10.10.1:4001/v2/keys/a.',
    })
  }
  validateNumbers(action)
}

type Start = Extract<Action, { readonly kind: 'start' }>

function validateProgram(core: Core, { machine, program }: Start): void {
  if (core.programs.find(program, core.machineByName(machine).etcdVersion) !== undefined) return
  throwIssue({
    code: 'WORLD_UNKNOWN_PROGRAM',
    message: `Unknown program "${program}".`,
    hint: 'Start "etcd".',
  })
}

function validateEtcdVersion(
  { worldConfig }: Core,
  { etcdVersion }: { readonly etcdVersion?: EtcdVersion },
): void {
  const usable = hasV3Api(worldConfig.etcdVersion) ? V3_VERSIONS : [worldConfig.etcdVersion]
  if (etcdVersion === undefined || usable.includes(etcdVersion)) return
  throwIssue({
    code: 'WORLD_BAD_ETCD_VERSION',
    message: `etcd ${etcdVersion} cannot run in a simulation of etcd ${worldConfig.etcdVersion}.`,
    hint: `Use one of ${usable.join(', ')}.`,
  })
}

function urlIn(action: Action): string | undefined {
  return action.kind === 'request' ? action.url : undefined
}

/** Maximum number of host names in a hint. A world can have thousands. */
const MAX_LISTED = 12

/** Throws WORLD_UNKNOWN_HOST. `where` describes what referred to the host. */
export function throwUnknownHost(core: Core, name: string, where: string): never {
  const known = [...core.hostNumbers.keys()]
  const close = findClosestName(name, known)
  const listed = known.slice(0, MAX_LISTED).join(', ')
  const more = known.length > MAX_LISTED ? ', ...' : ''
  return throwIssue({
    code: 'WORLD_UNKNOWN_HOST',
    message: `Unknown host "${name}" in ${where}.`,
    hint: `${close === undefined ? '' : `Did you mean "${close}"? `}Use one of ${listed}${more}.`,
  })
}

/** The allowed range of a numeric field, and an example value for the hint. */
interface Range {
  readonly min: number
  readonly max: number
  readonly example: string
}

const DURATION: Range = { min: 0, max: MAX_DURATION_US, example: 'ms(50)' }
const TIMEOUT: Range = { min: 0, max: NEVER, example: 'seconds(5)' }

const RANGES: ReadonlyMap<string, Range> = new Map([
  ['durationUs', { ...DURATION, example: 'seconds(5), or omit the field' }],
  ['byUs', DURATION],
  ['replayUs', DURATION],
  ['pauseUs', DURATION],
  ['lengthUs', DURATION],
  ['keys', { min: 1, max: 26, example: '4' }],
  ['afterUs', DURATION],
  ['withinUs', DURATION],
  ['timeoutUs', TIMEOUT],
  ['connectTimeoutUs', TIMEOUT],
  ['perMillion', { min: 0, max: 1_000_000, example: '50_000 for 5 %' }],
  ['driftPpm', { min: -100_000, max: 100_000, example: '200' }],
  ['port', { min: 1, max: 65_535, example: '2380' }],
  ['nth', { min: 1, max: 2 ** 31 - 1, example: '1' }],
])

function validateNumbers(action: Action): void {
  const issues: Issue[] = []
  collectIssues(action.kind, action, issues)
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
    // Only a clock skew can be negative.
    const min = kind === 'clock-skew' && field === 'byUs' ? -MAX_DURATION_US : range.min
    const isInteger = Number.isInteger(value) || value === NEVER
    if (isInteger && value >= min && value <= range.max) continue
    issues.push({
      severity: 'error',
      code: 'WORLD_BAD_NUMBER',
      message: `"${field}" of ${kind} must be an integer from ${min} to ${range.max}, but is ${value}.`,
      hint: `Use a value such as ${range.example}.`,
    })
  }
}
