import { expect, onTestFinished, test, vi } from 'vitest'
import { simulate } from '../../src/frontends/testing/testing.ts'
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

test('the library names the flag that is not simulated', async () => {
  const printed = vi.spyOn(console, 'error').mockImplementation(() => undefined)
  onTestFinished(() => printed.mockRestore())

  await simulate({ cluster: { size: 1, flags: ['--host-whitelist=a'] } }, {}, (world) =>
    world.advance('1s'),
  )

  expect(printed.mock.calls).toEqual([[expect.stringContaining(WARNING)]])
})

test('a member that advertises only a Unix socket is healthy, with a warning', () => {
  const urls = ['listen', 'advertise'].map((flag) => `--${flag}-client-urls=unix:///run/etcd.sock`)

  const run = runScenario(
    scenario({ 'etcd-version': '3.7', cluster: { size: 1, flags: urls }, duration: '5s' }),
  )

  expect(run.warnings.at(-1)?.message).toContain('the Unix socket in --listen-client-urls')
  expect(run.health()).toMatchObject({ isHealthy: true })
})
