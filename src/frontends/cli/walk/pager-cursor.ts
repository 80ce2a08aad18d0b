import type { WalkthroughBlock } from '../../../analysis/render/walk/walk.ts'

/** The action bound to a key in the pager. A number chooses that answer, counted from 0. */
export type PagerAction =
  | 'step'
  | 'step-back'
  | 'row'
  | 'row-back'
  | 'open'
  | 'inspect'
  | 'quit'
  | number

const KEYS: ReadonlyMap<string, PagerAction> = new Map<string, PagerAction>([
  ['1', 0],
  ['2', 1],
  ['3', 2],
  ['\r', 'step'],
  ['\n', 'step'],
  [' ', 'step'],
  ['\u001b[C', 'step'],
  ['\u001b[6~', 'step'],
  ['b', 'step-back'],
  ['\u001b[D', 'step-back'],
  ['\u001b[5~', 'step-back'],
  ['j', 'row'],
  ['\u001b[B', 'row'],
  ['k', 'row-back'],
  ['\u001b[A', 'row-back'],
  ['o', 'open'],
  ['i', 'inspect'],
  ['q', 'quit'],
  // In raw mode, Ctrl-C and Ctrl-D arrive as characters.
  ['\u0003', 'quit'],
  ['\u0004', 'quit'],
])

/** Splits a chunk of input into keys. An escape sequence is one key, with its parameters. */
export function splitKeys(text: string): readonly string[] {
  const [plain = '', ...sequences] = text.split(CSI)
  const others = sequences.flatMap((rest) => {
    const end = rest.search(/[^\d;]|$/) + 1
    return [`${CSI}${rest.slice(0, end)}`, ...rest.slice(end)]
  })
  return [...plain, ...others]
}

const CSI = '\u001b['

export const actionForKey = (key: string): PagerAction | undefined => KEYS.get(key)

/**
 * Returns the cursor after a move. The cursor is the number of visible sections, from 0 to
 * `body.length`. A question is a heading with no rows.
 */
export function moveCursor(
  body: readonly WalkthroughBlock[],
  cursor: number,
  move: 'step' | 'step-back' | 'row' | 'row-back',
): number {
  switch (move) {
    case 'row':
      return Math.min(body.length, cursor + 1)
    case 'row-back':
      return Math.max(0, cursor - 1)
    case 'step':
      return findStepEnds(body).find((stop) => stop > cursor) ?? body.length
    case 'step-back':
      return findStepEnds(body).findLast((stop) => stop < cursor) ?? 0
  }
}

/**
 * Returns the cursor positions at which a step ends: after the last event that its text names, or
 * else before the next heading. The last position is the end.
 */
export function findStepEnds(body: readonly WalkthroughBlock[]): readonly number[] {
  const stops = body.flatMap((block, index) => {
    if (block.kind === 'row') return []
    const until = (block.kind === 'step' ? block.until : undefined) ?? Number.POSITIVE_INFINITY
    const end = body.findIndex(({ kind, t }, at) => at > index && (kind !== 'row' || t > until))
    return end < 0 ? [] : end
  })
  return [...stops, body.length]
}

/**
 * Returns the time at which to show the machines: that of the last visible block, but before the
 * event of any question that is still unanswered. It is negative if that event is at time 0.
 */
export function timeAtCursor(body: readonly WalkthroughBlock[], cursor: number): number {
  const question = body.slice(Math.max(0, cursor - 1)).find(({ kind }) => kind === 'question')
  return Math.min(body[cursor - 1]?.t ?? 0, (question?.t ?? Number.POSITIVE_INFINITY) - 1)
}

/** Maps a cursor to another rendering of the same run, keeping the step and the virtual time. */
export function translateCursor(
  from: readonly WalkthroughBlock[],
  cursor: number,
  to: readonly WalkthroughBlock[],
): number {
  const headings = from.slice(0, cursor).filter(({ kind }) => kind !== 'row').length
  const t = from[cursor - 1]?.t ?? -1
  const stops = [0, ...to.flatMap(({ kind }, at) => (kind !== 'row' ? [at + 1] : [])), to.length]
  const begin = stops[headings] ?? to.length
  const end = headings + 1 < stops.length - 1 ? (stops[headings + 1] ?? to.length) - 1 : to.length
  return begin + to.slice(begin, end).filter((section) => section.t <= t).length
}
