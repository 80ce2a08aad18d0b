import { spawnSync } from 'node:child_process'

/** The flag that makes a child process measure a single case. */
export const CASE = '--case'

/**
 * Measures a case in a fresh process, so that other cases cannot pollute V8's inline caches. The
 * result is passed as JSON.
 */
export function measureInSubprocess<Measured>(
  benchmark: string,
  label: string,
  flags: readonly string[],
): Measured {
  const [, program = ''] = process.argv
  const args = [...process.execArgv, program, benchmark, CASE, label, ...flags]
  const child = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  if (child.status !== 0) throw new Error(`The case "${label}" of ${benchmark} failed.`)
  return JSON.parse(child.stdout)
}

/** Returns the value that follows a flag, if it was given. */
export const readFlag = (flags: readonly string[], name: string): string | undefined =>
  flags.includes(name) ? flags[flags.indexOf(name) + 1] : undefined
