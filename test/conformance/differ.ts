import { isDeepStrictEqual } from 'node:util'

/** Describes how a simulated value differs from the recorded one. Returns undefined if it does not. */
export function differ(label: string, simulated: unknown, recorded: unknown): string | undefined {
  if (isDeepStrictEqual(simulated, recorded)) return undefined
  return `${label}: ${JSON.stringify(simulated)}, recorded ${JSON.stringify(recorded)}`
}
