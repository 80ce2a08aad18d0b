import { NEVER } from '../../base/time.ts'
import { capabilitiesOf, parseEtcdVersion } from '../../base/version.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import type { InitSystem } from '../../sim/host/system.ts'
import type { Command } from '../systemd/commands.ts'
import { parseTimeSpan } from '../systemd/words.ts'
import { type CommandContext, isDetached, unwrapEtcdContainer } from './container.ts'
import { ETCD_SERVICE_UNIT } from './etcd-service.ts'
import { STUB_PROGRAM, type StubOptions } from './stub-program.ts'

interface LaunchContext {
  readonly unit: CommandContext
  /** The unit's `Type=`. */
  readonly type: string
  /** The machine's files by path, excluding those shipped with the image. */
  readonly files: ReadonlyMap<string, string>
}

/** Spawns a simulated process for a unit's command: etcd, or a stub for any other program. */
export function startProgram(
  command: Command,
  { unit, type, files }: LaunchContext,
  system: InitSystem,
): ProcessId {
  const container = unwrapEtcdContainer(command, unit, files)
  const { program, args } = command
  // A oneshot command only starts the container; the unit's main command attaches to it.
  const staysInBackground = type === 'oneshot' && isDetached(command)
  const visible = { files: new Map(files), hasAllFiles: !files.has(ETCD_SERVICE_UNIT) }
  if (container !== undefined && !staysInBackground) {
    const { command: etcd, imageTag } = container
    const options = { args: etcd.args, env: buildEnvironment(etcd, system), ...visible }
    return system.spawn(etcd.program, etcd.program, options, parseEtcdVersion(imageTag))
  }
  const options = { args, env: buildEnvironment(command, system), ...visible }
  if (program === 'etcd-wrapper') {
    const imageTag = command.environment.get('ETCD_IMAGE_TAG') ?? ''
    return system.spawn('etcd', program, options, parseEtcdVersion(imageTag))
  }
  if (program === 'etcd' || program === 'etcd2') return system.spawn(program, program, options)
  const end = decideStubExit(command, type, files)
  const stub: StubOptions = { ...options, notifiesReady: type === 'notify' && end === null, end }
  return system.spawn(STEP_CLIENTS.has(program) ? STUB_PROGRAM.name : program, program, stub)
}

/** The simulated programs of these names take a step's request, and cannot read a unit's command. */
const STEP_CLIENTS: ReadonlySet<string> = new Set(['curl', 'etcdctl', 'etcdutl'])

/**
 * Returns the environment of a command. etcd-wrapper passes its whole environment to the container,
 * with two changes: it unsets ETCD_NAME if a name flag is given, because etcd rejects having both,
 * and it mounts the data directory at /var/lib/etcd.
 *
 * Departures: etcd 2 is simulated by etcd 3.4 with the v2 API enabled. The container image is
 * always available, and its default tag is the machine's etcd version.
 * Source: Flatcar, etcd-wrapper.
 */
function buildEnvironment(
  { program, args, environment }: Command,
  system: InitSystem,
): ReadonlyMap<string, string> {
  if (program === 'etcd2') return new Map([...environment, ['ETCD_ENABLE_V2', 'true']])
  if (program !== 'etcd-wrapper') return environment
  const containerEnv = new Map([
    ['ETCD_IMAGE_TAG', `v${capabilitiesOf(system.etcdVersion).release}`],
    ...environment,
  ])
  if (args.some((arg) => /^-?-name/.test(arg))) containerEnv.delete('ETCD_NAME')
  return containerEnv.set('ETCD_DATA_DIR', '/var/lib/etcd')
}

/** systemd's exit status for a program that could not be executed. */
const EXIT_EXEC = 203

/**
 * Decides how a stubbed program exits. Oneshot services succeed immediately; others keep running.
 */
function decideStubExit(
  { path, program, args }: Command,
  type: string,
  files: ReadonlyMap<string, string>,
): StubOptions['end'] {
  if (!executableExists(path, files)) return { code: EXIT_EXEC, inUs: 0 }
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
 * Guesses whether an executable exists. System binaries and provisioned files do. So does a path
 * whose directory is mentioned elsewhere in the config, since another command may have downloaded
 * it.
 */
function executableExists(path: string, files: ReadonlyMap<string, string>): boolean {
  if (!path.startsWith('/') || /^\/(usr|bin|sbin|lib)\//.test(path) || files.has(path)) return true
  const directory = path.slice(0, path.lastIndexOf('/') + 1)
  return [...files.values()].join('\n').split(directory).length > 2
}
