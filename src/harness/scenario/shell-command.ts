import { throwIssue } from '../../base/errors.ts'
import { readCommandLine } from '../../etcd/etcdctl/command-line.ts'
import { splitWords } from '../../etcd/etcdctl/shell-split.ts'
import type { Action } from '../../world/runtime/action.ts'
import { parseSteps } from './parse-steps.ts'
import type { Scenario } from './scenario.ts'

/** A command as somebody types it on a machine. */
export interface Typed {
  /** Begins with `etcdctl` (edition 3.4 only) or `curl`. */
  readonly line: string
  readonly machine: string
  /** Names the answer. */
  readonly id: string
}

/** What messages call the line, in place of a file. */
export const TYPED = 'command'

/**
 * Reads a command that is typed on a machine: what it does to the world.
 *
 * @throws {SimError} COMMAND_UNKNOWN, COMMAND_UNKNOWN_FLAG, COMMAND_WITHOUT_URL, and the codes of `parseSteps`.
 */
export function readTyped(
  { line, machine, id }: Typed,
  scenario: Scenario,
): readonly Action[] {
  const words = splitWords(line)
  const [program, ...rest] = words ?? line.split(/\s+/)
  const via = machine
  const does =
    program === 'etcdctl' && rest.length > 0 && scenario.edition !== '0.4'
      ? { etcdctl: { run: words === undefined ? line.replace(/^\s*etcdctl/, '') : rest, via } }
      : program === 'curl'
        ? { curl: { ...readCurl(rest), via } }
        : refuseCommand(words ?? [], scenario)
  const step = JSON.stringify({ do: does, as: id })
  return parseSteps(step, scenario, { file: TYPED, taken: new Set(), prefix: TYPED })
}

function refuseCommand(words: readonly string[], { edition }: Scenario): never {
  const [program = ''] = words
  const isOld = edition === '0.4'
  // Who types `put color blue` has only left out the program.
  const isPart = !isOld && !('kind' in readCommandLine(words))
  const example = isOld
    ? 'curl -L 127.0.0.1:4001/v2/keys/color -XPUT -d value=blue'
    : `etcdctl ${isPart ? words.join(' ') : 'put color blue'}`
  const message =
    program !== 'etcdctl'
      ? `There is no program "${program}" here.`
      : isOld
        ? 'This etcdctl speaks version 3 of the API, and etcd 0.4 does not.'
        : 'This etcdctl has no command.'
  const hint = `Type ${isPart ? '' : 'a command such as '}\`${example}\`.`
  return throwIssue({ file: TYPED, code: 'COMMAND_UNKNOWN', message, hint })
}

/** Flags of curl that have a value, by what it is. */
const VALUES: ReadonlyMap<string, string> = new Map([
  ['-X', 'method'],
  ['--request', 'method'],
  ['-d', 'data'],
  ['--data', 'data'],
  ['--data-urlencode', 'data'],
  ['-m', 'timeout'],
  ['--max-time', 'timeout'],
])
const FOLLOWS = /^-[sSv]*L[sSv]*$|^--location$/
/** They change nothing here: how much is printed, and whose certificate is taken. */
const QUIET = /^-[sSvifgk]+$/
const MAX_REDIRECTS = 20

/** A curl step without its machine, from what people give curl when they talk to etcd. */
function readCurl(words: readonly string[]): object {
  const given = new Map<string, string[]>()
  const give = (name: string, value: string): void =>
    void given.set(name, [...(given.get(name) ?? []), value])
  const rest = [...words]
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    const [, flag = word, value] = /^(-[Xdm])(.+)$/s.exec(word) ?? []
    const name = VALUES.get(flag)
    if (name !== undefined) give(name, value ?? rest.shift() ?? '')
    else if (!word.startsWith('-')) give('url', word)
    else if (FOLLOWS.test(word)) give('follows', word)
    else if (!QUIET.test(word)) refuseFlag(word)
  }
  const [url] = given.get('url') ?? []
  if (url === undefined) return throwIssue(NO_URL)
  const data = given.get('data')
  const timeout = given.get('timeout')?.at(-1)
  return {
    url: /^\w+:\/\//.test(url) ? url : `http://${url}`,
    method: given.get('method')?.at(-1) ?? (data === undefined ? 'GET' : 'POST'),
    ...(data === undefined ? {} : { body: data.join('&') }),
    ...(timeout === undefined ? {} : { timeout: `${timeout}s` }),
    redirects: given.has('follows') ? MAX_REDIRECTS : 0,
  }
}

const NO_URL = {
  file: TYPED,
  code: 'COMMAND_WITHOUT_URL',
  message: 'This curl has no URL.',
  hint: 'Write whom to ask, such as `curl http://127.0.0.1:4001/v2/keys/`.',
}

const refuseFlag = (flag: string): never =>
  throwIssue({
    file: TYPED,
    code: 'COMMAND_UNKNOWN_FLAG',
    message: `This curl does not know "${flag}".`,
    hint: 'Use `-X`, `-d`, `-L` and `-m`, such as `-XPUT -d value=blue`.',
  })
