import type { Draft, Message } from '../api/schema.ts'
import { type Command, isOn, readNumber, type Typed } from './args.ts'
import { ask, complain, done, EXIT, type Task } from './command-step.ts'
import { sortWords } from './flags.ts'
import { KEY_COMMANDS, readDelete, readGet, readPut } from './keys.ts'
import { printTxn } from './printer.ts'
import { splitWords } from './shell-split.ts'

const RESULTS: Readonly<Record<string, number>> = { '=': 0, '>': 1, '<': 2, '!=': 3 }

/** `mod("a") > "0"`, as far as it goes: blanks and quotes have to be where they are here. */
const COMPARISON = /^\s*(\w+)\("((?:[^"\\]|\\.)*)"\)(?:\s+(\S+)(?:\s+"((?:[^"\\]|\\.)*)")?)?/

const refuse = (text: string): Task => complain(text, EXIT.badInput)

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/txn_command.go, ParseCompare; complaints as measured. */
function readComparison(line: string): Draft<'Compare'> | Task {
  const found = COMPARISON.exec(line)
  if (found === null) return refuse(`malformed comparison: ${line}`)
  const [, target = '', key = '', sign = '', text] = found
  const result = RESULTS[sign]
  if (text === undefined || result === undefined) {
    const got = `${target}("${key}") ${sign} "${text ?? ''}"`
    return refuse(`malformed comparison: ${line}; got ${got}`)
  }
  if (/^val(ue)?$/.test(target)) return { key, result, target: 3, value: text }
  const reading = readNumber(text, target === 'lease' ? 16 : 10, 'signed')
  if ('complaint' in reading) return refuse(`invalid txn compare request: ${line}`)
  const number = Number(reading.number)
  if (/^ver(sion)?$/.test(target)) return { key, result, target: 0, version: number }
  if (/^c(reate)?$/.test(target)) return { key, result, target: 1, createRevision: number }
  if (/^m(od)?$/.test(target)) return { key, result, target: 2, modRevision: number }
  if (target === 'lease') return { key, result, target: 4, lease: reading.number }
  return refuse(`malformed comparison: ${line}`)
}

/** One request of a transaction, or what it ends with. Source: txn_command.go, parseRequestUnion. */
function readOperation(line: string): Draft<'RequestOp'> | Task {
  const [name = '', ...words] = splitWords(line) ?? []
  const invalid = complain(`invalid txn request: ${line}`, EXIT.badInput)
  if (name !== 'get' && name !== 'put' && name !== 'del') return invalid
  const sorted = sortWords(words, KEY_COMMANDS[name].flags)
  if ('why' in sorted) return invalid
  const typed = {
    args: sorted.plain,
    flags: sorted.flags,
    input: '',
    endpoints: [],
    execute: () => done(),
    ownLease: '0',
  }
  if (name === 'get') {
    const reading = readGet(typed)
    return 'refused' in reading ? reading.refused : { requestRange: reading.request }
  }
  if (name === 'put') {
    const reading = readPut(typed)
    return 'refused' in reading ? reading.refused : { requestPut: reading.request }
  }
  const reading = readDelete(typed)
  return 'refused' in reading ? reading.refused : { requestDeleteRange: reading.request }
}

/** The lines up to the next empty one, and the rest; undefined when the input ends before. */
function nextPart(lines: readonly string[]): readonly [string[], string[]] | undefined {
  const end = lines.findIndex((line) => line.trim() === '')
  return end < 0 || end === lines.length - 1
    ? undefined
    : [lines.slice(0, end), lines.slice(end + 1)]
}

const PROMPTS = [
  'compares:\n',
  'success requests (get, put, del):\n',
  'failure requests (get, put, del):\n',
]

/** Reads a transaction as three parts, each ended by an empty line. */
function transact(typed: Typed): Task {
  const prompts = isOn(typed, 'interactive') ? PROMPTS : ['', '', '']
  const parts: string[][] = []
  let rest = typed.input.split('\n')
  let out = ''
  for (const prompt of prompts) {
    out += prompt
    const part = nextPart(rest)
    if (part === undefined) return complain('EOF', EXIT.badInput, out)
    parts.push(part[0])
    rest = part[1]
  }
  const [comparisons = [], ...paths] = parts
  const compare: Draft<'Compare'>[] = []
  for (const line of comparisons) {
    const read = readComparison(line)
    if ('kind' in read) return { ...read, out }
    compare.push(read)
  }
  const [success = [], failure = []] = paths.map((lines) => lines.map(readOperation))
  const refused = [...success, ...failure].find((read) => 'kind' in read)
  if (refused !== undefined) return refused as Task
  const request = { compare, success, failure } as Draft<'TxnRequest'>
  const go = (message: Message<'TxnResponse'>): Task => done(printTxn(message))
  return { ...ask('etcdserverpb.KV/Txn', request, { isPatient: true, go }), out }
}

/** A transaction; its parts come as input. */
export const TXN_COMMANDS = {
  txn: { flags: { interactive: 'switch' }, run: transact },
} as const satisfies Readonly<Record<string, Command>>
