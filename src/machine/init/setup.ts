// Finds out, without a boot, whether and how user-data sets a machine up to run etcd.

import { memoize } from '../../base/memoize.ts'
import { isEtcdExecutable } from '../../base/version.ts'
import { applyUserData } from '../cloudinit/apply-user-data.ts'
import { isForIgnition } from '../cloudinit/user-data.ts'
import { validateUserData } from '../cloudinit/validate.ts'
import { ignitionFiles } from '../ignition/files.ts'
import { loadIgnitionConfig, presetUnits } from '../ignition/run.ts'
import { type Command, expandCommand } from '../systemd/commands.ts'
import { listConfiguredUnits, loadUnit, type UnitDefinition } from '../systemd/unit.ts'
import { type EtcdCommand, toEtcdCommand } from './etcd-command.ts'
import { WRAPPERS } from './omission.ts'

interface Setup {
  readonly commands: readonly EtcdCommand[]
  /**
   * True if the machine may be meant to run etcd although no command does: its user-data has errors
   * and sets up no unit, or starts etcd through a shell or a wrapper, which is not simulated.
   */
  readonly isUnclear: boolean
}

/** Stand-ins for the values that differ between machines. */
export const SPECIFIERS = {
  machineId: 'machine',
  bootId: 'boot',
  hostname: 'host',
  kernel: 'kernel',
}
const ADDRESS = '192.0.2.1'

/**
 * Reads the units that user-data writes, amends, enables or starts, and those that they pull in.
 * A unit counts even if it will fail to start, as it does without a required environment file.
 */
export const readSetup = memoize((userData: string): Setup => {
  const { written, started, hasErrors } = provision(userData)
  const files = new Map(written.map(({ path, content }) => [path, content]))
  const names = [...started, ...listConfiguredUnits(files)]
  const units = loadUnits(names, files)
  const commands = units.flatMap((unit) => listUnitEtcds(unit, files))
  const hasWrapper = units.some((unit) => listMainCommands(unit, files).some(startsEtcdIndirectly))
  return { commands, isUnclear: hasWrapper || (hasErrors && names.length === 0) }
})

type Files = ReadonlyMap<string, string>

/** Loads the named units, and those that they pull in. */
export function loadUnits(roots: readonly string[], files: Files): readonly UnitDefinition[] {
  const names = new Set(roots)
  const units: UnitDefinition[] = []
  for (const name of names) {
    const unit = loadUnit(name, files, SPECIFIERS)
    if (unit === undefined) continue
    for (const other of [...unit.requires, ...unit.wants]) names.add(other)
    units.push(unit)
  }
  return units
}

export const withOptionalFiles = (unit: UnitDefinition): UnitDefinition => ({
  ...unit,
  environmentFiles: unit.environmentFiles.map((path) => path.replace(/^-?/, '-')),
})

export const listMainCommands = (unit: UnitDefinition, files: Files): readonly Command[] =>
  unit.commands.flatMap((line) => expandCommand(line, withOptionalFiles(unit), files) ?? [])

export const listUnitEtcds = (unit: UnitDefinition, files: Files): readonly EtcdCommand[] =>
  listMainCommands(unit, files).flatMap(
    (one) => toEtcdCommand(one, withOptionalFiles(unit), files) ?? [],
  )

/** Looks at the first word of each simple command, after options, numbers, assignments and `exec`. */
function startsEtcdIndirectly({ program, args }: Command): boolean {
  const scripts = WRAPPERS.includes(program) ? args.join(' ').split(/[;&|\n]/) : []
  return scripts.some((script) => {
    const path = script.split(' ').find((word) => !/^([-\d]|\w+=|exec$|$)/.test(word))
    return isEtcdExecutable(path?.split('/').at(-1) ?? '')
  })
}

function provision(userData: string) {
  if (isForIgnition(userData)) {
    const loaded = loadIgnitionConfig(userData)
    const written = loaded.kind === 'accepted' ? ignitionFiles(loaded.config) : []
    const started = presetUnits(new Map(written.map(({ path, content }) => [path, content])))
    return { written, started, hasErrors: loaded.kind === 'rejected' || loaded.hasWarnings }
  }
  const { files, commands, enabled, exitCode } = applyUserData({
    userData,
    datasource: '',
    privateIpv4: ADDRESS,
    publicIpv4: ADDRESS,
    environment: new Map(),
    files: new Map(),
    logTime: '',
    validator: 'none',
  })
  const started = commands.flatMap(({ unit, command }) => (command === 'stop' ? [] : unit))
  const report = validateUserData(userData)
  return {
    written: files,
    started: [...started, ...enabled.map(({ name }) => name)],
    hasErrors: exitCode !== 0 || report.kind === 'crashed' || report.lines.length > 0,
  }
}
