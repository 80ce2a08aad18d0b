/**
 * An invalid directive. Unlike `CommandError`, it fails the test and is never part of the output.
 */
export class UsageError extends Error {
  constructor(problem: string) {
    super(problem)
    this.name = 'UsageError'
  }
}
