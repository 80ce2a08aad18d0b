import type { Message, MessageInit } from '../api/schema.ts'
import { type Command, type Invocation, isFlagSet, parseGoInt } from './args.ts'
import {
  EXIT,
  exitOk,
  exitWithBadArgs,
  exitWithError,
  streamRpc,
  type Task,
  unaryRpc,
} from './command-step.ts'
import {
  formatDeleteResponse,
  formatPutResponse,
  formatRangeResponse,
  formatWatchEvent,
} from './printer.ts'
import { parseKeyRange } from './ranges.ts'

/** A parsed request, or the exit task for invalid arguments. */
export type ParsedRequest<N extends 'RangeRequest' | 'PutRequest' | 'DeleteRangeRequest'> =
  | { readonly request: MessageInit<N> }
  | { readonly exit: Task }

const RANGE_FLAGS_CONFLICT =
  '`--prefix` and `--from-key` cannot be set at the same time, choose one'
type Arguments = Pick<Invocation, 'args' | 'flags' | 'input'>

const hasConflictingRangeFlags = (invocation: Arguments): boolean =>
  isFlagSet(invocation, 'prefix') && isFlagSet(invocation, 'from-key')

const reject = (text: string, code: number = EXIT.badArguments) => ({
  exit: exitWithError(text, code),
})

/** Returns the value of a numeric flag; 0 if it is absent or invalid. */
const numberFlag = ({ flags }: Arguments, name: string): number => Number(flags.get(name) ?? 0) || 0

const ORDERS = ['', 'ASCEND', 'DESCEND']
const TARGETS: Readonly<Record<string, number>> = {
  '': 0,
  KEY: 0,
  VERSION: 1,
  CREATE: 2,
  MODIFY: 3,
  VALUE: 4,
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/get_command.go, getGetOp. */
export function parseGetArgs(invocation: Arguments): ParsedRequest<'RangeRequest'> {
  const { args, flags } = invocation
  if (args.length === 0) {
    return reject('get command needs one argument as key and an optional argument as range_end')
  }
  if (hasConflictingRangeFlags(invocation)) return reject(RANGE_FLAGS_CONFLICT)
  const consistency = flags.get('consistency') ?? 'l'
  if (consistency !== 'l' && consistency !== 's') {
    return reject(`unknown consistency flag "${consistency}"`, EXIT.badFeature)
  }
  const order = (flags.get('order') ?? '').toUpperCase()
  const target = TARGETS[(flags.get('sort-by') ?? '').toUpperCase()]
  if (!ORDERS.includes(order))
    return reject(`bad sort order ${flags.get('order')}`, EXIT.badFeature)
  if (target === undefined)
    return reject(`bad sort target ${flags.get('sort-by')}`, EXIT.badFeature)
  return {
    request: {
      ...parseKeyRange(invocation, args),
      limit: numberFlag(invocation, 'limit'),
      revision: numberFlag(invocation, 'rev'),
      serializable: consistency === 's',
      keysOnly: isFlagSet(invocation, 'keys-only'),
      sortOrder: ORDERS.indexOf(order),
      sortTarget: target,
    },
  }
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/put_command.go, getPutOp. */
export function parsePutArgs(invocation: Arguments): ParsedRequest<'PutRequest'> {
  const { args, flags, input } = invocation
  const ignoreValue = isFlagSet(invocation, 'ignore-value')
  const [key = '', value = ignoreValue ? '' : input] = args
  const hasValue = args.length > 1 || input !== '' || ignoreValue
  if (args.length === 0 || !hasValue) {
    return reject('put command needs 1 argument and input from stdin or 2 arguments')
  }
  const lease = parseGoInt(flags.get('lease') ?? '0', 16, 'signed')
  if ('error' in lease) return reject(`bad lease ID (${lease.error}), expecting ID in Hex`)
  const ignoreLease = isFlagSet(invocation, 'ignore-lease')
  const prevKv = isFlagSet(invocation, 'prev-kv')
  return { request: { key, value, lease: lease.number, ignoreValue, ignoreLease, prevKv } }
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/del_command.go, getDelOp. */
export function parseDelArgs(invocation: Arguments): ParsedRequest<'DeleteRangeRequest'> {
  const { args } = invocation
  if (args.length === 0 || args.length > 2) {
    return reject('del command needs one argument as key and an optional argument as range_end')
  }
  if (hasConflictingRangeFlags(invocation)) return reject(RANGE_FLAGS_CONFLICT)
  return {
    request: { ...parseKeyRange(invocation, args), prevKv: isFlagSet(invocation, 'prev-kv') },
  }
}

const RANGE_FLAGS = { prefix: 'switch', 'from-key': 'switch' } as const

export const KEY_COMMANDS = {
  put: {
    flags: {
      'ignore-lease': 'switch',
      'ignore-value': 'switch',
      lease: 'text',
      'prev-kv': 'switch',
    },
    run(invocation) {
      const parsed = parsePutArgs(invocation)
      if ('exit' in parsed) return parsed.exit
      const andThen = (message: Message<'PutResponse'>) =>
        exitOk(formatPutResponse(invocation, message))
      return unaryRpc('etcdserverpb.KV/Put', parsed.request, { andThen })
    },
  },
  get: {
    flags: {
      ...RANGE_FLAGS,
      consistency: 'text',
      'keys-only': 'switch',
      limit: 'text',
      order: 'text',
      'print-value-only': 'switch',
      rev: 'text',
      'sort-by': 'text',
    },
    run(invocation) {
      const parsed = parseGetArgs(invocation)
      if ('exit' in parsed) return parsed.exit
      const andThen = (message: Message<'RangeResponse'>) =>
        exitOk(formatRangeResponse(invocation, message))
      return unaryRpc('etcdserverpb.KV/Range', parsed.request, { andThen })
    },
  },
  del: {
    flags: { ...RANGE_FLAGS, 'prev-kv': 'switch' },
    run(invocation) {
      const parsed = parseDelArgs(invocation)
      if ('exit' in parsed) return parsed.exit
      const andThen = (message: Message<'DeleteRangeResponse'>) =>
        exitOk(formatDeleteResponse(invocation, message))
      return unaryRpc('etcdserverpb.KV/DeleteRange', parsed.request, { andThen })
    },
  },
  watch: { flags: { prefix: 'switch', 'prev-kv': 'switch', rev: 'text' }, run: watch },
  compaction: { flags: { physical: 'switch' }, run: compact },
} as const satisfies Readonly<Record<string, Command>>

export const COMPACTED = 'etcdserver: mvcc: required revision has been compacted'

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/watch_command.go, watchCommandFunc. */
function watch(invocation: Invocation): Task {
  const { args } = invocation
  if (args.length === 0 || args.length > 2) return exitWithBadArgs('bad number of arguments')
  const range = parseKeyRange(invocation, args)
  const prevKv = isFlagSet(invocation, 'prev-kv')
  const end = (reason: string): Task => ({
    kind: 'end',
    code: EXIT.interrupted,
    errors: `watch was canceled (${reason})\nError: watch is canceled by the server\n`,
  })
  return streamRpc('etcdserverpb.Watch/Watch', {
    message: (next) => ({
      createRequest: { ...range, prevKv, startRevision: next || numberFlag(invocation, 'rev') },
    }),
    onMessage({ header, events, canceled, compactRevision, cancelReason }) {
      const out = events.map((event) => formatWatchEvent(invocation, event)).join('')
      if (canceled) return { out, end: end(compactRevision > 0 ? COMPACTED : cancelReason) }
      const last = events.at(-1)?.kv?.modRevision
      if (last !== undefined) return { out, next: last + 1 }
      return { out, first: numberFlag(invocation, 'rev') || (header?.revision ?? 0) + 1 }
    },
    fail: end,
  })
}

function compact(invocation: Invocation): Task {
  const [text, ...more] = invocation.args
  if (text === undefined || more.length > 0) {
    return exitWithBadArgs('compaction command needs 1 argument')
  }
  const revision = parseGoInt(text, 10, 'signed')
  if ('error' in revision) return exitWithError(revision.error)
  const physical = isFlagSet(invocation, 'physical')
  return unaryRpc(
    'etcdserverpb.KV/Compact',
    { revision: Number(revision.number), physical },
    { andThen: () => exitOk(`compacted revision ${revision.number}\n`) },
  )
}
