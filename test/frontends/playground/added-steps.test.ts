import { expect, test } from 'vitest'
import { playValid } from './library.ts'

const steps = [{ at: '5s', crash: 'm1' }]

test('the steps of a steps file keep their names beside an added step', () => {
  const edits = {
    scenario: `cluster: 1
steps-file: steps.ndjson
expect: [{ at: 4s, response: step-1, exit-code: 0 }]
duration: 6s`,
    'steps.ndjson': '{"at":"3s","etcdctl":"put a b"}\n',
  }

  expect(playValid({ file: 'a.yaml', edits, steps }).result.failures).toEqual([])
})

test.each(['3s', '4s'])('a claim since %s ends where its scenario did', (since) => {
  const scenario = `cluster: 1
expect: [{ always: { leader: m1 }, since: ${since} }]
duration: 4s`

  expect(playValid({ edits: { scenario }, steps }).result.failures).toEqual([])
})
