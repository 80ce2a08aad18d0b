import { useLayoutEffect, useRef } from 'preact/hooks'
import { listMachineActions } from '../dock/sandbox-panel.tsx'
import { currentFrame, machineMenu, showTab } from '../state.ts'
import { PHONE_WIDTH } from './layout.ts'
import { inspect } from './raft/inspector.tsx'
import { hasRaftView } from './raft/state.ts'

const GAP = 12

/** Offers what can be done to a machine or to the discovery service, beside its box or, on a phone, below it. */
export function MachineMenu({ name, box }: { name: string; box: DOMRect }) {
  const element = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const menu = element.current
    if (menu === null) return
    menu.showPopover()
    const [maxLeft, maxTop] = [innerWidth - menu.offsetWidth, innerHeight - menu.offsetHeight]
    const beside = [box.right + GAP, box.left - GAP - menu.offsetWidth].find(
      (x) => innerWidth >= PHONE_WIDTH && x > 0 && x < maxLeft,
    )
    menu.style.left = `${beside ?? maxLeft / 2}px`
    menu.style.top = `${Math.min(maxTop - GAP, beside ? box.top : box.bottom + GAP)}px`
    menu.querySelector('button')?.focus()
  }, [box])
  const isMachine = name in currentFrame.value.actors
  const actions = {
    ...listMachineActions(name),
    Inspect: isMachine && hasRaftView.value && (() => inspect(name)),
    'Show the journal': isMachine && (() => showTab('journal')),
  }
  const choose = (action: () => unknown): void => {
    element.current?.hidePopover()
    action()
  }
  return (
    <div
      ref={element}
      class="machine-menu"
      popover="auto"
      role="dialog"
      aria-label={name}
      onToggle={({ newState }) => {
        if (newState === 'closed' && machineMenu.value?.box === box) machineMenu.value = null
      }}
    >
      {Object.entries(actions).map(
        ([label, action]) =>
          action && (
            <button type="button" key={label} onClick={() => choose(action)}>
              {label}
            </button>
          ),
      )}
    </div>
  )
}
