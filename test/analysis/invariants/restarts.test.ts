import { expect, test } from 'vitest'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { Simulation, seconds } from '../../../src/index.ts'
import type { EventKind } from '../../../src/world/trace/emitter.ts'
import { sampleCases } from '../../support/long-suite.ts'

const start = (text: string, seed = '1') =>
  Simulation.start(parseScenario(text, { file: 'a.yaml', read: () => undefined }), { seed })

/** Runs until an event of a kind, and returns its machine. */
function next(run: Simulation, kind: EventKind): string {
  let found: string | null = null
  run.once(kind, ({ machine }) => {
    found = machine
  })
  run.runUntil(() => found !== null)
  return found ?? expect.unreachable()
}

test.each(sampleCases(['1', '2']))(
  'a power failure may undo the truncation of a log (seed %s)',
  (seed) => {
    const run = start('etcd-version: "3.4"\ncluster: 3\nduration: 60s', seed)
    const old = next(run, 'raft.became-leader')
    const rest = ['m1', 'm2', 'm3'].filter((name) => name !== old)
    run.runUntil(seconds(10))
    run.applyAction({ kind: 'partition', id: 'p', groups: [[old], rest] })
    const put = { id: 'w', from: 'operator', args: ['put', 'k', 'v'], input: '', limitUs: null }
    run.applyAction({
      kind: 'etcdctl',
      ...put,
      endpoints: [`http://10.10.10.${old.slice(1)}:2379`],
    })
    const successor = next(run, 'raft.became-leader')
    run.applyAction({
      kind: 'partition-oneway',
      from: successor,
      to: rest.find((name) => name !== successor) ?? '',
    })
    run.applyAction({ kind: 'heal', id: 'p' })
    expect(next(run, 'raft.truncated')).toBe(old)
    run.applyAction({ kind: 'crash', machine: old, disk: 'unsynced-lost', durationUs: seconds(1) })
    run.applyAction({ kind: 'crash', machine: successor, disk: 'kept' })
    run.runUntil(run.now + seconds(20))

    expect(run.violations()).toEqual([])
    expect(new Set(run.members().map(({ view }) => view.appliedIndex)).size).toBe(1)
  },
)

test('a second process of a member may replay its log before it exits on the busy port', () => {
  const run = start(`
etcd-version: "0.4"
machines: [{ name: m1, private-ipv4: 10.10.10.1 }]
steps:
  - { at: 0s, boot: m1 }
  - { at: 3s, start: { machine: m1, program: etcd, flags: [-name=a, -data-dir=/d] } }
  - { at: 4s, put: { key: /k, value: "1", from: m1 } }
  - { at: 5s, start: { machine: m1, program: etcd, flags: [-name=a, -data-dir=/d] } }
  - { at: 7s, put: { key: /k, value: "2", from: m1 } }
duration: 9s`)
  run.runUntil(seconds(9))

  const changes = [...run.eventsOfKind(new Set(['store.changed']))]
  expect(
    changes.filter(({ event }) => 'storeIndex' in event && event.storeIndex === 1),
  ).toHaveLength(2)
  expect(run.violations()).toEqual([])
})
