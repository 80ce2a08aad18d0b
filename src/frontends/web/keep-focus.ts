import { isDockOpen } from './state.ts'

const AFTER = ['dialog[open] .close', '.story [tabindex]', '.go button']

/**
 * Never loses the keyboard's place: when what has the focus is gone or out of use, it goes on at the question that is
 * asked now, or at the film's own buttons.
 */
export function keepFocus(): void {
  let last: Element | null = null
  addEventListener('focusin', ({ target }) => {
    last = target instanceof Element ? target : null
  })
  const look = (): void => {
    if (last === null || (last.isConnected && !last.matches(':disabled'))) return
    last = null
    const [next] = AFTER.flatMap((where) => document.querySelector<HTMLElement>(where) ?? [])
    next?.focus({ preventScroll: true })
  }
  const changes = { subtree: true, childList: true, attributeFilter: ['disabled'] }
  new MutationObserver(look).observe(document.body, changes)
  // In narrow windows the dock lies over the line that opens it.
  isDockOpen.subscribe((isOpen) => {
    const place = isOpen ? '[role=tab][aria-selected=true]' : '.now-line'
    if (last === null) return
    requestAnimationFrame(() => document.querySelector<HTMLElement>(place)?.focus())
  })
}
