// What a window leaves out. The laws in test/laws/verdict cover the expectations of a scenario.

import { expect, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import { runText } from '../../search/subjects.ts'

test('a listener, a property and `assert` see no replay, and the trace keeps it', async () => {
  const added = { kind: 'member.added', machine: 'm1' } as const
  const cluster = { cluster: 3, properties: [{ always: { event: added, count: 0 } }] }
  await simulate(cluster, { seed: 1 }, async (world) => {
    const seen: unknown[] = []
    world.on('member.added', (event) => seen.push(event))
    await world.apply({ reboot: 'm1' })
    await world.advance('10s')

    expect(seen).toEqual([])
    world.assert({ event: added, count: 3 })
  })
  const { trace } = runText('cluster: 3\nsteps: [{ at: 8s, reboot: m1 }]\nduration: 18s')
  const reports = [...trace].filter(
    ({ machine, event }) => machine === 'm1' && event.kind === added.kind,
  )
  expect(reports).toHaveLength(6)
})

test.each(['since: 5s, until: 5s', 'until: 0s', 'since: cut, until: cut'])(
  'the window %s is empty',
  (window) => {
    const text = `cluster: 3\nsteps: [{ at: 5s, isolate: m1, as: cut }]\nexpect: [{ always: { leader: any }, ${window} }]\nduration: 9s`

    expect(() => runText(text)).toThrow('SCENARIO_EMPTY_INTERVAL')
  },
)
