// Keeps what a link must not hold: the files that the user has opened or edited, and the text in the
// editor. They are in the storage of the browser's tab, so they survive a reload and Back.
// That storage ends with the tab, so the page asks before it is left with text that has not been saved.

import { signal } from '@preact/signals'
import { deepEqual } from 'fast-equals'
import type { RunFiles } from './run-spec.ts'

/** The keys that the browser has refused to store, as it does with a large trace. */
const unstored = new Set<string>()

/** Saved pages can share a storage. */
const toStorageKey = (key: string): string => `etcdsim ${location.pathname} ${key}`

export function writeStored(key: string, value: unknown): void {
  try {
    sessionStorage.setItem(toStorageKey(key), JSON.stringify(value))
    unstored.delete(key)
  } catch {
    unstored.add(key)
  }
}

export function readStored<T>(key: string): T | undefined {
  try {
    return JSON.parse(sessionStorage.getItem(toStorageKey(key)) ?? 'null') ?? undefined
  } catch {
    return undefined
  }
}

const filesById = new Map<string, RunFiles>()

/** Returns the ID of the files. It is random, and so says nothing about their contents. */
export function storeFiles(files: RunFiles): string {
  for (const [id, known] of filesById) if (deepEqual(known, files)) return id
  const id = crypto.getRandomValues(new Uint32Array(2)).join('')
  filesById.set(id, files)
  writeStored(`files ${id}`, files)
  return id
}

export function findFiles(id: string): RunFiles | undefined {
  const files = filesById.get(id) ?? readStored<RunFiles>(`files ${id}`)
  if (files !== undefined) filesById.set(id, files)
  return files
}

/** The latest text in the editor, by the name of the scenario and then of the file. */
export const drafts = signal(
  readStored<Readonly<Record<string, RunFiles['edits']>>>('drafts') ?? {},
)

/** @param text - Undefined discards the draft. */
export function storeDraft(scenarioName: string, file: string, text?: string): void {
  const { [file]: _, ...others } = drafts.value[scenarioName] ?? {}
  const own = text === undefined ? others : { ...others, [file]: text }
  drafts.value = { ...drafts.value, [scenarioName]: own }
  writeStored('drafts', drafts.value)
}

/** The drafts as they were when their scenario was last downloaded. */
let savedDrafts = readStored<typeof drafts.value>('saved drafts') ?? {}

export function markDraftsSaved(scenarioName: string): void {
  savedDrafts = { ...savedDrafts, [scenarioName]: drafts.value[scenarioName] ?? {} }
  writeStored('saved drafts', savedDrafts)
}

/** Discards the drafts that the user has downloaded, so that they do not hide a later version of the file. */
export function discardSavedDrafts(scenarioName: string): void {
  for (const [file, text] of Object.entries(savedDrafts[scenarioName] ?? {}))
    if (drafts.value[scenarioName]?.[file] === text) storeDraft(scenarioName, file)
}

const hasUnsavedDrafts = (): boolean =>
  Object.entries(drafts.value).some(([name, texts]) =>
    Object.entries(texts).some(([file, text]) => savedDrafts[name]?.[file] !== text),
  )

// A browser does not tell a reload from the closing of the tab.
addEventListener('beforeunload', (event) => {
  if (unstored.size > 0 || hasUnsavedDrafts()) event.preventDefault()
})
