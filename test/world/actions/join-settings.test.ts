import { expect, test } from 'vitest'
import { stringify } from 'yaml'
import { parseEtcdConfig } from '../../../src/etcd/server/options/config.ts'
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
  expect(files?.get('/b.yml')).toContain('"initial-cluster-state": "existing"')
})

const PEER = 'http://10.0.0.4:2380'
const OWN = {
  name: 'm4',
  'initial-advertise-peer-urls': PEER,
  'log-outputs': ['stderr'],
  'pre-vote': false,
  'snapshot-count': 500,
}
const BOOTSTRAP = { discovery: 'http://10.0.0.9/a', 'Initial-Cluster-State': 'new' }

function parse(text: string, hasJoined: boolean) {
  const options = { args: ['--config-file=/a'], env: new Map(), files: new Map([['/a', text]]) }
  const { files } = hasJoined
    ? withJoinSettings(options, [{ name: 'm4', peerUrl: PEER }], '3.5')
    : options
  return parseEtcdConfig({ ...options, etcdVersion: '3.5', files: (path) => files?.get(path) })
}

test.each([
  ['JSON', JSON.stringify({ ...OWN, ...BOOTSTRAP }, null, 2)],
  ['YAML with escapes', `x: "é😀\\x7f\\N\\"\\\\"\n${stringify({ ...OWN, ...BOOTSTRAP })}`],
  ['block YAML', stringify({ ...OWN, ...BOOTSTRAP })],
  [
    'indented YAML with an end marker',
    `${stringify({ ...OWN, ...BOOTSTRAP }).replace(/^/gm, '  ')}\n...\n`,
  ],
])('replaces only the bootstrap keys of %s', (_, text) => {
  const edited = { ...OWN, 'initial-cluster': `m4=${PEER}`, 'initial-cluster-state': 'existing' }

  expect(parse(text, true)).toMatchObject({ config: { initialClusterState: 'existing' } })
  expect(parse(text, true)).toEqual(parse(stringify(edited), false))
})

test.each(['name: [', 'a: -.inf', '- a'])('does not repair the file %j', (text) => {
  expect(parse(text, true).kind).toBe('exits')
  expect(parse(text, true)).toEqual(parse(text, false))
})
