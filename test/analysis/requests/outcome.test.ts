import { expect, test } from 'vitest'
import { collectOutcomes } from '../../../src/analysis/requests/outcome.ts'
import { assertDefined } from '../../../src/base/assert.ts'
import { listKeyChanges } from '../../../src/harness/report/writes.ts'
import { runScenario, scenario, seconds } from '../../../src/index.ts'

const run = runScenario(
  scenario({
    'etcd-version': '3.4',
    cluster: 1,
    duration: '20s',
    steps: [
      { at: '10s', etcdctl: 'lease grant 60', as: 'grant' },
      { at: '11s', etcdctl: 'watch colour', as: 'watch' },
      { at: '12s', etcdctl: 'put --lease $grant colour red', as: 'put' },
      { at: '13s', curl: { url: 'http://10.10.10.1:2379/version' }, as: 'version' },
      { at: '14s', curl: { url: 'http://10.10.10.1:9/version' }, as: 'refused' },
    ],
  }),
)
const outcomes = collectOutcomes(run.trace)

test('records the exit code and output of a command', () => {
  expect(outcomes.get('put')).toMatchObject({ sentAt: seconds(12), exitCode: 0, text: 'OK\n' })
})

test('accumulates the output of a command that is still running', () => {
  const watch = outcomes.get('watch')
  expect(watch).toMatchObject({ endedAt: null, exitCode: null, text: 'PUT\ncolour\nred\n' })
  expect(watch?.firstOutputAt).toBeGreaterThan(seconds(12))
})

test('pairs an HTTP request with its response or its failure', () => {
  expect(outcomes.get('version')).toMatchObject({
    http: { event: { method: 'GET', url: 'http://10.10.10.1:2379/version' } },
    status: 200,
    headers: expect.arrayContaining([['Content-Type', 'application/json']]),
  })
  expect(outcomes.get('refused')).toMatchObject({ status: null, failure: 'refused' })
})

test('a change is attributed to its command, although a flag with a value precedes the key', () => {
  expect(listKeyChanges(assertDefined(run.endState(), 'the run is not a saved one'))).toMatchObject(
    [{ key: 'colour', sources: [{ outcome: { action: { id: 'put' } } }] }],
  )
})
