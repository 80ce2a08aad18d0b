import type { Draft, Message } from '../api/schema.ts'
import { type Command, isOn, readNumber, type Typed } from './args.ts'
import { ask, complain, done, EXIT, follow, refuseArguments, type Task } from './command-step.ts'
import { printChange, printDelete, printPut, printRange } from './printer.ts'
import { rangeOf } from './ranges.ts'

/** A request that was read, or what its command ends with. */
export type Reading<N extends 'RangeRequest' | 'PutRequest' | 'DeleteRangeRequest'> =
  | { readonly request: Draft<N> }
  | { readonly refused: Task }

const BOTH = '`--prefix` and `--from-key` cannot be set at the same time, choose one'
const hasBoth = (typed: Typed): boolean => isOn(typed, 'prefix') && isOn(typed, 'from-key')

const refuse = (text: string, code: number = EXIT.badArguments) => ({
  refused: complain(text, code),
})

/** A whole number behind a flag; 0 without it. */
const numberAt = ({ flags }: Typed, name: string): number => Number(flags.get(name) ?? 0) || 0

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
export function readGet(typed: Typed): Reading<'RangeRequest'> {
  const { args, flags } = typed
  if (args.length === 0) {
    return refuse('get command needs one argument as key and an optional argument as range_end')
  }
  if (hasBoth(typed)) return refuse(BOTH)
  const consistency = flags.get('consistency') ?? 'l'
  if (consistency !== 'l' && consistency !== 's') {
    return refuse(`unknown consistency flag "${consistency}"`, EXIT.badFeature)
  }
  const order = (flags.get('order') ?? '').toUpperCase()
  const target = TARGETS[(flags.get('sort-by') ?? '').toUpperCase()]
  if (!ORDERS.includes(order))
    return refuse(`bad sort order ${flags.get('order')}`, EXIT.badFeature)
  if (target === undefined)
    return refuse(`bad sort target ${flags.get('sort-by')}`, EXIT.badFeature)
  return {
    request: {
      ...rangeOf(typed, args),
      limit: numberAt(typed, 'limit'),
      revision: numberAt(typed, 'rev'),
      serializable: consistency === 's',
      keysOnly: isOn(typed, 'keys-only'),
      sortOrder: ORDERS.indexOf(order),
      sortTarget: target,
    },
  }
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/put_command.go, getPutOp. */
export function readPut(typed: Typed): Reading<'PutRequest'> {
  const { args, flags, input } = typed
  const ignoreValue = isOn(typed, 'ignore-value')
  const [key = '', value = ignoreValue ? '' : input] = args
  const hasValue = args.length > 1 || input !== '' || ignoreValue
  if (args.length === 0 || !hasValue) {
    return refuse('put command needs 1 argument and input from stdin or 2 arguments')
  }
  const lease = readNumber(flags.get('lease') ?? '0', 16, 'signed')
  if ('complaint' in lease) return refuse(`bad lease ID (${lease.complaint}), expecting ID in Hex`)
  const ignoreLease = isOn(typed, 'ignore-lease')
  const prevKv = isOn(typed, 'prev-kv')
  return { request: { key, value, lease: lease.number, ignoreValue, ignoreLease, prevKv } }
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/del_command.go, getDelOp. */
export function readDelete(typed: Typed): Reading<'DeleteRangeRequest'> {
  const { args } = typed
  if (args.length === 0 || args.length > 2) {
    return refuse('del command needs one argument as key and an optional argument as range_end')
  }
  if (hasBoth(typed)) return refuse(BOTH)
  return { request: { ...rangeOf(typed, args), prevKv: isOn(typed, 'prev-kv') } }
}

const RANGE_FLAGS = { prefix: 'switch', 'from-key': 'switch' } as const

/** Commands about keys. */
export const KEY_COMMANDS = {
  put: {
    flags: {
      'ignore-lease': 'switch',
      'ignore-value': 'switch',
      lease: 'text',
      'prev-kv': 'switch',
    },
    run(typed) {
      const reading = readPut(typed)
      if ('refused' in reading) return reading.refused
      const go = (message: Message<'PutResponse'>) => done(printPut(typed, message))
      return ask('etcdserverpb.KV/Put', reading.request, { go })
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
    run(typed) {
      const reading = readGet(typed)
      if ('refused' in reading) return reading.refused
      const go = (message: Message<'RangeResponse'>) => done(printRange(typed, message))
      return ask('etcdserverpb.KV/Range', reading.request, { go })
    },
  },
  del: {
    flags: { ...RANGE_FLAGS, 'prev-kv': 'switch' },
    run(typed) {
      const reading = readDelete(typed)
      if ('refused' in reading) return reading.refused
      const go = (message: Message<'DeleteRangeResponse'>) => done(printDelete(typed, message))
      return ask('etcdserverpb.KV/DeleteRange', reading.request, { go })
    },
  },
  watch: { flags: { prefix: 'switch', 'prev-kv': 'switch', rev: 'text' }, run: watch },
  compaction: { flags: { physical: 'switch' }, run: compact },
} as const satisfies Readonly<Record<string, Command>>

const COMPACTED = 'etcdserver: mvcc: required revision has been compacted'

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/watch_command.go, watchCommandFunc. */
function watch(typed: Typed): Task {
  const { args } = typed
  if (args.length === 0 || args.length > 2) return refuseArguments('bad number of arguments')
  const range = rangeOf(typed, args)
  const prevKv = isOn(typed, 'prev-kv')
  const end = (why: string): Task => ({
    kind: 'end',
    code: EXIT.interrupted,
    errors: `watch was canceled (${why})\nError: watch is canceled by the server\n`,
  })
  return follow('etcdserverpb.Watch/Watch', {
    message: (next) => ({
      createRequest: { ...range, prevKv, startRevision: next || numberAt(typed, 'rev') },
    }),
    hear({ header, events, canceled, compactRevision, cancelReason }) {
      const out = events.map((event) => printChange(typed, event)).join('')
      if (canceled) return { out, end: end(compactRevision > 0 ? COMPACTED : cancelReason) }
      const last = events.at(-1)?.kv?.modRevision
      if (last !== undefined) return { out, next: last + 1 }
      return { out, first: numberAt(typed, 'rev') || (header?.revision ?? 0) + 1 }
    },
    fail: end,
  })
}

function compact(typed: Typed): Task {
  const [text, ...more] = typed.args
  if (text === undefined || more.length > 0) {
    return refuseArguments('compaction command needs 1 argument')
  }
  const revision = readNumber(text, 10, 'signed')
  if ('complaint' in revision) return complain(revision.complaint)
  const physical = isOn(typed, 'physical')
  return ask(
    'etcdserverpb.KV/Compact',
    { revision: Number(revision.number), physical },
    { go: () => done(`compacted revision ${revision.number}\n`) },
  )
}
