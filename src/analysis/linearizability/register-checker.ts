import { mix32 } from '../../base/hash.ts'
import { applyRegisterCall, formatRegisterCall, type RegisterOperation } from './register.ts'

/** The result of checking a register history for linearizability. */
export type RegisterVerdict =
  | { readonly kind: 'linearizable'; readonly operations: number }
  /** `message` is a full sentence that names the operation that cannot be linearized. */
  | { readonly kind: 'violated'; readonly key: string; readonly message: string }
  /** The search reached its step limit on these keys. */
  | { readonly kind: 'unknown'; readonly keys: readonly string[] }

/** Step limit for all keys together; takes a few seconds. */
const MAX_STEPS = 20_000_000
const FIRST_STEPS = 2000

/**
 * Searches for a linearization: an order in which each operation takes effect between its call and
 * its response, and returns the observed result. Registers are searched round-robin with growing
 * budgets, so a hard register cannot hide an easy violation in another.
 *
 * Source: Wing and Gong, "Testing and Verifying Concurrent Objects"; Lowe, "Testing for
 * Linearizability"; Horn and Kroening, "Faster Linearizability Checking via P-Compositionality".
 */
export function checkRegisters(
  operations: readonly RegisterOperation[],
  maxSteps: number = MAX_STEPS,
): RegisterVerdict {
  const keys = new Map<string, RegisterOperation[]>()
  for (const entry of operations) {
    const forKey = keys.get(entry.key)
    if (forKey === undefined) keys.set(entry.key, [entry])
    else forKey.push(entry)
  }
  let open = [...keys].map(([key, forKey]) => ({ key, search: new RegisterSearch(forKey) }))
  let steps = 0
  for (let budget = FIRST_STEPS; open.length > 0; budget *= 4) {
    const left: typeof open = []
    for (const entry of open) {
      const result = entry.search.advance(Math.min(budget, maxSteps - steps))
      steps += Math.min(budget, maxSteps - steps)
      if (result === false)
        return { kind: 'violated', key: entry.key, message: entry.search.failureMessage }
      if (result === undefined) left.push(entry)
    }
    open = left
    if (steps >= maxSteps && open.length > 0) {
      return { kind: 'unknown', keys: open.map(({ key }) => key) }
    }
  }
  return { kind: 'linearizable', operations: operations.length }
}

/**
 * A visited search state: the bit set of linearized operations and the resulting register value.
 */
interface VisitedState {
  readonly taken: Int32Array
  readonly held: string | null
}

/**
 * Backtracking search on one register. Calls and responses form a linked list, from which
 * linearized operations are removed. Reaching a response whose call is still in the list forces a
 * backtrack.
 */
class RegisterSearch {
  private readonly operations: readonly RegisterOperation[]
  /** Node 0 is the head. The call of operation n is node 2n+1 and its response is node 2n+2. */
  private readonly next: Int32Array
  private readonly previous: Int32Array
  private readonly taken: Int32Array
  private readonly tried = new Map<number, VisitedState[]>()
  private readonly chosen: { readonly operation: number; readonly value: string | null }[] = []
  private value: string | null = null
  private hash = 0
  private node: number
  private furthest = { depth: -1, operation: 0 }

  constructor(operations: readonly RegisterOperation[]) {
    this.operations = operations
    const count = operations.length
    this.next = new Int32Array(2 * count + 1)
    this.previous = new Int32Array(2 * count + 1)
    this.taken = new Int32Array((count >> 5) + 1)
    const nodes = operations.flatMap(({ calledAt, endedAt }, index) => [
      { node: 2 * index + 1, at: calledAt },
      { node: 2 * index + 2, at: endedAt },
    ])
    // Ties, such as operations that never complete, are ordered by node number.
    nodes.sort((a, b) => (a.at === b.at ? a.node - b.node : a.at < b.at ? -1 : 1))
    let last = 0
    for (const { node } of nodes) {
      this.next[last] = node
      this.previous[node] = last
      last = node
    }
    this.node = this.next[0] ?? 0
  }

  /**
   * Returns true if a linearization exists, false if none does, or undefined if `steps` ran out.
   */
  advance(steps: number): boolean | undefined {
    for (let step = 0; step < steps; step += 1) {
      if (this.next[0] === 0) return true
      // Odd nodes are calls. The scan always meets a response before the end of the list.
      const isCall = (this.node & 1) === 1
      const operation = (this.node - 1) >> 1
      if (isCall) {
        if (!this.choose(operation)) this.node = this.next[this.node] ?? 0
      } else if (!this.backtrack(operation)) return false
    }
    return undefined
  }

  /** Describes the operation that blocked the deepest search path. */
  get failureMessage(): string {
    const entry = this.operations[this.furthest.operation]
    if (entry === undefined) return ''
    const where = entry.key === '' ? '' : ` on key ${entry.key}`
    return `Process ${entry.process} ${formatRegisterCall(entry.call)}${where} (entries ${entry.calledAt + 1} to ${entry.endedAt + 1}), which no linearization allows.`
  }

  private choose(operation: number): boolean {
    const entry = this.operations[operation]
    const held = entry === undefined ? undefined : applyRegisterCall(this.value, entry.call)
    if (held === undefined) return false
    this.flip(operation)
    if (this.hasTried(held)) {
      this.flip(operation)
      return false
    }
    this.chosen.push({ operation, value: this.value })
    this.value = held
    this.unlink(2 * operation + 1)
    this.unlink(2 * operation + 2)
    this.node = this.next[0] ?? 0
    return true
  }

  private backtrack(blocking: number): boolean {
    if (this.chosen.length > this.furthest.depth) {
      this.furthest = { depth: this.chosen.length, operation: blocking }
    }
    const last = this.chosen.pop()
    if (last === undefined) return false
    const { operation, value } = last
    this.value = value
    this.flip(operation)
    this.relink(2 * operation + 2)
    this.relink(2 * operation + 1)
    this.node = this.next[2 * operation + 1] ?? 0
    return true
  }

  private flip(operation: number): void {
    const word = operation >> 5
    this.taken[word] = (this.taken[word] ?? 0) ^ (1 << (operation & 31))
    this.hash ^= mix32(operation + 1)
  }

  private hasTried(held: string | null): boolean {
    const { taken, hash } = this
    const known = this.tried.get(hash)
    if (known === undefined) {
      this.tried.set(hash, [{ taken: taken.slice(), held }])
      return false
    }
    const isSame = (entry: VisitedState): boolean =>
      entry.held === held && entry.taken.every((word, index) => word === taken[index])
    if (known.some(isSame)) return true
    known.push({ taken: taken.slice(), held })
    return false
  }

  private unlink(node: number): void {
    const [before = 0, next = 0] = [this.previous[node], this.next[node]]
    this.next[before] = next
    if (next !== 0) this.previous[next] = before
  }

  /**
   * Must be called in the reverse order of `unlink`, so that the node's own links are still valid.
   */
  private relink(node: number): void {
    const [before = 0, next = 0] = [this.previous[node], this.next[node]]
    this.next[before] = node
    if (next !== 0) this.previous[next] = node
  }
}
