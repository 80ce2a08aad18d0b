import { basename, relative } from 'node:path'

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
  if (npmScript === 'npx' && basename(script) === 'etcdsim') return 'npx etcdsim'
  if (basename(script) !== 'etcdsim.js') return 'etcdsim'
  const relativePath = relative(cwd, script)
  const path = relativePath.length < script.length ? relativePath : script
  return `node ${/^[\w./@+-]+$/.test(path) ? path : `'${path.replaceAll("'", `'\\''`)}'`}`
}

/**
 * Replaces the leading `etcdsim` of a command with the name under which the program was started.
 */
export function withProgramName(command: string, name: string): string {
  return command.replace(/^etcdsim(?= )/, () => name)
}
