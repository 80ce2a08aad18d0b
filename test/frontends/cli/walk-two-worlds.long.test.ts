import { expect, test } from 'vitest'
import type { Keyboard } from '../../../src/frontends/cli/terminal.ts'
import { etcdsim, runCli } from './run-cli.ts'

/** Returns the first screen and the screen after each key, and the text printed after quitting. */
async function walkWithKeys(...keys: readonly string[]) {
  const keyboard: Keyboard = {
    open(onKey) {
      setImmediate(() => {
        for (const key of [...keys, 'q']) onKey(key)
      })
      return () => undefined
    },
  }
  const terminal = { isTerminal: true, columns: 80, rows: 24, keyboard, env: { NO_COLOR: '1' } }
  const { out } = await runCli(['walk', 'two-worlds'], terminal)
  const screens = out.split('\u001b[J')
  return { after: screens.pop(), screens }
}

test('prints both worlds in columns, the question and both choices', async () => {
  const { code, out } = await etcdsim('walk', 'two-worlds', '--no-pause')

  expect(code).toBe(0)
  expect(out).toMatchSnapshot()
})

test('stacks the worlds in a narrow terminal, and keeps to ASCII', async () => {
  const { out } = await etcdsim('walk', 'two-worlds', '--width', '40', '--ascii', '--seed', '5')

  expect(out).toMatch(/^ {4}World 2: network partition$/m)
  expect(out).toContain('seed 5')
  // A command is never wrapped.
  expect(
    out.split('\n').filter((line) => !/^[ -~]{0,40}$|^[ -~]* etcdsim [ -~]*$/.test(line)),
  ).toEqual([])
})

test('waits at the question until a choice is made, and allows the other choice', async () => {
  const { screens, after } = await walkWithKeys(
    '2',
    '\r',
    '\r',
    '\r',
    '\r',
    '\r',
    '2',
    '1',
    '\r',
    'b',
    'b',
  )

  expect(screens[1]).toBe(screens[0])
  expect(screens[5]).toContain('What should m4 do')
  expect(screens[6]).toBe(screens[5])
  expect(screens.slice(0, 7).join()).not.toMatch(/owner|takeaway/)
  expect(screens[7]).toContain('Cluster 2: m4')
  expect(screens[8]).toContain('This is what etcd does')
  expect(screens[9]).toContain('takeaway')
  expect(screens[11]).toBe(screens[5])
  expect(after).toBe('Full walkthrough: etcdsim walk two-worlds --seed 1 --no-pause\n')
})

test.each([
  'run two-worlds',
  'inspect journal two-worlds',
  'confirm two-worlds',
  'new copy.yaml --from two-worlds',
  'walk two-worlds --all',
  'walk two-worlds --explain',
  'walk two-worlds --cast -',
  'walk two-worlds --without 1',
  'walk two-worlds --module x.ts',
  'walk two-worlds --bug assume-dead-means-new',
])('%s is rejected with the names of the two scenarios', async (command) => {
  const { code, out, err } = await etcdsim(...command.split(' '))

  expect(code).toBe(2)
  expect((out + err).replace(/\s+/g, ' ')).toContain('stale-token and split-brain')
})
