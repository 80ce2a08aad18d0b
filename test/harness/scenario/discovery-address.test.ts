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

test.each([
  'ETCD_INITIAL_CLUSTER_TOKEN=etcd-discovery\nETCD_DISCOVERY=https://d.example/a',
  'data-dir: /var/lib/discovery\n  discovery: https://d.example/a',
  '--name etcd-discovery --discovery https://d.example/a',
  '--name discovery \\\n  --discovery \\\n  https://d.example/a',
  '--name old-discovery\n  https://d.example/b\n  -discovery\n  https://d.example/a',
])('another value that ends in "discovery" does not hide the URL of %j', (text) => {
  expect(findDiscoveryAddress(text)).toEqual({ url: 'https://d.example/a' })
})
