import { copyLink } from '../header.tsx'
import { isReportShown } from '../report/report.tsx'
import { inspect } from '../stage/raft/inspector.tsx'
import { chooseNextView, messagesInFlight } from '../stage/raft/state.ts'
import {
  activeTab,
  currentRun,
  cursor,
  faultPreview,
  focusedMachine,
  isDockOpen,
  openDialog,
  selectedMachine,
} from '../state.ts'
import { closeFaultMenu, openFaultMenu } from './captions.tsx'
import {
  nextStep,
  previousStep,
  seek,
  seekUpToQuestion,
  togglePlayback,
  toggleViewpoint,
} from './player.ts'

const KEYS: Readonly<Record<string, () => void>> = {
  ArrowRight: nextStep,
  ArrowLeft: previousStep,
  ' ': togglePlayback,
  '.': () => seek(cursor.value + 1),
  ',': () => seek(cursor.value - 1),
  Home: () => seek(0),
  End: () => seekUpToQuestion(Number.POSITIVE_INFINITY),
  b: () => (faultPreview.value === undefined ? openFaultMenu() : closeFaultMenu()),
  v: chooseNextView,
  m: () => inspect(messagesInFlight.value[0]),
  '/': () => (openDialog.value = 'scenarios'),
  l: () => void toggleViewpoint(focusedMachine.value),
  y: () => void copyLink(),
  Escape: () => {
    closeFaultMenu()
    isDockOpen.value = false
  },
  '?': () => (openDialog.value = 'help'),
}

function choose(name: string): void {
  selectedMachine.value = name
  activeTab.value = 'journal'
}

/** Installs the keyboard shortcuts. They are inactive in text fields and while a dialog is open. */
export function installShortcuts(): void {
  addEventListener('keydown', (event) => {
    const { key, target, ctrlKey, altKey, metaKey } = event
    if (ctrlKey || altKey || metaKey || openDialog.value !== null || isReportShown.value) return
    const isField = target instanceof Element && target.matches('textarea, select, input')
    if (isField && key !== 'Escape') return
    if (
      key === ' ' &&
      target instanceof Element &&
      target.matches('button, summary, [role=button]')
    )
      return
    const machine = /^[1-9]$/.test(key) ? currentRun.value.machines[Number(key) - 1] : undefined
    const act = machine === undefined ? KEYS[key] : () => choose(machine.name)
    if (act === undefined) return
    event.preventDefault()
    act()
  })
}
