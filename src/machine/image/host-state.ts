// The containers and the empty directories of a machine. They are on init's disk, because a start
// can fail on what an earlier boot has left.

import { deepEqual } from 'fast-equals'
import type { Disk } from '../../sim/host/disk.ts'

export interface Container {
  /** Docker and Podman have separate names. */
  readonly runtime: string
  readonly name: string
  /** The unit whose end stops it; empty if none does. */
  readonly unit: string
  readonly isRunning: boolean
  /** `--rm`. */
  readonly removesItself: boolean
  /** `--cidfile`, by which Podman's commands can refer to it. */
  readonly idFiles: readonly string[]
}

export interface HostState {
  readonly containers: readonly Container[]
  readonly directories: readonly string[]
  /** Those of `directories` that are links of Ignition, by all their paths. They may lead to files. */
  readonly links?: readonly string[]
}

const FILE = 'host'

export const readHostState = (disk: Disk): HostState =>
  (disk.value(FILE) as HostState | undefined) ?? { containers: [], directories: [] }

export function updateHostState(disk: Disk, update: (state: HostState) => HostState): void {
  const before = readHostState(disk)
  const after = update(before)
  if (deepEqual(before, after)) return
  disk.replace(FILE, after)
  disk.flush()
}

export const stopContainers = (
  state: HostState,
  matches: (one: Container) => boolean,
): HostState => ({
  ...state,
  containers: state.containers.flatMap((one) =>
    !matches(one) ? one : one.removesItself ? [] : { ...one, isRunning: false },
  ),
})
