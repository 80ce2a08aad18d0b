import { afterAll, expect, test } from 'vitest'
import { run } from './child.ts'
import { type ServedWorld, scenarioPath, serve } from './served-world.ts'

const REGISTRY = '/_etcd/registry/506f6c1bc729377252232a0121247119'

/**
 * The registry entries shown in the "Stale Tokens" section of the CoreOS discovery document, oldest
 * first: machine ID, peer IP, expiration (to a tenth of a second) and TTL. The TTLs were read on
 * 2014-08-11 between 00:21:29.43 and 00:21:29.71.
 */
const ENTRIES = [
  ['c72c63ffce6680737ea2b670456aaacd', '10.65.177.56', '2014-08-17T12:05:57.7', 560669],
  ['0d79b4791be9688332cc05367366551e', '10.183.202.105', '2014-08-17T16:21:37.4', 576008],
  ['f7a93d1f0cd4d318c9ad0b624afb9cf9', '10.29.193.50', '2014-08-17T17:18:25.0', 579416],
] as const
const READ_AT = '2014-08-11T00:21:29.5Z'
const SEVEN_DAYS = 'ttl=604800'

let world: ServedWorld | undefined
afterAll(() => world?.stop())

async function curl(...args: readonly string[]): Promise<unknown> {
  const { code, out, err } = await run(['curl', '--silent', '--show-error', '--location', ...args])
  expect([code, err]).toEqual([0, ''])
  return JSON.parse(out)
}

test('curl gets the documented registry JSON after the documented registrations are replayed', async () => {
  world = await serve(
    scenarioPath('coreos-token.yaml'),
    '--at',
    '10s',
    '--speed',
    'manual',
    '--ip-prefix',
    '127.77.4',
  )
  const { control, discovery } = world
  const until = (date: string): Promise<unknown> =>
    curl(`${control}/_sim/advance`, '--data', JSON.stringify({ until: date }))

  for (const [id, ip, expiresAt] of ENTRIES) {
    await until(`${expiresAt.replace('-17T', '-10T')}Z`)
    const value = `value=http://${ip}:7001`
    const put = await curl('-XPUT', `${discovery}/${id}`, '-d', value, '-d', SEVEN_DAYS)
    expect(put).toMatchObject({ action: 'set', node: { key: `${REGISTRY}/${id}` } })
  }
  const stateArgs = ['-d', 'value=started']
  await curl('-XPUT', `${discovery}/_state?prevExist=false`, ...stateArgs)
  await until(READ_AT)

  expect(await curl(`${discovery}`)).toEqual({
    action: 'get',
    node: {
      key: REGISTRY,
      dir: true,
      nodes: expect.toSatisfy((nodes: readonly object[]) => nodes.length === ENTRIES.length),
      ...INDEXES,
    },
  })
  expect(await curl(`${discovery}?sorted=true`)).toMatchObject({
    node: {
      nodes: [...ENTRIES].sort().map(([id, ip, expiresAt, ttl]) => ({
        key: `${REGISTRY}/${id}`,
        value: `http://${ip}:7001`,
        expiration: expect.stringMatching(new RegExp(`^${expiresAt}\\d*Z$`)),
        ttl,
        ...INDEXES,
      })),
    },
  })
})

const INDEXES = { modifiedIndex: expect.any(Number), createdIndex: expect.any(Number) }
