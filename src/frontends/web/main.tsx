import { effect } from '@preact/signals'
import { render } from 'preact'
import { Story } from './captions.tsx'
import { Dock, tabs } from './dock/dock.tsx'
import { JournalText } from './dock/journal-text.tsx'
import { Head, Sheets } from './header.tsx'
import { keepFocus } from './keep-focus.ts'
import { lens } from './machine-view.ts'
import type { Reel } from './play.ts'
import { load, seeAs, seek, warmUp } from './player.ts'
import { listenToKeys } from './shortcuts.ts'
import { Stage } from './stage.tsx'
import {
  ask,
  violations,
  chosen,
  cursor,
  playback,
  focus,
  isBusy,
  isDockOpen,
  isPlaying,
  lessons,
  original,
  picture,
  positionOf,
  reel,
  sayTime,
  tab,
} from './state.ts'
import { Time } from './timeline.tsx'
import { type Asked, readAddress, writeAddress } from './url-state.ts'

function Page() {
  return (
    <main class={isPlaying.value ? 'page playing' : 'page'} aria-busy={isBusy.value}>
      <Head />
      <Stage />
      <Story />
      <Time />
      <NowLine />
      <Dock />
      <Sheets />
    </main>
  )
}

/** On narrow windows: the dock's current line, which opens it. */
function NowLine() {
  const { seq } = picture.value
  const line = playback.value.journal.findLast((one) => one.machine === focus.value && one.seq <= seq)
  return (
    <button type="button" class="now-line" onClick={() => (isDockOpen.value = true)}>
      <time>{sayTime(line?.t ?? 0)}</time>
      <span>
        <JournalText text={line?.text ?? `${focus.value} $ journalctl -u ${playback.value.unit}`} />
      </span>
    </button>
  )
}

/** Shows what an address asks for; false when it names no story that is there. */
function open(hash: string): boolean {
  const asked = readAddress(hash)
  const stories = lessons.flatMap((lesson) => lesson.stories)
  if (asked === undefined || !stories.some(({ name }) => name === asked.ask.story)) return false
  const shown = tabs().find((name) => name === asked.tab)
  if (shown !== undefined) tab.value = shown
  const { story, seed, faults } = asked.ask
  const { value: now } = ask
  const isShown =
    story === now.story && seed === now.seed && faults.length + now.faults.length === 0
  const at = (loaded: Reel): number => positionOf(loaded.playback.pictures, asked.seq)
  if (isShown) {
    seek(at(reel.value))
    void lookAs(asked)
  } else void load(asked.ask, at).then(() => lookAs(asked))
  return !isShown
}

/** Chooses the machine of an address, and the eyes through which it looks, where there are such machines. */
async function lookAs(asked: Asked): Promise<void> {
  const known = (name: string | null): string | null =>
    reel.value.machines.find((machine) => machine.name === name)?.name ?? null
  const eyes = known(asked.eyes)
  if (eyes === null) lens.value = null
  else if (lens.value?.name !== eyes) await seeAs(eyes)
  chosen.value = known(asked.chosen) ?? eyes
}

const app = document.getElementById('app')
if (app !== null) render(<Page />, app)
performance.mark('shown')
// A broken rule is told where it is explained.
let known = 0
effect(() => {
  const count = violations.value.length
  if (count > known) tab.value = 'checks'
  known = count
})
listenToKeys()
keepFocus()
// The engine's text stands behind this script: it is not there yet.
addEventListener('DOMContentLoaded', () => {
  if (!open(location.hash)) setTimeout(warmUp, 300)
  addEventListener('hashchange', () => open(location.hash))
  let timer = 0
  effect(() => {
    void [cursor.value, ask.value, tab.value, chosen.value, lens.value]
    clearTimeout(timer)
    timer = window.setTimeout(writeAddress, 200)
  })
})
// For tests, and for whoever looks under the bonnet.
Object.defineProperty(window, 'etcdsim', {
  value: { ask, reel, original, cursor, isBusy, seek, load },
})
