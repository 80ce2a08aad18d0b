// No command loses a file, or reports work that it has not done.

import { execFileSync, spawnSync } from 'node:child_process'
import {
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { describe, expect, test, vi } from 'vitest'
import { Simulation } from '../../../src/index.ts'
import { createBundledPackage } from '../../support/bundled-package.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { IDLE_MACHINE, runCli } from './run-cli.ts'

const FAILING = `${IDLE_MACHINE}expect: [{ by: 3s, leader: m1 }]\n`
const USER_DATA = '#cloud-config\nhostname: one\n'
const HELPER = "export const properties = [{ kind: 'always', name: 'p', predicate: () => true }]"
const INCLUDING = IDLE_MACHINE.replace('boot-at: 0s', 'user-data: ud.yaml')

/** Creates a directory with files. In the command lines of `run`, `@` stands for that directory. */
function createProject(files: Readonly<Record<string, string>>) {
  const root = mkdtempSync(join(tmpdir(), 'etcdsim-files-'))
  const at = (name: string) => join(root, name)
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(at(name)), { recursive: true })
    writeFileSync(at(name), text)
  }
  const read = (name: string) => readFileSync(at(name), 'utf8')
  return {
    at,
    read,
    run: (line: string, io: Parameters<typeof runCli>[1] = {}) =>
      runCli(
        line.split(' ').map((word) => word.replace('@', root)),
        io,
      ),
    snapshot: () =>
      readdirSync(root, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => [name, readFileSync(join(parentPath, name), 'utf8')]),
  }
}

describe.skipIf(IS_WINDOWS)('a command exits with 2 and changes no file', () => {
  async function createInputs() {
    const project = createProject({
      'a.yaml': INCLUDING,
      'ud.yaml': USER_DATA,
      'invalid.yaml': `${INCLUDING}expect: [{ at: 1s, leader: m9 }]\n`,
      'outdated.yaml':
        'cluster: 1\nsteps: [{ at: 4s, put: { key: k, value: new } }]\nexpect: [{ at: 5s, on: m1, store: { k: old } }]\nduration: 5s\n',
      'out/shrunk-1/shrunk.yaml': FAILING,
      'module.cjs': "exports.properties = require('./helper.cjs')",
      'helper.cjs': "module.exports = [{ kind: 'always', name: 'p', predicate: () => true }]",
      'module.mjs': "export { properties } from './helper.mjs'",
      'helper.mjs': HELPER,
      'old.xml': 'an earlier report',
      'key.pem': 'a key',
      'test.sh': 'true',
    })
    const { at, run } = project
    await run('run @/a.yaml --trace @/traces --resume @/part.ndjson --reporter json=@/run.json')
    symlinkSync('a.yaml', at('soft'))
    linkSync(at('a.yaml'), at('hard'))
    symlinkSync('new.xml', at('dangling'))
    symlinkSync('loop', at('loop'))
    symlinkSync('out/shrunk-1', at('deep'))
    mkdirSync(at('linked'))
    symlinkSync('../ud.yaml', at('linked/a-1.ndjson'))
    execFileSync('mkfifo', [at('pipe')])
    return project
  }

  async function expectRejected(line: string, code: string) {
    const { run, snapshot } = await createInputs()
    const before = snapshot()

    expect(await run(line)).toMatchObject({ code: 2, err: expect.stringContaining(`[${code}]`) })
    expect(snapshot()).toEqual(before)
  }

  test.each([
    'walk @/a.yaml --cast @/a.yaml',
    'walk @/a.yaml --cast @/soft',
    'walk @/a.yaml --cast @/hard',
    'walk @/soft --cast @/a.yaml',
    'walk @/a.yaml --cast @/ud.yaml',
    'walk @/a.yaml --cast @/deep/../../a.yaml',
    'walk @/a.yaml --module @/module.cjs --cast @/module.cjs',
    'walk @/traces/a-1.ndjson --cast @/traces/a-1.ndjson',
    'run @/a.yaml --reporter junit=@/hard',
    'run @/a.yaml --reporter junit=@/missing/../soft',
    'run @/a.yaml --reporter tap=@/ud.yaml',
    'run @/invalid.yaml --reporter tap=@/ud.yaml',
    'run @/a.yaml --module @/module.cjs --reporter json=@/helper.cjs',
    'run @/a.yaml --module @/module.mjs --reporter json=@/helper.mjs',
    'run @/a.yaml --reporter junit=@/old.xml --reporter json=@/old.xml',
    'run @/a.yaml --reporter junit=@/new.xml --reporter json=@/dangling',
    'run @/a.yaml --resume @/part.ndjson --reporter ndjson=@/part.ndjson',
    'run @/a.yaml --trace @/linked',
    'run --failed @/run.json --reporter json=@/run.json',
    'run @/outdated.yaml --update --reporter json=@/outdated.yaml',
    'fuzz @/a.yaml --runs 1 --reporter html=@/soft',
    'merge-reports @/part.ndjson --reporter junit=@/part.ndjson',
    'merge-reports @/part.ndjson --reporter html=@/ud.yaml',
    'playground @/a.yaml --save @/ud.yaml',
    'playground @/traces/a-1.ndjson --save @/traces/a-1.ndjson',
    'serve @/a.yaml --port 0 --record @/hard',
    'serve --port 0 --key-file @/key.pem --record @/key.pem',
    'exec --scenario @/a.yaml --reporter junit=@/soft -- true',
    'exec --reporter junit=@/test.sh -- sh @/test.sh',
    'exec --reporter junit=@/old.xml -- true --config=@/old.xml',
    'new @/copy/ud.yaml --from @/a.yaml',
  ])('for the conflict in %s', (line) => expectRejected(line, 'CLI_OUTPUT_CONFLICT'))

  test.each([
    'run @/a.yaml --reporter junit=@/old.xml --reporter json=@/out',
    'run @/a.yaml --reporter junit=@/x --reporter json=@/x/y',
    'run @/a.yaml --reporter junit=@/pipe',
    'walk @/a.yaml --cast @/loop',
    ...(existsSync('/proc/self')
      ? [
          'run @/a.yaml --reporter junit=/proc/none/a.xml',
          'run @/a.yaml --resume /proc/none/a.ndjson',
          'run @/a.yaml --trace /proc/none/traces',
          'new /proc/none/a.yaml',
        ]
      : []),
  ])('for the unwritable file in %s', (line) => expectRejected(line, 'CLI_CANNOT_WRITE'))

  test('for the program that `exec` finds on the PATH', async () => {
    const { run, at, read } = await createInputs()
    const env = { PATH: at('.') }

    const { err } = await run('exec --reporter json=@/test.sh -- test.sh', { env })

    expect([err, read('test.sh')]).toEqual([expect.stringContaining('CLI_OUTPUT_CONFLICT'), 'true'])
  })

  test.each([
    ['a.yaml --reporter json=out > out', 'CLI_OUTPUT_CONFLICT'],
    ['a.yaml >> ud.yaml', 'CLI_OUTPUT_CONFLICT'],
    ['a.yaml --module exits.cjs', 'process.exit'],
    ['a.yaml --module both.mjs', 'default export'],
  ])('for the shell command `run %s`', (args, message) => {
    const { at, read } = createProject({
      'a.yaml': INCLUDING,
      'ud.yaml': USER_DATA,
      'exits.cjs': 'process.exit(0)',
      'both.mjs': `${HELPER}\nexport default { properties }`,
    })
    const command = `"${process.execPath}" "${resolve('scripts/start.js')}" run ${args}`

    const { status, stderr } = spawnSync('sh', ['-c', command], { cwd: at('.'), encoding: 'utf8' })

    expect([status, stderr, read('ud.yaml')]).toEqual([
      2,
      expect.stringContaining(message),
      USER_DATA,
    ])
  })

  test('for a recording that has become a link to an input, and closes its ports', async () => {
    const { at, read, run } = await createInputs()
    const interrupted = async () => symlinkSync('a.yaml', at('session.yaml'))

    const { code, out } = await run('serve @/a.yaml --port 0 --json --record @/session.yaml', {
      interrupted,
    })

    expect([code, read('a.yaml')]).toEqual([2, INCLUDING])
    await expect(fetch(JSON.parse(out).control)).rejects.toThrow('fetch failed')
  })

  test('for a scenario that is edited while --update runs it', async () => {
    const { at, read, run } = await createInputs()
    const edited = `${read('outdated.yaml')}# an edit\n`
    const { runToEnd } = Simulation.prototype
    const spy = vi.spyOn(Simulation.prototype, 'runToEnd')
    spy.mockImplementation(function (this: Simulation, ...args) {
      writeFileSync(at('outdated.yaml'), edited)
      return runToEnd.apply(this, args)
    })

    const { code } = await run('run @/outdated.yaml --update').finally(() => spy.mockRestore())

    expect([code, read('outdated.yaml')]).toEqual([2, edited])
  })

  test('for a file that `new` reaches through a missing directory', () =>
    expectRejected('new @/missing/../a.yaml', 'CLI_FILE_EXISTS'))

  test('for a trace that starts after the end of the run', () =>
    expectRejected('inspect trace @/a.yaml --format mermaid --from 200s', 'CLI_TIME_OUT_OF_RANGE'))
})

test('--resume repeats a run after a change to a file that its module imports', async () => {
  const { at, read, run } = createProject({
    'a.yaml': IDLE_MACHINE,
    'module.mjs': "export { properties } from './helper.mjs'",
    'helper.mjs': HELPER,
  })
  const countRuns = async () => {
    await run('run @/a.yaml --module @/module.mjs --resume @/runs.ndjson')
    return read('runs.ndjson').match(/"fingerprint"/g)?.length
  }

  expect([await countRuns(), await countRuns()]).toEqual([1, 1])
  writeFileSync(at('helper.mjs'), HELPER.replace('true', 'false'))
  expect(await countRuns()).toBe(2)
})

test('--update leaves a value with an anchor alone', async () => {
  const text = `cluster: 1
expect: [{ at: 5s, on: m1, store: { a: &v "2" } }]
steps: [{ at: 4s, put: { key: a, value: "1" } }, { at: 4s, put: { key: b, value: *v } }]
duration: 5s
`
  const { read, run } = createProject({ 'a.yaml': text })

  const { code, err } = await run('run @/a.yaml --update')

  expect([code, err, read('a.yaml')]).toEqual([1, expect.stringContaining('YAML anchor'), text])
})

test('merge-reports names a damaged line', async () => {
  const { at, read, run } = createProject({ 'a.yaml': IDLE_MACHINE })
  await run('run @/a.yaml --seeds 1..2 --resume @/part.ndjson')
  writeFileSync(at('part.ndjson'), read('part.ndjson').replace(/(?<=\n.*).{9}\n/, '\n'))

  const { err } = await run('merge-reports @/part.ndjson --allow-incomplete')

  expect(err).toContain('part.ndjson:2')
})

test('--update changes the failed expectation after one for several machines', async () => {
  const text = `cluster: 3
steps: [{ at: 4s, put: { key: k, value: new } }]
expect:
  - { at: 3s, on: [m1, m2], store: { k: null } }
  - { at: 5s, on: m1, store: { k: old } }
  - { at: 3s, on: m3, store: { k: null } }
  - { at: 5s, on: [m1, m2], store: { k: other } }
duration: 5s
`
  const { run, read } = createProject({ 'a.yaml': text, 'a.yaml.partial': 'mine' })

  expect((await run('run @/a.yaml --update')).err).toContain('it applies to several machines')
  expect([read('a.yaml'), read('a.yaml.partial')]).toEqual([text.replace('old', 'new'), 'mine'])
})

describe.skipIf(IS_WINDOWS)('in a directory', () => {
  test.each([
    ['a link to a scenario', 'b.yaml', '../other/bad.txt', 2, 'SCENARIO_FILE_NOT_ALLOWED'],
    ['a link to a scenario in it', 'b.yaml', 'bad.txt', 1, 'FAILED  b '],
    ['a broken link', 'b.yaml', 'gone.yaml', 2, 'b.yaml: File not found'],
    ['a broken link to a directory', 'more', 'gone', 0, 'more, because it is a broken link'],
    ['a link to itself', 'self', '.', 0, 'self, because it links to a directory that contains'],
    ['a link out of the project', 'far', '../other', 0, 'far, because it links to a hidden'],
  ])('%s is run or named', async (_, name, target, code, text) => {
    const files = { 'd/a.yaml': IDLE_MACHINE, 'd/bad.txt': FAILING, 'other/bad.txt': FAILING }
    const { at, run } = createProject(files)
    symlinkSync(target, at(`d/${name}`))
    const outcome = await run('run @/d')

    expect([outcome.code, outcome.out + outcome.err]).toEqual([code, expect.stringContaining(text)])
  })

  test('B.YAML is run, and only the files that nothing uses are named', async () => {
    const files = { 'a.yaml': INCLUDING, 'ud.yaml': USER_DATA, 'unused.yaml': USER_DATA }
    const { at, run } = createProject({ ...files, 'B.YAML': FAILING, '.old/c.yaml': FAILING })
    execFileSync('mkfifo', [at('pipe.yaml')])
    const { out, err } = await run('run @')

    expect(out).toContain('FAILED  B ')
    expect(err.match(/(?<=Skipped .*\/)[^/]+(?=, because)/g)).toEqual([
      'pipe.yaml',
      'unused.yaml',
      '.old',
    ])
  })

  test('merge-reports names a file without results', async () => {
    const { run } = createProject({ 'a.yaml': IDLE_MACHINE, 'empty.ndjson': '' })
    await run('run @/a.yaml --resume @/part.ndjson')

    expect((await run('merge-reports @')).err).toContain(
      'empty.ndjson, because it holds no results',
    )
  })

  test('`new` names an included file that exists with other content', async () => {
    const { run } = createProject({ 'a.yaml': INCLUDING, 'ud.yaml': USER_DATA, 'to/ud.yaml': '' })

    expect((await run('new @/to/a.yaml --from @/a.yaml')).err).toContain(
      'ud.yaml, because it exists',
    )
  })
})

describe('a job that stops early', () => {
  const sentence = 'Incomplete: stopped after 2 of 9 runs, so 7 did not run.'

  test.each([
    ['pretty', sentence],
    ['tap', `Bail out! ${sentence}`],
    ['junit', `<error message="${sentence}"`],
    ['github', `::error::${sentence}`],
    ['html', sentence],
    ['json', '"notRun": 7'],
    ['ndjson', '"stoppedEarly":true,"notRun":7'],
  ])('is incomplete in %s', async (name, text) => {
    const { run, read } = createProject({ 'a.yaml': FAILING })
    await run(`run @/a.yaml --seeds 1..9 --bail 2 --reporter ${name}=@/report`)

    expect(read('report')).toContain(text)
  })

  test('has a skipped test in JUnit if that is allowed', async () => {
    const { run, read } = createProject({ 'a.yaml': IDLE_MACHINE })
    await run('run @/a.yaml --seeds 1..4 --shard 1/2 --resume @/part.ndjson')
    await run('merge-reports @ --allow-incomplete --reporter junit=@/report')

    expect(read('report')).toMatch(/errors="0" skipped="1".*<skipped message=".*2 did not run/s)
  })

  test('is pointed out by --failed', async () => {
    const { run } = createProject({ 'a.yaml': IDLE_MACHINE })
    await run('run @/a.yaml --reporter json=@/run.json', { interrupted: async () => undefined })

    expect((await run('run --failed @/run.json')).err).toContain('run.json" is incomplete')
  })
})

test.skipIf(IS_WINDOWS)(
  'a full disk leaves a whole report, which says that it has no results',
  async () => {
    const { at, read } = createProject({ 'a.yaml': IDLE_MACHINE })
    const command = join((await createBundledPackage()).dist, 'etcdsim.js')

    const { status, stderr } = spawnSync(
      'sh',
      [
        '-c',
        'ulimit -f 1; "$0" "$1" run a.yaml --seeds 1..9 --jobs 1 --reporter json=report.json',
        process.execPath,
        command,
      ],
      { cwd: at(''), encoding: 'utf8' },
    )

    expect([status, stderr]).toEqual([2, expect.stringContaining('Free some space')])
    expect(readdirSync(at('')).sort()).toEqual(['a.yaml', 'report.json'])
    expect(JSON.parse(read('report.json')).runs).toEqual([])
  },
)
