// Opens the run that the address asks for: at the start, after Back and Forward, and for a link.

import { effect } from '@preact/signals'
import { deepEqual } from 'fast-equals'
import { type Issue, SimError } from '../../base/errors.ts'
import { visibleTabs } from './dock/dock.tsx'
import { toDisplayPath } from './documents.ts'
import { findLastSave, listOutdatedDrafts, rebaseDrafts, workspace, workspaceOf } from './drafts.ts'
import { type Link, parseLink } from './link.ts'
import { noteRelease, reject } from './notices.tsx'
import { confirmLoaded } from './open-file.tsx'
import type { PlaygroundRun } from './play.ts'
import {
  cancelLoad,
  findErrors,
  load,
  seek,
  toggleViewpoint,
  warmUpWorker,
  withoutSavedSteps,
} from './player/player.ts'
import { showInitialView } from './report/failures.ts'
import { hasOptions, isAsWritten, type RunSpec, withoutEdits } from './run-spec.ts'
import { leaveViewpoint } from './stage/machine-view.ts'
import { chosenView } from './stage/raft/state.ts'
import {
  activeTab,
  canRunUnchanged,
  currentRun,
  defaultRunSpec,
  departures,
  embedded,
  frameIndexOf,
  isBusy,
  isOfEmbeddedFile,
  isReportShown,
  issues,
  loadingScenario,
  rejection,
  runSpec,
  selectedMachine,
  unopened,
  worldsChoice,
  worldsView,
} from './state.ts'
import {
  formatCurrentLink,
  keepInAddressBar,
  readWorkspace,
  resolveLink,
  updateAddressBar,
} from './url-state.ts'

/**
 * Parses a URL fragment or, if it is empty, the initial fragment embedded in the page. Reports a
 * damaged link.
 */
export function parseStart(hash: string): { link: Link; spec: RunSpec } | undefined {
  try {
    const link = parseLink(hash.length > 1 ? hash : embedded.start)
    return link && { link, spec: resolveLink(link) }
  } catch (thrown) {
    if (!(thrown instanceof SimError)) throw thrown
    reject('the link', thrown.issues)
    return undefined
  }
}

/** Shows a run without the edits that the reader gives up for the files on disk, once those are valid. */
async function reconcile(link: Link, spec: RunSpec, opened: string): Promise<void> {
  const onDisk = defaultRunSpec(spec.scenarioName)
  let errors = await findErrors(onDisk)
  // A file may be valid only with the link's options, such as a version, or one that it `needs`.
  if (errors?.length && hasOptions(spec))
    errors = await findErrors({ ...withoutEdits(spec), ...onDisk })
  if (errors === undefined) return
  if (errors.length > 0) return rejectFile(link, spec, opened, errors)
  const nameOf = (path: string) => toDisplayPath(spec, path)
  const dropped = rebaseDrafts(opened, onDisk.edits, nameOf, findLastSave(spec)?.text)
  show(link, withoutEdits(spec, dropped), opened)
}

/** Applies a URL fragment. Returns true if that started loading a run. */
function open(hash: string): boolean {
  rejection.value = null
  unopened.value = null
  const start = parseStart(hash)
  isReportShown.value = start === undefined && embedded.report !== undefined
  if (isReportShown.value) cancelLoad()
  if (start === undefined) return false
  const opened = readWorkspace() ?? workspaceOf(start.spec)
  const { link, spec } = start
  noteRelease(link, spec)
  if (!isOfEmbeddedFile(spec)) return show(link, spec, opened)
  if (embedded.readErrors !== undefined) {
    rejectFile(link, spec, opened, embedded.readErrors)
    return false
  }
  if (listOutdatedDrafts(opened, defaultRunSpec(spec.scenarioName).edits).length === 0)
    return show(link, spec, opened)
  void reconcile(link, spec, opened)
  return true
}

/** Shows a run at the place that its link names. Returns true if that started loading it. */
function show(link: Link, spec: RunSpec, opened: string): boolean {
  const { seq = 0, offset = 0 } = link.position ?? {}
  const at = (loaded: PlaygroundRun): number => frameIndexOf(loaded.playback.frames, seq) + offset
  const isShown = loadingScenario.value === null && !isBusy.value && deepEqual(spec, runSpec.value)
  if (isShown) {
    workspace.value = opened
    leaveViewpoint()
    departures.value = link.departures ?? []
    worldsChoice.value = link.choice
    worldsView.value = link.worldsView
    seek(at(currentRun.value))
    void restoreSelection(link)
  } else {
    void withoutSavedSteps(spec, async (unsaved) => {
      const departures = link.departures?.slice(spec.steps.length - unsaved.steps.length) ?? []
      if (!(await load(unsaved, at, { link: { ...link, departures }, workspace: opened }))) return
      const isInvalid = issues.value.length > 0
      if (confirmLoaded(unsaved)) void restoreSelection(link)
      else if (isInvalid && spec.file !== undefined) {
        leaveUnopened(link, spec, opened)
        await tryUnchanged(spec)
      }
    })
  }
  return !isShown
}

/** Shows the errors of the files on disk in place of a run. */
function rejectFile(link: Link, spec: RunSpec, opened: string, errors: readonly Issue[]): void {
  cancelLoad()
  reject(spec.file ?? spec.scenarioName, errors)
  leaveUnopened(link, spec, opened)
}

function leaveUnopened(link: Link, spec: RunSpec, opened: string): void {
  unopened.value = spec
  canRunUnchanged.value = false
  isReportShown.value = false
  keepInAddressBar(link, spec, opened)
}

/** Finds out whether only the reader's changes keep a file from running. */
async function tryUnchanged(spec: RunSpec): Promise<void> {
  if (!isOfEmbeddedFile(spec) || (isAsWritten(spec) && spec.originals === undefined)) return
  const errors = await findErrors(defaultRunSpec(spec.scenarioName))
  if (errors === undefined) return
  canRunUnchanged.value = errors.length === 0
  isBusy.value = false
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

/** Opens the run of the address, and from then on keeps the two equal. */
export function installNavigation(): void {
  workspace.value = workspaceOf(runSpec.value)
  if (!open(location.hash)) {
    loadingScenario.value = null
    setTimeout(warmUpWorker, 300)
  }
  // The page may have rewritten the address by the time that it handles this event.
  addEventListener('hashchange', ({ newURL }) => open(new URL(newURL).hash))
  // Two entries can have one address, as two new sandboxes do.
  addEventListener('popstate', () => (workspace.value = readWorkspace() ?? workspace.value))
  let timer = 0
  effect(() => {
    clearTimeout(timer)
    // While a run loads, the address may be the one that has asked for it.
    if (isBusy.value || isReportShown.value || unopened.value !== null) return
    // The effect depends on every signal that a link describes.
    formatCurrentLink()
    timer = window.setTimeout(updateAddressBar, 200)
  })
}
