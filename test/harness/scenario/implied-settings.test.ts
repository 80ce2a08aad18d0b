import { expect, test } from 'vitest'
import { DEFAULT_ETCD_VERSION } from '../../../src/base/version.ts'
import { scenario } from '../../../src/index.ts'

const withUserData = (lines: string, options = {}) =>
  scenario({
    cluster: { size: 1, 'user-data': `#cloud-config\n${lines}\n`, ...options },
    duration: '1s',
  })

test('the section coreos.etcd implies etcd 0.4 in flow style too', () => {
  expect(withUserData('coreos: { etcd: { name: one } }').etcdVersion).toBe('0.4')
})

test('the content of a file does not imply a version', () => {
  const file = 'write_files:\n  - path: /compose.yaml\n    content: |\n      etcd: {}'

  expect(withUserData(`coreos: {}\n${file}`).etcdVersion).toBe(DEFAULT_ETCD_VERSION)
})

test('a comment about discovery-srv does not conflict with a static bootstrap', () => {
  expect(() => withUserData('# discovery-srv: example.com', { bootstrap: 'static' })).not.toThrow()
})
