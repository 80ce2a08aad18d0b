import { askWhatBreaks, stopBreaking } from './captions.tsx'
import { copyLink, sheet } from './header.tsx'
import { back, next, seeAs, seek } from './player.ts'
import { chosen, cursor, playback, focus, isDockOpen, isPlaying, preview, reel, tab } from './state.ts'

const KEYS: Readonly<Record<string, () => void>> = {
  ArrowRight: next,
  ArrowLeft: back,
  ' ': () => (isPlaying.value ? seek(cursor.value) : next()),
  '.': () => seek(cursor.value + 1),
  ',': () => seek(cursor.value - 1),
  Home: () => seek(0),
  End: () => seek(playback.value.pictures.length - 1),
  b: () => (preview.value === undefined ? askWhatBreaks() : stopBreaking()),
  l: () => void seeAs(focus.value),
  y: () => void copyLink(),
  Escape: () => {
    stopBreaking()
    isDockOpen.value = false
  },
  '?': () => (sheet.value = 'help'),
}

function choose(name: string): void {
  chosen.value = name
  tab.value = 'journal'
}

/** Keys act on the page unless somebody writes, or a dialog lies over it. */
export function listenToKeys(): void {
  addEventListener('keydown', (event) => {
    const { key, target, ctrlKey, altKey, metaKey } = event
    if (ctrlKey || altKey || metaKey || sheet.value !== null) return
    const isField = target instanceof Element && target.matches('textarea, select, input')
    if (isField && key !== 'Escape') return
    if (key === ' ' && target instanceof Element && target.matches('button, [role=button]')) return
    const machine = /^[1-9]$/.test(key) ? reel.value.machines[Number(key) - 1] : undefined
    const act = machine === undefined ? KEYS[key] : () => choose(machine.name)
    if (act === undefined) return
    event.preventDefault()
    act()
  })
}
