import { expect, test } from 'vitest'
import { runScenario, scenario } from '../../../src/index.ts'

/** The settings of a service for each way to end, and the signal that a step sends to it. */
const CAUSES = {
  'exit 0': { settings: 'ExecStart=/usr/bin/true' },
  'ignored exit 1': { settings: 'ExecStart=-/usr/bin/false' },
  SIGTERM: { settings: 'ExecStart=/usr/bin/etcd', signal: 'SIGTERM' },
  'exit 1': { settings: 'ExecStart=/usr/bin/false' },
  SIGKILL: { settings: 'ExecStart=/usr/bin/etcd', signal: 'SIGKILL' },
  timeout: { settings: 'Type=notify\nTimeoutStartSec=1\nExecStart=/usr/bin/sleep 100' },
  'timeout with -': { settings: 'Type=notify\nTimeoutStartSec=1\nExecStart=-/usr/bin/sleep 100' },
  'missing file': { settings: 'EnvironmentFile=/run/no\nExecStart=/usr/bin/true' },
} as const

function isRestarted(policy: string, cause: (typeof CAUSES)[keyof typeof CAUSES]): boolean {
  const content = `[Service]\n${cause.settings}\nRestart=${policy}\nRestartSec=1`
  const units = [{ name: 'main.service', command: 'start', content }]
  const { trace } = runScenario(
    scenario({
      cluster: { size: 1, 'user-data': `#cloud-config\n${JSON.stringify({ coreos: { units } })}` },
      steps: 'signal' in cause ? [{ at: '3s', kill: { machine: 'm1', signal: cause.signal } }] : [],
      duration: '6s',
    }),
  )
  return [...trace.from(1)].some(
    ({ event }) => event.kind === 'journal.line' && event.text.includes('Scheduled restart job'),
  )
}

const CLEAN = ['exit 0', 'ignored exit 1', 'SIGTERM']
const ABNORMAL = ['SIGKILL', 'timeout', 'timeout with -', 'missing file']

// The table in systemd.service(5). It omits the missing file, which has the result `resources`.
test.each([
  ['no', []],
  ['always', [...CLEAN, 'exit 1', ...ABNORMAL]],
  ['on-success', CLEAN],
  ['on-failure', ['exit 1', ...ABNORMAL]],
  ['on-abnormal', ABNORMAL],
  ['on-abort', ['SIGKILL']],
  ['on-watchdog', []],
])('Restart=%s restarts a service after %j', (policy, expected) => {
  const causes = Object.entries(CAUSES).filter(([, cause]) => isRestarted(policy, cause))

  expect(causes.map(([name]) => name)).toEqual(expected)
})
