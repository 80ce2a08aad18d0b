// The text in the editor. A draft belongs to a workspace: a run as the reader has opened it, and all
// that the reader has made of it since. Each entry of the browser's history names its workspace, so
// Back finds the drafts again. They end with the tab, so the page asks before it is left unsaved.

import { computed, signal } from '@preact/signals'
import { hashToHexId } from '../../base/hash.ts'
import { SCENARIO_FILE } from './documents.ts'
import { type FileEdits, type RunSpec, withoutEdits } from './run-spec.ts'
import type { LastSave } from './saved-steps.ts'
import { hasUnstored, readStored, writeStored } from './storage.ts'

export interface Draft {
  /** The text from which the edit began. */
  readonly original: string
  readonly text: string
  readonly isSaved?: true
}

const allDrafts = signal(readStored<Record<string, Readonly<Record<string, Draft>>>>('edits') ?? {})

export const workspace = signal('')

/** Returns a key of the texts and options of a run, so that opening them again finds the drafts. */
export function workspaceOf(spec: RunSpec): string {
  const { scenarioName, edits, trace, seed, bugs = [], etcdVersion } = withoutEdits(spec)
  return hashToHexId(JSON.stringify([scenarioName, edits, trace, seed, bugs, etcdVersion]))
}

/** The drafts of the current workspace, by file. The most recent one is last. */
export const drafts = computed(() => allDrafts.value[workspace.value] ?? {})

/** @param draft - Undefined discards it. */
export function storeDraft(file: string, draft?: Draft, id = workspace.value): void {
  const { [file]: _, ...others } = allDrafts.value[id] ?? {}
  const own = draft === undefined ? others : { ...others, [file]: draft }
  allDrafts.value = { ...allDrafts.value, [id]: own }
  writeStored('edits', allDrafts.value)
}

/** Returns the most recent download of the file of a run. */
export const findLastSave = ({ file }: RunSpec): LastSave | undefined => readStored(`saved ${file}`)

/** Records that Save has downloaded `text`. `steps` are the reader's added steps that Save wrote into it. */
export function markSaved(spec: RunSpec, text: string, steps: LastSave['steps']): void {
  const before = [withoutEdits(spec), spec].flatMap(({ edits }) => edits[SCENARIO_FILE] ?? [])
  if (spec.file !== undefined && before.length > 0)
    writeStored(`saved ${spec.file}`, { before, text, steps } satisfies LastSave)
  for (const [file, draft] of Object.entries(drafts.value))
    storeDraft(file, { ...draft, isSaved: true })
}

/** Lists the drafts of a workspace whose files have changed on disk since the edit began. */
export const listOutdatedDrafts = (id: string, onDisk: FileEdits) =>
  Object.entries(allDrafts.value[id] ?? {}).flatMap(([file, draft]) => {
    const current = onDisk[file] ?? draft.original
    return current === draft.original ? [] : { ...draft, file, current }
  })

/**
 * Moves the drafts of a workspace to the files that a served page has just read from disk. If a file has changed
 * in both places, the reader decides. Returns the files whose drafts were given up.
 *
 * @param savedText - The text that Save has made of the scenario's draft.
 */
export function rebaseDrafts(
  id: string,
  onDisk: FileEdits,
  nameOf: (file: string) => string,
  savedText: string | undefined,
): string[] {
  return listOutdatedDrafts(id, onDisk).flatMap(({ file, current, original, text, isSaved }) => {
    const isDropped =
      [original, current].includes(text) ||
      (isSaved && current === savedText) ||
      confirm(
        `${nameOf(file)} has changed on disk, and you have edited it here.\n\nOK discards your edit and shows the file on disk. Cancel keeps your edit.`,
      )
    storeDraft(file, isDropped ? undefined : { original: current, text }, id)
    return isDropped ? file : []
  })
}

const hasUnsavedDrafts = (): boolean =>
  Object.values(allDrafts.value)
    .flatMap((files) => Object.values(files))
    .some(({ original, text, isSaved }) => !isSaved && text !== original)

// A browser does not tell a reload from the closing of the tab.
addEventListener('beforeunload', (event) => {
  if (hasUnstored() || hasUnsavedDrafts()) event.preventDefault()
})
