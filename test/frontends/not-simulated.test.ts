import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { check, simulate } from '../../src/frontends/testing/testing.ts'
import { runScenario, scenario } from '../../src/index.ts'
import { etcdsim, writeTempFile } from './cli/run-cli.ts'

const WARNING = 'because etcdsim does not simulate --host-whitelist.'
const SCENARIO = `cluster: { size: 1, flags: [--host-whitelist=a, --max-wals=9] }
duration: 5s
`
const CLOUD_CONFIG = `#cloud-config
coreos:
  units:
    - name: etcd2.service
      command: start
      drop-ins:
        - name: 30-hosts.conf
          content: |
            [Service]
            Environment=ETCD_HOST_WHITELIST=a
`
const BUTANE = `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd-member.service
      enabled: true
      dropins:
        - name: 20-etcd.conf
          contents: |
            [Service]
            Environment=ETCD_HOST_WHITELIST=a
`

test.each([
  ['run', 'a.yaml', SCENARIO],
  ['validate', 'a.yaml', SCENARIO],
  ['validate', 'a.bu', BUTANE],
  ['validate', 'a.yaml', CLOUD_CONFIG],
])('%s %s names the flag that is not simulated, once', async (command, name, text) => {
  const { out, err } = await etcdsim(command, writeTempFile(name, text))

  expect(`${out}${err}`.split(WARNING)).toHaveLength(2)
})

test.each(['run', 'validate'])('%s names a flag of etcd 0.4', async (command) => {
  const text = `etcd-version: "0.4"
cluster: { size: 1, flags: [-http-read-timeout=1, -cors=, -v] }
duration: 5s
`

  const { out, err } = await etcdsim(command, writeTempFile('a.yaml', text))

  expect(out + err).toContain('because etcdsim does not simulate -http-read-timeout.')
})

test('the library fails for a flag that is not simulated, until it is accepted', async () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined)
  onTestFinished(() => printed.mockRestore())
  const cluster = { size: 1, flags: ['--host-whitelist=a'] }

  await expect(simulate({ cluster }, {}, (world) => world.advance('1s'))).rejects.toThrow(WARNING)
  await expect(check({ cluster, duration: '5s' }, { runs: 3 })).rejects.toThrow(WARNING)
  await simulate({ cluster, 'allow-skipped': ['--host-whitelist'] }, {}, (world) =>
    world.advance('1s'),
  )
})

test('the printed line accepts all items, also those that were accepted before', async () => {
  const text = `cluster: { size: 1, flags: [--host-whitelist=a, --proxy-read-timeout=5] }
etcd-version: "3.5"
duration: 5s
`
  const run = (added: string) => etcdsim('run', writeTempFile('a.yaml', text + added))

  const failed = await run('allow-skipped: [--proxy-read-timeout]')
  const [line = ''] = /allow-skipped: \[.*/.exec(failed.out) ?? []

  expect([failed.code, line]).toEqual([1, expect.stringMatching(/proxy-read.*host-whitelist/)])
  expect(await run(line)).toMatchObject({ code: 0, out: expect.not.stringContaining('warning') })
})

test('a search fails once, and shrinks nothing', async () => {
  const { code, out } = await etcdsim('fuzz', writeTempFile('a.yaml', SCENARIO), '--runs', '20')

  expect(code).toBe(1)
  expect(out.match(/^FAILED/gm)).toHaveLength(1)
  expect(out).not.toMatch(/shrunk|of 20/i)
})

test.each([
  ['validate', 0],
  ['walk', 1],
])('%s shows such a run, and exits with %i', async (command, code) => {
  const result = await etcdsim(command, writeTempFile('a.yaml', SCENARIO))

  expect(result.code).toBe(code)
  expect(result.out).toMatch(command === 'walk' ? /LEADER/ : /host-whitelist/)
})

test('a member that advertises only a Unix socket is healthy, with a warning', () => {
  const urls = ['listen', 'advertise'].map((flag) => `--${flag}-client-urls=unix:///run/etcd.sock`)

  const run = runScenario(
    scenario({ 'etcd-version': '3.7', cluster: { size: 1, flags: urls }, duration: '5s' }),
  )

  expect(run.warnings[0]?.message).toContain('the Unix socket in --listen-client-urls')
  expect(run.report().isHealthy).toBe(true)
})

const HOSTS = '/etc/hosts is not simulated. To make a hostname resolve, list it under "names"'
const ETCD2 = 'etcd 2 is not simulated. etcd 3.4 runs instead'

describe.each([
  ['/etc/hosts in a cloud-config', HOSTS, '#cloud-config\nwrite_files: [{ path: /etc/hosts }]\n'],
  [
    '/etc/hosts in a Butane config',
    HOSTS,
    'variant: flatcar\nversion: 1.0.0\nstorage: { files: [{ path: /etc/hosts, append: [{ inline: a }] }] }\n',
  ],
  [
    '/etc/hosts with a remote source in an Ignition config',
    HOSTS,
    '{"ignition":{"version":"3.0.0"},"storage":{"files":[{"path":"/etc/hosts","overwrite":true,"contents":{"source":"https://a/b"}}]}}\n',
  ],
  [
    'etcd2.service',
    ETCD2,
    '#cloud-config\ncoreos: { units: [{ name: etcd2.service, command: start }] }\n',
  ],
])('%s', (_, warning, userData) => {
  const text = `cluster: { size: 1, user-data: ${JSON.stringify(userData)} }\nduration: 5s\n`

  test.each([
    ['validate', 'user-data', userData],
    ['validate', 'scenario', text],
    ['run', 'scenario', text],
    ['walk', 'scenario', text],
  ])('gets one warning from %s of the %s', async (command, _, content) => {
    const { out, err } = await etcdsim(command, writeTempFile('a.yaml', content))

    expect(`${out}${err}`.split(warning)).toHaveLength(2)
  })
})

test.each([
  'units: [{ name: etcd2.service, mask: true }]',
  'etcd2: { name: a }',
  'etcd2: { name: a }, units: [{ name: etcd.service, command: start }]',
])('does not warn about an etcd 2 that never starts: %s', async (sections) => {
  const text = `#cloud-config\ncoreos: { ${sections} }\n`

  expect(await etcdsim('validate', writeTempFile('a.yaml', text))).toMatchObject({ out: '' })
})

test.each(['etcdctl set /a 1', 'curl http://10.10.10.1:2379/health'])(
  'runs a stub in place of "%s" in a unit',
  (command) => {
    const content = `[Service]\nType=oneshot\nExecStart=/usr/bin/${command}\n`
    const units = [{ name: 'a.service', command: 'start', content }]
    const userData = `#cloud-config\ncoreos: ${JSON.stringify({ units }, null, 1)}\n`

    const { trace } = runScenario(
      scenario({ cluster: { size: 1, 'user-data': userData }, duration: '5s' }),
    )

    expect([...trace].map(({ event }) => event)).toContainEqual(
      expect.objectContaining({ kind: 'unit.exited', unit: 'a.service', code: 0 }),
    )
  },
)
