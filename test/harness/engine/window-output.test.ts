import { expect, test, vi } from 'vitest'
import { MAX_OUTPUT_LENGTH } from '../../../src/analysis/requests/outcome.ts'
import { appendOutput, NO_OUTPUT } from '../../../src/harness/engine/assertions/window-output.ts'
import type { TextMatcher } from '../../../src/harness/scenario/scenario.ts'
import { runScenario, scenario } from '../../../src/index.ts'

const FILLER = 'x'.repeat(MAX_OUTPUT_LENGTH)

test.each<[string, TextMatcher, string[], boolean]>([
  ['a text that spans additions', { contains: 'PUT\n/a' }, ['P', 'UT\n', '', '/a\n'], true],
  ['a text whose parts are apart', { contains: 'PUT\n/a' }, ['PUT\n', '/b\n', '/a\n'], false],
  ['a text beyond the limit', { contains: 'DELETE' }, [FILLER, 'DELETE\n', 'PUT\n'], true],
  ['a pattern beyond the limit', { matches: 'DEL.TE' }, [FILLER, 'DELETE\n', 'PUT\n'], true],
  ['a pattern that spans additions', { matches: 'a\\nb' }, [FILLER, 'a\n', 'b\n'], true],
  ['a pattern whose parts are apart', { matches: 'xb' }, [FILLER, 'a\n', 'b\n'], false],
  ['a choice of texts that spans additions', { matches: 'PUT|DELETE' }, ['DEL', 'ETE', 'x'], true],
  ['a choice of texts that are absent', { matches: 'PUT|DELETE' }, ['PU', 'xT|DEL'], false],
  ['an exact text that spans additions', 'OK', ['O', 'K', '\n'], true],
  ['an empty text that two line breaks follow', '', ['\n', '\n', '\n'], false],
  ['an exact text that more output follows', 'OK', ['OK\n', 'more\n'], false],
  ['an exact text beyond the limit', 'OK', [FILLER, 'OK\n'], false],
])('matches the output of a command against %s', (_, matcher, additions, isMatch) => {
  const output = additions.reduce(
    (earlier, more) => appendOutput(earlier, more, 'etcdctl', matcher),
    NO_OUTPUT,
  )

  expect(output.isMatch()).toBe(isMatch)
})

test.each<TextMatcher>(['done', { contains: 'done' }, { matches: 'done|gone' }])(
  'keeps only a few characters for %j, and shows the latest output beyond the limit',
  (matcher) => {
    const output = [FILLER, 'first\n', 'last\n', ''].reduce(
      (earlier, more) => appendOutput(earlier, more, 'etcdctl', matcher),
      NO_OUTPUT,
    )

    expect(output.kept.length).toBeLessThan(20)
    expect(output.overflow).toBe('...\nlast\n')
  },
)

test('applies a regular expression only when its result is needed, and only once', () => {
  const read = vi.fn(() => '^a+$')
  const matcher = Object.defineProperty({ matches: '' }, 'matches', { get: read })
  const output = appendOutput(NO_OUTPUT, 'a', 'etcdctl', matcher)
  read.mockClear().mockReturnValueOnce('^b+$')

  expect([output.isMatch(), output.isMatch()]).toEqual([false, false])
  expect(read).toHaveBeenCalledOnce()
})

test('finds a character whose bytes arrive in two chunks of a body', () => {
  const matcher = { contains: '€€' }
  const first = appendOutput(NO_OUTPUT, 'a\xe2\x82\xac\xe2\x82', 'raw-request', matcher)

  expect(first.isMatch()).toBe(false)
  expect(appendOutput(first, '\xac', 'raw-request', matcher).isMatch()).toBe(true)
})

test.each([
  ['PUT\n/a\n1', false],
  ['PUT\n/a\n1\nPUT\n/a\n2', true],
])('a by that a fault has reopened sees the output since then: %j holds: %s', (output, holds) => {
  const run = runScenario(
    scenario({
      cluster: 3,
      steps: [
        { at: '6s', etcdctl: 'watch /a', as: 'watch' },
        { at: '7s', etcdctl: 'put /a 1' },
        { at: '8s', etcdctl: 'put /a 2' },
        { at: '9s', crash: 'leader' },
      ],
      expect: [{ by: '14s', response: 'watch', output, event: { kind: 'raft.became-leader' } }],
      duration: '14s',
    }),
    { retainEvents: 10 },
  )

  expect(run.expectations).toMatchObject([{ holds }])
})

test('a by on an event and a request holds from its first match if no fault follows', () => {
  const run = runScenario(
    scenario({
      cluster: 1,
      steps: [
        { at: '3s', etcdctl: 'watch /a', as: 'watch' },
        { at: '4s', etcdctl: 'put /a 1' },
        { at: '5s', etcdctl: 'put /a 2' },
      ],
      expect: [
        { by: '7s', response: 'watch', output: 'PUT\n/a\n1', event: { kind: 'kv.changed' } },
      ],
      duration: '7s',
    }),
  )

  expect(run.expectations[0]?.holds).toBe(true)
  expect(run.expectations[0]?.at).toBeLessThan(5_000_000)
})

test('the error of a command whose machine loses power replaces its output, as in the report', () => {
  const run = runScenario(
    scenario({
      cluster: 1,
      steps: [
        // This command prints a warning, and then waits for two seconds.
        { at: '11s', etcdctl: { run: 'del a b', from: 'm1' }, as: 'del' },
        { at: '12s', crash: 'm1' },
      ],
      expect: [
        { at: '11.5s', response: 'del', output: { contains: 'Warning' } },
        { at: '13s', response: 'del', output: { matches: '^Error: m1 was powered off' } },
      ],
      duration: '13s',
    }),
  )

  expect(run.expectations.map(({ holds }) => holds)).toEqual([true, true])
})
