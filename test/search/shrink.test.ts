import { expect, test } from 'vitest'
import { runScenario, type Scenario } from '../../src/index.ts'
import { longTest } from '../support/long-suite.ts'
import { parseText, runText, shrinkText } from './subjects.ts'

const shrinkAndLoad = async (text: string) => parseText((await shrinkText(text)).yaml)

const kindsOf = ({ steps }: Scenario) => steps.map(({ actions }) => actions.at(-1)?.kind)

longTest(
  'keeps the steps that produce the actual value, and those that they refer to',
  async () => {
    const shrunk = await shrinkAndLoad(`cluster: 3
steps:
  - { at: 5s, etcdctl: lease grant 5, as: l }
  - { at: 6s, etcdctl: put /job w --lease=$l, as: w }
  - { at: 7s, etcdctl: put /other 1 }
  - { at: 8s, crash: leader }
  - { at: 12s, etcdctl: { run: get /job, from: leader }, as: r }
expect: [{ at: 13s, response: r, output: "" }]
duration: 20s
`)

    expect(kindsOf(shrunk)).toEqual(['etcdctl', 'etcdctl', 'crash', 'etcdctl'])
    expect(shrunk.steps.filter(({ check }) => check === undefined)).toEqual([])
    expect(runScenario(shrunk).failures).toMatchObject([
      { received: 'exit-code: 0, output: "/job\\nw"' },
    ])
  },
)

longTest('does not replace the fault by a cluster that never had a quorum', async () => {
  const shrunk = await shrinkAndLoad(`cluster: 3
steps:
  - { at: 5s, crash: followers, as: down }
expect: [{ at: 9s, leader: any }]
narration: [{ step: 1, text: A crash., when: { kind: machine.crashed } }]
duration: 10s
`)

  expect(runScenario(shrunk).failures).toMatchObject([{ received: 'leader: "none"' }])
  expect(runScenario({ ...shrunk, steps: [] }).expectations).toMatchObject([{ holds: true }])
})

longTest('shrinks a step that fails', async () => {
  const shrunk = await shrinkAndLoad(`cluster: 1
steps:
  - { at: 5s, etcdctl: put /a 1 }
  - { at: 6s, etcdctl: put /a 1 --lease=1234 }
duration: 7s
`)

  expect(kindsOf(shrunk)).toEqual(['etcdctl'])
  expect(runScenario(shrunk).failures).toMatchObject([
    { received: expect.stringContaining('requested lease not found') },
  ])
})

test('allows a request that is still waiting for its event to remain pending', async () => {
  const text = `cluster: 1
steps: [{ at: 1s, when: { kind: raft.snapshot-taken }, etcdctl: get k, allow-failure: true }]
expect: [{ at: 5s, leader: none }]
duration: 5s`
  const { yaml } = await shrinkText(text, { maxTimeUs: 0 })

  expect(runText(yaml).failures.map(({ kind }) => kind)).toEqual(['expectation'])
})
