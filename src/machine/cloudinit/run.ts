import { formatRfc3339 } from '../../base/date.ts'
import { unreachable } from '../../base/unreachable.ts'
import type { InitSystem } from '../../sim/host/system.ts'
import { reloadUnits } from '../systemd/dependencies.ts'
import { requestJob } from '../systemd/jobs.ts'
import { type AgentStep, findUnit, isUp, type Supervisor } from '../systemd/state.ts'
import { enableUnit } from '../systemd/unit.ts'
import { USERS_FILE } from './apply-plan.ts'
import {
  applyUserData,
  callingUnitCommand,
  type Provisioned,
  resultOfUnitCommand,
  type UnitCommand,
} from './apply-user-data.ts'
import type { ProvisioningEvent } from './event.ts'
import { CHECKING, type Fetched, type FetchStage, stepFetch } from './fetch-run.ts'
import { findAddresses } from './substitution.ts'
import type { UserDataSource } from './user-data-source.ts'

/** One run of coreos-cloudinit. Owned by init. */
export interface CloudinitRun {
  readonly kind: 'cloudinit'
  /** "oem-cloudinit.service". */
  readonly unit: string
  /** Its place among the runs of this boot, from 0, by which their processes are numbered. */
  readonly position: number
  /** At least one. */
  readonly sources: readonly UserDataSource[]
  /** `/etc/environment` as it was when the unit was started. */
  readonly environment: ReadonlyMap<string, string>
  stage: FetchStage | Commanding
}

/** The document is applied; its unit commands follow, each after the job of the one before. */
interface Commanding {
  readonly kind: 'commanding'
  readonly provisioned: Provisioned
  /** Those that are not done. */
  readonly commands: readonly UnitCommand[]
  /** True when systemd has been asked for the first of `commands`. */
  readonly isCalled: boolean
  readonly code: number
}

/** A run whose unit starts. */
export function beginRun(
  unit: string,
  position: number,
  sources: readonly UserDataSource[],
  files: ReadonlyMap<string, string>,
): CloudinitRun {
  const text = files.get('/etc/environment') ?? ''
  const lines = [...text.matchAll(/^([^=\n]+)=(.*)$/gm)]
  const environment = new Map(lines.map(([, name = '', value = '']) => [name, value]))
  return { kind: 'cloudinit', unit, position, sources, environment, stage: CHECKING }
}

/** Goes on with a run: it fetches the user-data, applies them, and has systemd start what they name. */
export function continueRun(run: CloudinitRun, systemd: Supervisor): AgentStep {
  // A stage leads to later ones only.
  for (;;) {
    const { stage } = run
    switch (stage.kind) {
      case 'ended':
        return stage
      case 'fetched':
        run.stage = apply(run, stage, systemd)
        break
      case 'commanding': {
        const [command] = stage.commands
        const isPending = stage.isCalled && findUnit(systemd, command?.unit ?? '')?.job
        if (command && isPending) return { kind: 'job', unit: command.unit }
        run.stage = runCommand(run, stage, systemd)
        break
      }
      default: {
        const inUs = fetch(run, stage, systemd.system)
        if (inUs > 0) return { kind: 'pause', inUs }
      }
    }
  }
}

/** One step of fetching; gives the pause that follows. */
function fetch(
  run: CloudinitRun,
  stage: Exclude<FetchStage, Fetched | { kind: 'ended' }>,
  system: InitSystem,
): number {
  const { unit, sources } = run
  const step = stepFetch(sources, stage, system.monotonic())
  for (const line of step.log) say(run, line, system)
  run.stage = step.stage
  if (step.trouble !== undefined) {
    tell(system, { kind: 'datasource.failed', unit, why: step.trouble })
  }
  if (step.inUs > 0 && stage.kind === 'checking' && stage.checks === 0) {
    tell(system, { kind: 'datasource.awaited', unit, sources: sources.map(({ type }) => type) })
  }
  return step.inUs
}

const tell = (system: InitSystem, event: ProvisioningEvent): void => system.emit(event)

/** Writes a line into the journal with the prefix that Go's log has: "2014/08/10 14:00:01 ". */
function say({ position }: CloudinitRun, line: string, system: InitSystem): void {
  system.logAs('coreos-cloudinit', `${logTime(system)} ${line}`, position)
}

const logTime = (system: InitSystem): string =>
  formatRfc3339(system.wallClock(), 0).slice(0, 19).replaceAll('-', '/').replace('T', ' ')

/** Writes what a document is made into, and has systemd read its units again. */
function apply(run: CloudinitRun, fetched: Fetched, systemd: Supervisor): Commanding {
  const { source, userData, hasAddresses, code } = fetched
  const { system } = systemd
  const input = {
    userData,
    datasource: source.type,
    privateIpv4: hasAddresses ? source.privateIpv4 : null,
    publicIpv4: hasAddresses ? source.publicIpv4 : null,
    environment: run.environment,
    files: systemd.files,
    logTime: logTime(system),
    validator: 'none',
  } as const
  const provisioned = applyUserData(input)
  for (const line of provisioned.journal) system.logAs('coreos-cloudinit', line.text, run.position)
  writeFiles(provisioned, systemd)
  if (provisioned.mistake === undefined) {
    const units = provisioned.commands.map((command) => command.unit)
    tell(system, { kind: 'config.applied', format: FORMATS[provisioned.outcome], units })
  } else tell(system, { kind: 'config.rejected', ...provisioned.mistake })
  const addresses = findAddresses(input)
  for (const { variable, ...flaw } of provisioned.outcome === 'applied' ? source.flaws : []) {
    if (variable === null || addresses[variable] === '') tell(system, flaw)
  }
  const { commands, exitCode } = provisioned
  const next = { provisioned, commands, isCalled: false, code: Math.max(exitCode, code) }
  return { kind: 'commanding', ...next }
}

const FORMATS = {
  applied: 'cloud-config',
  rejected: 'none',
  nothing: 'none',
  script: 'script',
} as const

function writeFiles(provisioned: Provisioned, systemd: Supervisor): void {
  const { files, system, specifiers } = systemd
  const { hostname, createdUsers, unmasked, enabled } = provisioned
  if (hostname !== null) files.set('/etc/hostname', `${hostname}\n`)
  if (createdUsers.length > 0) {
    const lines = createdUsers.map((name) => `${name}:x:\n`)
    files.set(USERS_FILE, (files.get(USERS_FILE) ?? '') + lines.join(''))
  }
  for (const path of unmasked) if (files.get(path) === '') files.delete(path)
  for (const { path, content } of provisioned.files) files.set(path, content)
  for (const { name, folder } of enabled) enableUnit(name, folder, files, specifiers)
  const entries = [...files].filter(([path]) => !/^\/(run|usr)\//.test(path))
  if (entries.length > 0) system.disk.replace('files', { entries })
  system.disk.flush()
  if (provisioned.files.some(({ path }) => path.includes('/systemd/system/'))) reloadUnits(systemd)
}

/** Asks for the next command's job, or tells its result and goes on to the one behind it. */
function runCommand(
  run: CloudinitRun,
  stage: Commanding,
  systemd: Supervisor,
): CloudinitRun['stage'] {
  const { system } = systemd
  const { commands, isCalled, code } = stage
  const { refusedCommand, failure } = stage.provisioned
  const [command, ...others] = commands
  if (command === undefined) {
    if (refusedCommand !== undefined) say(run, callingUnitCommand(refusedCommand), system)
    if (failure !== undefined) say(run, failure, system)
    return { kind: 'ended', code }
  }
  if (!isCalled) {
    say(run, callingUnitCommand(command), system)
    const problem = requestCommand(command, systemd)
    if (problem === undefined) return { ...stage, isCalled: true }
    say(run, `Failed to apply cloud-config: ${problem}`, system)
    return { kind: 'ended', code: 1 }
  }
  const { result = 'done' } = findUnit(systemd, command.unit) ?? {}
  say(run, resultOfUnitCommand(command, result), system)
  return { ...stage, commands: others, isCalled: false }
}

/** Gives why systemd refuses a command; undefined when it does not. */
function requestCommand({ command, unit: name }: UnitCommand, systemd: Supervisor) {
  const unit = findUnit(systemd, name)
  switch (command) {
    case 'start':
    case 'stop':
    case 'restart':
      return requestJob(systemd, command, name)
    case 'reload-or-restart':
      return requestJob(systemd, 'restart', name)
    case 'try-restart':
    case 'reload-or-try-restart':
      return unit && isUp(unit) ? requestJob(systemd, 'restart', name) : undefined
    case 'reload':
      return `Job type reload is not applicable for unit ${name}.`
    default:
      return unreachable(command)
  }
}
