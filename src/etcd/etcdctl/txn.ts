import type { Message, MessageInit } from '../api/schema.ts'
import { type Command, type Invocation, isFlagSet, parseGoInt } from './args.ts'
import { EXIT, exitOk, exitWithError, type Task, unaryRpc } from './command-step.ts'
import { parseEtcdctlFlags } from './flags.ts'
import { KEY_COMMANDS, parseDelArgs, parseGetArgs, parsePutArgs, warnOfRange } from './keys.ts'
import { formatTxnResponse } from './printer.ts'
import { shellSplit } from './shell-split.ts'
import { etcdctlProfileOf, isAvailable } from './versions.ts'

const RESULTS: Readonly<Record<string, number>> = { '=': 0, '>': 1, '<': 2, '!=': 3 }

/**
 * Matches a comparison such as `mod("a") > "0"`, or a prefix of one. The spaces and quotes are
 * required.
 */
const COMPARISON = /^\s*(\w+)\("((?:[^"\\]|\\.)*)"\)(?:\s+(\S+)(?:\s+"((?:[^"\\]|\\.)*)")?)?/

const exitWithBadInput = (text: string): Task => exitWithError(text, EXIT.badInput)

/**
 * Source: etcd v3.4.23, etcdctl/ctlv3/command/txn_command.go, parseCompare; error messages as
 * recorded.
 */
function parseCompare(line: string): MessageInit<'Compare'> | Task {
  const match = COMPARISON.exec(line)
  if (match === null) return exitWithBadInput(`malformed comparison: ${line}`)
  const [, target = '', key = '', operator = '', text] = match
  const result = RESULTS[operator]
  if (text === undefined || result === undefined) {
    const got = `${target}("${key}") ${operator} "${text ?? ''}"`
    return exitWithBadInput(`malformed comparison: ${line}; got ${got}`)
  }
  if (/^val(ue)?$/.test(target)) return { key, result, target: 3, value: text }
  const parsed = parseGoInt(text, target === 'lease' ? 16 : 10, 'signed')
  if ('error' in parsed) return exitWithBadInput(`invalid txn compare request: ${line}`)
  const number = Number(parsed.number)
  if (/^ver(sion)?$/.test(target)) return { key, result, target: 0, version: number }
  if (/^c(reate)?$/.test(target)) return { key, result, target: 1, createRevision: number }
  if (/^m(od)?$/.test(target)) return { key, result, target: 2, modRevision: number }
  if (target === 'lease') return { key, result, target: 4, lease: parsed.number }
  return exitWithBadInput(`malformed comparison: ${line}`)
}

/** One request of a transaction, such as `put a 1`. */
interface RequestLine {
  readonly name: 'get' | 'put' | 'del'
  readonly invocation: Invocation
}

/**
 * Splits a line into arguments, with the bug of etcdctl 3.4: a single-quoted argument is cut at an
 * offset that is computed from the number of words in the line, instead of at its closing quote.
 * Returns an exit task for the panic if that offset is beyond the end of the argument.
 *
 * Source: etcd v3.4.23, etcdctl/ctlv3/command/util.go, argify.
 */
function splitCuttingQuotes(line: string): readonly string[] | Task {
  const words = line.match(/'[^']*'|"(?:\\.|[^"\\])*"|\S+/g) ?? []
  const end = words.length - 1
  const short = words.find((word) => word.startsWith("'") && word.length < end)
  if (short === undefined)
    return words.flatMap((word) =>
      word.startsWith("'") ? word.slice(1, end) : (shellSplit(word) ?? []),
    )
  const errors = `panic: runtime error: slice bounds out of range [:${end}] with length ${short.length}\n`
  return { kind: 'end', code: 2, errors }
}

function parseRequestWords([name, ...args]: readonly string[]) {
  if (name !== 'get' && name !== 'put' && name !== 'del') return undefined
  const parsed = parseEtcdctlFlags(args, KEY_COMMANDS[name])
  return 'reason' in parsed ? undefined : ({ ...parsed, name } as const)
}

/** Returns the valid requests in the input of a transaction: those on success, and on failure. */
export const listTxnBranches = (input: string) =>
  splitSections(input)
    .slice(1)
    .map((lines) => lines.flatMap((line) => parseRequestWords(shellSplit(line) ?? []) ?? []))

/** Source: txn_command.go, parseRequestUnion. */
function parseRequestLine(line: string, txn: Invocation): RequestLine | Task {
  const isCut = etcdctlProfileOf(txn).cutsSingleQuotes && line.includes("'")
  const words = isCut ? splitCuttingQuotes(line) : (shellSplit(line) ?? [])
  if ('kind' in words) return words
  const request = parseRequestWords(words)
  const invalid = exitWithBadInput(`invalid txn request: ${line}`)
  if (request === undefined || request.valueError !== undefined) return invalid
  const { name, positionals, flags } = request
  if ([...flags.keys()].some((flag) => !isAvailable(`${name} --${flag}`, txn.etcdVersion)))
    return invalid
  return { name, invocation: { ...txn, args: positionals, flags, input: '' } }
}

/** Returns the request of a line, or an exit task. */
function toRequestOp(line: RequestLine | Task): MessageInit<'RequestOp'> | Task {
  if ('kind' in line) return line
  const { name, invocation } = line
  if (name === 'get') {
    const parsed = parseGetArgs(invocation)
    return 'exit' in parsed ? parsed.exit : { requestRange: parsed.request }
  }
  if (name === 'put') {
    const parsed = parsePutArgs(invocation)
    return 'exit' in parsed ? parsed.exit : { requestPut: parsed.request }
  }
  const parsed = parseDelArgs(invocation)
  return 'exit' in parsed ? parsed.exit : { requestDeleteRange: parsed.request }
}

/** Returns the lines of the first three sections, as far as an empty line terminates them. */
function splitSections(input: string): readonly (readonly string[])[] {
  const sections: string[][] = [[]]
  for (const line of input.split('\n').slice(0, -1)) {
    if (line.trim() === '') sections.push([])
    else sections.at(-1)?.push(line)
  }
  return sections.slice(0, -1).slice(0, PROMPTS.length)
}

const PROMPTS = [
  'compares:\n',
  'success requests (get, put, del):\n',
  'failure requests (get, put, del):\n',
]

/** Reads a transaction from stdin as three sections, each terminated by an empty line. */
function runTxn(invocation: Invocation): Task {
  const parts = splitSections(invocation.input)
  const prompts = isFlagSet(invocation, 'interactive') ? PROMPTS : []
  const out = prompts.slice(0, parts.length + 1).join('')
  if (parts.length < PROMPTS.length) return exitWithError('EOF', EXIT.badInput, out)
  const [comparisons = [], ...branches] = parts
  const compare: MessageInit<'Compare'>[] = []
  for (const line of comparisons) {
    const parsed = parseCompare(line)
    if ('kind' in parsed) return { ...parsed, out }
    compare.push(parsed)
  }
  const requests = branches.map((lines) => lines.map((line) => parseRequestLine(line, invocation)))
  const [success = [], failure = []] = requests.map((lines) => lines.map(toRequestOp))
  const error = [...success, ...failure].find((parsed) => 'kind' in parsed)
  if (error !== undefined) return error as Task
  const request = { compare, success, failure } as MessageInit<'TxnRequest'>
  const andThen = (message: Message<'TxnResponse'>): Task => exitOk(formatTxnResponse(message))
  let task = unaryRpc('etcdserverpb.KV/Txn', request, { hasNoTimeout: true, andThen })
  for (const line of requests.flat().reverse())
    if ('name' in line && line.name === 'del') task = warnOfRange(line.invocation, task)
  return { ...task, out }
}

export const TXN_COMMANDS = {
  txn: { flags: { interactive: 'switch' }, shortFlags: { i: 'interactive' }, run: runTxn },
} as const satisfies Readonly<Record<string, Command>>
