import type { Action } from '../../world/runtime/action.ts'
import type { MachineConfig } from '../../world/runtime/config.ts'

/** The programs that a scenario may start, used to validate `exit-code` assertions. */
export interface StartablePrograms {
  /** Sorted names to suggest in error messages. */
  readonly known: readonly string[]
  readonly mayRun: (name: string) => boolean
}

/** Programs that steps run. They are available on every machine. */
const STEP_PROGRAMS = ['curl', 'etcd', 'etcdctl', 'member', 'relay']
/**
 * Programs run by the CoreOS and Flatcar units in `systemd/shipped-units.ts` that are worth
 * asserting on.
 */
const UNIT_PROGRAMS = ['coreos-cloudinit', 'coreos-metadata', 'etcd2', 'fleetd', 'locksmithd']

/**
 * Collects the programs of steps and units. Any name that occurs in user-data may be started by a
 * unit.
 */
export function findStartablePrograms(
  machines: readonly MachineConfig[],
  actions: readonly Action[],
): StartablePrograms {
  const started = actions.flatMap((action) => (action.kind === 'start' ? [action.program] : []))
  const hasUnits = machines.some(({ bare }) => !bare)
  const known = [
    ...new Set([...STEP_PROGRAMS, ...(hasUnits ? UNIT_PROGRAMS : []), ...started]),
  ].sort()
  const documents = machines.flatMap(({ userData, datasources = [] }) => [
    userData ?? '',
    ...datasources.map((source) => source.userData ?? ''),
  ])
  return {
    known,
    mayRun: (name) => known.includes(name) || documents.some((text) => text.includes(name)),
  }
}
