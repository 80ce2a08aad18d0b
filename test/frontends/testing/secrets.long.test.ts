import { readFileSync } from 'node:fs'
import { expect, onTestFinished, test, vi } from 'vitest'
import { check, simulate } from '../../../src/frontends/testing/testing.ts'
import { findSecrets, MARK } from '../../laws/secrets.ts'

const USER_DATA = `#cloud-config
coreos:
  units:
    - name: kv.service
      command: start
      content: |
        [Service]
        Environment=PASSWORD=${MARK}word
        ExecStartPre=/bin/join \${PASSWORD}
        ExecStart=/usr/bin/etcd --data-dir /var/lib/etcd --unknown-flag
`

test('check saves no secret of inline user-data', async () => {
  const scenario = {
    'etcd-version': '3.6',
    cluster: { size: 1, 'user-data': USER_DATA },
    'allow-skipped': [`ExecStartPre=/bin/join ${MARK}word`],
    duration: '3s',
  }
  const message = await check(scenario, { runs: 1, seed: 1 }).then(() => '', String)
  const saved = readFileSync(/Scenario of this run: (\S+)/.exec(message)?.[1] ?? '', 'utf8')

  expect(saved).toContain('user-data: ref:#1')
  expect(findSecrets(message + saved)).toEqual([])
})

test('a replay gets the user-data of a fault from its test', async () => {
  const cluster = { machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', 'boot-at': '0s' }] }
  const faults = [{ at: '2s', reboot: { machine: 'm1', 'user-data': USER_DATA } }]
  const run = () =>
    simulate(cluster, { faults, from: 'power-on', name: 'user-data' }, async (world) => {
      await world.advance('5s')
      throw new Error(`Fingerprint ${world.simulation.fingerprint}.`)
    }).then(() => '', String)
  const first = await run()
  const [, file = ''] = /ETCDSIM_REPLAY=(\S+)/.exec(first) ?? []
  vi.stubEnv('ETCDSIM_REPLAY', file)
  onTestFinished(() => void vi.unstubAllEnvs())

  expect(readFileSync(file, 'utf8')).toContain('"user-data": "ref:#1"')
  expect(await run()).toContain(/Fingerprint \w{16}/.exec(first)?.[0])
})
