import type { Issue } from '../../base/errors.ts'
// All that the page needs of the engine, beside the page: it never has to wait for a run.

import { type Hearings, hearingsOf } from './contact-intervals.ts'
import { type Difference, differenceOf } from './difference.ts'
import { type Ask, type Library, look, type Played, play, runOf } from './play.ts'
import { type SavedAs, writeRun } from './save.ts'

/** What the page wants of the worker. */
export type Wish =
  | { readonly id: number; readonly kind: 'play'; readonly ask: Ask }
  | { readonly id: number; readonly kind: 'save'; readonly ask: Ask; readonly as: SavedAs }
  | { readonly id: number; readonly kind: 'hear'; readonly ask: Ask }
  | { readonly id: number; readonly kind: 'differ'; readonly ask: Ask; readonly from: Ask }
  | { readonly id: number; readonly kind: 'look'; readonly file: string; readonly text: string }

/** What it gets. */
export type Granted = { readonly id: number } & Answer

type Answer =
  | Played
  | { readonly kind: 'issues'; readonly issues: readonly Issue[] }
  | { readonly kind: 'hearings'; readonly hearings: Hearings }
  | { readonly kind: 'difference'; readonly difference: Difference | null }
  | { readonly kind: 'text'; readonly text: string }

/** Put here by the build. */
declare const LIBRARY: Library

function grant(wish: Wish): Answer {
  switch (wish.kind) {
    case 'play':
      return play(wish.ask, LIBRARY)
    case 'save':
      return { kind: 'text', text: writeRun(wish.ask, LIBRARY, wish.as) }
    case 'hear':
      return { kind: 'hearings', hearings: hearingsOf(runOf(wish.ask, LIBRARY)) }
    case 'differ': {
      const [here, there] = [runOf(wish.ask, LIBRARY), runOf(wish.from, LIBRARY)]
      return { kind: 'difference', difference: differenceOf(here, there) }
    }
    case 'look':
      return { kind: 'issues', issues: look(wish.file, wish.text, LIBRARY) }
  }
}

addEventListener('message', ({ data }: MessageEvent<Wish>) => {
  const granted: Granted = { id: data.id, ...grant(data) }
  postMessage(granted)
})
