import { gzipSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { EXAMPLE_CLOUD_CONFIG } from '../../../machine/cloudinit/example-config.ts'
import { EXAMPLE_BUTANE } from '../../../machine/ignition/example-butane.ts'
import { etcdsim, IDLE_MACHINE, normalizeOutput, runCli, writeTempFile } from '../run-cli.ts'

const BROKEN = EXAMPLE_CLOUD_CONFIG.replace('  etcd:', '\tetcd:').replace(
  'command: start',
  'command: strat',
)

test('prints every error with its line and a hint, and its code frame only on a terminal', async () => {
  const file = writeTempFile('invalid.yaml', BROKEN)

  const { code, out, err } = await runCli(['validate', file], {
    isTerminal: true,
    env: { NO_COLOR: '1' },
  })

  expect((await etcdsim('validate', file)).out).not.toContain(' | ')
  expect(code).toBe(2)
  expect(normalizeOutput(err)).toBe('invalid.yaml (user-data): 2 errors, no warnings\n')
  expect(normalizeOutput(out)).toMatchInlineSnapshot(`
    "error: invalid.yaml:4:1: The line is indented with a tab. YAML allows only spaces. Replace each tab with two spaces. [CLOUD_CONFIG_TAB]
       3 | coreos:
       4 | \\tetcd:
         | ^
    error: invalid.yaml:12:16: Unknown unit command "strat". coreos-cloudinit stops here and starts no later units. Use "start". [CLOUD_CONFIG_INVALID_VALUE]
      11 |     - name: etcd.service
      12 |       command: strat
         |                ^
    "
  `)
})

test('accepts valid user-data, gzipped user-data and scenarios', async () => {
  const plain = writeTempFile('good.yaml', EXAMPLE_CLOUD_CONFIG)
  const gzipped = writeTempFile('good.yaml.gz', gzipSync(EXAMPLE_CLOUD_CONFIG))
  const scenario = writeTempFile('lonely.yaml', IDLE_MACHINE)

  const { code, out, err } = await etcdsim('validate', plain, gzipped, scenario)

  expect({ code, out }).toEqual({ code: 0, out: '' })
  expect(normalizeOutput(err).split('\n')).toEqual([
    'good.yaml (user-data): no errors, no warnings',
    'good.yaml.gz (user-data): no errors, no warnings',
    'lonely.yaml (scenario): no errors, no warnings',
    '',
  ])
})

test('recognizes a scenario that is written as one line of JSON', async () => {
  const file = writeTempFile('json.yaml', '{"cluster":1,"duration":"5s"}')

  expect((await etcdsim('validate', file)).err).toContain('(scenario): no errors')
})

test('fails on warnings only with --strict, such as when the provider supplies no addresses', async () => {
  const file = writeTempFile('addresses.yaml', EXAMPLE_CLOUD_CONFIG)

  const lenient = await etcdsim('validate', '--provider', 'config-drive', file)
  const strict = await etcdsim('validate', '--strict', '--provider', 'config-drive', file)

  expect([lenient.code, strict.code]).toEqual([0, 2])
  expect(lenient.out).toBe(strict.out)
  expect(lenient.out.match(/CLOUD_CONFIG_EMPTY_ADDRESS/g)).toHaveLength(2)
})

test('--as-upstream reproduces the output and exit code of coreos-cloudinit', async () => {
  const broken = await etcdsim('validate', '--as-upstream', writeTempFile('upstream.yaml', BROKEN))
  const script = await etcdsim('validate', '--as-upstream', writeTempFile('run.sh', '#!/bin/sh\n'))

  expect(broken).toEqual({
    code: 1,
    out: 'line 3: error: found character that cannot start any token\nline 0: warning: incorrect type for "" (want struct)\n',
    err: '',
  })
  expect(script).toEqual({ code: 0, out: '', err: '' })
})

test('detects a Butane config by its keys, and --as-upstream matches Butane', async () => {
  const file = writeTempFile('config.bu', EXAMPLE_BUTANE.replace('enabled:', 'enable:'))

  const ours = await etcdsim('validate', file)
  const strict = await etcdsim('validate', '--strict', file)
  const upstream = await etcdsim('validate', '--as-upstream', file)

  expect(normalizeOutput(ours.out)).toMatchInlineSnapshot(`
    "warning: config.bu:6:7: Unknown key "enable". Butane ignores it and everything under it. Did you mean "enabled"? [BUTANE_UNKNOWN_KEY]
    "
  `)
  expect([ours.code, strict.code]).toEqual([0, 2])
  expect(normalizeOutput(ours.err)).toBe('config.bu (butane): no errors, 1 warning\n')
  expect(upstream).toEqual({
    code: 0,
    out: 'warning at $.systemd.units.0.enable, line 6 col 7: Unused key enable\n',
    err: '',
  })
})

test('exits with 2 for invalid arguments and missing files', async () => {
  const missing = await etcdsim('validate', '/nowhere/at-all.yaml')
  const provider = await etcdsim(
    'validate',
    '--provider',
    'ec3',
    writeTempFile('any.yaml', EXAMPLE_CLOUD_CONFIG),
  )
  const nothing = await etcdsim('validate')

  expect([missing.code, provider.code, nothing.code]).toEqual([2, 2, 2])
  expect(missing.err).toContain('FILE_MISSING')
  expect(provider.err).toContain('config-drive')
})

test.each([
  ['a Compose file', 'services:\n  a:\n    image: etcd\n'],
  ['a Kubernetes manifest', 'apiVersion: v1\nkind: Pod\n'],
  ['a Kubernetes manifest', '{ "kind": "Pod", "apiVersion": "v1" }'],
  ['a systemd unit', '[Service]\nExecStart=/usr/bin/etcd\n'],
  ['an environment file', 'ETCD_NAME=a\n'],
  ['an etcd configuration file', 'name: a\ndata-dir: /data\n'],
])('rejects %s', async (format, text) => {
  expect(await etcdsim('validate', writeTempFile('input', text))).toMatchObject({
    code: 2,
    out: expect.stringContaining(`This looks like ${format}, but only scenarios and user-data`),
  })
})

test('reports the missing header of a cloud-config that embeds a unit', async () => {
  const text = 'coreos:\n  units:\n    - name: a.service\n      content: |\n        [Service]\n'

  expect((await etcdsim('validate', writeTempFile('input', text))).out).toContain('#cloud-config')
})

test('accepts a scenario in flow style, and rejects a file of no known format', async () => {
  const flow = writeTempFile('flow.yaml', '{ cluster: 3, duration: 10s }')
  const { code, out, err } = await etcdsim('validate', writeTempFile('other.json', '{"name":"a"}'))

  expect(await etcdsim('validate', flow)).toMatchObject({ code: 0 })
  expect([code, out + err]).toEqual([2, expect.stringContaining('FILE_UNSUPPORTED_FORMAT')])
})

test('says that a trace is a trace', async () => {
  const trace = await etcdsim('inspect', 'trace', writeTempFile('idle.yaml', IDLE_MACHINE))

  expect(await etcdsim('validate', writeTempFile('idle.ndjson', trace.out))).toMatchObject({
    code: 2,
    out: expect.stringContaining('This looks like a trace'),
  })
})
