import { expect, test } from 'vitest'
import { longTest } from '../../../support/long-suite.ts'
import { etcdsim, IDLE_MACHINE, writeTempFile } from '../run-cli.ts'

longTest("-u shows a unit's own entries and systemd's messages about it", async () => {
  const { out } = await etcdsim(
    'inspect',
    'journal',
    'token-state-without-cluster',
    '--machine',
    'm1',
    '-u',
    'etcd',
  )

  expect(out.split('\n').slice(0, 8)).toMatchInlineSnapshot(`
    [
      "Aug 10 14:00:02 m1 systemd[1]: Starting etcd...",
      "Aug 10 14:00:02 m1 systemd[1]: Started etcd.",
      "Aug 10 14:00:02 m1 etcd[412]: [etcd] Aug 10 14:00:02.032 INFO      | Discovery via https://discovery.etcd.io using prefix /506f6c1bc729377252232a0121247119.",
      "Aug 10 14:00:02 m1 etcd[412]: [etcd] Aug 10 14:00:02.246 WARNING   | Discovery encountered an error: Discovery found an initialized cluster but no reachable peers are registered.",
      "Aug 10 14:00:02 m1 etcd[412]: [etcd] Aug 10 14:00:02.246 WARNING   | 86d8dbce002b88755a59334b926a1eb7 failed to connect discovery service[https://discovery.etcd.io/506f6c1bc729377252232a0121247119]: Discovery found an initialized cluster but no reachable peers are registered.",
      "Aug 10 14:00:02 m1 etcd[412]: [etcd] Aug 10 14:00:02.246 CRITICAL  | 86d8dbce002b88755a59334b926a1eb7, the new instance, must register itself to discovery service as required",
      "Aug 10 14:00:02 m1 systemd[1]: etcd.service: Main process exited, code=exited, status=1/FAILURE",
      "Aug 10 14:00:02 m1 systemd[1]: etcd.service: Failed with result 'exit-code'.",
    ]
  `)
})

test('_EXE filters by executable path', async () => {
  const args = ['invalid-cloud-config', '--machine', 'm2', '_EXE=/usr/bin/coreos-cloudinit']
  const { code, out, err } = await etcdsim('inspect', 'journal', ...args)

  expect({ code, err }).toEqual({ code: 0, err: '' })
  expect(out).toContain('coreos-cloudinit[411]: Failed to parse user-data: YAML error: line 9')
  expect(out).not.toContain('systemd[1]')
})

longTest('--since and --until accept virtual times and dates', async () => {
  const baseArgs = ['inspect', 'journal', 'new-cluster', '--machine', 'm2', '-u', 'etcd.service']
  const byTime = await etcdsim(...baseArgs, '--since', '4s', '--until', '4970ms')
  const byDate = await etcdsim(...baseArgs, '--until', '2014-08-10 14:00:04.970')
  const none = await etcdsim(...baseArgs, '--since', '1h')

  expect(byTime.out.split('\n')).toHaveLength(4)
  expect(byDate.out).toBe(byTime.out)
  expect(none.out).toBe('-- No entries --\n')
})

longTest('lists the available units when the requested unit has no entries', async () => {
  const { out, err } = await etcdsim(
    'inspect',
    'journal',
    'new-cluster',
    '--machine',
    'm1',
    '-u',
    'etcdd',
  )

  expect({ out, err }).toMatchInlineSnapshot(`
    {
      "err": "No entries for etcdd. Units in this journal: coreos-cloudinit.service, etcd.service, fleet.service.
    ",
      "out": "-- No entries --
    ",
    }
  `)
})

test('separates boots with a reboot marker', async () => {
  const path = writeTempFile(
    'reboot.yaml',
    `${IDLE_MACHINE}steps: [{ at: 2s, reboot: m1 }]\n`.replace(
      'boot-at: 0s',
      'boot-at: 0s, user-data: "#cloud-config\\ncoreos:\\n  units: [{ name: etcd.service, command: start }]\\n"',
    ),
  )
  const { out } = await etcdsim('inspect', 'journal', path, '-u', 'etcd', '-t', 'systemd')

  expect(out).toMatchInlineSnapshot(`
    "Aug 10 00:00:01 m1 systemd[1]: Starting etcd...
    Aug 10 00:00:01 m1 systemd[1]: Started etcd.
    -- Reboot --
    Aug 10 00:00:02 m1 systemd[1]: Starting etcd...
    Aug 10 00:00:02 m1 systemd[1]: Started etcd.
    "
  `)
})

test('rejects invalid arguments with a hint', async () => {
  const outcomes = [
    await etcdsim('inspect', 'journal', 'new-cluster'),
    await etcdsim('inspect', 'journal', 'new-cluster', '--machine', 'm11'),
    await etcdsim('inspect', 'journal', 'new-cluster', '--machine', 'm1', '_EXEC=/usr/bin/etcd'),
    await etcdsim('inspect', 'journal', 'new-cluster', '--machine', 'm1', '--since', 'yesterday'),
  ]

  expect(outcomes.map(({ code }) => code)).toEqual([2, 2, 2, 2])
  expect(outcomes.map(({ err }) => err).join('')).toMatchInlineSnapshot(`
    "The scenario has 3 machines, so --machine is required. Select one, as in \`--machine m1\`. [CLI_MACHINE_REQUIRED]
    Unknown machine "m11". Did you mean "m1"? Use one of m1, m2, m3, discovery. [CLI_UNKNOWN_MACHINE]
    Invalid journal match "_EXEC=/usr/bin/etcd". Did you mean "_EXE"? Use FIELD=VALUE, such as _EXE=/usr/bin/coreos-cloudinit. Supported fields: _EXE, _COMM, _PID, _SYSTEMD_UNIT, SYSLOG_IDENTIFIER. [CLI_BAD_MATCH]
    error: option '--since <TIME>' argument 'yesterday' is invalid. Expected a virtual time such as 7s, or a date such as "2014-08-10 00:00:07". [CLI_BAD_COMMAND]
    Example: \`etcdsim inspect journal new-cluster --machine m1 -u etcd\`. See \`etcdsim inspect journal --help\` for all options.
    "
  `)
})
