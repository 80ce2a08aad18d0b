import { type LineLook, wrapped } from './line.ts'

/** A trouble in words. */
export interface SaidTrouble {
  /** The cause. */
  readonly sentence: string
  /** Half sentences; empty when nobody is hurt. */
  readonly follows: readonly string[]
  /** The cure. */
  readonly remedy: string
  /** What came of trying it; null when it was not. */
  readonly tried: string | null
}

/** Effects that are told; more are counted. */
const MAX_TOLD = 3

/** What follows from a cause, as one sentence; empty when nothing does. */
function sayEffects({ follows }: Pick<SaidTrouble, 'follows'>): string {
  if (follows.length === 0) return ''
  const told = follows.slice(0, MAX_TOLD).join('; ')
  const more = follows.length - MAX_TOLD
  return `${told}${more > 0 ? `; and ${more} more` : ''}.`
}

/** The same for reports, a line for each part. */
export function sayTrouble(trouble: SaidTrouble): readonly string[] {
  const { sentence, remedy, tried } = trouble
  const effects = sayEffects(trouble)
  return [
    `Cause: ${sentence}`,
    ...(effects === '' ? [] : [`So: ${effects}`]),
    `Cure: ${remedy}${tried === null ? '' : ` (${tried})`}`,
  ]
}

/**
 * A trouble in four parts: cause, what follows, cure, and what came of trying it.
 *
 * @param indent Column at which the sentences begin.
 */
export function troubleLines(
  look: LineLook,
  trouble: SaidTrouble,
  indent: number,
): readonly string[] {
  const { sentence, remedy, tried } = trouble
  const effects = sayEffects(trouble)
  return [
    ...wrapped(look, { first: ' cause', indent, text: sentence, style: 'fault' }),
    ...(effects === '' ? [] : wrapped(look, { first: ' so', indent, text: effects })),
    ...wrapped(look, { first: ' cure', indent, text: remedy }),
    ...(tried === null ? [] : wrapped(look, { indent, text: tried, style: 'heading' })),
  ]
}
