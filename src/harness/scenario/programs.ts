import type { Action } from '../../world/runtime/action.ts'
import type { MachineConfig } from '../../world/runtime/config.ts'

/** Which programs a scenario can start. */
export interface StartedPrograms {
  /** Names for a message, sorted. */
  readonly known: readonly string[]
  /** Whether a step or a unit can start a program of this name. */
  readonly mayRun: (name: string) => boolean
}

/** Run for steps, on every machine. */
const OF_STEPS = ['curl', 'etcd', 'etcdctl', 'member', 'relay']
/** Run by units that come with CoreOS or Flatcar, and are of interest: `systemd/shipped-units.ts`. */
const OF_UNITS = ['coreos-cloudinit', 'coreos-metadata', 'etcd2', 'fleetd', 'locksmithd']

/** The programs of steps and of the machines' units; a unit can name any program in its user-data. */
export function programsOf(
  machines: readonly MachineConfig[],
  does: readonly Action[],
): StartedPrograms {
  const started = does.flatMap((done) => (done.kind === 'start' ? [done.program] : []))
  const hasUnits = machines.some(({ bare }) => !bare)
  const known = [...new Set([...OF_STEPS, ...(hasUnits ? OF_UNITS : []), ...started])].sort()
  const documents = machines.flatMap(({ userData, datasources = [] }) => [
    userData ?? '',
    ...datasources.map((source) => source.userData ?? ''),
  ])
  return {
    known,
    mayRun: (name) => known.includes(name) || documents.some((text) => text.includes(name)),
  }
}
