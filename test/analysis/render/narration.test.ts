import { expect, test } from 'vitest'
import { bindStory, type Story } from '../../../src/analysis/render/narration.ts'
import { runOf } from '../../world/trace/run-builder.ts'

const RUN = runOf(
  [1, 'm1', { kind: 'machine.paused' }],
  [2, 'm1', { kind: 'machine.resumed' }],
  [3, 'm1', { kind: 'machine.paused' }],
)

const storyOf = (...whens: Story['steps'][number]['when'][]): Story => ({
  title: 'A story',
  source: '',
  why: '',
  remember: '',
  steps: whens.map((when, position) => ({ step: position + 1, say: 'x', when })),
})

test('each step binds to the first event behind the step before', () => {
  const story = storyOf({ kind: 'machine.paused' }, { kind: 'machine.paused' })

  expect(bindStory(story, RUN).bound.map(({ step, seq }) => [step, seq])).toEqual([
    [1, 1],
    [2, 3],
  ])
})

test('a step that never fires is reported, and the next one is searched from the same place', () => {
  const story = storyOf(
    { kind: 'machine.resumed' },
    { kind: 'machine.resumed' },
    { kind: 'machine.paused' },
  )
  const { bound, unbound } = bindStory(story, RUN)

  expect(bound.map(({ step, seq }) => [step, seq])).toEqual([
    [1, 2],
    [3, 3],
  ])
  expect(unbound.map(({ step }) => step)).toEqual([2])
})

test('a clause is shown by an event from the step on, and the next step comes after it', () => {
  const { bound, unbound } = bindStory(
    {
      ...storyOf({ kind: 'machine.paused' }, { kind: 'machine.paused' }),
      steps: [
        {
          step: 1,
          say: 'm1 stands still and goes on.',
          when: { kind: 'machine.paused' },
          clauses: [
            { text: 'm1 stands still', when: { kind: 'machine.paused' } },
            { text: 'goes on', when: { kind: 'machine.resumed' } },
          ],
        },
        { step: 2, say: 'Again.', when: { kind: 'machine.paused' } },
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

test('a clause that never comes true is reported, though its step happens', () => {
  const when = { kind: 'machine.wiped' }
  const clauses = [{ text: 'loses its disk', when }]
  const step = { step: 1, say: 'm1 loses its disk.', when: { kind: 'machine.paused' }, clauses }

  const { bound, unbound } = bindStory({ ...storyOf(), steps: [step] }, RUN)

  expect(bound).toHaveLength(1)
  expect(unbound).toEqual([{ step: 1, say: 'loses its disk', when }])
})
