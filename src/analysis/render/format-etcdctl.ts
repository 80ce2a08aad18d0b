import {
  type CommandName,
  readCommand,
  spellCommand,
  type WrittenCommand,
} from '../../etcd/etcdctl/command-line.ts'
import type { EtcdctlEvent } from '../../etcd/etcdctl/event.ts'
import { listTxnBranches } from '../../etcd/etcdctl/txn.ts'
import {
  type AnswerDetail,
  type ClientCall,
  formatFailedCall,
  shortenAnswer,
} from './format-http.ts'
import { quoteName, truncateValue } from './format-rpc.ts'

type Of<K extends EtcdctlEvent['kind']> = Extract<EtcdctlEvent, { readonly kind: K }>

/** The description of an etcdctl command. */
export interface EtcdctlCall extends ClientCall {
  /** Empty if the command cannot be parsed. */
  readonly name: CommandName | ''
  /** True if the description is the command line, for want of a verb. */
  readonly isQuoted?: boolean
  /** The first positional argument: a key, or a lock or election name. */
  readonly target: string
  /** True for a `get` that prints one line for each key, instead of two. */
  readonly isOneLinePerKey?: boolean
}

const RPCS: Readonly<Record<string, string>> = {
  Put: 'write',
  Range: 'read',
  DeleteRange: 'delete',
  Txn: 'transaction',
  Watch: 'watch',
  Lock: 'lock',
  Campaign: 'election',
  MemberAdd: 'member add',
  MemberRemove: 'member remove',
  MemberPromote: 'member promote',
}

/**
 * Returns a short label for a v3 API request, an empty string for RPCs that are not shown (such
 * as LeaseKeepAlive), or undefined if the request is not an RPC.
 */
export function getRpcLabel({ path }: { readonly path: string }): string | undefined {
  const [, method] = /^\/(?:etcdserver|v3lock|v3election)pb\.\w+\/(\w+)$/.exec(path) ?? []
  return method === undefined ? undefined : (RPCS[method] ?? '')
}

/** Longer output is omitted from a row. */
const MAX_VALUE_LENGTH = 30

const VERBS: Readonly<Record<string, string>> = {
  put: 'writes',
  get: 'reads',
  del: 'deletes',
  watch: 'watches',
  lock: 'requests lock',
  elect: 'campaigns in election',
}

const MEMBER_CHANGES: Readonly<Record<string, string>> = {
  'member add': 'add',
  'member remove': 'remove',
  'member promote': 'promote',
  'member update': 'update',
}

export function describeEtcdctlCall(written: WrittenCommand & { input: string }): EtcdctlCall {
  const { name = '', positionals, flags } = readCommand(written)
  const [target = '', value = written.input] = positionals
  const put = name === 'txn' && listTxnBranches(written.input)[0]?.find((one) => one.name === 'put')
  if (put) {
    const [key = '', text = ''] = put.positionals
    const description = `conditionally writes ${quoteName(key)}`
    return { name, target: key, description, value: truncateValue(text) }
  }
  if (name === 'snapshot save' || name === 'snapshot restore') {
    const verb = name === 'snapshot save' ? 'saves' : 'restores'
    return { name, target, description: `${verb} snapshot ${truncateValue(target)}`, value: '' }
  }
  const verb = VERBS[name]
  if (verb === undefined) {
    // Drop the `$` of an ID variable, so that the member ID `$m4` is shown as the machine name.
    const words = spellCommand(written).map((arg) => arg.replace(/^\$/, ''))
    return { name, target, description: words.join(' '), value: '', isQuoted: true }
  }
  const isSerializable = flags.get('consistency') === 's'
  return {
    name,
    target,
    description: `${verb} ${quoteName(target)}${isSerializable ? ' (serializable)' : ''}`,
    value: name === 'put' ? describeValue(value) : '',
    isOneLinePerKey: ['print-value-only', 'keys-only'].some((flag) => flags.get(flag) === 'true'),
  }
}

const describeValue = (value: string): string =>
  value.length > MAX_VALUE_LENGTH ? `${value.length} characters` : value

/** Describes output from a long-running command: lock, elect, lease keep-alive or watch. */
export function formatEtcdctlOutput({ name, target }: EtcdctlCall, text: string): string {
  const [first = '', key = '', value = ''] = text.split('\n')
  if (name === 'lock') return `holds lock ${quoteName(target)}`
  if (name === 'elect') return `wins election ${quoteName(target)}: ${truncateValue(key)}`
  if (name === 'lease keep-alive') return 'keeps its lease alive'
  if (name !== 'watch') return truncateValue(first)
  return first === 'DELETE'
    ? `watch event: ${quoteName(key)} deleted`
    : `watch event: ${quoteName(key)} = ${truncateValue(value)}`
}

/** Describes the result of a finished command: the value written or read, or the error. */
export function formatEtcdctlExit(
  command: EtcdctlCall,
  { code, output }: Pick<Of<'etcdctl.exited'>, 'code' | 'output'>,
  detail: AnswerDetail = 'brief',
) {
  const { name, description, value, target } = command
  const lines = output.trimEnd().split('\n')
  if (name === 'lock' || name === 'elect') {
    const resource =
      name === 'lock' ? `lock ${quoteName(target)}` : `leadership of ${quoteName(target)}`
    if (code === 0) return `releases ${resource}`
    return output.startsWith('Error') ? `fails to acquire ${resource}` : `loses ${resource}`
  }
  if (code !== 0) return formatFailedCall(command, extractError(lines))
  const unmet = formatUnmetRequest(command, lines)
  if (unmet !== undefined) return unmet
  if (name === 'get') return `${description}: ${extractValues(command, lines, detail)}`
  if (detail === 'full') {
    const answer = [value, shortenAnswer(listAnswerLines(command, lines))]
      .filter(Boolean)
      .join(', ')
    return answer === '' ? description : `${description}: ${answer}`
  }
  const isShort =
    command.isQuoted && name !== 'txn' && name !== 'snapshot status' && lines.length === 1
  const result = value || (isShort && output.length <= MAX_VALUE_LENGTH ? lines[0] : '')
  return result ? `${description}: ${result}` : description
}

/** Describes a command that exits with 0 although it did not get what it requested. */
function formatUnmetRequest(command: EtcdctlCall, lines: readonly string[]): string | undefined {
  const { name, description } = command
  if (lines.at(-1)?.endsWith(' expired or revoked.') === true) return 'loses its lease'
  if (name === 'txn' && lines[0] === 'FAILURE') return formatFailedCall(command, 'compare failed')
  if (name === 'get' && lines.join('') === '') return `${description}: key not found`
  if (name === 'del' && lines[0] === '0') return formatFailedCall(command, 'key not found')
  return undefined
}

/** Returns true after an error, a lost lease, a failed comparison or a missing key. */
export const isUnsuccessfulExit = (
  command: EtcdctlCall,
  { code, output }: Pick<Of<'etcdctl.exited'>, 'code' | 'output'>,
): boolean => code !== 0 || formatUnmetRequest(command, output.trimEnd().split('\n')) !== undefined

function extractValues(
  { isOneLinePerKey }: EtcdctlCall,
  lines: readonly string[],
  detail: AnswerDetail,
): string {
  const entries = isOneLinePerKey
    ? lines.filter((line) => line !== '')
    : lines.flatMap((line, index) => (index % 2 === 0 ? `${line} = ${lines[index + 1] ?? ''}` : []))
  if (entries.length <= 1) return truncateValue(lines.at(-1) ?? '')
  return detail === 'full' ? shortenAnswer(entries) : `${entries.length} keys`
}

/** Returns the lines of a command's output that its description does not already imply. */
function listAnswerLines({ name }: EtcdctlCall, lines: readonly string[]): readonly string[] {
  if (name === 'member list') {
    const members = lines.map((line) => {
      const [, status, member, peerUrl, , isLearner] = line.split(', ')
      const notes = [
        status === 'started' ? [] : status,
        isLearner === 'true' ? 'learner' : [],
      ].flat()
      return `${member || peerUrl}${notes.length === 0 ? '' : ` (${notes.join(', ')})`}`
    })
    return [members.sort().join(', ')]
  }
  // The other lines are the new member's configuration, or the log of the client.
  if (MEMBER_CHANGES[name] !== undefined) return lines.slice(0, 1)
  if (name === 'snapshot save' || name === 'snapshot restore') return []
  if (name === 'del' && lines[0] !== '1') return [`${lines[0]} keys`, ...lines.slice(1)]
  const isWrite = ['put', 'del', 'txn'].includes(name)
  return isWrite ? lines.slice(1).filter((line) => line !== 'OK') : name === 'watch' ? [] : lines
}

/** Extracts the error message from etcdctl's output, without its prefixes. */
function extractError(lines: readonly string[]): string {
  const line =
    lines.findLast((candidate) => /^Error: |\(.*\)$/.test(candidate)) ?? lines.at(-1) ?? ''
  const inner = /canceled \((.*)\)/.exec(lines.join('\n'))?.[1]
  const text = (inner ?? line).replace(/^Error: /, '').replace(/(etcdserver|mvcc): /g, '')
  return text === 'context deadline exceeded' ? 'timeout' : text
}

/** Names a command that changes the members by its purpose, such as `the request to add m4`. */
export function describeMemberRequest(written: WrittenCommand): string | undefined {
  const { name = '', positionals } = readCommand(written)
  const verb = MEMBER_CHANGES[name]
  return verb && `the request to ${verb} ${/^\$?([\w-]*)/.exec(positionals[0] ?? '')?.[1]}`
}
