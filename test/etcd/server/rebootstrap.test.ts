import { expect, test } from 'vitest'
import { play, start } from './bare-cluster.ts'

const ALL = ['m1', 'm2', 'm3'] as const
const begin = ALL.map((machine, place) => ({ at: `${place}s`, do: start(machine, ALL) }))
const write = { at: '10s', do: { put: { via: 'm1', key: '/a', value: '1' } } }
const read = (via: string) => ({ at: '48s', do: { get: { via, key: '/a' } }, as: via })

test('who comes back to a cluster that was founded anew keeps what it had', () => {
  const run = play(ALL, {
    steps: [
      ...begin,
      write,
      { at: '15s', do: { kill: 'm1' } },
      { at: '15s', do: { crash: { machine: 'm2', disk: 'wiped' } } },
      { at: '15s', do: { crash: { machine: 'm3', disk: 'wiped' } } },
      { at: '19s', do: start('m2', ALL) },
      { at: '19s', do: start('m3', ALL) },
      { at: '30s', do: start('m1', ALL) },
      read('m1'),
      read('m2'),
    ],
    expect: [
      { at: '49s', response: 'm1', status: 200 },
      { at: '49s', response: 'm2', status: 404 },
      { by: '49s', violated: 'state-machine-safety' },
    ],
    ends: '50s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('two logs that differ where both count as committed are a breach, and cost no more than a calm cluster', () => {
  const run = play(ALL, {
    steps: [
      ...begin,
      { at: '10s', do: { kill: 'm1' } },
      { at: '15s', do: { kill: 'm2' } },
      { at: '15s', do: { pause: 'm3' } },
      { at: '16s', do: { wipe: 'm2' } },
      { at: '20s', do: start('m2', ALL) },
      { at: '30s', do: start('m1', ALL) },
      { at: '40s', do: { resume: 'm3' } },
    ],
    expect: [{ by: '50s', violated: 'committed-entries-durable' }],
    ends: '50s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
  expect(run.end.events).toBeLessThan(20_000)
})

test('a forced new cluster is another one: the others obey and end', () => {
  const run = play(ALL, {
    steps: [
      ...begin,
      { at: '10s', do: { kill: 'm3' } },
      { at: '12s', do: start('m3', ALL, { env: { ETCD_FORCE_NEW_CLUSTER: 'true' } }) },
    ],
    expect: [
      { by: '15s', exit: 0, on: 'm1' },
      { by: '15s', exit: 0, on: 'm2' },
      { by: '15s', leaders: ['m3'], members: ['m3'], on: 'm3' },
    ],
    ends: '20s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('the last member that removes itself panics, and nobody gets an answer', () => {
  const run = play(['m1'], {
    steps: [
      { at: '0s', do: start('m1', ['m1'], { args: ['--strict-reconfig-check=false'] }) },
      { at: '10s', do: { member: { remove: 'm1', via: 'm1' } }, as: 'remove' },
    ],
    expect: [
      { by: '11s', exit: 2, on: 'm1' },
      { by: '11s', journal: 'panic: removed all voters', on: 'm1' },
      { by: '11s', response: 'remove', failure: 'reset' },
    ],
    ends: '12s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})

test('a snapshot tells of members that its receiver has never heard of', () => {
  const four = [...ALL, 'm4']
  const often = { args: ['--snapshot-count=1', '--strict-reconfig-check=false'] }
  const joins = { ...often, env: { ETCD_INITIAL_CLUSTER_STATE: 'existing' } }
  const run = play(four, {
    seed: '3',
    steps: [
      ...ALL.map((machine) => ({ at: '1s', do: start(machine, ALL, often) })),
      { at: '10s', do: { kill: 'm3' } },
      { at: '12s', do: { member: { add: 'm4', via: 'm1' } } },
      { at: '13s', do: start('m4', four, joins) },
      { at: '16s', do: { kill: ['m1', 'm2'] } },
      { at: '17s', do: start('m1', ALL, often) },
      { at: '17s', do: start('m2', ALL, often) },
      { at: '25s', do: start('m3', ALL, often) },
    ],
    expect: [{ at: '30s', members: four, on: 'm3' }],
    ends: '30s',
  })

  expect(run.verdict).toEqual({ kind: 'passed' })
})
