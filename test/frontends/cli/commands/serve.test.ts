import { expect, test } from 'vitest'
import { runCli, writeTempFile } from '../run-cli.ts'

test('--strict fails a session that has a warning', async () => {
  const yaml = '{ cluster: 3, steps: [{ at: 10s, crash: m1 }], duration: 15s }'
  const file = writeTempFile('unhealthy.yaml', yaml)
  const serve = (...args: string[]) =>
    runCli(['serve', '--port', '0', ...args], { interrupted: () => Promise.resolve() })

  expect(await serve(file)).toMatchObject({ code: 0 })
  expect(await serve('--strict')).toMatchObject({ code: 0 })
  expect(await serve(file, '--strict')).toMatchObject({
    code: 1,
    err: expect.stringContaining('unhealthy'),
  })
})
