import { expect, test } from 'vitest'
import type { Keyboard } from '../../../src/frontends/cli/terminal.ts'
import { actionForKey, splitKeys } from '../../../src/frontends/cli/walk/pager-cursor.ts'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim, type Outcome, runCli, writeTempFile } from './run-cli.ts'

/**
 * Runs the pager with the given key presses. Returns the output and whether the keyboard was
 * released.
 */
async function walkWithKeys(
  name: string | undefined,
  ...keys: readonly string[]
): Promise<Outcome & { isReleased: boolean }> {
  let isReleased = false
  const keyboard: Keyboard = {
    open(onKey) {
      setImmediate(() => {
        for (const key of keys) onKey(key)
      })
      return () => {
        isReleased = true
      }
    },
  }
  const terminal = { isTerminal: true, columns: 80, rows: 16, keyboard, env: { NO_COLOR: '1' } }
  return { ...(await runCli(name === undefined ? [] : ['walk', name], terminal)), isReleased }
}

/** Splits the output into frames and strips the cursor control sequences. */
const splitScreens = ({ out }: Outcome): readonly string[] =>
  out
    .split('\u001b[H')
    .slice(1)
    .map((screen) => screen.split('\u001b[J')[0] ?? '')
    .map((screen) => screen.replaceAll('\u001b[K', '').replaceAll('\r', ''))

test('Enter shows the next step and q quits', async () => {
  const outcome = await walkWithKeys('new-cluster', '\r', '\r', 'q')
  const screens = splitScreens(outcome)

  expect(outcome).toMatchObject({ code: 0, err: '', isReleased: true })
  expect(screens).toHaveLength(3)
  expect(screens[2]).toMatchInlineSnapshot(`
    "Three machines bootstrap a cluster through a discovery URL
    etcd 0.4 · seed 1 · 9 steps
             discovery         m1 .1           m2 .2           m3 .3
        (its peers) will connect to that address.
       1.032s    │               ● up            ┊               ┊
       1.033s    │◀─── PUT .1 ───│               ┊               ┊
       1.036s    │─ registered ─▶│               ┊               ┊
     3  No _state key exists yet, so m1 creates it, bootstraps the cluster and
        becomes its leader, which puts all changes in order.
       1.036s    │◀─ PUT _state ─│               ┊               ┊
       1.039s    │─── created ──▶│               ┊               ┊
       1.039s    │               ● bootstraps cluster            ┊
       1.041s    │               ◆ LEADER        ┊               ┊
       1.041s    │               · members m1; quorum 1          ┊
    -- step 3 of 9: m1 leader, m2 off, m3 off --
    Enter next step  b back  j/k one line  o all lines  i machines  q quit"
  `)
})

test('the last screen offers no next step', async () => {
  const last = splitScreens(await walkWithKeys('first-election', ...'\r'.repeat(20), 'q')).at(-1)

  expect(last?.split('\n').at(-1)).toMatch(/^b back .* q quit$/)
})

test('without arguments, etcdsim pauses in a terminal', async () => {
  const [screen] = splitScreens(await walkWithKeys(undefined, 'q'))

  expect(screen).toContain('-- step 1 of 9')
})

test('a number answers a question, and shows why that is right or wrong', async () => {
  const screens = splitScreens(await walkWithKeys('first-election', ...'\r\r\r12q'))

  expect(screens[3]).not.toMatch(/Right|Wrong/)
  expect(screens[4]).toContain('[1]: ✗ Wrong. Then every member could elect itself')
  expect(screens[5]).toContain('[2]: ✓ Right. No other candidate')
})

longTest('--without gives a lesson captions and an answer, and no verdict', async () => {
  const { code, out, err } = await etcdsim('walk', 'add-a-member', '--without', '5')

  expect({ code, err }).toEqual({ code: 0, err: '' })
  expect(out).toMatch(/\d {2}The write of \/owner: alice times out, so its outcome/)
  expect(out).toMatch(/try next .* walk add-a-member\n/)
  expect(out.replace(/\s+/g, ' ')).toMatch(
    /what changed .*The write .* when only 2 of the 4 members/,
  )
})

test('Page Down and Page Up are single keys that move by one step', () => {
  expect(splitKeys('\u001b[6~\u001b[5~q').map(actionForKey)).toEqual(['step', 'step-back', 'quit'])
})

test('b goes back one step and k goes back one line', async () => {
  const screens = splitScreens(await walkWithKeys('new-cluster', '\r', '\r', 'b', 'j', 'k', 'q'))

  expect(screens[3]).toBe(screens[1])
  expect(screens[5]).toBe(screens[1])
})

test('i shows the state of each machine at the current step', async () => {
  const screens = splitScreens(await walkWithKeys('new-cluster', '\r', '\r', '\r', 'i', 'b', 'q'))

  expect(screens[4]?.split('\n').slice(-5)).toMatchInlineSnapshot(`
    [
      "   m1 10.10.10.1  on, boot 1, running init, etcd, fleetd; leader in term 0, last",
      "   m2 10.10.10.2  on, boot 1, running init, etcd, fleetd; joining, last index 0,",
      "   m3 10.10.10.3  off, boot 0, no processes",
      "-- step 4 of 9 --",
      "Enter next step  b back  j/k one line  o all lines  i machines  q quit",
    ]
  `)
  expect(screens[5]?.split('\n').slice(-5)).toMatchInlineSnapshot(`
    [
      "   m1 10.10.10.1  on, boot 1, running init, etcd, fleetd; leader in term 0, last",
      "   m2 10.10.10.2  off, boot 0, no processes",
      "   m3 10.10.10.3  off, boot 0, no processes",
      "-- step 3 of 9 --",
      "Enter next step  b back  j/k one line  o all lines  i machines  q quit",
    ]
  `)
})

longTest('prints the summary after quitting at the last step', async () => {
  const { out } = await walkWithKeys(
    'new-cluster',
    ...Array.from({ length: 20 }, () => ' '),
    '\u0003',
  )

  expect(out.split('\n').slice(-8)).toEqual([
    expect.stringContaining(' fingerprint '),
    expect.stringMatching(/^ try next {5}lesson 2 of \d+: etcdsim walk stale-token$/),
    expect.stringMatching(/^ {14}lesson \d+ of \d+: etcdsim walk new-cluster-v2-discovery$/),
    '              etcdsim playground new-cluster --seed 1',
    '',
    ' takeaway     The discovery URL only introduces the peers. In etcd 0.4, the',
    '              machine that creates _state leads, and the others join it.',
    '',
  ])
})

longTest('o expands and collapses the bootstrap without changing the step', async () => {
  const screens = splitScreens(await walkWithKeys('wiped-disk-same-name', '\r', 'o', 'o', 'q'))

  expect(screens[1]).toContain('… m1 to m3 bootstrap a cluster led by m1 (32 lines: o)')
  expect(screens[2]).not.toContain('bootstrap a cluster')
  expect(screens[2]).toContain('writes /kept: 1')
  expect(screens[2]?.split('\n').at(-2)).toBe(screens[1]?.split('\n').at(-2))
  expect(screens[3]).toBe(screens[1])
})

/** m1 is paused and loses power at the same instant, and the question comes between the two. */
const ASKING = `cluster: 1
steps: [{ at: 3s, pause: m1 }, { at: 3s, crash: m1 }]
narration:
  - { step: 1, ask: Who boots?, text: First., when: { kind: machine.powered-on } }
  - { step: 2, ask: What next?, text: Second., when: { kind: machine.crashed } }
duration: 4s
`

test('stops at a question, and shows no later text, event or state until Enter', async () => {
  const file = writeTempFile('ask.yaml', ASKING)
  const screens = splitScreens(await walkWithKeys(file, '\r', '\r', 'o', '\r', 'b', 'q'))
  const [first, before, question, opened, answer, back] = screens

  expect(first).toMatch(/ \? {2}Who boots\?\n+-- predict step 1 of 2 --/)
  expect(before).not.toMatch(/What next|m1 off/)
  expect(question).toMatch(/ \? {2}What next\?\n+-- predict step 2 of 2: m1 leader --/)
  expect(question).not.toMatch(/Second|power lost/)
  expect(answer).toMatch(/Second\.\n.*power lost[\s\S]*step 2 of 2: m1 off/)
  expect([opened, back]).toEqual([question, question])
})

test('a recording shows a question two seconds before the marker of its answer', async () => {
  const { out } = await etcdsim('walk', writeTempFile('ask.yaml', ASKING), '--cast', '-')
  const events = out
    .trimEnd()
    .split('\n')
    .slice(1)
    .map((line) => JSON.parse(line))
  const position = events.findIndex(([, , text]) => text.includes('What next?'))

  expect(events[position + 1]).toEqual([expect.closeTo(events[position][0] + 2), 'm', '2 Second.'])
})

test('splits buffered input into individual keys', () => {
  expect(splitKeys('jj\u001b[Bq')).toEqual(['j', 'j', '\u001b[B', 'q'])
  expect(splitKeys('\u001b[A\u001b[Ck')).toEqual(['\u001b[A', '\u001b[C', 'k'])
})

longTest(
  '--cast writes a deterministic recording with virtual times and step markers',
  async () => {
    const first = await etcdsim('walk', 'metadata-late', '--cast', '-')
    const second = await etcdsim('walk', 'metadata-late', '--cast', '-')
    const [header, ...events] = first.out
      .trimEnd()
      .split('\n')
      .map((line) => JSON.parse(line))
    const times = events.map(([at]) => at)

    expect(second).toEqual(first)
    expect(header).toMatchObject({ version: 2, width: 80, title: expect.any(String) })
    expect(times).toEqual([...times].sort((a, b) => a - b))
    expect(times.at(-1)).toBeLessThan(120)
    expect(events.filter(([, kind]) => kind === 'm').length).toBeGreaterThan(2)
  },
)

test('--cast reports an unwritable path', async () => {
  const { code, err } = await etcdsim('walk', 'new-cluster', '--cast', '/nowhere/a.cast')

  expect(code).toBe(2)
  expect(err).toContain('Use a writable path in an existing directory')
})
