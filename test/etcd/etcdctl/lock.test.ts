import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { longTest } from '../../support/long-suite.ts'
import { startMembers } from '../server/api/v3-world.ts'

/** Recorded with etcdctl 3.4.23. */
test.each([
  ['sleep 0.5', 0, '', ''],
  ['echo hello world', 0, 'hello world\n', ''],
  ['etcdctl put a b', 0, 'OK\n', ''],
  ['-- etcdctl get a --prefix', 0, '', ''],
  ['etcdctl lease revoke 5', 1, '', 'lease not found'],
  ['nosuch a', 1, '', 'Error: exec: "nosuch": executable file not found in $PATH\n'],
])('runs a command under a lock and then releases it: %s', (command, exit, stdout, stderr) => {
  const run = startMembers(1)
  const printed: string[] = []
  run.on('etcdctl.exited', ({ event }) => printed.push(`${event.code} ${event.output}`))
  const locked = ['lock', 'l', ...command.split(' ')]
  for (const [index, args] of [locked, ['get', 'l', '--prefix']].entries()) {
    const at = { from: 'operator', endpoints: ['10.0.0.1:2379'], input: '', limitUs: null }
    run.applyAction({ kind: 'etcdctl', id: `c${index}`, args, ...at })
    run.runUntil(run.now + 3_000_000)
  }

  expect(printed[0]).toMatch(new RegExp(`^${exit} `))
  expect(printed[0]).toContain(`${stdout}${stderr}`)
  // The lock key is deleted.
  expect(printed[1]).toBe('0 ')
})

/** Starts a command against m3, then partitions m3 from the other members. */
function startThenPartition(args: readonly string[], etcdVersion: EtcdVersion = '3.4') {
  const run = startMembers(3, [], [], { etcdVersion })
  const etcdctl = (id: string, member: string, ...argv: readonly string[]): void => {
    const at = { from: 'operator', endpoints: [`${member}:2379`], input: '', limitUs: null }
    run.applyAction({ kind: 'etcdctl', id, args: argv, ...at })
    run.runUntil(run.now + seconds(1))
  }
  const ended: string[] = []
  run.on('etcdctl.exited', ({ event }) => {
    ended.push(`${event.id} ${event.code} ${event.output.trimEnd().split('\n').at(-1)}`)
  })
  etcdctl('holder', '10.0.0.1', 'lock', 'l')
  etcdctl('cut', '10.0.0.3', ...args)
  run.applyAction({ kind: 'partition', groups: [['m1', 'm2'], ['m3']] })
  run.runUntil(run.now + seconds(5))
  etcdctl('put', '10.0.0.1', 'put', 'k', 'v')
  return { run, ended }
}

longTest('a watch on a partitioned member violates no invariant', () => {
  const { run, ended } = startThenPartition(['watch', 'k'])
  run.applyAction({ kind: 'heal' })
  run.runUntil(run.now + seconds(30))

  expect(ended).toContain('put 0 OK')
  expect(run.violations()).toEqual([])
})

for (const [version, command, result] of [
  ['3.4', 'lock l', '1 Error: lock lost on init'],
  ['3.4', 'lock l echo ran', '0 ran'],
  ['3.5', 'lock l', '1 Error: mutex: session is expired'],
  ['3.5', 'lock l echo ran', '1 Error: mutex: session is expired'],
] as const) {
  longTest(
    `on ${version}, "${command}" with an expired session waits for its turn, and ends with ${result}`,
    () => {
      const { run, ended } = startThenPartition(command.split(' '), version)
      run.runUntil(run.now + seconds(90))
      expect(ended).toEqual(['put 0 OK'])
      run.applyAction({ kind: 'disconnect', id: 'holder' })
      run.applyAction({ kind: 'heal' })
      run.runUntil(run.now + seconds(30))

      expect(ended.at(-1)).toBe(`cut ${result}`)
      expect(run.violations()).toEqual([])
    },
  )
}

/** Recorded with etcdctl 3.4.23. */
test.each([['lock'], ['elect']])(
  'an interrupted waiter deletes its key but keeps its lease: %s',
  (name) => {
    const run = startMembers(1)
    const ended: string[] = []
    run.on('etcdctl.exited', ({ event }) => ended.push(`${event.code} ${event.output}`))
    const etcdctl = (id: string, ...args: readonly string[]): void => {
      const at = { from: 'operator', endpoints: ['10.0.0.1:2379'], input: '', limitUs: null }
      run.applyAction({ kind: 'etcdctl', id, args, ...at })
      run.runUntil(run.now + seconds(1))
    }
    const argv = name === 'elect' ? ['l', 'v'] : ['l']
    etcdctl('holder', name, ...argv)
    etcdctl('waiter', name, ...argv)
    run.applyAction({ kind: 'disconnect', id: 'waiter' })
    run.runUntil(run.now + seconds(1))
    etcdctl('keys', 'get', 'l', '--prefix', '--keys-only')
    etcdctl('leases', 'lease', 'list')

    expect(ended).toEqual([
      '1 Error: context canceled\n',
      expect.stringMatching(/^0 l\/\w+\n\n$/),
      expect.stringMatching(/^0 found 2 leases\n/),
    ])
  },
)
