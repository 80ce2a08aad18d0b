import { spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { PACKAGE_FOLDER } from '../../src/harness/files/package.ts'
import { fullTest } from '../support/long-suite.ts'

/** Creates a checkout whose CLI prints a constant from another source file, and its first argument. */
function createCheckout(): string {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim start-'))
  for (const file of ['package.json', 'package-lock.json', 'tsconfig.json', 'scripts/start.js']) {
    cpSync(join(PACKAGE_FOLDER, file), join(root, file))
  }
  symlinkSync(join(PACKAGE_FOLDER, 'node_modules'), join(root, 'node_modules'), 'junction')
  const cli = join(root, 'src/frontends/cli')
  mkdirSync(cli, { recursive: true })
  writeFileSync(join(cli, 'worker.ts'), '')
  writeFileSync(
    join(cli, 'main.ts'),
    "import { n } from '../../n.ts'; console.log(n, process.argv[2])",
  )
  writeFileSync(join(root, 'src/n.ts'), 'export const n = 1')
  return root
}

const start = (root: string) =>
  spawnSync(process.execPath, [join(root, 'scripts/start.js'), 'argument'], { encoding: 'utf8' })

test('npm start reuses its bundle, but never after an edit', () => {
  const root = createCheckout()
  // Every version has the same size and modification time.
  const startWith = (value: string) => {
    writeFileSync(join(root, 'src/n.ts'), `export const n: number = ${value}`)
    utimesSync(join(root, 'src/n.ts'), 0, 0)
    const { status, stdout } = start(root)
    return [status, stdout, readdirSync(join(root, '.start')).length]
  }

  expect(['1', '1', '2', '?'].map(startWith)).toEqual([
    [0, '1 argument\n', 1],
    [0, '1 argument\n', 1],
    [0, '2 argument\n', 2],
    [1, '', 2],
  ])
})

test('npm start rebuilds a bundle in which a file is empty or missing', () => {
  const root = createCheckout()
  start(root)
  const [bundle = ''] = readdirSync(join(root, '.start'))
  const file = join(root, '.start', bundle, 'main.js')

  writeFileSync(file, '')
  expect(start(root)).toMatchObject({ status: 0, stdout: '1 argument\n' })
  rmSync(file)
  expect(start(root)).toMatchObject({ status: 0, stdout: '1 argument\n' })
})

test('npm start reports a syntax error without a stack trace', () => {
  const root = createCheckout()
  writeFileSync(join(root, 'src/n.ts'), 'export const n = ?')
  const { stderr } = start(root)

  expect(stderr).toContain('n.ts:1:17')
  expect(stderr).not.toMatch(/^\s+at /m)
})

test('npm start names an alternative if it cannot write its bundle', () => {
  const root = createCheckout()
  writeFileSync(join(root, '.start'), '')

  expect(start(root)).toMatchObject({ status: 1, stderr: expect.stringContaining('npx tsx') })
})

fullTest('every command that npm start suggests works in a checkout that was never built', () => {
  const root = createCheckout()
  for (const folder of ['src', 'scenarios', 'scripts/build']) {
    cpSync(join(PACKAGE_FOLDER, folder), join(root, folder), { recursive: true })
  }
  // The suggested commands depend on these variables, which npm sets.
  const env = { ...process.env, npm_lifecycle_event: 'start', npm_package_name: 'etcdsim' }
  const run = (args: readonly string[]) =>
    spawnSync(process.execPath, ['scripts/start.js', ...args], { cwd: root, env, encoding: 'utf8' })
  const [, suggestions = ''] = run([]).stdout.split('try next')
  const commands = suggestions.match(/(?<=npm start -- ).*/g) ?? []
  // `--save` makes the playground exit instead of serving its page.
  const save = ['--save', 'page.html']

  expect(commands).toHaveLength(3)
  for (const args of commands.map((command) => command.split(' '))) {
    expect(run(args[0] === 'playground' ? [...args, ...save] : args).status).toBe(0)
  }
  expect(run(['playground', ...save]).stderr).toBe('')
  writeFileSync(join(root, 'src/n.ts'), '')
  expect(run(['playground', ...save]).stderr).toBe('Building the playground...\n')
})
