import type { EtcdctlEvent } from '../../etcd/etcdctl/event.ts'
import { type Call, sayFailed } from './format-http.ts'
import { cut, named } from './format-rpc.ts'

type Of<K extends EtcdctlEvent['kind']> = Extract<EtcdctlEvent, { readonly kind: K }>

/** What a command of etcdctl does, in words that its outcome is put behind. */
export interface Command extends Call {
  /** `put`, `lock`. */
  readonly name: string
  /** What it is about: a key, the name of a lock. */
  readonly about: string
}

const RPCS: Readonly<Record<string, string>> = {
  Put: 'write',
  Range: 'read',
  DeleteRange: 'delete',
  Txn: 'transaction',
  Watch: 'watch',
  Lock: 'lock',
  Campaign: 'election',
}

/**
 * A request to version 3's API in a word; empty for one that says nothing to people, such as the renewal of a lease.
 * Undefined for any other request.
 */
export function rpcOf({ path }: { readonly path: string }): string | undefined {
  const [, method] = /^\/(?:etcdserver|v3lock|v3election)pb\.\w+\/(\w+)$/.exec(path) ?? []
  return method === undefined ? undefined : (RPCS[method] ?? '')
}

/** Values longer than this say nothing in a row. */
const LONGEST_VALUE = 30

const VERBS: Readonly<Record<string, string>> = {
  put: 'writes',
  get: 'reads',
  del: 'deletes',
  watch: 'watches',
  lock: 'asks for the lock',
  elect: 'wants to lead',
}

/** What a command line means. */
export function commandOf({ args, input }: Pick<Of<'etcdctl.started'>, 'args' | 'input'>): Command {
  const [name = '', ...words] = args
  const [about = '', value = ''] = words.filter((word) => !word.startsWith('-'))
  if (name === 'txn') return transactionOf(input)
  const verb = VERBS[name]
  if (verb === undefined) {
    return { name, about, deed: cut(`etcdctl ${args.join(' ')}`), value: '' }
  }
  const isOld = args.some((word) => /^--consistency=s$/.test(word))
  const written = name === 'put' ? cut(value || input) : ''
  return {
    name,
    about,
    deed: `${verb} ${named(about)}${isOld ? ' from its own data' : ''}`,
    value: written,
  }
}

/** What is written if the condition holds; it stands in the second part. */
function transactionOf(input: string): Command {
  const [, success = ''] = input.split(/\n\s*\n|^\n/)
  const [, about = '', value = ''] = /^put\s+(\S+)\s+"?(.*?)"?$/m.exec(success) ?? []
  const deed = about === '' ? 'etcdctl txn' : `writes ${named(about)} on a condition`
  return { name: 'txn', about, deed, value: cut(value) }
}

/** What a command that goes on has printed. */
export function sayPrinted({ name, about }: Command, text: string): string {
  const [first = '', key = '', value = ''] = text.split('\n')
  if (name === 'lock') return `has the lock ${named(about)}`
  if (name === 'elect') return `leads ${named(about)}: ${cut(key)}`
  if (name === 'lease') return 'renews its lease'
  if (name !== 'watch') return cut(first)
  return first === 'DELETE'
    ? `hears that ${named(key)} is gone`
    : `hears of ${named(key)}: ${cut(value)}`
}

/** What a command came to: the value that was written or read, or what went wrong. */
export function sayEnded(
  command: Command,
  { code, output }: Pick<Of<'etcdctl.exited'>, 'code' | 'output'>,
) {
  const { name, deed, value, about } = command
  const lines = output.trimEnd().split('\n')
  if (name === 'lock' || name === 'elect') {
    const what = name === 'lock' ? `the lock ${named(about)}` : `the lead of ${named(about)}`
    if (code === 0) return `gives back ${what}`
    return output.startsWith('Error') ? `never gets ${what}` : `has lost ${what}`
  }
  if (code !== 0) return sayFailed(command, complaintIn(lines))
  if (lines.at(-1)?.endsWith(' expired or revoked.') === true) return 'has lost its lease'
  if (name === 'txn' && lines[0] === 'FAILURE') return sayFailed(command, 'refused')
  if (name === 'get') return `${deed}: ${valueIn(lines)}`
  if (name === 'del' && lines[0] === '0') return sayFailed(command, 'no such key')
  const isShort = VERBS[name] === undefined && name !== 'txn' && lines.length === 1
  const said = value || (isShort && output.length <= LONGEST_VALUE ? lines[0] : '')
  return said ? `${deed}: ${said}` : deed
}

function valueIn(lines: readonly string[]): string {
  if (lines.join('') === '') return 'no such key'
  return lines.length <= 2 ? cut(lines.at(-1) ?? '') : `${Math.floor(lines.length / 2)} keys`
}

/** The error without the words around it. */
function complaintIn(lines: readonly string[]): string {
  const line = lines.findLast((one) => /^Error: |\(.*\)$/.test(one)) ?? lines.at(-1) ?? ''
  const inner = /canceled \((.*)\)/.exec(lines.join('\n'))?.[1]
  const text = (inner ?? line).replace(/^Error: /, '').replace(/(etcdserver|mvcc): /g, '')
  return text === 'context deadline exceeded' ? 'timeout' : text
}
