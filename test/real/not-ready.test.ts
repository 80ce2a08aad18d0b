// The real etcdctl beside a served member that is not ready.

import { setTimeout as sleep } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { Step } from '../../src/index.ts'
import { serve } from '../../src/node.ts'
import { Child, run } from './child.ts'

const NOT_READY: Step[] = [{ isolate: 'm3' }, { crash: 'm3', duration: '1s' }]

const etcdctl = (endpoints: readonly string[], ...args: string[]) =>
  [
    'etcdctl',
    `--endpoints=${endpoints.join()}`,
    ...(endpoints[0]?.startsWith('https:')
      ? ['--insecure-transport=false', '--insecure-skip-tls-verify']
      : []),
    ...args,
  ] as const

test.for([
  ['in real time', 60, {}],
  ['at manual speed', 15, { speed: 'manual' }],
  ['with TLS', 15, { tls: {} }],
] as const)('every write with all endpoints succeeds %s', async ([, count, options]) => {
  await using etcd = await serve(3, options)
  await etcd.apply(NOT_READY)
  await etcd.advance('10s')

  for (let write = 0; write < count; write += 1)
    expect(await run(etcdctl(etcd.endpoints, 'put', 'k', 'v'))).toMatchObject({ out: 'OK\n' })
})

test.for([
  ['without TLS', {}],
  ['with TLS', { tls: {} }],
] as const)('a watch survives restarts of its member %s', async ([, options]) => {
  await using etcd = await serve(3, options)
  const [first = '', , third = ''] = etcd.endpoints
  const watch = new Child(etcdctl([third], 'watch', 'k', '--rev=1'))
  const put = (value: string) => run(etcdctl([first], 'put', 'k', value))
  try {
    await put('first')
    await watch.waitForOutput('first')
    for (const value of ['second', 'third']) {
      await etcd.apply(NOT_READY)
      await etcd.advance('10s')
      await put(value)
      // The client reconnects about a second after it has lost its connection.
      await sleep(2000)
      await etcd.apply({ heal: true })

      await watch.waitForOutput(value)
    }
  } finally {
    await watch.stop()
  }
})
