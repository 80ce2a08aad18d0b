// Compares the pruned search of the v2 checker with one that tries every write in every gap.

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { checkV2Linearizability } from '../../src/analysis/linearizability/v2-checker.ts'
import type {
  ClientHistory,
  ClientOperation,
  KnownChange,
} from '../../src/analysis/linearizability/v2-history.ts'
import {
  formatV2Response,
  parseRemainingTtl,
  parseV2Operation,
  parseV2Response,
} from '../../src/analysis/linearizability/v2-model.ts'
import {
  cloneV2Model,
  createV2Model,
  executeV2,
  expireKey,
  type V2Model,
} from '../../src/analysis/models/v2.ts'
import { assertDefined } from '../../src/base/assert.ts'
import { ms, seconds } from '../../src/base/time.ts'
import { propertyRuns } from '../support/long-suite.ts'

const STEP_US = ms(400)
const UNKNOWN = { endedAt: Infinity, outcome: { kind: 'unknown' } } as const

/** Picks one of the words, so a repeated word is more likely. `-` is the empty text. */
const pick = (words: string) => fc.constantFrom(...words.replaceAll('-', '').split(' '))

const ttlParameter = pick('- - ttl=1 ttl=1 ttl=2')
/** `#` becomes a value that no other request writes. */
const content = pick('value=# value=# value=# value=# value=x value=y value= dir=true')

const request = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.tuple(
      pick('PUT'),
      pick('/k/a /k/a /k/a /k/a /k/b /k/b /k/a/x'),
      pick('- - - - - - prevExist=true prevExist=false prevValue=x refresh=true'),
      content,
      ttlParameter,
    ),
  },
  fc.tuple(pick('POST'), pick('/k/a /k/q'), pick('-'), content, ttlParameter),
  fc.tuple(pick('DELETE'), pick('/k /k/a /k/a /k/b'), pick('- recursive=true prevValue=x')),
  fc.tuple(pick('GET'), pick('/ /k /k/a /k/b'), pick('quorum=true quorum=true&recursive=true')),
)

const step = fc.record({
  request,
  /** A lost request never takes effect, and a late one does so after its client has given up. */
  fate: pick('answered late late late lost'),
  /** How many steps earlier a request with an unknown outcome was sent. */
  delay: fc.nat(8),
  /** Whether the keys that are due expire before the request. */
  expires: fc.boolean(),
})
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never

const parse = (operation: ClientOperation) =>
  assertDefined(parseV2Operation(operation, {}), 'the request is about keys').request

function toOperation(position: number, [method = '', key, ...form]: readonly string[]) {
  const url = `/v2/keys${key}?${form.join('&').replace('#', `v${position}`)}`
  const at = position * STEP_US
  return { id: `r${position}`, method, url, body: '', calledAt: at, ...UNKNOWN, endedAt: at }
}

/** Runs the steps on one store, so the history is linearizable. */
function record(steps: readonly Step[]): ClientHistory {
  const store = createV2Model(20)
  const changes = new Map<number, KnownChange>()
  const operations = steps.map(({ request, fate, delay, expires }, position): ClientOperation => {
    const operation = toOperation(position, request)
    const at = operation.calledAt
    for (const [key, { ttl }] of store.nodes) {
      if (expires && ttl !== undefined && ttl.earliestAt <= at && expireKey(store, key))
        changes.set(store.index, { action: 'expire', key, at })
    }
    const unanswered = { ...operation, ...UNKNOWN, calledAt: at - delay * STEP_US }
    if (fate === 'lost') return unanswered
    const result = executeV2(store, parse(operation))
    const node = 'errorCode' in result ? undefined : result.node
    if ('action' in result && node !== undefined && operation.method !== 'GET')
      changes.set(store.index, { action: result.action, key: node.key, at })
    if (fate === 'late' && operation.method !== 'GET') return unanswered
    const dueAt = store.nodes.get(node?.key ?? '')?.ttl?.earliestAt ?? at
    const ttl = Math.ceil((dueAt - at) / seconds(1))
    const body = JSON.stringify(result, (_, part) =>
      part?.expires ? { ...part, expiration: '', ttl } : part,
    )
    const status = node === undefined ? 400 : 200
    return { ...operation, outcome: { kind: 'responded', status, index: store.index, body } }
  })
  // A fault at every step allows keys to outlive their TTL.
  return { operations, changes, disturbances: steps.map((_, position) => position * STEP_US) }
}

/** The completed requests of these histories do not overlap, so only the gaps need a search. */
function isLinearizable({ operations, changes }: ClientHistory): boolean {
  type Operations = readonly ClientOperation[]
  function search(before: V2Model, completed: Operations, unused: Operations): boolean {
    const [operation, ...rest] = completed
    if (operation?.outcome.kind !== 'responded') return true
    const { index, status, body } = operation.outcome
    const store = cloneV2Model(before)
    if (store.index + Number(status === 200 && operation.method !== 'GET') === index) {
      const result = executeV2(store, parse(operation))
      if (formatV2Response(result) !== formatV2Response(parseV2Response(body))) return false
      const ttl = 'errorCode' in result ? undefined : store.nodes.get(result.node?.key ?? '')?.ttl
      const left = (dueAt: number) => Math.ceil((dueAt - operation.calledAt) / seconds(1))
      const shown = parseRemainingTtl(body)
      if (ttl && (shown < left(ttl.earliestAt) || shown > left(ttl.latestAt))) return false
      return search(store, rest, unused)
    }
    const { action, key, at = 0 } = assertDefined(changes.get(store.index + 1), 'it was recorded')
    if (action === 'expire')
      return (
        (expireKey(store, key)?.earliestAt ?? Infinity) <= at && search(store, completed, unused)
      )
    return unused.some((write) => {
      const after = cloneV2Model(store)
      const result = executeV2(after, parse(write))
      if (write.calledAt > at || 'errorCode' in result) return false
      const others = unused.filter((other) => other !== write)
      return (
        result.action === action && result.node?.key === key && search(after, completed, others)
      )
    })
  }
  const withOutcome = (kind: string) => operations.filter(({ outcome }) => outcome.kind === kind)
  return search(createV2Model(20), withOutcome('responded'), withOutcome('unknown'))
}

const lastRead = fc.constantFrom('/k', '/k/b', '/other').map(
  (key): Step => ({
    request: ['GET', key, 'quorum=true&recursive=true'],
    fate: 'answered',
    delay: 0,
    expires: true,
  }),
)
const history = fc
  .tuple(fc.array(step, { maxLength: 14, size: 'max' }), lastRead)
  .map(([steps, last]) => record([...steps, last]))

const RUNS = { numRuns: propertyRuns(4000) }

test('accepts every history of a single store', () => {
  fc.assert(
    fc.property(history, (given) => checkV2Linearizability(given).kind === 'linearizable'),
    RUNS,
  )
})

/** Changes what an unanswered request asked for, or when it was sent. */
const mutation = fc
  .oneof(
    fc.tuple(fc.constantFrom(/value=\w*|dir=true/), content),
    fc.tuple(
      fc.constantFrom(/&(ttl=\d)?$/),
      ttlParameter.map((ttl) => `&${ttl}`),
    ),
  )
  .map(([pattern, text]) => (operation: ClientOperation) => ({
    ...operation,
    url: operation.url.replace(pattern, text),
  }))
const postponement = fc.nat(10).map((count) => (operation: ClientOperation) => ({
  ...operation,
  calledAt: operation.calledAt + count * STEP_US,
}))

test('agrees with an exhaustive search after unanswered requests are altered', () => {
  const verdicts = { linearizable: 0, violated: 0 }
  const edits = fc.array(fc.option(fc.oneof(mutation, postponement), { freq: 2 }), {
    minLength: 14,
    maxLength: 14,
  })
  fc.assert(
    fc.property(history, edits, (original, edit) => {
      const operations = original.operations.map((operation, position) =>
        operation.outcome.kind === 'unknown'
          ? (edit[position]?.(operation) ?? operation)
          : operation,
      )
      const altered = { ...original, operations }
      const verdict = isLinearizable(altered) ? 'linearizable' : 'violated'
      verdicts[verdict] += 1
      expect(checkV2Linearizability(altered).kind).toBe(verdict)
    }),
    RUNS,
  )
  expect(Math.min(verdicts.linearizable, verdicts.violated)).toBeGreaterThan(RUNS.numRuns / 5)
})
