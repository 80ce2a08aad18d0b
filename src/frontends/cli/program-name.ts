import { basename, relative } from 'node:path'
import { quotePath, toUserShell } from '../../harness/files/platform.ts'

/**
 * Matches the path of the installed program: the link that npm creates or, on Windows, the file
 * that npm's wrapper script starts.
 */
const INSTALLED_SCRIPT = /[\\/](etcdsim|node_modules\\etcdsim\\dist\\etcdsim\.js)$/

/**
 * Returns the command with which the user started this program, such as `npx etcdsim`, so that
 * suggested commands can be pasted unchanged.
 * @param script Path of the running script (`process.argv[1]`).
 * @param cwd The working directory.
 */
export function detectProgramName(
  env: Readonly<Record<string, string | undefined>>,
  script: string,
  cwd: string,
): string {
  const { npm_lifecycle_event: npmScript, npm_package_name: npmPackage } = env
  if (npmScript === 'start' && npmPackage === 'etcdsim') return 'npm start --'
  if (npmScript === 'npx' && INSTALLED_SCRIPT.test(script)) return 'npx etcdsim'
  if (basename(script) !== 'etcdsim.js') return 'etcdsim'
  const relativePath = relative(cwd, script)
  const path = relativePath.length < script.length ? relativePath : script
  return `node ${quotePath(path)}`
}

/**
 * Replaces the leading `etcdsim` of a command with the name under which the program was started,
 * and adapts its quoting to the user's shell.
 */
export function withProgramName(command: string, name: string): string {
  return toUserShell(command).replace(/^etcdsim(?= )/, () => name)
}
