import { expect, test } from 'vitest'
import { withJoinSettings } from '../../../src/world/actions/join-settings.ts'

test('rewrites the last of several configuration files, which is the one that etcd reads', () => {
  const options = {
    args: ['--config-file=/a.yml', '--config-file', '/b.yml'],
    env: new Map<string, string>(),
    files: new Map([
      ['/a.yml', 'name: m4\n'],
      ['/b.yml', 'name: m4\n'],
    ]),
  }

  const { files } = withJoinSettings(
    options,
    [{ name: 'm4', peerUrl: 'http://10.0.0.4:2380' }],
    '3.6',
  )

  expect(files?.get('/a.yml')).toBe('name: m4\n')
  expect(files?.get('/b.yml')).toContain('initial-cluster-state: existing')
})
