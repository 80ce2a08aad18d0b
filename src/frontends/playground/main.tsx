// Entry point of the playground, a Preact app that is built into one HTML file by
// `scripts/build/page.ts`.
//
// The simulator runs in a web worker (`worker.ts`, `play.ts`). It turns a `RunSpec` (scenario,
// seed, added steps and edited files) into a `PlaygroundRun`, which holds every frame of the playback.
// Injecting a fault reruns the scenario from the start, which determinism makes equivalent to
// forking it.
//
// `build-scenario.ts` makes the scenario, `execute.ts` runs it or replays a trace, and `result.ts`
// gives the verdict, with the list of `step-results.ts`. The CLI can add files and a report
// (`report.tsx`) to the page: `embedded.ts`.
//
// `state.ts` holds the UI state as signals, `player.ts` has the operations on it, and
// `url-state.ts` mirrors it in the URL, as a `Link` (`link.ts`) that refers to the user's files in
// `storage.ts`. `choose-page.ts` decides between captions and a report. The page consists of `header.tsx`, `stage.tsx` (the cluster
// view, or the Raft view in `raft/`), `captions.tsx`, `timeline.tsx` and the side panel in `dock/`.
// The lesson `two-worlds` has its own layout: `two-worlds.tsx`.

import { effect } from '@preact/signals'
import { deepEqual } from 'fast-equals'
import { render } from 'preact'
import { SimError } from '../../base/errors.ts'
import { Dock, visibleTabs } from './dock/dock.tsx'
import { JournalText } from './dock/journal-text.tsx'
import { SandboxOpener } from './dock/sandbox-panel.tsx'
import { Dialogs, Header } from './header.tsx'
import { installFocusRecovery } from './keep-focus.ts'
import { type Link, parseLink } from './link.ts'
import { confirmLoaded, installFileDrop, reject } from './open-file.tsx'
import type { PlaygroundRun } from './play.ts'
import { CaptionBar } from './player/captions.tsx'
import { load, seek, toggleViewpoint, warmUpWorker } from './player/player.ts'
import { installShortcuts } from './player/shortcuts.ts'
import { Slider, Timeline } from './player/timeline.tsx'
import { noteRelease, ReleaseNotice } from './release-notice.tsx'
import { showInitialView } from './report/failures.ts'
import { ReportPage } from './report/report.tsx'
import type { RunSpec } from './run-spec.ts'
import { MachineMenu } from './stage/machine-menu.tsx'
import { leaveViewpoint } from './stage/machine-view.ts'
import { chosenView } from './stage/raft/state.ts'
import { Stage } from './stage/stage.tsx'
import {
  activeTab,
  baselineRun,
  currentRun,
  cursor,
  departures,
  embedded,
  focusedMachine,
  formatTimestamp,
  frameIndexOf,
  isBusy,
  isDockOpen,
  isInCourse,
  isPlaying,
  isReportShown,
  journalSoFar,
  loadingScenario,
  machineMenu,
  playback,
  runSpec,
  sandbox,
  selectedMachine,
  violations,
  worldsChoice,
} from './state.ts'
import { isTwoWorlds, TwoWorldsLesson } from './two-worlds.tsx'
import { formatCurrentLink, resolveLink, updateAddressBar } from './url-state.ts'

function Page() {
  if (isReportShown.value && embedded.report !== undefined)
    return <ReportPage report={embedded.report} />
  const run = currentRun.value
  if (isTwoWorlds(run)) {
    return (
      <main class="page two-worlds" aria-busy={isBusy.value}>
        <Header />
        <ReleaseNotice />
        <TwoWorldsLesson run={run} />
        <Dialogs />
      </main>
    )
  }
  return (
    <main
      class={`page${loadingScenario.value === null ? '' : ' loading'}${isPlaying.value ? ' playing' : ''}${run.report ? ' has-report' : ''}`}
      aria-busy={isBusy.value}
    >
      <Header />
      <ReleaseNotice />
      <Stage />
      {machineMenu.value && <MachineMenu {...machineMenu.value} />}
      <CaptionBar />
      {run.report ? <Slider class="scrubber" /> : <Timeline />}
      <CurrentJournalLine />
      <Dock />
      <Dialogs />
    </main>
  )
}

/** Shows the current journal line on narrow windows. Clicking it opens the dock. */
function CurrentJournalLine() {
  if (sandbox.value !== undefined) return <SandboxOpener />
  if (isInCourse.value) return null
  const line = journalSoFar.value.at(-1)
  return (
    <button type="button" class="current-line" onClick={() => (isDockOpen.value = true)}>
      <time>{formatTimestamp(line?.t ?? 0)}</time>
      <span>
        <JournalText
          text={line?.text ?? `${focusedMachine.value} $ journalctl -u ${playback.value.unit}`}
        />
      </span>
    </button>
  )
}

/**
 * Parses a URL fragment or, if it is empty, the initial fragment embedded in the page. Reports a
 * damaged link.
 */
function parseStart(hash: string): { link: Link; spec: RunSpec } | undefined {
  try {
    const link = parseLink(hash.length > 1 ? hash : embedded.start)
    return link && { link, spec: resolveLink(link) }
  } catch (thrown) {
    if (!(thrown instanceof SimError)) throw thrown
    reject('the link', thrown.issues)
    return undefined
  }
}

/** Applies a URL fragment. Returns true if that started loading a run. */
function open(hash: string): boolean {
  const start = parseStart(hash)
  isReportShown.value = start === undefined && embedded.report !== undefined
  if (start === undefined) return false
  const { link, spec } = start
  noteRelease(link, spec)
  const { seq = 0, offset = 0 } = link.position ?? {}
  const at = (loaded: PlaygroundRun): number => frameIndexOf(loaded.playback.frames, seq) + offset
  const isShown = loadingScenario.value === null && !isBusy.value && deepEqual(spec, runSpec.value)
  if (isShown) {
    leaveViewpoint()
    departures.value = link.departures ?? []
    worldsChoice.value = link.choice
    seek(at(currentRun.value))
    void restoreSelection(link)
  } else {
    void load(spec, at, link).then(() => {
      if (confirmLoaded(spec)) void restoreSelection(link)
    })
  }
  return !isShown
}

/** Restores the tab, the selected machine and the viewpoint from the URL, ignoring unknown names. */
async function restoreSelection(link: Link): Promise<void> {
  if (link.position === undefined) showInitialView()
  chosenView.value = link.view ?? null
  const shown = visibleTabs().find((name) => name === link.tab)
  if (shown !== undefined) activeTab.value = shown
  const known = (name: string | undefined): string | null =>
    currentRun.value.machines.find((machine) => machine.name === name)?.name ?? null
  const viewpointMachine = known(link.viewpointMachine)
  if (viewpointMachine !== null) await toggleViewpoint(viewpointMachine)
  selectedMachine.value = known(link.selectedMachine) ?? viewpointMachine
}

// Hide the run that is built into the page if the URL requests another one.
const requested = parseStart(location.hash)?.spec
if (requested && !deepEqual(requested, runSpec.value))
  loadingScenario.value = requested.scenarioName
const app = document.getElementById('app')
if (app !== null) render(<Page />, app)
performance.mark('shown')
// Switch to the Checks tab when playback reaches a new violation.
let known = 0
effect(() => {
  const count = violations.value.length
  if (count > known && sandbox.value === undefined) activeTab.value = 'checks'
  known = count
})
effect(() => {
  document.title = `${currentRun.value.title} | etcdsim`
})
installShortcuts()
installFileDrop()
installFocusRecovery()
// The engine's source follows this script in the HTML, so wait until it has been parsed.
addEventListener('DOMContentLoaded', () => {
  if (!open(location.hash)) {
    loadingScenario.value = null
    setTimeout(warmUpWorker, 300)
  }
  // The page may have rewritten the address by the time that it handles this event.
  addEventListener('hashchange', ({ newURL }) => open(new URL(newURL).hash))
  let timer = 0
  effect(() => {
    clearTimeout(timer)
    // While a run loads, the address may be the one that has asked for it.
    if (isBusy.value || isReportShown.value) return
    // The effect depends on every signal that a link describes.
    formatCurrentLink()
    timer = window.setTimeout(updateAddressBar, 200)
  })
})
// Exposed for the browser tests and for debugging in the console.
Object.defineProperty(window, 'etcdsim', {
  value: { runSpec, currentRun, baselineRun, cursor, activeTab, isBusy, seek, load },
})
