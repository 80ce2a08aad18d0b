import { describe, expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { parse, withLines, withStep } from './texts.ts'

const SCENARIO = parse(withStep('{ at: 1s, do: { get: { key: /a, via: m1 } }, as: control-2 }'))

const read = (text: string, taken: readonly string[] = []) =>
  parseSteps(text, SCENARIO, { file: 'body', taken: new Set(taken), prefix: 'control' })

function issuesOf(text: string, taken: readonly string[] = []): string {
  try {
    read(text, taken)
    return 'no mistake'
  } catch (thrown) {
    if (thrown instanceof SimError) return thrown.message
    throw thrown
  }
}

test.each([
  'kill: m1',
  '{"kill": "m1"}',
  '{\n\t"kill": "m1"\n}',
  '[{"kill": "m1"}]',
  '- do: { kill: m1 }',
  '\ufeff{ "do": { "kill": { "machine": "m1" } } }',
])('a step reads the same in every spelling: %s', (text) => {
  const kill = { kind: 'kill', machine: 'm1', program: 'etcd', signal: 'SIGKILL' }

  expect(read(text)).toEqual([kill])
})

test('a step means what it means in the scenario', () => {
  const steps = [
    'partition: [[m1, discovery], [m2]]',
    'put: { key: /a, value: ü, via: m1, to: m2 }',
    'crash: [m1, m2]',
    'heal: true',
    'discovery: new-token',
  ]

  const inScenario = parse(
    withLines('steps:', ...steps.map((step) => `  - { at: 1s, do: { ${step} }, as: x }`)).replace(
      /, as: x/g,
      '',
    ),
  )

  const own = inScenario.steps.flatMap(({ does }) => does)
  const named = own.map((done) => ('id' in done ? { ...done, id: expect.any(String) } : done))
  expect(read(steps.map((step) => `- ${step}`).join('\n'))).toEqual(named)
})

describe('the name of a response', () => {
  const look = '{ get: { key: /a, via: m1 } }'
  const idsOf = (text: string, taken?: readonly string[]) =>
    read(text, taken).map((does) => ('id' in does ? does.id : null))

  test('is given by the step, or is one that nobody has', () => {
    expect(idsOf(`[${look}, heal, { do: ${look}, as: mine }, ${look}]`)).toEqual([
      'control-1',
      null,
      'mine',
      'control-4',
    ])
    expect(idsOf(look, ['control-1', 'control-3'])).toEqual(['control-4'])
  })

  test('is given once', () => {
    const text = ['control-2', 'old', 'new', 'new'].map((name) => `- { do: ${look}, as: ${name} }`)

    expect(issuesOf(text.join('\n'), ['old'])).toMatchSnapshot()
  })
})

test('all mistakes come at once, in the words of scenario files, at their places', () => {
  const text = [
    '- kil: m1',
    '- kill: m3',
    '- heel',
    '- { kill: m1, heal: true }',
    '- { at: 40s, do: { kill: m1 } }',
    '- { do: heal, as: healing }',
    '- { do: { put: { key: a, to: m1 } }, ass: x }',
    '- {}',
    '- 4',
    '-',
  ].join('\n')

  expect(issuesOf(text)).toMatchSnapshot()
})

test.each(['', 'heel', '4', '{"kill": ', '{"kill": "m9"}', '{"partition": [["m1"]]}'])(
  'a single step has its mistakes at their places too: %s',
  (text) => {
    expect(issuesOf(text)).toMatchSnapshot()
  },
)

test('only the first of endless mistakes are told', () => {
  const text = `[${Array(10_000).fill('{"kill": "m9"}').join(', ')}]`

  expect(issuesOf(text).split('\n')).toHaveLength(20)
})

test('a fault has an end and a name, by which a later step heals it', () => {
  const slow = '{ do: { slow: { from: m1, to: m2, by: 50ms } }, lasts: 5s, as: far }'
  const fault = { kind: 'slow', from: 'm1', to: 'm2', byUs: 50_000, id: 'far', lastsUs: 5_000_000 }

  expect(read(`[${slow}, { heal: far }]`)).toEqual([fault, { kind: 'heal', id: 'far' }])
  expect(read('heal: far', ['far'])).toEqual([{ kind: 'heal', id: 'far' }])
  expect(issuesOf('heal: far')).toContain('No fault is named "far".')
})

test('a step can be about whoever leads, and gives the machine a name for later ones', () => {
  const steps = read('[{ do: { kill: leader }, as: old }, { boot: old }]')

  expect(steps).toEqual([
    { kind: 'find', role: 'leader', name: 'old' },
    { kind: 'kill', machine: 'old', program: 'etcd', signal: 'SIGKILL' },
    { kind: 'boot', machine: 'old' },
  ])
})
