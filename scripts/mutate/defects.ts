// Reads the planted defects and their scenarios. See "Planted defects" in docs/CONTRIBUTING.md.

import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { DEFECTS_DIR } from './bundle.ts'

export const listFiles = (extension: string) =>
  readdirSync(DEFECTS_DIR).filter((file) => file.endsWith(extension))
export const read = (file: string) => readFileSync(join(DEFECTS_DIR, file), 'utf8')
export const patchOf = (scenario: string) => scenario.replace(/\..*/, '.patch')

/** Reads a line `Field: a, b` from a comment of the scenario, or else from the header of its patch. */
export function readField(scenario: string, field: string): readonly string[] {
  const text = `${read(scenario)}\n${read(patchOf(scenario))}`
  return new RegExp(`^(?:# )?${field}: (.+)`, 'm').exec(text)?.[1]?.split(', ') ?? []
}
