// The release of etcdsim that stored data names. A seed gives the same run only within one minor
// release, so whatever depends on a seed says so when another one reads it.

/** The release of stored data that names none, since all later releases write theirs. */
export const UNNAMED_RELEASE = '1.4'

/** Returns `1.5` for `1.5.2` or `1.5.0-dev`. */
export const toMinorRelease = (release: string): string => /^\d+\.\d+/.exec(release)?.[0] ?? release

/**
 * Returns a sentence if stored data is from another minor release than the current one.
 * @param subject Begins the sentence, as in `This link`.
 */
export function describeOtherRelease(
  subject: string,
  release: string,
  current: string,
): string | undefined {
  if (toMinorRelease(release) === toMinorRelease(current)) return undefined
  return `${subject} is from etcdsim ${release}, and ${current} can give another run for the same seed.`
}
