import { expect, test } from 'vitest'
import { runWithWhatIfs } from '../../../src/harness/run/run.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'

const parse = (text: string) => parseScenario(text, { file: 'a.yaml', read: () => undefined })

const lesson = (more: string) => `cluster: 1
steps: [{ at: 3s, etcdctl: put a 1, as: write }]
duration: 4s
narration:
  - text: A client writes.
    step: 1
    when: { kind: action.applied, action.id: write }
    ${more}
`

const whatIf = (event: string) => `what-ifs:
      - label: m1 loses power
        do: { at: 2.5s, crash: m1 }
        text: The write fails.
        clauses: [{ text: fails, when: ${event} }]`

test.each([
  ['{ kind: etcdctl.exited, id: write, code: 1 }', []],
  ['{ kind: etcdctl.exited, id: write, code: 0 }', ['narration']],
  // This event occurs only before the step.
  ['{ kind: raft.became-leader }', ['narration']],
])('a what-if with the clause %s gives the failures %j', (event, kinds) => {
  const { failures } = runWithWhatIfs(parse(lesson(whatIf(event))), {})

  expect(failures.map(({ kind }) => kind)).toEqual(kinds)
})

test.each([
  ['show: [log]', /a\.yaml:8:/],
  ['show: [{ majority: [m1, m9], label: two }]', /a\.yaml:8:.*"m9"/],
  ['show: [{ majority: [leader], label: one }]', /SCENARIO_ROLE_NOT_ALLOWED/],
  ['show: [{ violation: election-safty }]', /Did you mean "election-safety"/],
  [whatIf('{ kind: machine.crashed }').replace('crash: m1', 'crash: m9'), /a\.yaml:10:.*"m9"/],
])('rejects %s', (more, message) => {
  expect(() => parse(lesson(more))).toThrow(message)
})

test('a saved scenario keeps the parts and the what-ifs', () => {
  const original = parse(
    lesson(`show: [logs, { value: a }]\n    ${whatIf('{ kind: machine.crashed }')}`),
  )

  expect(parse(serializeScenario(original).yaml).narration.steps).toEqual(original.narration.steps)
})
