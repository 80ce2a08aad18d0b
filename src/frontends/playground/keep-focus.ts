import { isDockOpen } from './state.ts'

const FOCUS_FALLBACKS = ['dialog[open] .close', '.caption-bar [tabindex]', '.controls .next']

/**
 * Restores keyboard focus when the focused element is removed or disabled. Focus moves to the open
 * dialog, the current prompt or the button that leads on, in that order.
 */
export function installFocusRecovery(): void {
  let last: Element | null = null
  addEventListener('focusin', ({ target }) => {
    last = target instanceof Element ? target : null
  })
  const restoreFocus = (): void => {
    if (last === null || (last.isConnected && !last.matches(':disabled'))) return
    last = null
    const [next] = FOCUS_FALLBACKS.flatMap(
      (selector) => document.querySelector<HTMLElement>(selector) ?? [],
    )
    next?.focus({ preventScroll: true })
  }
  const changes = { subtree: true, childList: true, attributeFilter: ['disabled'] }
  new MutationObserver(restoreFocus).observe(document.body, changes)
  // On narrow windows the open dock covers the button that opened it.
  isDockOpen.subscribe((isOpen) => {
    const selector = isOpen ? '[role=tab][aria-selected=true]' : '.current-line'
    if (last === null) return
    requestAnimationFrame(() => document.querySelector<HTMLElement>(selector)?.focus())
  })
}
