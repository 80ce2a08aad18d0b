import { isEtcdExecutable } from '../../base/version.ts'
import type { Action } from '../../world/actions/action.ts'
import { APP_PROGRAM } from '../../world/app-call.ts'
import type { MachineConfig } from '../../world/config.ts'
import { frontEndOf } from '../../world/discovery-storage.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import { createIssue } from './errors/issues.ts'
import type { ResolveContext } from './resolve/context.ts'
import type { StepShape } from './schema.ts'

/** The programs that a scenario may start, used to validate `exit-code` assertions. */
export interface StartablePrograms {
  /** Sorted names to suggest in error messages. */
  readonly known: readonly string[]
  readonly mayRun: (name: string) => boolean
}

/** Programs that steps run. They are available on every machine. */
const STEP_PROGRAMS = ['curl', 'etcd', 'etcdctl', 'etcdutl', 'relay']
/**
 * Programs run by the CoreOS and Flatcar units in `image/stock-units.ts` that are worth
 * asserting on.
 */
const UNIT_PROGRAMS = ['coreos-cloudinit', 'coreos-metadata', 'fleetd', 'locksmithd']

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
    mayRun: (name) =>
      known.includes(name) ||
      (!isEtcdExecutable(name) && documents.some((text) => text.includes(name))),
  }
}

/**
 * Warns about each `start` or `kill` step that names an unknown program. This is not an error,
 * because a test may still pass the program to the simulation.
 */
export function warnOfUnknownPrograms(
  { warnings, discovery }: ResolveContext,
  steps: readonly StepShape[],
  programs: StartablePrograms,
): void {
  const check = (index: number, type: 'start' | 'kill', { known, mayRun }: StartablePrograms) => {
    const value = steps[index]?.[type]
    const name = typeof value === 'object' && 'program' in value ? value.program : undefined
    if (name === undefined || mayRun(name)) return
    const path = ['steps', index, type, 'program']
    const issue = createIssue('SCENARIO_UNSTARTABLE_PROGRAM', path, { name, known })
    warnings.push({ ...issue, severity: 'warning' })
  }
  const frontEnd = discovery === null ? [] : [frontEndOf(discovery) ?? []].flat()
  for (const index of steps.keys()) {
    check(index, 'start', { known: ['etcd'], mayRun: isEtcd })
    check(index, 'kill', {
      known: [...programs.known, ...frontEnd],
      mayRun: (name) => [APP_PROGRAM, ...frontEnd].includes(name) || programs.mayRun(name),
    })
  }
}
