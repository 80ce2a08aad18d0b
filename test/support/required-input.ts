import { test } from 'vitest'

/** A tool or data set that a test needs and that is not in the repository. */
export interface ExternalInput {
  /** The name by which `ETCDSIM_SKIP` refers to it. */
  readonly name: string
  readonly isPresent: boolean
  /** Instructions for obtaining it. */
  readonly hint: string
}

/**
 * Decides what to do about an input. A missing one fails in CI, unless `ETCDSIM_SKIP` names it
 * (`ETCDSIM_SKIP=raft-fixtures,go`); on a developer's machine its tests are skipped.
 */
export function inputPolicy(
  { name, isPresent }: ExternalInput,
  env: NodeJS.ProcessEnv,
): 'run' | 'skip' | 'fail' {
  if (isPresent) return 'run'
  const isCi = !['', '0', 'false'].includes(env.CI ?? '')
  const isWaived = (env.ETCDSIM_SKIP ?? '').split(',').includes(name)
  return isCi && !isWaived ? 'fail' : 'skip'
}

/**
 * Returns whether the tests that need an input can run. If they cannot, declares one skipped or
 * failing test in their place, as {@link inputPolicy} decides.
 */
export function requireInput(input: ExternalInput): boolean {
  const policy = inputPolicy(input, process.env)
  if (policy === 'run') return true
  const title = `the test input "${input.name}" is missing. ${input.hint}`
  test.skipIf(policy === 'skip')(title, () => {
    throw new Error(`Provide the input, or waive it with ETCDSIM_SKIP=${input.name}.`)
  })
  return false
}
