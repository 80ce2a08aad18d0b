// Tests the package as a user would install it. The tarball is tried in an empty project and in each
// Node example. The README and the guides are followed with a git URL of the checkout.
// `npm run test:package -- TARBALL` tests that tarball instead of building one. With `--readme`, it
// stops after the installation page and the README. Without it, it needs Node 24 or newer, because on
// an older Node, npm installs older versions of Vitest and fast-check than users get.
// Needs access to the npm registry. After a failure the temporary projects are kept for inspection.

import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { parseArgs } from 'node:util'
import { PACKAGE_FOLDER, packageVersion } from '../src/harness/files/package.ts'
import { omitExactTimes, readFingerprints } from '../test/support/golden.ts'
import { findDisclosures, hasPrivateReports } from './docs/disclosures.ts'
import { PAGES, PAGES_FOR_NODE } from './docs/followed-pages.ts'
import { findDeadLinks } from './docs/links.ts'
import { runPage, writeTypeScriptFiles } from './docs/run-page.ts'

const EXAMPLES = join(PACKAGE_FOLDER, 'docs/examples')
const MANIFEST = JSON.parse(readFileSync(join(PACKAGE_FOLDER, 'package.json'), 'utf8'))
const CURRENT_NODE = 24

const CHECK_PROGRAM = `
import { check, eventually } from 'etcdsim/testing'
const properties = [eventually('it heals', ({ healthy }) => healthy)]
console.log((await check(3, { seed: 1, runs: 3, properties })).runs)
`

const STACK_TRACE_PROGRAM = `
import { scenario } from 'etcdsim'
try {
  scenario({})
} catch (error) {
  console.log(error.stack)
}
`

const TYPESCRIPT_CONSUMER = `
import * as fc from 'fast-check'
import { type Run, runScenario, type Simulation } from 'etcdsim'
import { loadScenario } from 'etcdsim/node'
import { faults, simulate, type World } from 'etcdsim/testing'

export const run: Run = runScenario(loadScenario('scenario.yaml'))
export const property = fc.asyncProperty(faults(3), (faults) =>
  simulate(3, { faults }, (world: World) => world.advance('1s')),
)

// These calls would compile if an entry point's types had degraded to any.
// @ts-expect-error
runScenario(1)
// @ts-expect-error
loadScenario(1)
// @ts-expect-error
simulate()
// @ts-expect-error
faults(true)

// Members that are marked as internal are not declared.
// @ts-expect-error
export type Internal = Simulation['network']
`

/** Fails twice: the second run replays the first, through the command that its report prints. */
const NODE_TEST = `
import { test } from 'node:test'
import { simulate } from 'etcdsim/testing'

test('reads the version', () =>
  simulate(1, { seed: process.env.ETCDSIM_REPLAY ? 2 : 1 }, (world) =>
    world.runApp(async () => {
      const { status } = await fetch(world.url('m1') + '/version')
      void Promise.reject(new Error('status ' + status))
    }),
  ))
`

/** Jest runs a test file in another realm, with its own globals and module registry. */
const JEST_TEST = `
import { writeFileSync } from 'node:fs'
import http from 'node:http'
import { simulate } from 'etcdsim/testing'

test('runs clients, servers and entry modules in virtual time, deterministically', async () => {
  writeFileSync('client.mjs', 'console.log(await (await fetch("http://m1:8081")).text())')
  const run = () =>
    simulate(1, { seed: 1, echo: false }, async (world) => {
      world.start('m1', () => http.createServer((_, response) => response.end('hi')).listen(8081))
      await world.runApp(async () => {
        const startedAt = Date.now()
        await new Promise((done) => setTimeout(done, 50_000))
        expect(Date.now() - startedAt).toBe(50_000)
        console.log(Math.random())
        expect((await fetch(world.url('m1') + '/version')).status).toBe(200)
      })
      const client = world.start('operator', 'client.mjs', { allow: ['exit'] })
      await world.eventually(() => client.output.includes('hi'))
      return world.fingerprint
    })
  expect(await run()).toBe(await run())
})

test('an unhandled rejection fails the simulation', () =>
  expect(
    simulate(1, {}, (world) => world.runApp(() => void Promise.reject(new Error('unhandled')))),
  ).rejects.toThrow(/^unhandled/))
`

const JEST_TYPESCRIPT_TEST = `
import { expect, test } from '@jest/globals'
import { simulate, type World } from 'etcdsim/testing'

test('has a leader', () =>
  simulate(1, {}, (world: World) => expect(world.leader).toBe('m1')), 120_000)
`

const ENTRY_MODULE_PROGRAM = `
import { simulate } from 'etcdsim/testing'

const run = () =>
  simulate(1, { seed: 1, echo: false }, async (world) => {
    await world.runApp('entry.ts', { allow: ['no-etcd'] })
    return world.fingerprint
  })
try {
  console.log((await run()) === (await run()) ? 'same' : 'different')
} catch (error) {
  console.log(error.message)
}
`

/** Runs a command and returns its standard output. Throws, with that output, if it fails. */
function exec(cwd: string, command: string, ...args: string[]): string {
  return execFileSync(command, args, {
    cwd,
    encoding: 'utf8',
    env: { ...process.env, NO_COLOR: '1' },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
}

function install(project: string, ...args: string[]): void {
  exec(project, 'npm', 'install', '--no-audit', '--no-fund', '--prefer-offline', ...args)
}

async function step(title: string, action: () => unknown): Promise<void> {
  console.log(`- ${title}`)
  const startedAt = Date.now()
  await action()
  console.log(`  ${((Date.now() - startedAt) / 1000).toFixed(1)} s`)
}

function checkTimeline(project: string): void {
  const output = exec(project, 'npx', '--no', 'etcdsim')
  const golden = readFileSync(join(PACKAGE_FOLDER, 'test/golden/new-cluster.txt'), 'utf8')
  // The golden file has another footer, with the report and the commands to run next.
  const timedRows = (text: string) => text.split(/^ checks /m)[0]?.match(/^ +\d+s .*$/gm)
  assert.match(output, /LEADER/)
  assert.deepEqual(timedRows(omitExactTimes(output)), timedRows(golden))
  assert.match(output, new RegExp(`fingerprint +${readFingerprints().get('new-cluster')} `))
}

function checkSearch(project: string): void {
  writeFileSync(join(project, 'check.mjs'), CHECK_PROGRAM)
  assert.equal(exec(project, 'node', 'check.mjs'), '3\n')
  rmSync(join(project, 'check.mjs'))
}

/** Commits the files of the checkout, with their uncommitted changes, to a new repository. */
function createRepository(folder: string): void {
  exec(workspace, 'git', 'init', '--quiet', folder)
  const git = (...args: string[]) =>
    exec(PACKAGE_FOLDER, 'git', `--git-dir=${join(folder, '.git')}`, '--work-tree=.', ...args)
  git('add', '--all')
  git('-c', 'user.name=etcdsim', '-c', 'user.email=', 'commit', '--no-gpg-sign', '-qm', 'Test')
}

/** The README also leads to the code, which is not shipped. test/references.test.ts checks those links. */
const isLinkToRepository = (page: string, link: string): boolean =>
  page === 'README.md' && /^(?:src\/|docs\/(?:architecture|CONTRIBUTING)\.md)/.test(link)

function checkLinks(project: string): void {
  const root = join(project, 'node_modules/etcdsim')
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' })
  const pages = files.filter((file) => file.endsWith('.md') && !file.startsWith('node_modules'))
  const dead = pages.flatMap((page) =>
    findDeadLinks(root, page, readFileSync(join(root, page), 'utf8'))
      .filter((link) => !isLinkToRepository(page, link))
      .map((link) => `${page}: ${link}`),
  )
  assert.ok(pages.includes('docs/README.md'))
  assert.deepEqual(dead, [])
}

function checkStackTrace(project: string): void {
  writeFileSync(join(project, 'stack.js'), STACK_TRACE_PROGRAM)
  // A minified bundle would have lost the function name and would have long lines.
  assert.match(exec(project, 'node', 'stack.js'), /at scenario \(.*\.js:\d+:\d{1,2}\)/)
  assert.match(
    exec(project, 'node', '--enable-source-maps', 'stack.js'),
    /src\/harness\/scenario\/build\.ts:\d+/,
  )
}

function checkTypes(project: string): void {
  install(project, 'typescript', '@types/node')
  const compilerOptions = { module: 'nodenext', strict: true, noEmit: true, types: ['node'] }
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions }))
  writeFileSync(join(project, 'consumer.ts'), TYPESCRIPT_CONSUMER)
  exec(project, 'npx', '--no', 'tsc')
}

/** Runs after `checkTypes`, whose consumer imports every entry point. */
function checkDeclarationsAreReached(project: string): void {
  const reached = exec(project, 'npx', '--no', '--', 'tsc', '--listFilesOnly')
  const folder = 'node_modules/etcdsim/dist/types'
  const shipped = readdirSync(join(project, folder), { recursive: true, encoding: 'utf8' })
  const declarations = shipped.filter((file) => file.endsWith('.d.ts'))
  assert.deepEqual(
    declarations.filter((file) => !reached.includes(`${folder}/${file}`)),
    [],
  )
}

/**
 * With `--module commonjs`, TypeScript 5 ignores `exports`, without which it cannot find fast-check 5.
 * Runs after `checkTypes`.
 */
function checkCommonJsTypes(project: string): void {
  install(project, 'typescript@5', 'fast-check@4')
  const flags = [
    '--module',
    'commonjs',
    '--target',
    'es2022',
    '--esModuleInterop',
    '--skipLibCheck',
  ]
  exec(project, 'npx', '--no', '--', 'tsc', '--strict', '--noEmit', ...flags, 'consumer.ts')
}

/** The first of the two runs loads the compilers, which must not change its fingerprint. */
function checkOptionalEsbuild(project: string): void {
  writeFileSync(join(project, 'run-entry.js'), ENTRY_MODULE_PROGRAM)
  const run = (source: string): string => {
    writeFileSync(join(project, 'entry.ts'), `console.log(Math.random() as number)\n${source}`)
    return exec(project, 'node', 'run-entry.js')
  }
  const decorated = '@((value: unknown) => value) class A {}'
  assert.equal(run(`/*\n${decorated} */ export const text = '; namespace a {'`), 'same\n')
  for (const source of [decorated, 'export namespace a { export const b = 1 }'])
    assert.match(run(source), /entry\.ts:2: .* needs esbuild.*npm install --save-dev esbuild/)
  const oldest = MANIFEST.peerDependencies.esbuild.replace('>=', '')
  install(project, `esbuild@${oldest}`)
  assert.equal(run(decorated), 'same\n')
}

function checkNodeTest(project: string): void {
  writeFileSync(join(project, 'app.test.js'), NODE_TEST)
  const run = (command: string) => exec(project, 'sh', '-c', `! ${command}`)
  const [command] = /ETCDSIM_REPLAY=.*/.exec(run('node --test app.test.js')) ?? ['true']
  assert.match(run(command), /status 200[\s\S]+Scenario of this run: \{ seed: '1'/)
}

function checkJest(project: string): void {
  install(project, 'jest@30', '@jest/globals@30', '@swc/core', '@swc/jest')
  writeFileSync(join(project, 'jest.test.mjs'), JEST_TEST)
  const jest = ['node_modules/jest/bin/jest.js', '--testTimeout=120000', '--transform={}']
  exec(project, 'node', '--experimental-vm-modules', ...jest, 'jest.test.mjs')
  const reference = readFileSync(join(PACKAGE_FOLDER, 'docs/reference/testing.md'), 'utf8')
  const [config = ''] = /^\/\/ jest\.config\.mjs\n[^`]+/m.exec(reference) ?? []
  writeFileSync(join(project, 'jest.config.mjs'), config)
  writeFileSync(join(project, 'typed.test.ts'), JEST_TYPESCRIPT_TEST)
  exec(project, 'sh', '-c', 'NODE_OPTIONS=--experimental-vm-modules npx --no jest typed.test.ts')
}

function checkExample(name: string): void {
  const copy = join(workspace, name)
  const filter = (path: string) => basename(path) !== 'node_modules'
  cpSync(join(EXAMPLES, name), copy, { recursive: true, filter })
  install(copy, '--no-save', tarball)
  exec(copy, 'npm', 'test')
}

/** Compiles the examples of all pages with the settings that the installation page has created. */
function checkTypesOfPages(project: string): void {
  const folder = join(project, 'pages')
  for (const page of PAGES)
    writeTypeScriptFiles(readFileSync(join(PACKAGE_FOLDER, page), 'utf8'), join(folder, page))
  execFileSync('npx', ['--no', 'tsc'], { cwd: project, stdio: 'inherit' })
  rmSync(folder, { recursive: true })
}

/** Follows a page in the reader's project. */
function follow(page: string): Promise<void> {
  const markdown = readFileSync(join(PACKAGE_FOLDER, page), 'utf8')
  return step(`follow ${page}`, () =>
    runPage(markdown.replaceAll('/path/to/', `${workspace}/`), page, readerProject),
  )
}

/** Runs an action in the reader's project, and then removes the files that it has added. */
async function leavingNoFiles(action: () => Promise<void>): Promise<void> {
  const before = readdirSync(readerProject)
  await action()
  for (const name of readdirSync(readerProject)) {
    if (!before.includes(name)) rmSync(join(readerProject, name), { recursive: true })
  }
}

/** Follows the installation page in a new project, and then each of the other pages from there. */
async function followDocumentation(pages: readonly string[]): Promise<void> {
  mkdirSync(readerProject)
  createRepository(join(workspace, 'etcdsim'))
  await follow('docs/install.md')
  await step('the package from git replays the timeline and runs a check', () => {
    checkTimeline(readerProject)
    checkSearch(readerProject)
  })
  await step('the TypeScript of every page compiles', () => checkTypesOfPages(readerProject))
  for (const page of pages) await leavingNoFiles(() => follow(page))
}

/** npm silently prefers an older version if the newest does not suit Node or a peer dependency. */
function checkNewestTools(project: string): void {
  for (const name of ['vitest', 'fast-check', 'typescript']) {
    const manifest = readFileSync(join(project, 'node_modules', name, 'package.json'), 'utf8')
    const newest = exec(project, 'npm', 'view', name, 'version').trim()
    assert.equal(`${name} ${JSON.parse(manifest).version}`, `${name} ${newest}`)
  }
}

function checkFastCheck(project: string): void {
  const copy = join(project, 'fast-check.test.ts')
  cpSync(join(PACKAGE_FOLDER, 'test/frontends/testing/fast-check.long.test.ts'), copy)
  exec(project, 'npx', '--no', 'tsc')
  exec(project, 'npx', '--no', '--', 'vitest', 'run', '--testTimeout=0', '--silent=passed-only')
}

/** Tries the installed fast-check, and then the oldest release of each supported major version. */
async function checkVersionsOfFastCheck(): Promise<void> {
  const tryInstalled = (version: string) =>
    leavingNoFiles(() => step(`fast-check ${version} works`, () => checkFastCheck(readerProject)))
  await tryInstalled('at its newest')
  const versions: string[] = MANIFEST.peerDependencies['fast-check'].match(/[\d.]+/g)
  for (const version of versions.reverse()) {
    install(readerProject, '--save-dev', `fast-check@${version}`)
    await tryInstalled(version)
  }
  // The oldest of all is now installed.
  await follow('README.md')
}

async function checkEveryUse(): Promise<void> {
  await step('stack traces are readable', () => checkStackTrace(emptyProject))
  await step('a TypeScript consumer of all entry points compiles', () => checkTypes(emptyProject))
  await step('an entry point reaches every declaration', () =>
    checkDeclarationsAreReached(emptyProject),
  )
  await step('TypeScript 5 finds the types from CommonJS', () => checkCommonJsTypes(emptyProject))
  await step('only decorators and namespaces need esbuild', () =>
    checkOptionalEsbuild(emptyProject),
  )
  await step('a failed node:test prints a command that replays it', () =>
    checkNodeTest(emptyProject),
  )
  await step('Jest runs applications', () => checkJest(emptyProject))
  await followDocumentation(PAGES_FOR_NODE)
  await step('the pages ran with the newest tools', () => checkNewestTools(readerProject))
  await checkVersionsOfFastCheck()
  for (const name of readdirSync(EXAMPLES)) {
    if (existsSync(join(EXAMPLES, name, 'package.json'))) {
      await step(`example ${name}`, () => checkExample(name))
    }
  }
}

const {
  positionals: [givenTarball],
  values: { readme: isReadmeOnly },
} = parseArgs({ options: { readme: { type: 'boolean' } }, allowPositionals: true })
if (!isReadmeOnly && Number.parseInt(process.versions.node, 10) < CURRENT_NODE) {
  console.error(
    `This test needs Node ${CURRENT_NODE} or newer. Run \`.ci/run package\`, which installs it, or add --readme.`,
  )
  process.exit(2)
}

const workspace = mkdtempSync(join(tmpdir(), 'etcdsim-package-'))
const tarball = join(workspace, `etcdsim-${packageVersion()}.tgz`)
const emptyProject = join(workspace, 'empty')
const readerProject = join(workspace, 'reader')
console.log(`Testing the package in ${workspace}`)

if (givenTarball === undefined) {
  await step('pack', () =>
    exec(PACKAGE_FOLDER, 'npm', 'pack', '--silent', '--pack-destination', workspace),
  )
} else {
  cpSync(givenTarball, tarball)
}
await step('install into an empty project', () => {
  mkdirSync(emptyProject)
  writeFileSync(join(emptyProject, 'package.json'), '{ "private": true, "type": "module" }')
  install(emptyProject, tarball)
})
await step('no page has a dead link', () => checkLinks(emptyProject))
if (hasPrivateReports)
  await step('no file discloses a private report', () =>
    assert.deepEqual(findDisclosures(join(emptyProject, 'node_modules/etcdsim')), []),
  )
await step('npx etcdsim replays the timeline', () => checkTimeline(emptyProject))
await step('the tarball runs a check', () => checkSearch(emptyProject))
await (isReadmeOnly ? followDocumentation(['README.md']) : checkEveryUse())

rmSync(workspace, { recursive: true })
console.log('The package works.')
