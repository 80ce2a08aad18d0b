import { expect, test } from 'vitest'
import { findDiscoveryAddress } from '../../../src/harness/scenario/discovery-address.ts'

test.each([
  '--discovery=https://bob:marmalade,toast@discovery.etcd.io/a',
  'discovery-config: { token: a, endpoints: ["https://bob:marmalade@r:2379"] }',
])('the address in %s has no password', (text) => {
  const address = JSON.stringify(findDiscoveryAddress(text))

  expect(address).toContain('https://')
  expect(address).not.toMatch(/marmalade|toast/)
})

test('the first of several endpoints is the address', () => {
  const text = '--discovery-token=a --discovery-endpoints=http://r:2379,http://s:2379'

  expect(findDiscoveryAddress(text)).toEqual({ token: 'a', endpoint: 'http://r:2379' })
})
