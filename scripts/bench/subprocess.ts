import { spawnSync } from 'node:child_process'

/** Marks the process that measures one case. */
export const CASE = '--case'

/**
 * Measures a case in a fresh process: another one would spoil its inline caches.
 *
 * @returns What the case measured, as it came through JSON.
 */
export function measureApart<Measured>(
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
