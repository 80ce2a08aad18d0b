import { readFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { brotliDecompressSync, inflateRawSync } from 'node:zlib'
import { hashDigits } from '../../base/hash.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'

/** A scenario of the package as the build has read it, and `hashDigits` of the text it was read from. */
export interface ReadyScenario {
  readonly digits: string
  readonly scenario: Scenario
}

/** Where the build puts them; there is no such folder beside the sources. */
const READY = fileURLToPath(new URL('ready', import.meta.url))
/** Three of them, which the others are packed by: they have much in common. */
const DICTIONARY = 'dictionary.br'

/**
 * The scenario of a file without reading YAML; undefined unless the file, with the user-data beside
 * it, is one that the build has read.
 *
 * Reading YAML and checking it costs more than all else before the first line.
 */
export function readyScenario(path: string, shownAs: string): Scenario | undefined {
  const packed = bytesOf(join(READY, `${basename(path)}.json.deflate`))
  if (packed === undefined) return undefined
  const dictionary = brotliDecompressSync(readFileSync(join(READY, DICTIONARY)))
  const ready = inflateRawSync(packed, { dictionary }).toString('utf8')
  const named = (key: string, value: unknown) => (key === 'file' ? shownAs : value)
  // What the build has written: nobody else puts files beside the program.
  const { digits, scenario } = JSON.parse(ready, named) as ReadyScenario
  const isSame =
    hashDigits(textOf(path) ?? '') === digits &&
    scenario.machines
      .flatMap((machine) => [machine, ...(machine.datasources ?? [])])
      .every(
        ({ userData, userDataFile }) =>
          userDataFile === null || textOf(join(dirname(path), userDataFile)) === userData,
      )
  return isSame ? scenario : undefined
}

const textOf = (path: string): string | undefined => bytesOf(path)?.toString('utf8')

function bytesOf(path: string): Buffer | undefined {
  try {
    return readFileSync(path)
  } catch {
    return undefined
  }
}
