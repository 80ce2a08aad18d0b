import { throwIssue } from '../../base/errors.ts'
import { type EtcdVersion, hasV3Api } from '../../base/version.ts'
import { readCommand, withCommandFirst } from '../../etcd/etcdctl/command-line.ts'
import { findShellOperator, shellSplit } from '../../etcd/etcdctl/shell-split.ts'
import { createIssue } from './errors/issues.ts'
import type { Step } from './schema.ts'

/** A shell command entered on a machine. */
export interface ShellCommand {
  /** The command line. It starts with `etcdctl` (etcd 3.x) or `curl`. */
  readonly line: string
  readonly machine: string
  readonly etcdVersion: EtcdVersion
}

/**
 * Converts an etcdctl or curl command line to a step, which has yet to be validated.
 *
 * @throws {SimError} COMMAND_UNKNOWN, COMMAND_UNKNOWN_FLAG, COMMAND_WITHOUT_URL,
 *   SCENARIO_SHELL_OPERATOR.
 */
export function shellCommandToStep({
  line,
  machine: from,
  etcdVersion,
}: ShellCommand): Pick<Step, 'etcdctl' | 'curl'> {
  const args = shellSplit(line)
  const [program, ...rest] = args ?? line.split(/\s+/)
  if (program === 'etcdctl' && rest.length > 0 && hasV3Api(etcdVersion))
    return { etcdctl: { run: line.replace(/^\s*\S+\s+/, ''), from } }
  if (program !== 'curl') return throwUnknownCommand(args ?? [], etcdVersion)
  const operator = findShellOperator(line)
  if (operator !== undefined) throwIssue(createIssue('SCENARIO_SHELL_OPERATOR', [], { operator }))
  return { curl: { ...parseCurlArgs(rest), from } }
}

function throwUnknownCommand(args: readonly string[], etcdVersion: EtcdVersion): never {
  const [program = ''] = args
  const isEtcd04 = !hasV3Api(etcdVersion)
  // A line such as `put color blue` is a valid etcdctl command without the program name.
  const isSubcommand =
    !isEtcd04 && readCommand({ args: withCommandFirst(args, etcdVersion) }).name !== undefined
  const example = isEtcd04
    ? 'curl -L 127.0.0.1:4001/v2/keys/color -XPUT -d value=blue'
    : `etcdctl ${isSubcommand ? args.join(' ') : 'put color blue'}`
  const message =
    program !== 'etcdctl'
      ? `Unknown command "${program}".`
      : isEtcd04
        ? 'etcdctl uses the v3 API, which etcd 0.4 does not have.'
        : 'etcdctl requires a subcommand.'
  const hint = `Type ${isSubcommand ? '' : 'a command such as '}\`${example}\`.`
  return throwIssue({ code: 'COMMAND_UNKNOWN', message, hint })
}

type CurlInput = NonNullable<Step['curl']>

/** The curl flags that take a value, mapped to the option they set. */
const VALUE_FLAGS: ReadonlyMap<string, string> = new Map([
  ['-X', 'method'],
  ['--request', 'method'],
  ['-d', 'data'],
  ['--data', 'data'],
  ['--data-urlencode', 'data'],
  ['-m', 'timeout'],
  ['--max-time', 'timeout'],
])
const FOLLOW_REDIRECTS_FLAG = /^-[sSv]*L[sSv]*$|^--location$/
/** Flags for verbosity and certificate checks, which have no effect in the simulation. */
const IGNORED_FLAGS = /^-[sSvifgk]+$/
const MAX_REDIRECTS = 20

/**
 * Converts curl arguments to a `curl` step without `from`. Supports the flags commonly used with
 * etcd.
 */
function parseCurlArgs(args: readonly string[]): CurlInput {
  const options = new Map<string, string[]>()
  const addOption = (name: string, value: string): void =>
    void options.set(name, [...(options.get(name) ?? []), value])
  const rest = [...args]
  for (let arg = rest.shift(); arg !== undefined; arg = rest.shift()) {
    const [, flag = arg, value] = /^(-[Xdm])(.+)$/s.exec(arg) ?? []
    const name = VALUE_FLAGS.get(flag)
    if (name !== undefined) addOption(name, value ?? rest.shift() ?? '')
    else if (!arg.startsWith('-')) addOption('url', arg)
    else if (FOLLOW_REDIRECTS_FLAG.test(arg)) addOption('follows', arg)
    else if (!IGNORED_FLAGS.test(arg)) throwUnknownFlag(arg)
  }
  const [url] = options.get('url') ?? []
  if (url === undefined) return throwIssue(NO_URL)
  const data = options.get('data')
  const method = options.get('method')?.at(-1) ?? (data === undefined ? 'GET' : 'POST')
  const timeout = options.get('timeout')?.at(-1)
  return {
    url: /^\w+:\/\//.test(url) ? url : `http://${url}`,
    // The schema rejects an unknown method.
    method: method as CurlInput['method'],
    ...(data === undefined ? {} : { body: data.join('&') }),
    ...(timeout === undefined ? {} : { timeout: `${timeout}s` }),
    redirects: options.has('follows') ? MAX_REDIRECTS : 0,
  }
}

const NO_URL = {
  code: 'COMMAND_WITHOUT_URL',
  message: 'curl requires a URL.',
  hint: 'Add a URL, such as `curl http://127.0.0.1:4001/v2/keys/`.',
}

const throwUnknownFlag = (flag: string): never =>
  throwIssue({
    code: 'COMMAND_UNKNOWN_FLAG',
    message: `Unsupported curl flag "${flag}".`,
    hint: 'Use `-X`, `-d`, `-L` or `-m`, such as `-XPUT -d value=blue`.',
  })
