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

test('the options for hosts and clients decide the URLs that it prints', async () => {
  const { code, out } = await runCli(
    [
      ...['serve', '--port', '0', '--json', '--clients', '2'],
      ...['--advertise-host', 'etcd', '--control-host', 'localhost'],
    ],
    { interrupted: () => Promise.resolve() },
  )
  const { endpoints, clients, control } = JSON.parse(out)

  expect(code).toBe(0)
  expect(endpoints).toEqual(Array(3).fill(expect.stringMatching(/^http:\/\/etcd:\d+$/)))
  expect(clients).toMatchObject([{ host: 'client-1' }, { host: 'client-2' }])
  expect(control).toMatch(/^http:\/\/localhost:\d+$/)
})

test('--listen-host fails for an address that this computer lacks', async () => {
  const { code, err } = await runCli(['serve', '--port', '0', '--listen-host', '192.0.2.1'], {
    interrupted: () => Promise.resolve(),
  })

  expect([code, err]).toEqual([2, expect.stringContaining('192.0.2.1')])
})
