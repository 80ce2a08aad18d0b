// Conformance driver for etcd 3.5 and later.
//
// A release has a folder of recordings with three kinds of files; its README describes them.
// Overlays in `v3-keys/` replace some answers of the recordings of 3.4, which `../v3-keys/` then
// replays. `flags/` has command lines (flags.ts). Every other subfolder has lifecycles of whole
// clusters (lifecycle.ts). Both run in a `Lab` (lab.ts), and compare.ts checks answers and logs.

import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { toPortablePath } from '../../../src/harness/files/platform.ts'
import type { ConformanceKind, Recording } from '../kind.ts'
import { playSequence } from '../v3-keys/play.ts'
import type { Expected, Sequence } from '../v3-keys/sequence.ts'
import { playFlags } from './flags.ts'
import { playLifecycle } from './lifecycle.ts'

/** The answers of a release that differ from those of 3.4. */
interface Overlay {
  readonly steps?: readonly { readonly id: number; readonly expect: Expected }[]
  readonly lastStep?: number
  /** The reason why the recording does not apply to this release. */
  readonly skip?: string
}

const OVERLAYS = 'v3-keys'

const jsonFilesIn = (folder: string): readonly string[] =>
  existsSync(folder)
    ? readdirSync(folder, { recursive: true, encoding: 'utf8' })
        .filter((name) => name.endsWith('.json') && !basename(name).startsWith('.'))
        .sort()
        .map((name) => join(folder, name))
    : []

/** Returns the recording of 3.4 with an overlay applied, or undefined if it is to be skipped. */
function applyOverlay(base: string, overlayFile: string): string | undefined {
  const sequence: Sequence = JSON.parse(readFileSync(base, 'utf8'))
  const overlay: Overlay = existsSync(overlayFile)
    ? JSON.parse(readFileSync(overlayFile, 'utf8'))
    : {}
  if (overlay.skip !== undefined) return undefined
  const steps = sequence.steps
    .filter(({ id }) => id <= (overlay.lastStep ?? id))
    .map((step) => {
      const changed = overlay.steps?.find(({ id }) => id === step.id)
      return changed === undefined ? step : { ...step, expect: changed.expect }
    })
  return JSON.stringify({ ...sequence, steps })
}

function listOverlaid(overlays: string): readonly Recording[] {
  const bases = join(overlays, '../..', OVERLAYS)
  const names = new Set([bases, overlays].flatMap(jsonFilesIn).map((file) => basename(file)))
  return [...names].flatMap((file) => {
    const name = `${OVERLAYS}/${basename(file, '.json')}`
    const read = () => applyOverlay(join(bases, file), join(overlays, file))
    // An overlay without its recording fails when it is read.
    const isSkipped = existsSync(join(bases, file)) && read() === undefined
    return isSkipped ? [] : [{ name, read: () => read() ?? '' }]
  })
}

/** Lists the recordings in a release's folder, in one of its subfolders, or in one file. */
function listRecordings(path: string): readonly Recording[] {
  if (basename(path) === OVERLAYS) return listOverlaid(path)
  if (path.endsWith('.json') && basename(dirname(path)) === OVERLAYS) {
    return listOverlaid(dirname(path)).filter(
      ({ name }) => basename(name) === basename(path, '.json'),
    )
  }
  const [folder, files] = path.endsWith('.json')
    ? [dirname(path), [path]]
    : [path, jsonFilesIn(path)]
  const others = files
    .filter((file) => basename(dirname(file)) !== OVERLAYS)
    .map((file) => ({
      name: toPortablePath(relative(folder, file)).slice(0, -'.json'.length),
      read: () => readFileSync(file, 'utf8'),
    }))
    // The lists of messages and flags are reference material.
    .filter(({ read }) => /"(?:steps|input)":/.test(read()))
  return [
    ...(existsSync(join(path, OVERLAYS)) ? listOverlaid(join(path, OVERLAYS)) : []),
    ...others,
  ]
}

/** Creates the driver for the recordings of one release. */
export function etcdRelease(etcdVersion: EtcdVersion) {
  function all(text: string): Iterable<string> {
    const recording = JSON.parse(text)
    if ('input' in recording) return playFlags(recording)
    if ('processes' in recording) return playLifecycle(recording, etcdVersion)
    return playSequence(recording, etcdVersion)
  }
  return {
    extension: '.json',
    list: listRecordings,
    all,
    play(text) {
      for (const difference of all(text)) return difference
      return undefined
    },
  } satisfies ConformanceKind
}
