import { describe, expect, test } from 'vitest'
import {
  type ColorMode,
  type ProcessIo,
  resolveOutputWidth,
  shouldUseAscii,
  shouldUseColor,
} from '../../../src/frontends/cli/terminal.ts'

function terminal(env: ProcessIo['env'], isTerminal = true, columns?: number): ProcessIo {
  return {
    name: 'etcdsim',
    out: () => undefined,
    err: () => undefined,
    env,
    isTerminal,
    isErrTerminal: isTerminal,
    columns,
  }
}

describe('shouldUseColor', () => {
  test.each<[ProcessIo['env'], boolean, ColorMode, boolean]>([
    [{}, true, 'auto', true],
    [{}, false, 'auto', false],
    [{ TERM: 'dumb' }, true, 'auto', false],
    [{ NO_COLOR: '1' }, true, 'auto', false],
    [{ NO_COLOR: '' }, true, 'auto', true],
    [{ NO_COLOR: '1', FORCE_COLOR: '1' }, true, 'auto', false],
    [{ FORCE_COLOR: '1' }, false, 'auto', true],
    [{ FORCE_COLOR: '0' }, true, 'auto', false],
    [{ NO_COLOR: '1' }, false, 'always', true],
    [{ FORCE_COLOR: '1' }, true, 'never', false],
  ])('env %j, TTY %s, --color %s: %s', (env, isTerminal, mode, expected) => {
    expect(shouldUseColor(terminal(env, isTerminal), mode)).toBe(expected)
  })
})

test('takes the width from --width, then COLUMNS, then the terminal, then 80', () => {
  expect([
    resolveOutputWidth(terminal({}, true, 120), 70),
    resolveOutputWidth(terminal({}, true, 120), undefined),
    resolveOutputWidth(terminal({}, false), undefined),
    resolveOutputWidth(terminal({}, true, 3), undefined),
    resolveOutputWidth(terminal({ COLUMNS: '60' }, false), undefined),
    resolveOutputWidth(terminal({ COLUMNS: '60' }, true, 120), undefined),
    resolveOutputWidth(terminal({ COLUMNS: '60' }, true, 120), 70),
    resolveOutputWidth(terminal({ COLUMNS: 'wide' }, true, 120), undefined),
  ]).toEqual([70, 120, 80, 20, 60, 60, 70, 120])
})

test('uses ASCII with --ascii or on a TTY whose locale is not UTF-8', () => {
  expect([
    shouldUseAscii(terminal({ LANG: 'en_US.UTF-8' }), false),
    shouldUseAscii(terminal({ LANG: 'C' }), false),
    shouldUseAscii(terminal({ LC_ALL: 'C.utf8', LANG: 'C' }), false),
    shouldUseAscii(terminal({ LANG: 'C' }, false), false),
    shouldUseAscii(terminal({ LANG: 'en_US.UTF-8' }), true),
  ]).toEqual([false, true, false, false, true])
})
