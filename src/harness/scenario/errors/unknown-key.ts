import { suggestNames } from '../../../base/text/suggest.ts'
import { DOCUMENTED_STEP_TYPES, STEP_TYPES } from '../steps/registry.ts'
import { createIssue, type DocumentPath, type ScenarioIssue } from './issues.ts'

/** A key that the schema does not allow in its mapping. */
export interface UnknownKey {
  /** The location of the mapping. */
  readonly path: DocumentPath
  readonly name: string
  /** The keys that the mapping allows. */
  readonly known: readonly string[]
  /** The keys that the enclosing mapping allows. Empty for the root and for an item of a list. */
  readonly knownOutside: readonly string[]
  /** The keys of this mapping whose own mappings allow `name`. */
  readonly owners: readonly string[]
}

/** Returns true for the location of an item of `steps`. */
export const isStepPath = (path: DocumentPath): boolean => path.length === 2 && path[0] === 'steps'

const TOLERANCE_HINT =
  'Use "tolerance" for how long a state may be wrong at a time, as in `{ always: { leader: any }, tolerance: 2s }`.'

/**
 * Common wrong keys that are too different from the right one for a spelling suggestion. An entry
 * applies only to mappings that allow the key `beside`.
 */
const MISTAKEN_KEYS: readonly (readonly [name: string, beside: string, instead: string])[] = [
  [
    'restart',
    'reboot',
    'Use "reboot" for the machine, or "kill" for etcd, which systemd restarts.',
  ],
  ['member', 'etcdctl', 'Use "join" to add a member, or write `etcdctl: member remove $m3`.'],
  ['args', 'flags', 'Use "flags".'],
  ['version', 'flags', 'Use "etcd-version". For a cluster, it is a key at the top level.'],
  ['version', 'etcd-version', 'Use "etcd-version".'],
  ['discovery', 'bootstrap', 'Write `bootstrap: discovery`.'],
  ['kind', 'crash', 'The type of a step is its key, as in `kill: m1`.'],
  ['for', 'crash', 'Use "duration".'],
  ['for', 'tolerance', TOLERANCE_HINT],
  ['for', 'healthy', TOLERANCE_HINT],
  ['never', 'sometimes', 'Use "always" with the opposite state, or with `count: 0` for an event.'],
  ['eventually', 'since', 'Use "by" with a time, or move the item to "properties".'],
  ['sometimes', 'since', 'Use "by" with a time, or move the item to "properties".'],
  [
    'ok',
    'response',
    '"response" alone asserts success. For a failure, add "exit-code", "status" or "failure".',
  ],
  ['from', 'since', 'Use "since" for the start of the window, or "on" for a machine.'],
]

/** Describes an unknown key. The issue for a step lists no keys, because a step has too many. */
export function createUnknownKeyIssue(unknown: UnknownKey): ScenarioIssue {
  const { path, name, known } = unknown
  const at = [...path, name]
  const [, , instead = describeMove(unknown)] =
    MISTAKEN_KEYS.find(([mistaken, beside]) => mistaken === name && known.includes(beside)) ?? []
  if (instead !== undefined) {
    return createIssue('SCENARIO_MISTAKEN_KEY', at, { name, instead }, 'key')
  }
  if (!isStepPath(path)) return createIssue('SCENARIO_UNKNOWN_KEY', at, { name, known }, 'key')
  const options = known.filter((key) => !Object.hasOwn(STEP_TYPES, key))
  const suggestions = suggestNames(name, [...DOCUMENTED_STEP_TYPES, ...options])
  return createIssue('SCENARIO_UNKNOWN_STEP_KEY', at, { name, suggestions }, 'key')
}

/** Returns the hint for a key that belongs one level further in or out, or else undefined. */
function describeMove({ path, name, knownOutside, owners }: UnknownKey): string | undefined {
  const [owner] = owners
  if (owner !== undefined) return `Move it into "${owner}", as in \`${owner}: { ${name}: ... }\`.`
  // A step cannot have a second type.
  const isSecondType = isStepPath(path.slice(0, -1)) && Object.hasOwn(STEP_TYPES, name)
  if (isSecondType || !knownOutside.includes(name)) return undefined
  return `Move it out of "${path.at(-1)}", and write it beside that key.`
}
