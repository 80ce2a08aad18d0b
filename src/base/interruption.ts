// Lets the CLI abandon a simulation that keeps its thread from the event loop. The check is global
// because a signal concerns every simulation of the process. It can end a run, but not change one.

/** Thrown out of a simulation that has no result because the command was interrupted. */
export class InterruptedError extends Error {}

const conditions = new Set<() => boolean>()

/** @returns A function that removes the condition. */
export function interruptWhen(condition: () => boolean): () => void {
  conditions.add(condition)
  return () => conditions.delete(condition)
}

export function throwIfInterrupted(): void {
  for (const isInterrupted of conditions)
    if (isInterrupted()) throw new InterruptedError('Interrupted.')
}
