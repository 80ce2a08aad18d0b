import type { KeyValue, Success } from '../../etcd/client/conclusion.ts'
import type { KeyRequest } from '../../etcd/client/key-request.ts'
import {
  type CommandName,
  readCommand,
  spellCommand,
  type WrittenCommand,
} from '../../etcd/etcdctl/command-line.ts'
import type { EtcdctlEvent, EtcdctlExited } from '../../etcd/etcdctl/event.ts'
import { listTxnBranches } from '../../etcd/etcdctl/txn.ts'
import type { LockPurpose } from '../../etcd/shared/lock-purpose.ts'
import type { HttpRequested } from '../../sim/network/event.ts'
import { concludeExit } from '../requests/conclusion.ts'
import {
  type AnswerDetail,
  type ClientCall,
  formatCall,
  formatPairs,
  formatTtl,
  shortenAnswer,
} from './format-http.ts'
import {
  formatFailedCompare,
  formatOnlyPair,
  formatValue,
  quoteName,
  SAME_VALUE,
  truncateValue,
} from './format-rpc.ts'

type Of<K extends EtcdctlEvent['kind']> = Extract<EtcdctlEvent, { readonly kind: K }>

/** The description of an etcdctl command. */
export interface EtcdctlCall extends ClientCall {
  /** Empty if the command cannot be parsed. */
  readonly name: CommandName | ''
  /** The first positional argument: a key, or a lock or election name. */
  readonly target: string
  /** True for `elect --listen`. */
  readonly isObserver?: boolean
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

/** A lock is shown as one request, which the last read of its key answers, and its release. */
const LOCK_REQUESTS: Readonly<Record<LockPurpose, string>> = {
  lock: 'lock',
  campaign: 'election',
  'await-turn': '',
  'read-own-key': '',
  release: 'release',
}

type LabelledRequest = Pick<HttpRequested, 'path' | 'purpose'>

/**
 * Returns true if a walkthrough shows the response to a request. It does not for a watch, or for the
 * requests of a lock before the last read of its own key, since their success does not end the command.
 */
export function showsResponse(request: LabelledRequest): boolean {
  if ((request.purpose ?? '') in LOCK_REQUESTS) return request.purpose === 'read-own-key'
  return getRpcLabel(request) !== '' && getRpcLabel(request) !== 'watch'
}

/**
 * Returns a short label for a v3 API request, an empty string for RPCs that are not shown (such
 * as LeaseKeepAlive), or undefined if the request is not an RPC.
 */
export function getRpcLabel({ path, purpose = '' }: LabelledRequest): string | undefined {
  if (purpose in LOCK_REQUESTS) return LOCK_REQUESTS[purpose as LockPurpose]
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

const OPERATIONS: Partial<Record<string, 'write' | 'read' | 'delete'>> = {
  put: 'write',
  get: 'read',
  del: 'delete',
}

const MEMBER_CHANGES: Readonly<Record<string, string>> = {
  'member add': 'add',
  'member remove': 'remove',
  'member promote': 'promote',
  'member update': 'update',
}

/** @param written With `keyRequest` for a `put` step, whose TTL is not among the arguments. */
export function describeEtcdctlCall(
  written: WrittenCommand & { input: string; keyRequest?: KeyRequest | undefined },
): EtcdctlCall {
  const ttl = written.keyRequest?.ttl
  const withTtl = (shown: string) => (ttl === undefined ? shown : `${shown}, ${formatTtl(ttl)}`)
  const { name = '', positionals, flags } = readCommand(written)
  const [target = '', value = written.input] = positionals
  const [success = [], failure = []] = name === 'txn' ? listTxnBranches(written.input) : []
  const otherwise = failure.flatMap(({ name: command, positionals: [key = '', text = ''] }) => {
    if (command === 'put') return `writes ${quoteName(key)}: ${formatValue(text)}`
    return command === 'del' ? `deletes ${quoteName(key)}` : []
  })
  const put = success.find((one) => one.name === 'put')
  if (put) {
    const [key = '', text = ''] = put.positionals
    const description = `conditionally writes ${quoteName(key)}`
    return { name, target: key, description, value: withTtl(formatValue(text)), otherwise }
  }
  if (name === 'snapshot save' || name === 'snapshot restore') {
    const verb = name === 'snapshot save' ? 'saves' : 'restores'
    return { name, target, description: `${verb} snapshot ${truncateValue(target)}`, value: '' }
  }
  if (name === 'elect' && flags.get('listen') === 'true')
    return {
      name,
      isObserver: true,
      target,
      description: `observes election ${quoteName(target)}`,
      value: '',
    }
  const verb = VERBS[name]
  if (verb === undefined) {
    // Drop the `$` of an ID variable, so that the member ID `$m4` is shown as the machine name.
    const words = spellCommand(written).map((arg) => arg.replace(/^\$/, ''))
    return { name, target, description: words.join(' '), value: '', isQuoted: true, otherwise }
  }
  const isSerializable = flags.get('consistency') === 's'
  const isKeysOnly = flags.get('keys-only') === 'true'
  const shown = `${quoteName(target)}${isSerializable ? ' (serializable)' : ''}${isKeysOnly ? ' (keys only)' : ''}`
  const stored = flags.get('ignore-value') === 'true' ? SAME_VALUE : describeValue(value)
  const operation = OPERATIONS[name]
  return {
    name,
    target,
    description: `${verb} ${shown}`,
    value: name === 'put' ? withTtl(stored) : '',
    key: target,
    isKeysOnly,
    ...(operation && { access: { operation, target: shown } }),
  }
}

const describeValue = (value: string): string =>
  value.length > MAX_VALUE_LENGTH ? `${value.length} characters` : formatValue(value)

/** Describes output from a long-running command: lock, elect, lease keep-alive or watch. */
export function formatEtcdctlOutput(
  { name, target, isObserver }: EtcdctlCall,
  { text, change }: Of<'etcdctl.output'>,
): string {
  const lines = text.split('\n')
  if (name === 'lock') return `holds lock ${quoteName(target)}`
  if (name === 'elect')
    return `${isObserver ? 'sees the leader of' : 'wins'} election ${quoteName(target)}: ${truncateValue(lines[1] ?? '')}`
  if (name === 'lease keep-alive') return 'keeps its lease alive'
  if (name !== 'watch') return truncateValue(lines[0] ?? '')
  if (change === undefined) return `watch event: ${shortenAnswer(lines)}`
  const { key, value } = change
  return `watch event: ${quoteName(key)} ${value === null ? 'deleted' : `= ${formatValue(value)}`}`
}

/** Describes a finished command with its result: the value written or read, or the error. */
export const formatEtcdctlExit = (
  command: EtcdctlCall,
  exit: EtcdctlExited,
  detail: AnswerDetail = 'brief',
): string =>
  formatEndOfHold(command, exit) ?? formatCall(command, formatEtcdctlAnswer(command, exit, detail))

/** Describes the end of a command that holds a lock, a leadership or a lease. */
export function formatEndOfHold(
  { name, target, isObserver }: EtcdctlCall,
  exit: EtcdctlExited,
): string | undefined {
  const conclusion = concludeExit(exit)
  const isSuccess = conclusion.kind === 'succeeded'
  if (isSuccess && (conclusion.unmet === 'lease' || conclusion.unmet === 'renewal'))
    return UNMET[conclusion.unmet]
  if (isObserver || (name !== 'lock' && name !== 'elect')) return undefined
  if (!isSuccess && exit.conclusion === undefined) return undefined
  const wasHeld = conclusion.kind === 'unknown' && conclusion.wasHeld
  const verb = isSuccess ? 'releases' : wasHeld ? 'loses' : 'fails to acquire'
  return `${verb} ${name === 'lock' ? 'lock' : 'leadership of'} ${quoteName(target)}`
}

const UNMET = {
  key: 'key not found',
  lease: 'loses its lease',
  renewal: 'gives up renewing its lease',
} as const

/** Formats the value read or the error. Empty if the answer only confirms the request. */
export function formatEtcdctlAnswer(
  command: EtcdctlCall,
  exit: EtcdctlExited,
  detail: AnswerDetail = 'brief',
): string {
  const { name, isQuoted } = command
  const endOfHold = formatEndOfHold(command, exit)
  if (endOfHold !== undefined) return endOfHold
  const conclusion = concludeExit(exit)
  const lines = exit.output.trimEnd().split('\n')
  if (conclusion.kind !== 'succeeded') return extractError(lines)
  if (conclusion.unmet === 'compare') return formatFailedCompare(command)
  if (conclusion.unmet !== undefined) return UNMET[conclusion.unmet]
  if (conclusion.pairs !== undefined) return formatRead(command, conclusion.pairs, detail)
  if (detail === 'full') return shortenAnswer(listAnswerLines(command, conclusion, lines))
  const isShort = isQuoted && name !== 'txn' && name !== 'snapshot status' && lines.length === 1
  return isShort && exit.output.length <= MAX_VALUE_LENGTH ? (lines[0] ?? '') : ''
}

function formatRead(
  command: EtcdctlCall,
  pairs: readonly KeyValue[],
  detail: AnswerDetail,
): string {
  const [first, second] = pairs
  if (first === undefined) return UNMET.key
  if (second === undefined) return formatOnlyPair(command, first)
  if (detail === 'brief') return `${pairs.length} keys`
  return command.isKeysOnly
    ? shortenAnswer(pairs.map(([key]) => formatValue(key, Infinity)))
    : formatPairs(pairs)
}

/** Returns the lines of a command's output that its description does not already imply. */
function listAnswerLines(
  { name }: EtcdctlCall,
  { members, deleted = 1 }: Success,
  lines: readonly string[],
): readonly string[] {
  if (members !== undefined) {
    const names = members.map(({ name: member, peerUrls, isLearner }) => {
      const notes = [member === '' ? 'unstarted' : [], isLearner ? 'learner' : []].flat()
      return `${member || peerUrls.join()}${notes.length === 0 ? '' : ` (${notes.join(', ')})`}`
    })
    return [names.sort().join(', ')]
  }
  // The other lines are the new member's configuration, or the log of the client.
  if (MEMBER_CHANGES[name] !== undefined) return lines.slice(0, 1)
  if (name === 'snapshot save' || name === 'snapshot restore') return []
  if (deleted !== 1) return [`${deleted} keys`, ...lines.slice(1)]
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
