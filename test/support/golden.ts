// The form in which test/golden keeps the runs of the built-in scenarios. Any change of a delay moves
// every later event a little, so a walkthrough is kept without its exact times. One file of
// fingerprints pins them instead. See "Golden files" in docs/CONTRIBUTING.md.

import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'

export const FINGERPRINTS_FILE = fileURLToPath(
  new URL('../golden/fingerprints.txt', import.meta.url),
)

/** The time at the start of a row, such as `3.490s` or `7d 00:00:01.032`. */
const ROW_TIME = /^( *(?:\d+d )?[\d:]+)\.\d{3}(?=s? )/gm
/** A measured time has three decimals or more. A setting such as `1.5s` has fewer, and stays. */
const FRACTION = /(?<=\d)\.\d{3,}(?=m?s\b)|(?<=\d:\d\d:\d\d)\.\d{3}/g
/** A cluster of etcd 0.4 is named after the machine and the microsecond of its bootstrap. */
const BOOTSTRAP_TIME = /(?<=\w@)\d+\b/g
const FINGERPRINT = /(?<=^ fingerprint +)[0-9a-f]+/m

/** Omits the fractions of times, the time in cluster names and the fingerprint. Rows stay aligned. */
export function omitExactTimes(walkthrough: string): string {
  return walkthrough
    .replace(ROW_TIME, (time, whole: string) => whole.padStart(time.length))
    .replace(FRACTION, '')
    .replace(BOOTSTRAP_TIME, '…')
    .replace(FINGERPRINT, '…')
}

/** Returns the pinned fingerprint of each built-in scenario, by its name. */
export function readFingerprints(): ReadonlyMap<string, string> {
  const rows = readFileSync(FINGERPRINTS_FILE, 'utf8').matchAll(/^(\S+) +(\S+)$/gm)
  return new Map([...rows].map(([, fingerprint = '', name = '']) => [name, fingerprint]))
}
