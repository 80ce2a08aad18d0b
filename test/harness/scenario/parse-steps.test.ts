import { describe, expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { parseStepsText, StepIndex } from '../../../src/harness/scenario/parse-steps.ts'
import { longTest } from '../../support/long-suite.ts'
import { maskNameLists, parse, withLines, withStep } from './scenario-texts.ts'

const SCENARIO = parse(withStep('{ at: 1s, get: { key: /a, from: m1 }, as: step-2 }'))

/** @param earlier Steps that were added before. */
function read(text: string, earlier = '[]') {
  const added = parseStepsText(earlier, 'earlier', { scenario: SCENARIO })
  const steps = parseStepsText(text, 'body', {
    scenario: SCENARIO,
    earlier: new StepIndex([...SCENARIO.steps, ...added]),
    now: 50_000_000,
  })
  return steps.flatMap(({ actions }) => actions)
}

function formatIssues(text: string, earlier?: string): string {
  try {
    read(text, earlier)
    return 'no issues'
  } catch (error) {
    if (error instanceof SimError) return error.message
    throw error
  }
}

test.each([
  'kill: m1',
  '{"kill": "m1"}',
  '{\n\t"kill": "m1"\n}',
  '[{"kill": "m1"}]',
  '- kill: m1',
  '\ufeff{ "kill": { "machine": "m1" } }',
])('parses equivalent YAML and JSON forms of a step: %s', (text) => {
  const kill = { kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGKILL' }

  expect(read(text)).toEqual([kill])
})

test('resolves steps to the same actions as a scenario file does', () => {
  const steps = [
    'partition: [[m1, discovery], [m2]]',
    'put: { key: /a, value: ü, from: m1, to: m2 }',
    'crash: [m1, m2]',
    'heal: true',
    'discovery: refusing',
  ]

  const inScenario = parse(
    withLines('steps:', ...steps.map((step) => `  - { at: 1s, ${step}, as: x }`)).replace(
      /, as: x/g,
      '',
    ),
  )

  const scenarioActions = inScenario.steps.flatMap(({ actions }) => actions)
  const expected = scenarioActions.map((action) =>
    'id' in action ? { ...action, id: expect.any(String) } : action,
  )
  expect(read(steps.map((step) => `- ${step}`).join('\n'))).toEqual(expected)
})

describe('response names', () => {
  const getStep = 'get: { key: /a, from: m1 }'
  const parseIds = (text: string, earlier?: string) =>
    read(text, earlier).map((action) => ('id' in action ? action.id : null))

  test('come from `as`, or are generated without collisions', () => {
    expect(
      parseIds(`[{ ${getStep} }, { heal: true }, { ${getStep}, as: mine }, { ${getStep} }]`),
    ).toEqual(['step-3', null, 'mine', 'step-6'])
    expect(parseIds(getStep, `{ ${getStep}, as: step-3 }`)).toEqual(['step-4'])
  })

  test('must be unique', () => {
    const text = ['step-2', 'old', 'new', 'new'].map((name) => `- { ${getStep}, as: ${name} }`)

    expect(formatIssues(text.join('\n'), `{ ${getStep}, as: old }`)).toMatchSnapshot()
  })
})

test('reports all errors at once, with their locations', () => {
  const text = [
    '- kil: m1',
    '- kill: m3',
    '- heel',
    '- { kill: m1, heal: true }',
    '- { at: 40s, kill: m1 }',
    '- { put: { key: a, to: m1 }, ass: x }',
    '- {}',
    '- 4',
    '-',
  ].join('\n')

  expect(maskNameLists(formatIssues(text))).toMatchSnapshot()
})

test.each(['', 'heel', '4', '{"kill": ', '{"kill": "m9"}', '{"partition": [["m1"]]}'])(
  'reports the location of an error in a single step: %s',
  (text) => {
    expect(maskNameLists(formatIssues(text))).toMatchSnapshot()
  },
)

longTest('reports at most 20 errors', () => {
  const text = `[${Array(10_000).fill('{"kill": "m9"}').join(', ')}]`

  expect(formatIssues(text).split('\n')).toHaveLength(20)
})

test('a fault accepts a duration and a name that heal can refer to', () => {
  const delay = '{ delay: { from: m1, to: m2, by: 50ms }, duration: 5s, as: far }'
  const fault = {
    kind: 'delay',
    from: 'm1',
    to: 'm2',
    byUs: 50_000,
    id: 'far',
    durationUs: 5_000_000,
  }

  expect(read(`[${delay}, { heal: far }]`)).toEqual([fault, { kind: 'heal', id: 'far' }])
  expect(read('heal: far', delay)).toEqual([{ kind: 'heal', id: 'far' }])
  expect(formatIssues('heal: far')).toContain('Unknown fault "far".')
})

test('a step can target the leader and define an alias for later steps', () => {
  const steps = read('[{ kill: leader, as: old }, { boot: old }]')

  expect(steps).toEqual([
    { kind: 'select', role: 'leader', name: 'old' },
    { kind: 'kill', machine: 'old', program: 'etcd', signal: 'SIGKILL', stepName: 'old' },
    { kind: 'boot', machine: 'old' },
  ])
})
