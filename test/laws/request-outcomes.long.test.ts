// Laws: no request that is called refused has taken effect, and a read is shown with the value that
// it returned. The effects are taken from the members, and the values from the scenario.

import fc from 'fast-check'
import { expect, test } from 'vitest'
import { findClientOperations } from '../../src/analysis/render/playback/client-operations.ts'
import { findKeyEvents } from '../../src/analysis/render/playback/key-events.ts'
import { collectOutcomes, hasSucceeded } from '../../src/analysis/requests/outcome.ts'
import { assertDefined } from '../../src/base/assert.ts'
import { listRequests } from '../../src/harness/report/outcome.ts'
import { runScenario, type ScenarioInput, scenario } from '../../src/index.ts'
import { propertyRuns } from '../support/long-suite.ts'

const MACHINES = ['m1', 'm2', 'm3']

const settings = fc.record({
  version: fc.constantFrom('0.4', '3.4', '3.5', '3.6'),
  seed: fc.integer({ min: 1, max: 1000 }),
  faultMs: fc.integer({ min: 12_300, max: 13_000 }),
  fault: fc.tuple(
    fc.constantFrom('kill', 'crash', 'pause', 'isolate'),
    fc.constantFrom('m1', 'm2'),
  ),
})
type Settings = typeof settings extends fc.Arbitrary<infer T> ? T : never

/** The slow disk keeps the requests of 12.5 s in flight when the fault comes. */
function runWithFault(
  { version, seed, faultMs, fault: [kind, machine] }: Settings,
  requests: object[],
) {
  const steps = [
    { at: '12s', 'slow-disk': { machine: 'm1', by: '1s' }, duration: '5s' },
    { at: `${faultMs}ms`, [kind]: machine },
    ...requests,
  ].map((step) => ({ ...step, 'allow-failure': true }))
  const input = {
    'etcd-version': version,
    cluster: 3,
    seed,
    steps,
    'allow-etcd-failure': true,
    duration: '24s',
  }
  return runScenario(scenario(input as ScenarioInput))
}

/** Each write has a key of its own, which is the name of its step. */
function listWrites(version: string, to: string, index: number): object[] {
  const write = (name: string, create: (key: string) => object) => ({
    as: `${name}-${to}`,
    ...create(`/${name}-${to}`),
  })
  const common = [
    write('put', (key) => ({ put: { key, value: 'v', to } })),
    write('swap', (key) => ({ put: { key, value: 'v', to, 'prev-value': 'other' } })),
  ]
  if (version === '0.4') return common
  const url = `http://10.10.10.${index + 1}:2379/v3/kv/put`
  return [
    ...common,
    write('lease', (key) => ({ etcdctl: { run: `put --lease=1 ${key} v`, to } })),
    write('else', (key) => ({
      etcdctl: { run: 'txn', input: `value("a") = "b"\n\n\nput ${key} v\n\n`, to },
    })),
    write('gateway', (key) => ({
      curl: { url, method: 'POST', body: JSON.stringify({ key: btoa(key) }) },
    })),
  ]
}

test('no request that is called refused has taken effect', () => {
  const seen = new Set<string>()
  const law = fc.property(settings, (one) => {
    const removal = { as: 'removal', etcdctl: { run: 'member remove $m3', to: 'm1' } }
    const steps = [
      ...(one.version === '0.4' ? [] : [removal]),
      ...MACHINES.flatMap((to, index) => listWrites(one.version, to, index)),
    ]
    const run = runWithFault(
      one,
      steps.map((step) => ({ at: '12.5s', ...step })),
    )
    const events = [...run.trace]
    const effective = events.flatMap(({ event }) => {
      if (event.kind === 'member.removed') return 'removal'
      return event.kind === 'kv.changed' || event.kind === 'store.changed' ? event.key.slice(1) : []
    })
    for (const { text, endSeq } of findKeyEvents(
      events,
      MACHINES.map((name) => ({ name })),
    )) {
      const event = events.find(({ seq }) => seq === endSeq)?.event
      if (event && 'id' in event && effective.includes(String(event.id)))
        expect(text).not.toContain('refused')
    }
    for (const { id, conclusion } of listRequests(
      assertDefined(run.endState(), 'the run is live'),
    )) {
      if (conclusion?.kind === 'refused') expect(effective).not.toContain(id)
      seen.add(`${conclusion?.kind} ${effective.includes(id) ? 'with' : 'without'} effect`)
    }
  })
  fc.assert(law, {
    numRuns: 2 + propertyRuns(60),
    examples: [
      [{ version: '3.6', seed: 1, faultMs: 12_600, fault: ['kill', 'm1'] }],
      [{ version: '3.6', seed: 1, faultMs: 23_000, fault: ['kill', 'm1'] }],
    ],
  })
  expect([...seen]).toEqual(
    expect.arrayContaining(['refused without effect', 'unknown with effect']),
  )
})

const oddValue = fc
  .array(fc.constantFrom('a: 1', '\n', ' ', '"', 'é', 'OK', 'FAILURE', 'timeout', 'Error: '), {
    maxLength: 4,
  })
  .map((parts) => parts.join(''))

test('a read is shown with the value that it returned', () => {
  const law = fc.property(settings, oddValue, (one, value) => {
    const reads = [
      { get: { key: '/k' } },
      ...(one.version === '0.4'
        ? []
        : [{ etcdctl: 'get /k' }, { etcdctl: 'get / --prefix --print-value-only' }]),
    ]
    const { trace } = runWithFault(one, [
      { at: '10s', put: { key: '/k', value } },
      ...['11s', '12.5s', '18s'].flatMap((at) => reads.map((read) => ({ at, ...read }))),
    ])
    const outcomes = collectOutcomes(trace)
    const shown = findClientOperations([...trace], [])
      .filter(
        ({ id, request }) =>
          request.startsWith('reads') &&
          hasSucceeded(assertDefined(outcomes.get(id), 'it was sent')),
      )
      .map(({ states }) => states.at(-1)?.text.replace(/^\/k = /, ''))
    expect(shown).not.toEqual([])
    for (const text of shown) expect([value, JSON.stringify(value)]).toContain(text)
  })
  fc.assert(law, { numRuns: propertyRuns(50) })
})
