import { mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { detectProgramName } from '../../../src/frontends/cli/program-name.ts'
import {
  formatNodeCommand,
  formatRunnerCommand,
  type Launch,
} from '../../../src/harness/files/launch.ts'
import { quotePath } from '../../../src/harness/files/platform.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { runCli } from './run-cli.ts'

const root = mkdtempSync(join(tmpdir(), 'launch-'))

function create(path: string): string {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), '')
  return join(root, path)
}

const project = join(root, 'project')
const installed = create('project/node_modules/etcdsim/dist/etcdsim.js')
const other = create('other copy/etcdsim.js')
create('project/node_modules/.bin/etcdsim')

const launch = (given: Partial<Launch>): Launch => ({
  env: {},
  execArgv: [],
  cwd: project,
  isPnp: false,
  ...given,
})

describe('the name of the program', () => {
  test.each<[string, Partial<Launch>, string, string]>([
    [
      'in a checkout',
      { env: { npm_lifecycle_event: 'start', npm_package_name: 'etcdsim' } },
      other,
      'npm start --',
    ],
    ['in an npm script', { env: { npm_lifecycle_event: 'test' } }, installed, 'npx etcdsim'],
    ['in a folder of the project', { cwd: join(project, 'test') }, installed, 'npx etcdsim'],
    [
      'outside the project',
      { cwd: root },
      installed,
      'node project/node_modules/etcdsim/dist/etcdsim.js',
    ],
    ["for another copy than the project's", {}, other, "node '../other copy/etcdsim.js'"],
    ["under Plug'n'Play", { isPnp: true }, '/a.zip/etcdsim.js', 'yarn etcdsim'],
    [
      'with a loader',
      { execArgv: ['--import', 'tsx'] },
      installed,
      'node --import tsx node_modules/etcdsim/dist/etcdsim.js',
    ],
  ])('%s', (_, given, script, name) => {
    expect(detectProgramName(launch(given), script)).toBe(name)
  })

  test.skipIf(IS_WINDOWS).each([
    ['bin', 'etcdsim'],
    ['cache/node_modules/.bin', "node 'other copy/etcdsim.js'"],
  ])('with a link in %s on the PATH', (name, expected) => {
    const folder = join(root, name)
    mkdirSync(folder, { recursive: true })
    symlinkSync(other, join(folder, 'etcdsim'))
    const env = { PATH: [root, folder].join(delimiter) }

    expect(detectProgramName(launch({ env, cwd: root }), other)).toBe(expected)
  })

  test("changes to the working directory, if the user's shell is elsewhere", async () => {
    const hint = async (INIT_CWD: string) =>
      (await runCli(['--nothing'], { env: { INIT_CWD } })).err

    expect(await hint(root)).toContain(`Run \`cd ${quotePath(process.cwd())}`)
    expect(await hint(process.cwd())).toContain('Run `etcdsim --help`')
  })
})

const PNP_OPTIONS =
  '--require "/my project/.pnp.cjs" --experimental-loader file:///a/.pnp.loader.mjs'

test.each<[Partial<Launch>, string, string]>([
  [{}, 'node', 'npx jest'],
  [
    { execArgv: ['--inspect-port', '1', '--import', 'tsx', '--test-name-pattern=a', '--watch'] },
    'node --import tsx',
    "NODE_OPTIONS='--import tsx' npx jest",
  ],
  [
    { execArgv: ['--loader=./my loader.js', '--env-file=.env', '--experimental-test-coverage'] },
    "node --loader='./my loader.js' --env-file=.env",
    `NODE_OPTIONS='"--loader=./my loader.js"' npx jest`,
  ],
  [
    { env: { NODE_OPTIONS: '--experimental-vm-modules' }, execArgv: ['--experimental-vm-modules'] },
    'node --experimental-vm-modules',
    'NODE_OPTIONS=--experimental-vm-modules npx jest',
  ],
  [
    { env: { NODE_OPTIONS: `${PNP_OPTIONS} -r "./a b.js"` }, isPnp: true },
    "yarn node -r './a b.js'",
    `NODE_OPTIONS='-r "./a b.js"' yarn jest`,
  ],
])('a command keeps the flags that load code: %j', (given, node, runner) => {
  expect(formatNodeCommand(launch(given))).toBe(node)
  expect(formatRunnerCommand('jest', launch(given))).toBe(runner)
})

test.each([
  ['npm/11.6.0 node/v24.9.0 linux x64', 'npx'],
  ['pnpm/12.0.0 npm/? node/v24.9.0 linux x64', 'pnpm exec'],
  ['yarn/1.22.22 npm/? node/v24.9.0 linux x64', 'yarn'],
  ['bun/1.3.0 npm/? node/v24.3.0 linux x64', 'bunx'],
  ['another/1.0.0', 'npx'],
])('a command uses the package manager of the user agent %s', (agent, runner) => {
  const given = launch({ env: { npm_config_user_agent: agent } })

  expect(detectProgramName(given, installed)).toBe(`${runner} etcdsim`)
  expect(formatRunnerCommand('vitest run', given)).toBe(`${runner} vitest run`)
})
