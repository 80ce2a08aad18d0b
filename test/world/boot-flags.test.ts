import { expect, test } from 'vitest'
import { recordsOf } from '../../src/harness/engine/run-view.ts'
import { Simulation } from '../../src/index.ts'
import { parseText, runText } from '../search/subjects.ts'
import { longTest } from '../support/long-suite.ts'

const PASSED = { kind: 'passed' }
const TOKEN = 'f'.repeat(32)
const NEW_URL = `--discovery=https://discovery.etcd.io/${TOKEN}`

/** Returns the election timeout of each start in seconds, after a reboot with each of the settings. */
function listTimeouts(machines: string, ...settings: readonly string[]): readonly number[] {
  const steps = settings.map(
    (one, index) => `{ at: ${6 * index + 6}s, reboot: { machine: m1, ${one} } }`,
  )
  const duration = `${6 * steps.length + 6}s`
  const simulation = Simulation.start(
    parseText(`${machines}\nsteps: [${steps.join()}]\nduration: ${duration}`),
  )
  simulation.runToEnd()
  return recordsOf(simulation, 'etcd.configured').map(({ event }) => event.electionUs / 1e6)
}

const SLOW = 'flags: [--election-timeout=2000]'

test.each(['flags: []', 'flags: [--pre-vote]', 'etcd: { flags: [--name=m1] }'])(
  'flags last until %s',
  (last) => {
    expect(listTimeouts('cluster: 1', SLOW, '', last)).toEqual([1, 2, 2, 1])
  },
)

test('a flag replaces the variable that user-data sets', () => {
  const cluster = `cluster:
  size: 1
  user-data: |
    variant: flatcar
    version: 1.0.0
    systemd:
      units:
        - name: etcd.service
          enabled: true
          contents: |
            [Service]
            Environment=ETCD_ELECTION_TIMEOUT=1500
            ExecStart=/usr/bin/etcd
            [Install]
            WantedBy=multi-user.target`

  expect(listTimeouts(cluster, SLOW, 'flags: []')).toEqual([1.5, 2, 1.5])
})

longTest.each([
  ['0.4', NEW_URL],
  ['3.4', NEW_URL],
  ['3.5', NEW_URL],
  ['3.6', `--discovery-token=${TOKEN}`],
  ['3.7', `--discovery-token=${TOKEN}`],
])('a new token on etcd %s takes one line, for a joiner too', (version, flag) => {
  const { verdict } = runText(`etcd-version: "${version}"
cluster: { size: 3, bootstrap: discovery }
discovery: { tokens: [${TOKEN}] }
steps:
  - { at: 12s, join: m4 }
  - { at: 25s, crash: { machine: [m1, m2, m3, m4], disk: wiped } }
  - { at: 26s, boot: { machine: [m2, m3, m4], flags: ["${flag}"] }, allow-failure: true }
expect:
  - { at: 55s, members: [m2, m3, m4], on: m4 }
duration: 55s`)

  expect(verdict).toEqual(PASSED)
})

longTest('a join overrides earlier bootstrap flags, and keeps the others', () => {
  const { verdict } = runText(`cluster: 3
steps:
  - { at: 5s, reboot: { machine: m3, flags: [--initial-cluster-state=new, --data-dir=m3.etcd, --name=renamed] } }
  - { at: 15s, replace-member: m3, duration: 1s }
expect:
  - { by: 40s, event: { kind: etcd.configured, name: renamed, bootstrapMode: existing } }
  - { at: 40s, healthy: true }
duration: 40s`)

  expect(verdict).toEqual(PASSED)
})

test('flags need a machine with an etcd service', () => {
  const scenario = (
    settings: string,
  ) => `machines: [{ name: m1, private-ipv4: 10.0.0.1, ${settings} }]
steps: [{ at: 3s, start: m1 }, { at: 5s, reboot: { machine: m1, flags: [--name=a] } }]
duration: 6s`

  expect(() => parseText(scenario('bare: true'))).toThrow('not declared with an etcd service')
  expect(JSON.stringify(runText(scenario('')).verdict)).toContain('m1 has no etcd service')
})
