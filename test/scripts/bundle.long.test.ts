import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { PACKAGE_FOLDER as root } from '../../src/harness/files/package.ts'
import { toUserShell } from '../../src/harness/files/platform.ts'
import { createBundledPackage } from '../support/bundled-package.ts'

const { dist, metafile } = await createBundledPackage()

/** Source files that are loaded together with an entry point, leaving out dynamic imports. */
function staticallyLoaded(entry: string): ReadonlySet<string> {
  const chunks = new Set(
    Object.keys(metafile.outputs).filter((path) => metafile.outputs[path]?.entryPoint === entry),
  )
  for (const chunk of chunks) {
    for (const { kind, path } of metafile.outputs[chunk]?.imports ?? []) {
      if (kind === 'import-statement') chunks.add(path)
    }
  }
  return new Set([...chunks].flatMap((chunk) => Object.keys(metafile.outputs[chunk]?.inputs ?? {})))
}

test('inlines no third-party code', () => {
  expect(Object.keys(metafile.inputs).filter((file) => !file.startsWith('src/'))).toEqual([])
})

test('the CLI parses its arguments without loading the simulator', () => {
  const files = [...staticallyLoaded('src/frontends/cli/main.ts')]

  expect(files).toContain('src/frontends/cli/command-line.ts')
  expect(files.filter((file) => /^src\/(sim|etcd|machine|world)\//.test(file))).toEqual([])
})

test('importing etcdsim/testing loads no compiler', () => {
  const library = JSON.stringify(pathToFileURL(join(dist, 'testing.js')).href)
  const script = `import(${library}).then(() => console.log(Object.keys(require.cache).join()))`
  const { stdout } = spawnSync(process.execPath, ['-e', script], { encoding: 'utf8' })

  expect(stdout).toContain('seedrandom')
  expect(stdout).not.toMatch(/esbuild|sucrase|get-tsconfig|enhanced-resolve/)
})

/** Runs the built CLI in `folder`. */
function etcdsim(folder: string, ...args: readonly string[]) {
  const program = join(dist, 'etcdsim.js')
  const { status, stdout, stderr } = spawnSync(process.execPath, [program, ...args], {
    cwd: folder,
    encoding: 'utf8',
    env: { PATH: process.env.PATH },
  })
  return { code: status, out: stdout, err: stderr }
}

test('a built-in scenario gives the same result by name and by path', () => {
  const line = /^ok {6}new-cluster .*$/m
  const named = etcdsim(tmpdir(), 'run', 'new-cluster')
  const filed = etcdsim(root, 'run', 'scenarios/new-cluster.yaml')

  expect([named.code, named.err, filed.code, filed.err]).toEqual([0, '', 0, ''])
  expect(line.exec(named.out)?.[0]).toBe(line.exec(filed.out)?.[0])
})

test('a file in the working directory takes precedence over a built-in scenario', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim-own-'))
  writeFileSync(join(folder, 'new-cluster'), 'title: Mine\n')

  expect(etcdsim(folder, 'run', 'new-cluster')).toMatchObject({
    code: 2,
    err: expect.stringContaining('new-cluster:1:1: Missing key "duration".'),
  })
})

test('stack traces of the library have the names of the sources', () => {
  const library = JSON.stringify(pathToFileURL(join(dist, 'index.js')).href)
  const script = `import { scenario } from ${library}; scenario({ title: 'x' })`
  const stackWith = (...flags: string[]) =>
    spawnSync(process.execPath, [...flags, '--input-type=module', '-e', script], {
      encoding: 'utf8',
    }).stderr

  expect(stackWith()).toContain('at scenario (')
  expect(stackWith('--enable-source-maps')).toMatch(/scenario[\\/]build\.ts:\d+/)
})

test('the reproduce command uses the path that the CLI was started with', () => {
  const folder = mkdtempSync(join(tmpdir(), 'etcdsim own '))
  const file = 'my scenario.yaml'
  const source = readFileSync(join(root, 'scenarios/new-cluster.yaml'), 'utf8')
  writeFileSync(
    join(folder, file),
    source.replace(/user-data:.*/g, '').replace('duration: 20s', 'duration: 25s'),
  )
  const { code, out } = etcdsim(folder, 'run', file, '--seed', "it's")

  expect(code).toBe(1)
  expect(/Reproduce: node \S+\/dist\/etcdsim\.js (.*)$/m.exec(out)?.[1]).toBe(
    toUserShell("run 'my scenario.yaml' --seed 'it'\\''s'"),
  )
})
