// What a run without some steps may be taken to show.

import { expect, test } from 'vitest'
import { always, check } from '../../../../src/frontends/testing/testing.ts'
import { runExperiment } from '../../../../src/harness/run/explain/experiment.ts'
import { parseScenario } from '../../../../src/harness/scenario/parse.ts'
import { runScenario } from '../../../../src/index.ts'
import { etcdsim, writeTempFile } from '../../../frontends/cli/run-cli.ts'

const experimentOn = (text: string) =>
  runExperiment(runScenario(parseScenario(text, { file: 'a.yaml', read: () => undefined })))

test('does not blame a step without which another has no effect', () => {
  const { deciding, lines } = experimentOn(`
cluster: 1
steps:
  - { at: 3s, crash: m1 }
  - { at: 4s, boot: { machine: m1, flags: [--nonsense] }, allow-failure: true }
duration: 6s
`)

  expect(deciding).not.toContain(1)
  expect(lines.at(-1)).toMatch(/^Without step 1 .* takes away the effect of step 2, so it does not/)
})

test('blames a fault although the step that ends it then has no effect', () => {
  const { deciding } = experimentOn(`
cluster: 1
steps:
  - { at: 3s, crash: m1 }
  - { at: 12s, boot: m1 }
duration: 18s
`)

  expect(deciding).toEqual([1])
})

test('keeps the step that adds a member whose ID another step uses', () => {
  const { deciding, lines } = experimentOn(`
cluster: { size: 1, spares: 1 }
steps:
  - { at: 3s, etcdctl: member add m2 --peer-urls=http://10.10.10.2:2380 }
  - { at: 4s, etcdctl: { run: member remove $m2, timeout: 1s }, allow-failure: true }
duration: 8s
`)

  expect(deciding).toEqual([])
  expect(lines).toEqual(['The cluster still ends unhealthy with any one of 1 step left out.'])
})

test('names the machine that a triggered step has chosen by its role', () => {
  const { lines } = experimentOn(`
cluster: 1
steps: [{ at: 0s, when: { kind: raft.became-leader }, after: 1s, crash: leader }]
duration: 8s
`)

  expect(lines[0]).toMatch(/\(at 0s: 1s after raft.became-leader: power loss on m1, disk kept\)/)
})

test('does not call a run healthy in which a member is left without its cluster', () => {
  const { deciding } = experimentOn(`
cluster: 1
steps:
  - { at: 8s, etcdctl: put /a 1 }
  - { at: 10s, join: m2 }
  - { at: 25s, etcdctl: { run: member remove $m1, to: m2 } }
  - { at: 30s, stop: m1 }
  - { at: 31s, wipe: m1 }
  - { at: 33s, boot: m1 }
  - { at: 45s, etcdctl: { run: put /b 1, to: m1 } }
duration: 80s
`)

  expect(deciding).not.toContain(3)
})

const WITHOUT_FAULTS = /^ *Without the faults: .* In the original run, .*$/m

test('a failed `fuzz` says how the run without faults differs', async () => {
  const file = writeTempFile(
    'a.yaml',
    'cluster: 1\nproperties: [{ always: { leader: m1 } }]\nduration: 10s',
  )
  const args = ['--seed', '1', '--kind', 'crash', '--shrink-time', '0s']
  const { out, err } = await etcdsim('fuzz', file, ...args, '--output', `${file}.out`)

  expect(out + err).toMatch(WITHOUT_FAULTS)
})

const CRASHES = { seed: 1, runs: 5, shrinkTime: '1s', faults: { kinds: ['crash'] } } as const

test('a failed `check` of a property says how the run without faults differs', async () => {
  const properties = [always('it is healthy', ({ healthy }) => healthy)]

  await expect(check(1, { ...CRASHES, properties })).rejects.toThrow(WITHOUT_FAULTS)
})

test('a failed `check` with a body says how the run without faults differs', async () => {
  const search = check(1, CRASHES, async (world) => {
    for (let count = 0; count < 5; count += 1) {
      await world.apply({ etcdctl: { run: 'put a 1', timeout: '500ms' } })
      await world.advance('1s')
    }
  })

  await expect(search).rejects.toThrow(
    /^Without the faults: The write of "a": 1 at \S+ succeeded\. In the original run, it failed/m,
  )
})
