import { NEVER } from '../../base/time.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import type { InitSystem } from '../../sim/host/system.ts'
import type { Command } from '../systemd/commands.ts'
import { parseTimeSpan } from '../systemd/words.ts'
import { etcdInContainer, isDetached, type UnitOfCommand } from './container.ts'
import type { StandInOptions } from './stub-program.ts'

/** What besides its command decides how a unit's program goes. */
interface Surroundings {
  readonly unit: UnitOfCommand
  /** Type of the unit. */
  readonly type: string
  /** Path to content, of everything on the machine that was not shipped with it. */
  readonly files: ReadonlyMap<string, string>
}

/** Starts what a unit's command names as a process of the world. */
export function startProgram(
  command: Command,
  { unit, type, files }: Surroundings,
  system: InitSystem,
): ProcessId {
  const contained = etcdInContainer(command, unit, files)
  const { program, args } = command
  // The container goes on; the unit's main command follows it.
  const isLeft = type === 'oneshot' && isDetached(command)
  if (contained !== undefined && !isLeft) {
    return startProgram(contained, { unit, type, files }, system)
  }
  const options = { args, env: environmentOf(command), files: new Map(files) }
  if (program === 'etcd-wrapper') return system.spawn('etcd', program, options)
  if (program === 'etcd' || program === 'etcd2') return system.spawn(program, program, options)
  const end = endOf(command, type, files)
  const standIn: StandInOptions = { ...options, isAwaited: type === 'notify' && end === null, end }
  return system.spawn(program, program, standIn)
}

/**
 * The variables with which a command begins. The wrapper runs etcd in a container with all of its own:
 * a flag for the name takes the variable away, since etcd refuses both, and the data's folder is
 * mounted where etcd expects it.
 *
 * Departures: an etcd 3.4 that has the API of etcd 2 plays etcd 2; the container's image is always there.
 *
 * Source: Flatcar, etcd-wrapper.
 */
function environmentOf({ program, args, environment }: Command): ReadonlyMap<string, string> {
  if (program === 'etcd2') return new Map([...environment, ['ETCD_ENABLE_V2', 'true']])
  if (program !== 'etcd-wrapper') return environment
  const within = new Map(environment)
  if (args.some((arg) => /^-?-name/.test(arg))) within.delete('ETCD_NAME')
  return within.set('ETCD_DATA_DIR', '/var/lib/etcd')
}

/** systemd's own: the program could not be executed. */
const NOT_THERE = 203

/** How a program ends that is not simulated: those of oneshot services succeed at once, others run on. */
function endOf(
  { path, program, args }: Command,
  type: string,
  files: ReadonlyMap<string, string>,
): StandInOptions['end'] {
  if (!isThere(path, files)) return { code: NOT_THERE, inUs: 0 }
  if (program === 'false') return { code: 1, inUs: 0 }
  if (program === 'sleep') {
    const inUs = parseTimeSpan(args[0] ?? '') ?? 0
    return inUs === NEVER ? null : { code: 0, inUs }
  }
  return type === 'oneshot' || program === 'true' || program === 'echo'
    ? { code: 0, inUs: 0 }
    : null
}

/**
 * Whether a program exists: the system's own do, and those that the configuration has written. One
 * whose folder is named elsewhere, too, may have been fetched.
 */
function isThere(path: string, files: ReadonlyMap<string, string>): boolean {
  if (!path.startsWith('/') || /^\/(usr|bin|sbin|lib)\//.test(path) || files.has(path)) return true
  const folder = path.slice(0, path.lastIndexOf('/') + 1)
  return [...files.values()].join('\n').split(folder).length > 2
}
