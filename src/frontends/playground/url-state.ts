// Keeps the address equal to what the page shows. Each run has its own entry in the browser's
// history, so Back undoes any change of the run.

import { throwIssue } from '../../base/errors.ts'
import { TWO_WORLDS } from '../../harness/scenario/lessons.ts'
import { throwDamagedLink } from './added-step.ts'
import { isGeneratedScenario } from './documents.ts'
import { workspace } from './drafts.ts'
import { formatLink, type Link } from './link.ts'
import { builtInNameOf, filesOf, hasOptions, type RunSpec, withEdits } from './run-spec.ts'
import { viewpoint } from './stage/machine-view.ts'
import { chosenView } from './stage/raft/state.ts'
import {
  activeTab,
  currentFrame,
  cursor,
  defaultRunSpec,
  departures,
  findScenario,
  frameIndexOf,
  hasOwnFiles,
  isOfEmbeddedFile,
  isReportShown,
  playback,
  RELEASE,
  runSpec,
  selectedMachine,
  unopened,
  worldsChoice,
  worldsView,
} from './state.ts'
import { findFiles, storeFiles } from './storage.ts'

/** Returns the fragment that describes the page. */
export function formatCurrentLink(): string {
  const { seq } = currentFrame.value
  const offset = cursor.value - frameIndexOf(playback.value.frames, seq)
  return formatLink({
    release: RELEASE,
    run: runSpec.value,
    filesId: hasOwnFiles.value ? storeFiles(filesOf(runSpec.value)) : undefined,
    departures: departures.value,
    position: cursor.value > 0 ? { seq, offset } : undefined,
    choice: worldsChoice.value,
    worldsView: worldsView.value,
    view: chosenView.value ?? undefined,
    tab: activeTab.value === 'journal' ? undefined : activeTab.value,
    selectedMachine: selectedMachine.value ?? undefined,
    viewpointMachine: viewpoint.value?.name,
  })
}

export const currentUrl = (): string => location.href.replace(/#.*$/, '') + formatCurrentLink()

/** Updates the current entry of the history. */
export function updateAddressBar(): void {
  if (isReportShown.value || unopened.value !== null) return
  // Skip a needless `replaceState`, because it may cancel a Back or Forward that has just begun.
  const isCurrent = formatCurrentLink() === location.hash && readWorkspace() === workspace.value
  if (!isCurrent) writeHistory('replaceState')
}

/** Keeps a run that cannot be shown in the current entry, so that a reload tries it again. */
export function keepInAddressBar(link: Link, spec: RunSpec, id: string): void {
  const filesId = link.filesId === undefined ? undefined : storeFiles(filesOf(spec))
  writeHistory('replaceState', formatLink({ ...link, run: spec, filesId }), id)
}

export function addHistoryEntry(): void {
  writeHistory('pushState')
}

/** Returns the workspace of the current entry. An entry that a link has just added has none. */
export const readWorkspace = (): string | undefined => history.state?.workspace

function writeHistory(
  method: 'pushState' | 'replaceState',
  link = formatCurrentLink(),
  id = workspace.value,
): void {
  try {
    history[method]({ workspace: id }, '', link)
  } catch {
    // A browser refuses this in a frame with `srcdoc`, where the page works without an address.
  }
}

/**
 * Returns the run of a link, with its files.
 *
 * @throws {SimError} LINK_DAMAGED.
 */
export function resolveLink({ run, filesId }: Link): RunSpec {
  const { scenarioName } = run
  if (filesId !== undefined) {
    const stored = { ...run, ...(findFiles(filesId) ?? throwMissingFiles()) }
    const own = { ...defaultRunSpec(scenarioName), ...run }
    if (!isOfEmbeddedFile(stored)) return stored
    // The edits apply to the files that the page has now, which a server may have read again.
    const drafts = Object.entries(stored.originals ?? {}).map(([file, original]) => [
      file,
      { original: own.edits[file] ?? original, text: stored.edits[file] },
    ])
    return withEdits(own, Object.fromEntries(drafts))
  }
  if (!isGeneratedScenario(scenarioName) && findScenario(scenarioName) === undefined)
    throwDamagedLink(`this page has no scenario "${scenarioName}"`)
  const spec = { ...defaultRunSpec(scenarioName), ...run }
  if (builtInNameOf(spec) === TWO_WORLDS.name && (run.steps.length > 0 || hasOptions(run)))
    throwDamagedLink(`${scenarioName} takes no steps and no bugs`)
  return spec
}

const throwMissingFiles = (): never =>
  throwIssue({
    code: 'LINK_DAMAGED',
    message: 'The link is for a file that was opened or edited in another browser tab.',
    hint: 'Save the scenario there, and open that file here.',
  })
