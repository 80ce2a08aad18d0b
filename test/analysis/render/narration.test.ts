import { expect, test } from 'vitest'
import {
  bindNarration,
  explainUnbound,
  type Narration,
} from '../../../src/analysis/render/narration.ts'
import { runOf } from '../../world/trace/run-builder.ts'

const RUN = runOf(
  [1, 'm1', { kind: 'machine.paused' }],
  [2, 'm1', { kind: 'machine.resumed' }],
  [3, 'm1', { kind: 'machine.paused' }],
)

const createNarration = (...whens: Narration['steps'][number]['when'][]): Narration => ({
  title: 'A narration',
  source: '',
  description: '',
  takeaway: '',
  steps: whens.map((when, position) => ({ step: position + 1, text: 'x', when })),
})

test('binds each step to the first matching event after the previous step', () => {
  const narration = createNarration({ kind: 'machine.paused' }, { kind: 'machine.paused' })

  expect(bindNarration(narration, RUN).bound.map(({ step, seq }) => [step, seq])).toEqual([
    [1, 1],
    [2, 3],
  ])
})

test('reports an unmatched step and searches for the next from the same position', () => {
  const narration = createNarration(
    { kind: 'machine.resumed' },
    { kind: 'machine.resumed' },
    { kind: 'machine.paused' },
  )
  const { bound, unbound } = bindNarration(narration, RUN)

  expect(bound.map(({ step, seq }) => [step, seq])).toEqual([
    [1, 2],
    [3, 3],
  ])
  expect(unbound.map(({ step }) => step)).toEqual([2])
})

test.each([
  [['paused', 'wiped'], 'never happened: no machine.wiped event matches it'],
  [
    ['resumed', 'resumed'],
    'has no event of its own: step 1 has already taken the last machine.resumed event that matches it',
  ],
  [
    ['paused', 'paused', 'resumed'],
    'never happened at that point: every machine.resumed event that matches it comes earlier',
  ],
])('says why the last step of %j is unmatched', (kinds, reason) => {
  const narration = createNarration(...kinds.map((kind) => ({ kind: `machine.${kind}` })))

  expect(bindNarration(narration, RUN).unbound.map(explainUnbound)).toEqual([reason])
})

test('binds clauses from the event of their step onwards, and the next step after them', () => {
  const { bound, unbound } = bindNarration(
    {
      ...createNarration({ kind: 'machine.paused' }, { kind: 'machine.paused' }),
      steps: [
        {
          step: 1,
          text: 'm1 pauses and resumes.',
          when: { kind: 'machine.paused' },
          clauses: [
            { text: 'm1 pauses', when: { kind: 'machine.paused' } },
            { text: 'resumes', when: { kind: 'machine.resumed' } },
          ],
        },
        { step: 2, text: 'Again.', when: { kind: 'machine.paused' } },
      ],
    },
    RUN,
  )

  expect(unbound).toEqual([])
  expect(bound.map(({ seq, clauseSeqs }) => [seq, clauseSeqs])).toEqual([
    [1, [1, 2]],
    [3, []],
  ])
})

test('reports an unmatched clause even if its step matches', () => {
  const when = { kind: 'machine.wiped' }
  const clauses = [{ text: 'loses its disk', when }]
  const step = { step: 1, text: 'm1 loses its disk.', when: { kind: 'machine.paused' }, clauses }

  const { bound, unbound } = bindNarration({ ...createNarration(), steps: [step] }, RUN)

  expect(bound).toHaveLength(1)
  expect(unbound).toEqual([{ step: 1, text: 'loses its disk', when }])
})
