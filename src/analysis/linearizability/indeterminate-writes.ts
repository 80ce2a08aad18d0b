// The v2 writes with an unknown outcome, organized for the search in v2-checker.ts. A partition can
// leave over a hundred of them, of which dozens take effect in a row. Two facts keep that search
// small: most of the writes to one key are interchangeable, and most keys are independent.

import type { SimTime } from '../../base/time.ts'
import { ancestorsOf, type Ttl, type V2Model } from '../models/v2.ts'
import type { ClientOperation } from './v2-history.ts'
import type { V2ModelRequest } from './v2-model.ts'

/** A write that may or may not have taken effect. */
export interface IndeterminateWrite {
  readonly operation: ClientOperation
  readonly parsed: V2ModelRequest
}

/** A time by which the history may require a TTL of `key` to have elapsed. */
export interface TtlDeadline {
  readonly key: string
  readonly at: SimTime
}

/** Everything in a history that can tell two values or two TTLs apart. */
interface Distinctions {
  /** The values in responses and in `prevValue` conditions. */
  readonly values: readonly (string | null)[]
  readonly deadlines: readonly TtlDeadline[]
}

export class IndeterminateWrites {
  /** The keys of the PUT and POST requests: the content of these subtrees depends on choices. */
  private readonly roots: ReadonlySet<string>
  /** By group: the classes of interchangeable writes, each in call order. */
  private readonly groups = new Map<string, Map<string, IndeterminateWrite[]>>()
  private readonly values: ReadonlySet<string | null | undefined>
  private readonly deadlines: readonly TtlDeadline[]

  constructor(writes: readonly IndeterminateWrite[], { values, deadlines }: Distinctions) {
    // The model treats the empty value and a directory's lack of a value specially.
    this.values = new Set([...values, '', undefined])
    this.deadlines = deadlines
    const requests = writes.map(({ parsed }) => parsed.request)
    this.roots = new Set(requests.filter(({ method }) => method !== 'DELETE').map(({ key }) => key))
    for (const write of writes.toSorted((a, b) => a.operation.calledAt - b.operation.calledAt)) {
      const { request } = write.parsed
      const group = this.groupOf(request.key)
      const classes = this.groups.get(group) ?? new Map<string, IndeterminateWrite[]>()
      const name = this.describe(request.key, request)
      this.groups.set(group, classes.set(name, [...(classes.get(name) ?? []), write]))
    }
  }

  /**
   * Returns the name of a key's group: the highest key at or above it that an indeterminate write
   * may have set, or else the key itself.
   *
   * The recorded changes fix which keys exist at each index. The choice of a write only decides
   * the value and TTL of its key, and whether the key is a directory, which matters to the keys
   * below. So a choice in one group has no effect on another group.
   */
  groupOf(key: string): string {
    return ['/', ...ancestorsOf(key)].find((path) => this.roots.has(path)) ?? key
  }

  /**
   * Returns the unused writes, sent no later than `by`, that are worth trying for a change of
   * `key`. Of interchangeable writes the earliest is enough, because the others remain available
   * for later changes.
   */
  candidatesFor(key: string, by: SimTime, used: ReadonlySet<IndeterminateWrite>) {
    return this.classesOf(this.groupOf(key))
      .flatMap((writes) => writes.find((write) => !used.has(write)) ?? [])
      .filter(
        ({ operation, parsed }) => operation.calledAt <= by && key.startsWith(parsed.request.key),
      )
      .sort((a, b) => a.operation.calledAt - b.operation.calledAt)
  }

  /** Returns a text that is equal for two states of a group only if they have the same future. */
  describeGroup(group: string, store: V2Model, used: ReadonlySet<IndeterminateWrite>): string {
    const nodes = [...store.nodes]
      .filter(([key]) => this.groupOf(key) === group)
      .map(([key, node]) => key + this.describe(key, node))
    const counts = this.classesOf(group).map(
      (writes) => writes.filter((write) => used.has(write)).length,
    )
    return `${store.index} ${nodes} ${counts}`
  }

  private classesOf(group: string): IndeterminateWrite[][] {
    return [...(this.groups.get(group)?.values() ?? [])]
  }

  /**
   * Describes a request or a node without what the history cannot tell apart: a value that nobody
   * saw or compared, and the exact end of a TTL between two deadlines.
   */
  private describe(
    key: string,
    subject: { readonly value: string | undefined; readonly ttl: Ttl | undefined },
  ): string {
    const { value, ttl } = subject
    // The key of a POST is the parent of the key that expires.
    const missed =
      ttl &&
      this.deadlines.filter(
        (deadline) => deadline.key.startsWith(key) && deadline.at < ttl.earliestAt,
      )
    return JSON.stringify({
      ...subject,
      value: this.values.has(value) ? value : null,
      ttl: missed?.length,
    })
  }
}
