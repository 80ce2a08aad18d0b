import { goQuote } from '../../base/go/quote.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import { seconds } from '../../base/time.ts'
import type { Message, MessageInit } from '../api/schema.ts'
import { type Command, type Invocation, isFlagSet, numberFlag, parseGoInt } from './args.ts'
import {
  EXIT,
  exitOk,
  exitWithBadArgs,
  exitWithError,
  streamRpc,
  type Task,
  unaryRpc,
} from './command-step.ts'
import type { WatchedChange } from './event.ts'
import {
  formatDeleteResponse,
  formatPutResponse,
  formatRangeResponse,
  formatWatchEvent,
} from './printer.ts'
import { parseKeyRange } from './ranges.ts'
import { etcdctlProfileOf } from './versions.ts'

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
  const countOnly = isFlagSet(invocation, 'count-only')
  if (countOnly && isFlagSet(invocation, 'keys-only'))
    return reject('`--keys-only` and `--count-only` cannot be set at the same time, choose one')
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
  const bound = (name: string) => numberFlag(invocation, `${name.toLowerCase()}-rev`)
  for (const kind of ['Create', 'Mod']) {
    const [min, max] = [bound(`min-${kind}`), bound(`max-${kind}`)]
    if (max > 0 && min > max)
      return reject(`getMin${kind}Rev(=${min}) > getMax${kind}Rev(=${max})`, EXIT.badFeature)
  }
  return {
    request: {
      ...parseKeyRange(invocation, args),
      countOnly,
      minCreateRevision: bound('min-create'),
      maxCreateRevision: bound('max-create'),
      minModRevision: bound('min-mod'),
      maxModRevision: bound('max-mod'),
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

/**
 * Precedes `task` with the warning and the delay of `del KEY END` without `--range`.
 *
 * Source: etcd v3.5.30 and v3.6.14, etcdctl/ctlv3/command/del_command.go, getDelOp.
 */
export function warnOfRange(del: Invocation, task: Task): Task {
  const [key = '', end] = del.args
  const { rangeDeletion } = etcdctlProfileOf(del)
  if (end === undefined || isFlagSet(del, 'range') || rangeDeletion === 'silent') return task
  if (rangeDeletion === 'warns') {
    const warning =
      'In etcd v3.6, the operation will be suspended for a few seconds to provide the user time to verify range.\n'
    return { ...task, errors: warning + (task.errors ?? '') }
  }
  const errors = `Warning: Keys between ${goQuote(key)} and ${goQuote(end)} will be deleted. Please interrupt the command within next 2 seconds to cancel. You can provide \`--range\` flag to avoid the delay.\n`
  return { kind: 'wait', us: seconds(2), errors, andThen: () => task }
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
      'count-only': 'switch',
      'keys-only': 'switch',
      limit: 'integer',
      'max-create-rev': 'integer',
      'max-mod-rev': 'integer',
      'min-create-rev': 'integer',
      'min-mod-rev': 'integer',
      order: 'text',
      'print-value-only': 'switch',
      rev: 'integer',
      'sort-by': 'text',
    },
    run(invocation) {
      const parsed = parseGetArgs(invocation)
      if ('exit' in parsed) return parsed.exit
      const andThen = (message: Message<'RangeResponse'>) =>
        isFlagSet(invocation, 'count-only')
          ? exitWithBadArgs('--count-only is only for `--write-out=fields`')
          : exitOk(formatRangeResponse(invocation, message))
      return unaryRpc('etcdserverpb.KV/Range', parsed.request, { andThen })
    },
  },
  del: {
    flags: { ...RANGE_FLAGS, 'prev-kv': 'switch', range: 'switch' },
    run(invocation) {
      const parsed = parseDelArgs(invocation)
      if ('exit' in parsed) return parsed.exit
      const andThen = (message: Message<'DeleteRangeResponse'>) =>
        exitOk(formatDeleteResponse(invocation, message))
      return warnOfRange(
        invocation,
        unaryRpc('etcdserverpb.KV/DeleteRange', parsed.request, { andThen }),
      )
    },
  },
  watch: { flags: { prefix: 'switch', 'prev-kv': 'switch', rev: 'integer' }, run: watch },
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
      if (last !== undefined)
        return { out, change: events[0] && toWatchedChange(events[0]), next: last + 1 }
      return { out, first: numberFlag(invocation, 'rev') || (header?.revision ?? 0) }
    },
    fail: end,
  })
}

export const DELETE_EVENT = 1

export const toWatchedChange = ({
  type,
  kv,
}: Message<'WatchResponse'>['events'][number]): WatchedChange => ({
  key: decodeUtf8(kv?.key ?? ''),
  value: type === DELETE_EVENT ? null : decodeUtf8(kv?.value ?? ''),
})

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
