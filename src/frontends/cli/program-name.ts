import { existsSync } from 'node:fs'
import { delimiter, dirname, join, relative } from 'node:path'
import { shellQuote } from '../../base/text/shell-quote.ts'
import {
  formatNodeCommand,
  formatPackageCommand,
  hasLoaderFlags,
  type Launch,
} from '../../harness/files/launch.ts'
import { toPortablePath, toUserShell } from '../../harness/files/platform.ts'
import { toRealPath } from '../../harness/files/real-path.ts'

/**
 * Returns the shortest command that starts this very program from the user's shell, such as
 * `npx etcdsim`, so that suggested commands can be pasted unchanged.
 * @param script Path of the running script (`process.argv[1]`).
 */
export function detectProgramName(launch: Launch, script: string): string {
  const { env, cwd, isPnp } = launch
  if (env.npm_lifecycle_event === 'start' && env.npm_package_name === 'etcdsim')
    return 'npm start --'
  if (!hasLoaderFlags(launch)) {
    const isScript = (path: string | undefined): boolean =>
      path !== undefined && toRealPath(path) === toRealPath(script)
    if (isPnp || isScript(findInProject(cwd))) return formatPackageCommand('etcdsim', launch)
    if (isScript(findOnPath(env.PATH))) return 'etcdsim'
  }
  const relativePath = relative(cwd, script)
  const path = relativePath.length < script.length ? relativePath : script
  return toUserShell(`${formatNodeCommand(launch)} ${shellQuote(toPortablePath(path))}`)
}

/** Returns the script that `npx etcdsim` would run in a folder. */
function findInProject(folder: string): string | undefined {
  const modules = join(folder, 'node_modules')
  if (existsSync(join(modules, '.bin', 'etcdsim')))
    return join(modules, 'etcdsim', 'dist', 'etcdsim.js')
  return dirname(folder) === folder ? undefined : findInProject(dirname(folder))
}

/** Searches the PATH of the user's shell, which lacks the folders that a package manager has added. */
const findOnPath = (path = ''): string | undefined =>
  path
    .split(delimiter)
    .filter((folder) => !folder.endsWith(join('node_modules', '.bin')))
    .map((folder) => join(folder, 'etcdsim'))
    .find(existsSync)

/**
 * Replaces the leading `etcdsim` of a command with the name under which the program was started,
 * and adapts its quoting to the user's shell.
 */
export function withProgramName(command: string, name: string): string {
  return toUserShell(command).replace(/^etcdsim(?= )/, () => name)
}
