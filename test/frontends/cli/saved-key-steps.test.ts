import { expect, test } from 'vitest'
import { runCli, writeTempFile } from './run-cli.ts'

test('walks a saved trace that has the result of a v3 key step', async () => {
  const text = '{ cluster: 1, steps: [{ at: 5s, put: { key: color, value: blue } }], duration: 6s }'
  const { out } = await runCli([
    'inspect',
    'trace',
    writeTempFile('put.yaml', text),
    '--format',
    'ndjson',
  ])

  expect(await runCli(['walk', writeTempFile('put.ndjson', out), '--no-pause'])).toMatchObject({
    code: 0,
    err: '',
    out: expect.stringContaining('blue'),
  })
})
