import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'

test.each(['0.4', '3.6'] as const)('etcd %s: a pattern can have any recorded number', (version) => {
  const input = {
    'etcd-version': version,
    cluster: { size: 2, spares: 1 },
    duration: '12s',
  } as const
  const { trace } = runScenario(
    scenario({
      ...input,
      steps: [
        { at: '4s', 'clock-skew': { machine: 'm1', by: '-1s', drift: -5 } },
        { at: '4s', put: { key: '/a', ttl: 2 }, repeat: 6, every: '10ms' },
        { at: '8s', join: 'm3' },
      ],
    }),
  )
  const lowest = new Map<string, { kind: string; field: string; value: number }>()
  for (const { event } of trace) {
    for (const [field, value] of Object.entries(event)) {
      const key = `${event.kind} ${field}`
      if (typeof value === 'number' && value < (lowest.get(key)?.value ?? Infinity))
        lowest.set(key, { kind: event.kind, field, value })
    }
  }
  const patterns = [...lowest.values(), { kind: 'raft.applied', field: 'store', value: -1 }].map(
    ({ kind, field, value }) => ({ by: '1s', event: { kind, [field]: value } }),
  )

  expect(() => scenario({ ...input, expect: patterns as never })).not.toThrow()
})
