import { cleanPath } from '../../base/go/path.ts'
import { showName, shown, showQuoted } from '../../base/text/shown.ts'
import type { CloudConfig, UnitConfig } from './cloud-config.ts'
import type { TypedStruct } from './decode.ts'
import { DROP_IN_NAME, formatDropIn, optionsToEnvironment } from './drop-in.ts'
import { type StructSchema, schemaAt } from './schema.ts'
import { type ApplyOutput, currentFileContent, DEFAULT_MODE, writeFile } from './write-files.ts'

/** The requests that coreos-cloudinit makes to systemd, in order. */
export interface UnitPlan {
  /** Paths of unit files to remove if they are masks. */
  readonly unmasked: readonly string[]
  readonly enabled: readonly EnabledUnit[]
  /**
   * Every systemd request up to the first unsupported command, e.g. "unmask /run/...",
   * "daemon-reload", "start etcd.service".
   */
  readonly actions: readonly string[]
  readonly commands: readonly PlannedCommand[]
}

export interface EnabledUnit {
  readonly name: string
  /** "/run" enables the unit only until the next power-off. */
  readonly folder: '/etc' | '/run'
}

export interface PlannedCommand {
  readonly unit: string
  /** Not validated: it may be an unsupported command. */
  readonly command: string
}

export type UnitCommandName =
  | 'start'
  | 'stop'
  | 'restart'
  | 'reload'
  | 'try-restart'
  | 'reload-or-restart'
  | 'reload-or-try-restart'

/** The supported unit commands. Any other command is a fatal error when the run reaches it. */
export const UNIT_COMMAND_NAMES: ReadonlySet<string> = new Set<UnitCommandName>([
  'start',
  'stop',
  'restart',
  'reload',
  'try-restart',
  'reload-or-restart',
  'reload-or-try-restart',
])

interface Planner extends ApplyOutput {
  readonly unmasked: string[]
  readonly enabled: EnabledUnit[]
  readonly actions: string[]
  readonly commands: PlannedCommand[]
  mustReload: boolean
  mustRestartNetwork: boolean
}

/**
 * Plans the units of the cloud-config, then the generated units. Appends the files, and the log
 * lines up to the first command, to `output`.
 *
 * Source: coreos-cloudinit 1.14, initialize/config.go, processUnits.
 */
export function planUnits(config: CloudConfig, output: ApplyOutput): UnitPlan {
  const planner: Planner = {
    ...output,
    unmasked: [],
    enabled: [],
    actions: [],
    commands: [],
    mustReload: false,
    mustRestartNetwork: false,
  }
  for (const unit of [...config.units, ...generatedUnits(config)]) planUnit(planner, unit)
  if (planner.mustReload) planner.actions.push('daemon-reload')
  if (planner.mustRestartNetwork) {
    planner.log.push(shown`Restarting systemd-networkd`, shown`Restarted systemd-networkd (done)`)
    planner.actions.push('restart systemd-networkd.service')
  }
  for (const { unit, command } of planner.commands) {
    planner.actions.push(`${command} ${unit}`)
    if (!UNIT_COMMAND_NAMES.has(command)) break
  }
  const { unmasked, enabled, actions, commands } = planner
  return { unmasked, enabled, actions, commands }
}

/**
 * Returns the units that coreos-cloudinit generates. All except update-engine.service are runtime
 * units.
 */
function generatedUnits(config: CloudConfig): UnitConfig[] {
  const units = [
    optionUnit('etcd.service', 'etcd', config.etcd),
    optionUnit('etcd2.service', 'etcd2', config.etcd2),
    optionUnit('fleet.service', 'fleet', config.fleet),
    optionUnit('locksmithd.service', 'locksmith', config.locksmith),
  ]
  const { rebootStrategy, group, server } = config.update
  if (rebootStrategy !== '') {
    const isOff = rebootStrategy === 'off'
    const command = isOff ? 'stop' : 'restart'
    units.push(generatedUnit('locksmithd.service', { mask: isOff, command }))
  }
  if (group !== '' || server !== '') {
    units.push(generatedUnit('update-engine.service', { runtime: false, command: 'restart' }))
  }
  return units
}

function optionUnit(name: string, section: string, options: TypedStruct): UnitConfig {
  const schema = schemaAt(['coreos', section]) as StructSchema
  const content = formatDropIn(optionsToEnvironment(schema, options))
  return generatedUnit(name, {
    dropIns: content === undefined ? [] : [{ name: DROP_IN_NAME, content }],
  })
}

function generatedUnit(name: string, parts: Partial<UnitConfig>): UnitConfig {
  const defaults = { mask: false, enable: false, content: '', command: '', dropIns: [] }
  return { ...defaults, name, runtime: true, ...parts }
}

function planUnit(planner: Planner, unit: UnitConfig): void {
  const { name } = unit
  if (name === '') {
    planner.log.push(shown`Skipping unit without name`)
    return
  }
  const isNetwork = /\.(network|netdev|link)$/.test(name)
  const folder = `${unit.runtime ? '/run' : '/etc'}/systemd/${isNetwork ? 'network' : 'system'}`
  const path = cleanPath(`${folder}/${name}`)
  planFiles(planner, unit, path)
  planMask(planner, unit, path)
  if (unit.enable) planEnable(planner, unit, isNetwork)
  if (isNetwork) planner.mustRestartNetwork = true
  else if (unit.command !== '') planner.commands.push({ unit: name, command: unit.command })
}

function planFiles(planner: Planner, unit: UnitConfig, path: string): void {
  if (unit.content !== '') {
    planner.log.push(shown`Writing unit ${showQuoted(unit.name)} to filesystem`)
    writeFile(planner, { path, content: unit.content, mode: DEFAULT_MODE })
    planner.log.push(shown`Wrote unit ${showQuoted(unit.name)}`)
    planner.mustReload = true
  }
  for (const dropIn of unit.dropIns) {
    if (dropIn.name === '' || dropIn.content === '') continue
    planner.log.push(shown`Writing drop-in unit ${showQuoted(dropIn.name)} to filesystem`)
    const file = cleanPath(`${path}.d/${dropIn.name}`)
    writeFile(planner, { path: file, content: dropIn.content, mode: DEFAULT_MODE })
    planner.log.push(shown`Wrote drop-in unit ${showQuoted(dropIn.name)}`)
    planner.mustReload = true
  }
}

/** Source: coreos-cloudinit 1.14, system/systemd.go, MaskUnit and UnmaskUnit. */
function planMask(planner: Planner, unit: UnitConfig, path: string): void {
  const { log, files, actions, unmasked } = planner
  if (unit.mask) {
    log.push(shown`Masking unit file ${showQuoted(unit.name)}`)
    actions.push(`mask ${path}`)
    files.push({ path, content: '', mode: DEFAULT_MODE })
  } else if (unit.runtime) {
    log.push(shown`Ensuring runtime unit file ${showQuoted(unit.name)} is unmasked`)
    actions.push(`unmask ${path}`)
    unmasked.push(path)
    if (currentFileContent(planner, path))
      log.push(shown`${showName(path)} is not null or empty, refusing to unmask`)
    const last = files.findLast((file) => file.path === path)
    if (last?.content === '') files.splice(files.indexOf(last), 1)
  }
}

function planEnable(planner: Planner, unit: UnitConfig, isNetwork: boolean): void {
  if (isNetwork) {
    planner.log.push(shown`Skipping enable for network-like unit ${showQuoted(unit.name)}`)
    return
  }
  planner.log.push(shown`Enabling unit file ${showQuoted(unit.name)}`)
  planner.actions.push(`enable ${unit.name} runtime=${unit.runtime}`)
  planner.enabled.push({ name: unit.name, folder: unit.runtime ? '/run' : '/etc' })
  planner.log.push(shown`Enabled unit ${showQuoted(unit.name)}`)
}
