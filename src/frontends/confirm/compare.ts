// Compares the outcomes of a simulated and a real run. IDs, times and other values that also vary
// between two real runs are masked first.

import { readOutput } from '../../analysis/requests/outcome.ts'
import type { Response } from './clients.ts'
import type { PlannedRequest, Subject } from './plan.ts'
import type { RealRun } from './replay.ts'

/**
 * The simulated and the real outcome of one request or etcd process, with varying values masked.
 */
export interface Row {
  readonly label: string
  readonly simulated: string
  readonly real: string
  /** Why a difference would prove nothing, such as a race that a real run cannot repeat. */
  readonly caveat: string | undefined
}

export const differs = ({ simulated, real }: Row): boolean => simulated !== real

export function compare(run: RealRun): readonly Row[] {
  return [...run].map(([subject, real]) => ({
    label: subject.label,
    simulated: describe(subject, simulatedResponse(subject)),
    real: describe(subject, real),
    caveat: subject.race ?? real.caveat,
  }))
}

function simulatedResponse(subject: Subject): Response {
  if (subject.kind === 'process') return { status: subject.exit ?? 'running', text: '' }
  const { exitCode, status, failure } = subject.outcome
  const reason = failure?.replace(/.*-timeout/, 'timeout').replace('no-route', 'refused')
  return { status: exitCode ?? status ?? reason ?? 'running', text: readOutput(subject.outcome) }
}

function describe(subject: Subject, { status, text }: Response): string {
  if (subject.kind === 'process') {
    if (status === 'running') return 'still running'
    // A server that stops before it is ready exits with 0 or 1, depending on a race between
    // goroutines.
    if (status === 1 && /"listener failed".*server is stopping/.test(text)) return 'exit code 0'
    return typeof status === 'number' ? `exit code ${status}` : `ended by ${status}`
  }
  const output = normalize(subject, text)
  // A client that was interrupted, or whose machine lost power, has no exit code to compare.
  if (typeof status === 'string')
    return [/^SIG|running/.test(status) ? 'unfinished' : status, output].join('\n').trim()
  if (subject.action.kind === 'request') return `HTTP ${status} ${output}`.trim()
  return status === 0 ? output || 'exit code 0' : `${output} (exit code ${status})`
}

const REPLACEMENTS: readonly (readonly [RegExp, string])[] = [
  // The client's own log, and notices about deprecated commands.
  [/^(\{"level":|\d{4}-\d\d-\d\d[T ]\d\d:|Deprecated: ).*\n?/gm, ''],
  // The client's and the server's timeouts race with each other.
  [
    /(rpc error: code = \w+ desc = )?(context deadline exceeded|etcdserver: request timed out[^"\n]*)/g,
    'timed out',
  ],
  // IDs of members, clusters and leases, which can depend on the time.
  [/ *\b(?=\d*[a-f])[0-9a-f]{13,16}\b| *\b\d{13,20}\b/g, ' ID'],
  [/took = \S+/g, 'took = TIME'],
  [/remaining\(\d+s\)/g, 'remaining(TIME)'],
  [/"(expiration|startTime|uptime)":"[^"]*"/g, '"$1":TIME'],
  [/"(ttl|raft_term|raftTerm|raftIndex|raftAppliedIndex|hash)":"?\d+"?/g, '"$1":N'],
  // Upstream's gateway repeats the message of an error, and Debian's build of 3.5 does not.
  [/"error":("(?:[^"\\]|\\.)*"),(?=.*"message":\1)/g, ''],
  // The usage of etcdctl, which the simulator abridges.
  [/^(NAME|USAGE):\n\t.*(\n(?!Error: ).*)*/gm, ''],
  // The patch release, which `confirm` prints separately.
  [/("etcdserver":"\d\.\d+)\.\d+/g, '$1'],
]

/** Commands whose lines are ordered by ID or by arrival. */
const UNORDERED = /^(member (list|add)|endpoint|lease list|alarm)/

function normalize({ action }: PlannedRequest, text: string): string {
  const command = action.kind === 'etcdctl' ? action.args.join(' ') : ''
  let result = text
  for (const [pattern, replacement] of REPLACEMENTS) result = result.replace(pattern, replacement)
  // The checks of a health endpoint and the keys of a lease are listed in Go's random map order.
  if (action.kind === 'request' && /\/(readyz|livez)\b/.test(action.url))
    return result.trim().split('\n').sort().join('\n')
  if (action.kind === 'request') return sortLeaseKeys(sortMembers(result.trim()))
  result = result.replace(/(?<=attached keys\(\[).*(?=\]\))/, (keys) =>
    keys.split(' ').sort().join(' '),
  )
  // Keep only the endpoint and the roles of a status. Sizes, terms and indexes vary between runs.
  if (command.startsWith('endpoint status'))
    result = result.replace(/^(\S+), .*?B, (\w+, \w+), .*/gm, '$1, $2')
  if (/^(snapshot status|endpoint hashkv)/.test(command))
    result = result.replace(/\b[0-9a-f]{6,10}\b|\d+, [\d.]+ \w?B$/gm, 'N')
  result = result.replace(/(?<=^ETCD_INITIAL_CLUSTER=").*(?=")/m, (list) =>
    list.split(',').sort().join(),
  )
  const lines = result
    .trim()
    .split('\n')
    .map((line) => line.replace(/^ ID/, 'ID'))
  return (UNORDERED.test(command) ? lines.sort() : lines).join('\n')
}

/** Sorts the member list of the v2 API, which is ordered by ID. */
const sortMembers = (body: string): string =>
  body.replace(/(?<=^\{"members":\[\{).*(?=\}\]\}$)/, (list) =>
    list.split('},{').sort().join('},{'),
  )

const sortLeaseKeys = (body: string): string =>
  body.replace(/(?<="grantedTTL":"\d+","keys":\[)[^\]]*/, (keys) => keys.split(',').sort().join())
