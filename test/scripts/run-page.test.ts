import { mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runPage } from '../../scripts/docs/run-page.ts'

const block = (language: string, ...lines: string[]): string =>
  `\`\`\`${language}\n${lines.join('\n')}\n\`\`\`\n`

const PROGRAM = block('js', '// a.js', "console.log('one')", "console.log('two (2)')")

const follow = (...blocks: string[]): void =>
  runPage([PROGRAM, ...blocks].join(''), 'page.md', mkdtempSync(join(tmpdir(), 'page-')))

test('writes files, applies changes and compares the output', () => {
  const change = block('diff', ' // a.js', "-console.log('one')", '+process.exitCode = 1')

  expect(() =>
    follow(
      block('console', '$ node a.js', 'one', '...', 't... (2)'),
      change,
      block('console', '$ node a.js # exits with 1', 'two (2)'),
    ),
  ).not.toThrow()
})

test.each([
  ['other output', block('console', '$ node a.js', 'on'), 'did not print\non\n'],
  ['another order', block('console', '$ node a.js', 'two (2)', 'one'), 'did not print\none'],
  ['a failing command', block('sh', 'node missing.js'), 'exited with 1'],
  ['a command that should fail', block('sh', 'node a.js # exits with 1'), 'exited with 0'],
  ['a stale diff', block('diff', ' // a.js', '-three', '+four'), 'does not apply'],
  ['a block that nothing runs', block('ts', 'const a = 1'), 'page.md:6: The code block is neither'],
  ['output without a command', block('console', 'one'), 'does not follow a command'],
  ['an indented block', '  ```sh\n  false\n  ```\n', 'page.md:6: The code block would not run'],
  ['a block with a title', block('sh title', 'false'), 'page.md:6: The code block would not run'],
])('rejects %s', (_, text, message) => {
  expect(() => follow(text)).toThrow(message)
})
