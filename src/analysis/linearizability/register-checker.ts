import { mix32 } from '../../base/hash.ts'
import { afterCall, type RegisterOperation, sayCall } from './register.ts'

/** Whether a history could come from registers that do one thing after the other. */
export type RegisterVerdict =
  | { readonly kind: 'linearizable'; readonly operations: number }
  /** `claim`: what fits no order, a whole sentence. */
  | { readonly kind: 'violated'; readonly key: string; readonly claim: string }
  /** Too many orders were left to try. */
  | { readonly kind: 'undecided'; readonly keys: readonly string[] }

/** Steps of all keys together; some seconds. */
const MAX_STEPS = 20_000_000
const FIRST_STEPS = 2000

/**
 * Looks for an order of all operations, each between its call and its answer, in which every register gives the
 * answers that were given. Registers are searched by turns with growing budgets, so that a small broken one tells
 * before a hard one eats all time.
 *
 * Source: Wing and Gong, "Testing and Verifying Concurrent Objects"; Lowe, "Testing for Linearizability"; Horn and
 * Kroening, "Faster Linearizability Checking via P-Compositionality".
 */
export function checkRegisters(
  operations: readonly RegisterOperation[],
  maxSteps: number = MAX_STEPS,
): RegisterVerdict {
  const keys = new Map<string, RegisterOperation[]>()
  for (const one of operations) {
    const own = keys.get(one.key)
    if (own === undefined) keys.set(one.key, [one])
    else own.push(one)
  }
  let open = [...keys].map(([key, own]) => ({ key, search: new RegisterSearch(own) }))
  let steps = 0
  for (let budget = FIRST_STEPS; open.length > 0; budget *= 4) {
    const left: typeof open = []
    for (const one of open) {
      const answer = one.search.advance(Math.min(budget, maxSteps - steps))
      steps += Math.min(budget, maxSteps - steps)
      if (answer === false) return { kind: 'violated', key: one.key, claim: one.search.claim }
      if (answer === undefined) left.push(one)
    }
    open = left
    if (steps >= maxSteps && open.length > 0) {
      return { kind: 'undecided', keys: open.map(({ key }) => key) }
    }
  }
  return { kind: 'linearizable', operations: operations.length }
}

/** An order that was tried already: which operations it has, and what the register holds after them. */
interface Tried {
  readonly taken: Int32Array
  readonly held: string | null
}

/**
 * The search on one register. Calls and answers stand in a chain; what has been put in order is taken out of it. An
 * answer at the front of the chain whose call is still there proves the last choice wrong.
 */
class RegisterSearch {
  private readonly operations: readonly RegisterOperation[]
  /** Node 0 is the head; the call of operation n is 2n+1, its answer 2n+2. */
  private readonly next: Int32Array
  private readonly before: Int32Array
  private readonly taken: Int32Array
  private readonly tried = new Map<number, Tried[]>()
  private readonly chosen: { readonly operation: number; readonly held: string | null }[] = []
  private held: string | null = null
  private hash = 0
  private node: number
  private furthest = { depth: -1, operation: 0 }

  constructor(operations: readonly RegisterOperation[]) {
    this.operations = operations
    const count = operations.length
    this.next = new Int32Array(2 * count + 1)
    this.before = new Int32Array(2 * count + 1)
    this.taken = new Int32Array((count >> 5) + 1)
    const nodes = operations.flatMap(({ calledAt, endedAt }, place) => [
      { node: 2 * place + 1, at: calledAt },
      { node: 2 * place + 2, at: endedAt },
    ])
    // Two that never end stand in the order of their numbers.
    nodes.sort((a, b) => (a.at === b.at ? a.node - b.node : a.at < b.at ? -1 : 1))
    let last = 0
    for (const { node } of nodes) {
      this.next[last] = node
      this.before[node] = last
      last = node
    }
    this.node = this.next[0] ?? 0
  }

  /** True when there is an order, false when there is none, undefined when the steps are used up. */
  advance(steps: number): boolean | undefined {
    for (let step = 0; step < steps; step += 1) {
      if (this.next[0] === 0) return true
      // Only calls and answers are in the chain, and an answer comes before its end.
      const isCall = (this.node & 1) === 1
      const operation = (this.node - 1) >> 1
      if (isCall) {
        if (!this.choose(operation)) this.node = this.next[this.node] ?? 0
      } else if (!this.takeBack(operation)) return false
    }
    return undefined
  }

  /** What fits no order. */
  get claim(): string {
    const one = this.operations[this.furthest.operation]
    if (one === undefined) return ''
    const where = one.key === '' ? '' : ` under ${one.key}`
    return `Process ${one.process} ${sayCall(one.asks)}${where} (entries ${one.calledAt + 1} to ${one.endedAt + 1}), which fits no order of the others.`
  }

  private choose(operation: number): boolean {
    const one = this.operations[operation]
    const held = one === undefined ? undefined : afterCall(this.held, one.asks)
    if (held === undefined) return false
    this.flip(operation)
    if (this.hasTried(held)) {
      this.flip(operation)
      return false
    }
    this.chosen.push({ operation, held: this.held })
    this.held = held
    this.cut(2 * operation + 1)
    this.cut(2 * operation + 2)
    this.node = this.next[0] ?? 0
    return true
  }

  private takeBack(blocking: number): boolean {
    if (this.chosen.length > this.furthest.depth) {
      this.furthest = { depth: this.chosen.length, operation: blocking }
    }
    const last = this.chosen.pop()
    if (last === undefined) return false
    const { operation, held } = last
    this.held = held
    this.flip(operation)
    this.putBack(2 * operation + 2)
    this.putBack(2 * operation + 1)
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
    const isSame = (one: Tried): boolean =>
      one.held === held && one.taken.every((word, place) => word === taken[place])
    if (known.some(isSame)) return true
    known.push({ taken: taken.slice(), held })
    return false
  }

  private cut(node: number): void {
    const [before = 0, next = 0] = [this.before[node], this.next[node]]
    this.next[before] = next
    if (next !== 0) this.before[next] = before
  }

  /** In the opposite order of `cut`: a node still knows its neighbours. */
  private putBack(node: number): void {
    const [before = 0, next = 0] = [this.before[node], this.next[node]]
    this.next[before] = node
    if (next !== 0) this.before[next] = node
  }
}
