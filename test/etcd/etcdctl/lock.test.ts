import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import { startMembers } from '../server/api/v3-world.ts'

/** Recorded with etcdctl 3.4.23. */
test.each([
  ['sleep 0.5', 0, '', ''],
  ['echo hello world', 0, 'hello world\n', ''],
  ['etcdctl put a b', 0, 'OK\n', ''],
  ['-- etcdctl get a --prefix', 0, '', ''],
  ['etcdctl lease revoke 5', 1, '', 'lease not found'],
  ['nosuch a', 1, '', 'Error: exec: "nosuch": executable file not found in $PATH\n'],
])('a command runs under a lock, which goes with it: %s', (command, exit, stdout, stderr) => {
  const run = startMembers(1)
  const printed: string[] = []
  run.on('etcdctl.exited', ({ event }) => printed.push(`${event.code} ${event.output}`))
  const locked = ['lock', 'l', ...command.split(' ')]
  for (const [place, args] of [locked, ['get', 'l', '--prefix']].entries()) {
    const at = { via: 'operator', endpoints: ['10.0.0.1:2379'], input: '', limitUs: null }
    run.apply({ kind: 'etcdctl', id: `c${place}`, args, ...at })
    run.runUntil(run.now + 3_000_000)
  }

  expect(printed[0]).toMatch(new RegExp(`^${exit} `))
  expect(printed[0]).toContain(`${stdout}${stderr}`)
  // Nothing is left of the lock.
  expect(printed[1]).toBe('0 ')
})

/** A client has begun a command at a member that is then cut off from the others. */
function cutOff(...args: readonly string[]) {
  const run = startMembers(3)
  const ask = (id: string, member: string, ...words: readonly string[]): void => {
    const at = { via: 'operator', endpoints: [`${member}:2379`], input: '', limitUs: null }
    run.apply({ kind: 'etcdctl', id, args: words, ...at })
    run.runUntil(run.now + seconds(1))
  }
  const ended: string[] = []
  run.on('etcdctl.exited', ({ event }) => {
    ended.push(`${event.id} ${event.code} ${event.output.trimEnd().split('\n').at(-1)}`)
  })
  ask('holder', '10.0.0.1', 'lock', 'l')
  ask('cut', '10.0.0.3', ...args)
  run.apply({ kind: 'partition', groups: [['m1', 'm2'], ['m3']] })
  run.runUntil(run.now + seconds(5))
  ask('put', '10.0.0.1', 'put', 'k', 'v')
  return { run, ended }
}

test('who watches without a leader is owed no changes', () => {
  const { run, ended } = cutOff('watch', 'k')
  run.apply({ kind: 'heal' })
  run.runUntil(run.now + seconds(30))

  expect(ended).toContain('put 0 OK')
  expect(run.violations()).toEqual([])
})

test('who waits for a lock looks at its lease when it is its turn', () => {
  const { run, ended } = cutOff('lock', 'l')
  run.runUntil(run.now + seconds(90))
  expect(ended).toEqual(['put 0 OK'])
  run.apply({ kind: 'hang-up', id: 'holder' })
  run.apply({ kind: 'heal' })
  run.runUntil(run.now + seconds(30))

  expect(ended.at(-1)).toBe('cut 1 Error: lock lost on init')
  expect(run.violations()).toEqual([])
})

/** Recorded with etcdctl 3.4.23. */
test.each([['lock'], ['elect']])(
  'who no longer waits leaves a lease behind, but no key: %s',
  (name) => {
    const run = startMembers(1)
    const ended: string[] = []
    run.on('etcdctl.exited', ({ event }) => ended.push(`${event.code} ${event.output}`))
    const ask = (id: string, ...args: readonly string[]): void => {
      const at = { via: 'operator', endpoints: ['10.0.0.1:2379'], input: '', limitUs: null }
      run.apply({ kind: 'etcdctl', id, args, ...at })
      run.runUntil(run.now + seconds(1))
    }
    const words = name === 'elect' ? ['l', 'v'] : ['l']
    ask('holder', name, ...words)
    ask('waiter', name, ...words)
    run.apply({ kind: 'hang-up', id: 'waiter' })
    ask('keys', 'get', 'l', '--prefix', '--keys-only')
    ask('leases', 'lease', 'list')

    expect(ended).toEqual([
      '1 Error: context canceled\n',
      expect.stringMatching(/^0 l\/\w+\n\n$/),
      expect.stringMatching(/^0 found 2 leases\n/),
    ])
  },
)
