import type { JSX } from 'preact'
import { violations, playback, isDockOpen, original, reel, type Tab, tab } from '../state.ts'
import { Checks } from './checks-panel.tsx'
import { Compare } from './compare-panel.tsx'
import { Config } from './config-panel.tsx'
import { Journal, Messages } from './journal-panel.tsx'
import { Reach } from './reach-panel.tsx'
import { List } from './registry-panel.tsx'

interface Panel {
  readonly name: string
  readonly view: () => JSX.Element
  /** A tab that has nothing to say is not there. */
  readonly isThere: () => boolean
}

const PANELS: Readonly<Record<Tab, Panel>> = {
  journal: { name: 'Journal', view: Journal, isThere: () => true },
  messages: { name: 'Messages', view: Messages, isThere: () => true },
  list: { name: 'List', view: List, isThere: hasList },
  checks: { name: 'Checks', view: Checks, isThere: () => true },
  config: { name: 'Config', view: Config, isThere: () => true },
  compare: { name: 'Compare', view: Compare, isThere: () => original.value !== null },
  reach: { name: 'Reach', view: Reach, isThere: () => tab.value === 'reach' },
}

function hasList(): boolean {
  return (
    reel.value.service !== null &&
    playback.value.pictures.some(({ list }) => Object.keys(list).length > 0)
  )
}

const isTab = (name: string): name is Tab => name in PANELS

/** The tabs that are there now, in their order. */
export const tabs = (): readonly Tab[] =>
  Object.keys(PANELS)
    .filter(isTab)
    .filter((name) => PANELS[name].isThere())

/** What the machines themselves say, and more for whoever wants to know. */
export function Dock() {
  const shown = tabs()
  const current = shown.includes(tab.value) ? tab.value : 'journal'
  const { view: View, name } = PANELS[current]
  const move = (event: KeyboardEvent): void => {
    const by = { ArrowRight: 1, ArrowLeft: -1 }[event.key]
    if (by === undefined) return
    event.stopPropagation()
    tab.value = shown[(shown.indexOf(current) + by + shown.length) % shown.length] ?? 'journal'
    const { currentTarget } = event
    if (!(currentTarget instanceof Element)) return
    requestAnimationFrame(() =>
      currentTarget.querySelector<HTMLElement>('[aria-selected=true]')?.focus(),
    )
  }
  return (
    <aside class={isDockOpen.value ? 'dock open' : 'dock'} aria-label="Details">
      <div class="bar">
        <div class="tabs" role="tablist" onKeyDown={move}>
          {shown.map((one) => (
            <button
              type="button"
              key={one}
              role="tab"
              id={`tab-${one}`}
              aria-selected={one === current}
              aria-controls="panel"
              tabIndex={one === current ? 0 : -1}
              onClick={() => (tab.value = one)}
            >
              {PANELS[one].name}
              {one === 'checks' && violations.value.length > 0 && <b>{violations.value.length}</b>}
            </button>
          ))}
        </div>
        <button type="button" class="close" onClick={() => (isDockOpen.value = false)}>
          Close
        </button>
      </div>
      <div class="panel" key={current} id="panel" role="tabpanel" aria-label={name} tabIndex={0}>
        <View />
      </div>
    </aside>
  )
}
