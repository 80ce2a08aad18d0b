import { NEVER } from '../../base/time.ts'
import { capabilitiesOf } from '../../base/version.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import type { InitSystem } from '../../sim/host/system.ts'
import type { Command } from '../systemd/commands.ts'
import type { UnitDefinition } from '../systemd/unit.ts'
import { parseTimeSpan } from '../systemd/words.ts'
import { toEtcdCommand } from './etcd-command.ts'
import { itemOfCommand } from './omission.ts'
import { STUB_PROGRAM, type StubOptions } from './stub-program.ts'

interface LaunchContext {
  readonly unit: UnitDefinition
  /** The machine's files by path, excluding those shipped with the image. */
  readonly files: ReadonlyMap<string, string>
  /** False if the machine may have other files too, because no user-data has provisioned it. */
  readonly hasAllFiles: boolean
}

/** Spawns a simulated process for a unit's command: etcd, or a stub for any other program. */
export function startProgram(
  command: Command,
  { unit, files, hasAllFiles }: LaunchContext,
  system: InitSystem,
): ProcessId {
  const visible = { files: new Map(files), hasAllFiles }
  const etcd = toEtcdCommand(command, unit, files)
  if (etcd !== undefined) {
    const { executable, args, etcdVersion } = etcd
    // Departure: the wrapper's image is always available, and its default tag is the machine's version.
    // See `containers` in docs/fidelity.md.
    const tag = ['ETCD_IMAGE_TAG', `v${capabilitiesOf(system.etcdVersion).release}`] as const
    const env = executable === 'etcd-wrapper' ? new Map([tag, ...etcd.env]) : etcd.env
    return system.spawn('etcd', executable, { args, env, ...visible }, etcdVersion)
  }
  const { program, args, environment: env } = command
  const { type } = unit
  const options = { args, env, ...visible }
  // A program that the scenario accepts may be part of the machine's image.
  const items = [
    unit.name,
    ...['ExecStart', 'ExecStartPre'].map((key) => itemOfCommand(key, command)),
  ]
  const exists =
    executableExists(command.path, files) || items.some((one) => system.allowsSkipped(one))
  const end = exists ? decideStubExit(command, type) : { code: EXIT_EXEC, inUs: 0 }
  const stub: StubOptions = { ...options, notifiesReady: type === 'notify' && end === null, end }
  return system.spawn(STEP_CLIENTS.has(program) ? STUB_PROGRAM.name : program, program, stub)
}

/** The simulated programs of these names take a step's request, and cannot read a unit's command. */
const STEP_CLIENTS: ReadonlySet<string> = new Set(['curl', 'etcdctl', 'etcdutl'])

/** systemd's exit status for a program that could not be executed. */
const EXIT_EXEC = 203

/**
 * Decides how a stubbed program exits. Oneshot services succeed immediately; others keep running.
 */
function decideStubExit({ program, args }: Command, type: string): StubOptions['end'] {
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
