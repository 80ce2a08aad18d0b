import { mkdtempSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runPage, writeTypeScriptFiles } from '../../scripts/docs/run-page.ts'
import { longTest } from '../support/long-suite.ts'

const block = (language: string, ...lines: string[]): string =>
  `\`\`\`${language}\n${lines.join('\n')}\n\`\`\`\n`

const PROGRAM = block('js', '// a.js', "console.log('one')", "console.log('two (2)')")

const follow = (...blocks: string[]): Promise<void> =>
  runPage([PROGRAM, ...blocks].join(''), 'page.md', mkdtempSync(join(tmpdir(), 'page-')))

longTest('writes files, applies changes and compares the output', async () => {
  const change = block('diff', ' // a.js', "-console.log('one')", '+process.exitCode = 1')

  await expect(
    follow(
      block('console', '$ node a.js', 'one', '...', 't... (2)'),
      change,
      block('console', '$ node a.js # exits with 1', 'two (2)'),
    ),
  ).resolves.toBeUndefined()
})

test('writes every version of the TypeScript files, each beside the files that it may import', () => {
  const folder = mkdtempSync(join(tmpdir(), 'page-'))
  const page = [
    block('ts', '// a.mts', 'one'),
    block('ts', '// b.mts', 'other'),
    block('diff', ' // a.mts', '-one', '+two'),
  ]
  writeTypeScriptFiles(page.join(''), folder)
  const read = (name: string) => readFileSync(join(folder, name), 'utf8').split('\n')[1]

  expect(['first/a.mts', 'line-9/a.mts', 'line-9/b.mts'].map(read)).toEqual(['one', 'two', 'other'])
})

const SERVER = block(
  'js',
  '// server.js',
  "process.on('SIGINT', () => { console.log('bye'); process.exit(1) })",
  "require('fs').writeFileSync('pid', String(process.pid))",
  "console.log('ready')",
  'setInterval(() => {}, 1000)',
)
const START = SERVER + block('console', '$ node server.js # keeps running', 'ready')

test('leaves a command running until ^C', () =>
  follow(
    START,
    block('sh', 'kill -0 $(cat pid)'),
    block('console', '^C # exits with 1', 'bye', '$ kill -0 $(cat pid) # exits with 1'),
  ))

longTest.each([
  ['a command that is never stopped', START, 'still running at the end'],
  ['two commands that keep running', START + START, 'Another command'],
  ['another exit code after ^C', START + block('console', '^C'), 'exited with 1'],
  ['other output after ^C', START + block('console', '^C # exits with 1', 'ciao'), 'did not print'],
  ['^C without a command', block('console', '^C'), 'No command is running'],
  ['a server without output', block('sh', 'node a.js # keeps running'), 'Show the output'],
  [
    'a server that is never ready',
    block('console', '$ node a.js # keeps running', 'ready'),
    'did not print',
  ],
  ['other output', block('console', '$ node a.js', 'on'), 'did not print\non\n'],
  ['another order', block('console', '$ node a.js', 'two (2)', 'one'), 'did not print\none'],
  ['a failing command', block('sh', 'node missing.js'), 'exited with 1'],
  ['a command that should fail', block('sh', 'node a.js # exits with 1'), 'exited with 0'],
  ['a stale diff', block('diff', ' // a.js', '-three', '+four'), 'does not apply'],
  ['a block that nothing runs', block('ts', 'const a = 1'), 'page.md:6: The code block is neither'],
  ['output without a command', block('console', 'one'), 'does not follow a command'],
  ['an indented block', '  ```sh\n  false\n  ```\n', 'page.md:6: The code block would not run'],
  ['a block with a title', block('sh title', 'false'), 'page.md:6: The code block would not run'],
])('rejects %s', async (_, text, message) => {
  await expect(follow(text)).rejects.toThrow(message)
})
