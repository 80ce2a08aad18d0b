// How a printed command starts a program.
//
// The user pastes it into a shell, which has nothing of what a package manager or an npm script has
// set up for this process: the PATH, NODE_OPTIONS and the working directory. So a command names
// a program by how that is installed, and spells out the rest. It uses the package manager that has
// started the process, because a project can forbid the others with `devEngines`.

import { shellQuote } from '../../base/text/shell-quote.ts'
import { quotePath } from './platform.ts'
import { toRealPath } from './real-path.ts'

/** The facts about a process from which a command for the user's shell is built. */
export interface Launch {
  readonly env: Readonly<Record<string, string | undefined>>
  /** The flags on the command line of Node. */
  readonly execArgv: readonly string[]
  readonly cwd: string
  /** True under Yarn's Plug'n'Play, which has no `node_modules`: only Yarn can load a package. */
  readonly isPnp: boolean
}

export const describeLaunch = (): Launch => ({
  env: process.env,
  execArgv: process.execArgv,
  cwd: process.cwd(),
  isPnp: process.versions.pnp !== undefined,
})

/**
 * The flags of Node that decide how code is loaded. The others are left out, because they belong to
 * one invocation, like `--watch`, and because `node --test` passes all its defaults to a test file.
 */
const LOADER_FLAG =
  /^(-[rC]$|--(import|require|loader|conditions|env-file|preserve-symlinks|enable-source-maps|(no-)?strip-types|(no-)?experimental-(?!test-(coverage|isolation))))/

/** The files that Yarn itself adds to NODE_OPTIONS. */
const PNP_RUNTIME = /\.pnp\.(c?js|loader\.mjs)$/

/** Returns the loader flags of NODE_OPTIONS and of the command line, each with its value. */
function listLoaderFlags({ env, execArgv }: Launch): readonly (readonly string[])[] {
  const options = (env.NODE_OPTIONS?.match(/(?:"(?:\\.|[^"\\])*"|[^ "])+/g) ?? []).map((word) =>
    word.replace(/"((?:\\.|[^"\\])*)"/g, (_, quoted: string) => quoted.replace(/\\(.)/g, '$1')),
  )
  const flags: string[][] = []
  for (const word of [...options, ...execArgv]) {
    if (word.startsWith('-')) flags.push([word])
    else flags.at(-1)?.push(word)
  }
  const loaders = flags.filter(
    (flag) => LOADER_FLAG.test(flag[0] ?? '') && !PNP_RUNTIME.test(flag.at(-1) ?? ''),
  )
  return [...new Map(loaders.map((flag) => [flag.join('='), flag])).values()]
}

export const hasLoaderFlags = (launch: Launch): boolean => listLoaderFlags(launch).length > 0

/** Returns the start of a POSIX command that runs a file as this process was run: `node --import tsx`. */
export function formatNodeCommand(launch: Launch): string {
  const flags = listLoaderFlags(launch).flat()
  // `shellQuote` would put all of `--import=tsx` in quotes.
  const words = flags.map((word) => word.replace(/^(--[\w-]+=)?(.+)/s, quoteValue))
  return [launch.isPnp ? 'yarn node' : 'node', ...words].join(' ')
}

const quoteValue = (_: string, name: string | undefined, value: string): string =>
  (name ?? '') + shellQuote(value)

/** How each package manager other than npm runs the program of a dependency. */
const PACKAGE_RUNNERS: ReadonlyMap<string, string> = new Map([
  ['pnpm', 'pnpm exec'],
  ['yarn', 'yarn'],
  ['bun', 'bunx'],
])

/**
 * Returns the command for a program that a dependency of the project provides. If no package manager
 * has started this process, it uses `npx`, which searches the `node_modules` of any of them.
 */
export function formatPackageCommand(program: string, { env, isPnp }: Launch): string {
  // The variable has the form `pnpm/10.4.1 npm/? node/v24.0.0 linux x64`.
  const [manager = ''] = (env.npm_config_user_agent ?? '').split('/')
  return `${PACKAGE_RUNNERS.get(manager) ?? (isPnp ? 'yarn' : 'npx')} ${program}`
}

/** Returns the command that starts the etcdsim of the project in which this process runs. */
export const formatEtcdsimCommand = (): string => formatPackageCommand('etcdsim', describeLaunch())

/** Like `formatPackageCommand`, with the loader flags of this process in NODE_OPTIONS. */
export function formatRunnerCommand(program: string, launch: Launch): string {
  const options = listLoaderFlags(launch)
    // Node refuses this flag in NODE_OPTIONS.
    .filter(([name]) => !name?.startsWith('--env-file'))
    .flat()
    .map((word) => (/[ "]/.test(word) ? JSON.stringify(word) : word))
  const command = formatPackageCommand(program, launch)
  return options.length === 0 ? command : `NODE_OPTIONS=${shellQuote(options.join(' '))} ${command}`
}

/**
 * Makes a command for the user's shell change to the working directory first, if that shell is in
 * another one. A package manager runs a script in the folder of its package, and keeps the user's
 * in INIT_CWD.
 */
export function inWorkingDirectory(command: string, { INIT_CWD }: Launch['env']): string {
  if (INIT_CWD === undefined || toRealPath(INIT_CWD) === toRealPath('.')) return command
  return `cd ${quotePath(process.cwd())}${process.platform === 'win32' ? ';' : ' &&'} ${command}`
}
