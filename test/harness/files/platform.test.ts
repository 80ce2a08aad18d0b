import { join } from 'node:path'
import { expect, test } from 'vitest'
import { quotePath, toUserShell } from '../../../src/harness/files/platform.ts'

test.each([
  ["etcdsim run 'my two.yaml' --seed 'it'\\''s'", "etcdsim run 'my two.yaml' --seed 'it''s'"],
  ['node --test --test-name-pattern=a b.js', 'node --test --test-name-pattern=a b.js'],
  ['REPLAY=a/b.json node c.js', "$env:REPLAY='a/b.json'; node c.js; $env:REPLAY=$null"],
  [
    "A=a.json B='--import tsx' npx c",
    "$env:A='a.json'; $env:B='--import tsx'; npx c; $env:A=$null; $env:B=$null",
  ],
])('%s is translated only on Windows', (posix, powerShell) => {
  expect(toUserShell(posix, 'win32')).toBe(powerShell)
  expect(toUserShell(posix, 'darwin')).toBe(posix)
})

test('a path in a command has forward slashes, and quotes only if it needs them', () => {
  expect([join('a', 'b.yaml'), join('a b', 'c.yaml')].map(quotePath)).toEqual([
    'a/b.yaml',
    "'a b/c.yaml'",
  ])
})
