import { spawnSync } from 'node:child_process'
import { requireInput } from './required-input.ts'

/** Returns whether the tests that need the program `patch` can run. */
export const requirePatch = (): boolean =>
  requireInput({
    name: 'patch',
    isPresent: spawnSync('patch', ['--version']).status === 0,
    hint: 'Install GNU patch.',
  })

/**
 * Passes the whole output of a command to `patch`, in the directory that the output names.
 * @throws {Error} unless every hunk applies exactly where it says.
 */
export function applyPrintedDiff(output: string): void {
  const [, directory = '.'] = /"patch\s+-p0(?:\s+-d\s+'?(.+?)'?)?"/s.exec(output) ?? []
  const args = ['-p0', '-d', directory, '--force', '--fuzz=0']
  const { status, stdout, stderr } = spawnSync('patch', args, { input: output, encoding: 'utf8' })
  if (status !== 0 || stdout.includes('Hunk')) throw new Error(`${stdout}${stderr}\n${output}`)
}
