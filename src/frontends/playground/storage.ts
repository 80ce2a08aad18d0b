// Keeps what a link must not hold: the files that the user has opened or edited. They are in the
// storage of the browser's tab, so they survive a reload and Back.

import { deepEqual } from 'fast-equals'
import type { RunFiles } from './run-spec.ts'

/** The keys that the browser has refused to store, as it does with a large trace. */
const unstored = new Set<string>()

export const hasUnstored = (): boolean => unstored.size > 0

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

export const createId = (): string => crypto.getRandomValues(new Uint32Array(2)).join('')

const filesById = new Map<string, RunFiles>()

/** Returns the ID of the files. It is random, and so says nothing about their contents. */
export function storeFiles(files: RunFiles): string {
  for (const [id, known] of filesById) if (deepEqual(known, files)) return id
  const id = createId()
  filesById.set(id, files)
  writeStored(`files ${id}`, files)
  return id
}

export function findFiles(id: string): RunFiles | undefined {
  const files = filesById.get(id) ?? readStored<RunFiles>(`files ${id}`)
  if (files !== undefined) filesById.set(id, files)
  return files
}
