import fc from 'fast-check'
import type { StoreEvent, StoreResult } from '../../../src/etcd/v2store/event.ts'
import { compareAndDelete, expireKeys, removeKey } from '../../../src/etcd/v2store/remove.ts'
import type { Store } from '../../../src/etcd/v2store/store.ts'
import { compareAndSwap, createKey, setKey, updateKey } from '../../../src/etcd/v2store/write.ts'

/** One store operation in a generated history. */
export interface Command {
  readonly kind: 'set' | 'create' | 'update' | 'swap' | 'swap-delete' | 'remove' | 'expire'
  readonly path: string
  readonly value: string
  readonly prevValue: string
  readonly isDirectory: boolean
  readonly isRecursive: boolean
  readonly isInOrder: boolean
  /** Seconds after `START_US`; null for no TTL. */
  readonly ttl: number | null
  /** The cutoff of an `expire` command, in seconds after `START_US`. */
  readonly at: number
}

/** 2014-08-10T00:00:00Z. */
export const START_US = 1_407_628_800_000_000

/** Uses few paths, values and times, so that most commands interact. */
export const command: fc.Arbitrary<Command> = fc.record({
  kind: fc.constantFrom('set', 'create', 'update', 'swap', 'swap-delete', 'remove', 'expire'),
  path: fc.constantFrom('/', '/a', '/b', '/a/b', '/a/_h', '/a/b/c', '/d', '/d/e', '/_x'),
  value: fc.constantFrom('', '1', '2'),
  prevValue: fc.constantFrom('1', '2'),
  isDirectory: fc.boolean(),
  isRecursive: fc.boolean(),
  isInOrder: fc.boolean(),
  ttl: fc.option(fc.nat({ max: 4 })),
  at: fc.nat({ max: 4 }),
})

/** Applies a command. Returns a list of events for `expire`, otherwise a `StoreResult`. */
export function apply(store: Store, cmd: Command): StoreResult | readonly StoreEvent[] {
  const nowUs = START_US
  const { path, value, prevValue, isDirectory, isRecursive, isInOrder, ttl } = cmd
  const expirationUs = ttl === null ? null : START_US + ttl * 1_000_000
  const writeOptions = { value, expirationUs, nowUs }
  const prevIndex = 0
  switch (cmd.kind) {
    case 'set':
      return setKey(store, path, { ...writeOptions, isDirectory })
    case 'create':
      return createKey(store, path, { ...writeOptions, isDirectory, isInOrder })
    case 'update':
      return updateKey(store, path, writeOptions)
    case 'swap':
      return compareAndSwap(store, path, { ...writeOptions, prevValue, prevIndex })
    case 'swap-delete':
      return compareAndDelete(store, path, { prevValue, prevIndex, nowUs })
    case 'remove':
      return removeKey(store, path, { isDirectory, isRecursive, nowUs })
    default:
      return expireKeys(store, { cutoffUs: START_US + cmd.at * 1_000_000, nowUs })
  }
}

/** Returns the events of an outcome; none for an error. */
export function outcomeEvents(outcome: StoreResult | readonly StoreEvent[]): readonly StoreEvent[] {
  if (!('kind' in outcome)) return outcome
  return outcome.kind === 'event' ? [outcome.event] : []
}
