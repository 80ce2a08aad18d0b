import { cleanPath } from '../../base/go/path.ts'
import { goQuote } from '../../base/go/quote.ts'
import type { CloudConfig, UnitConfig } from './cloud-config.ts'
import type { TypedStruct } from './decode.ts'
import { DROP_IN_NAME, dropInText, optionVariables } from './drop-in.ts'
import { type StructSchema, schemaAt } from './schema.ts'
import { contentAt, DEFAULT_MODE, type Writing, writeFile } from './write-files.ts'

/** What is asked of the service manager, in order. */
export interface UnitPlan {
  /** Files that unmasking removes if they mask. */
  readonly unmasked: readonly string[]
  readonly enabled: readonly EnabledUnit[]
  /**
   * "unmask /run/...", "daemon-reload", "start etcd.service": everything that is asked of systemd, up to
   * the first command that it does not know.
   */
  readonly actions: readonly string[]
  readonly commands: readonly PlannedCommand[]
}

export interface EnabledUnit {
  readonly name: string
  /** "/run": until the next power-off. */
  readonly folder: '/etc' | '/run'
}

export interface PlannedCommand {
  readonly unit: string
  /** As written: it may be no word that systemd knows. */
  readonly command: string
}

/** A command that systemd knows. */
export type UnitCommandWord =
  | 'start'
  | 'stop'
  | 'restart'
  | 'reload'
  | 'try-restart'
  | 'reload-or-restart'
  | 'reload-or-try-restart'

/** The commands that systemd knows; any other one ends the run when it is reached. */
export const COMMAND_WORDS: ReadonlySet<string> = new Set<UnitCommandWord>([
  'start',
  'stop',
  'restart',
  'reload',
  'try-restart',
  'reload-or-restart',
  'reload-or-try-restart',
])

interface Planning extends Writing {
  readonly unmasked: string[]
  readonly enabled: EnabledUnit[]
  readonly actions: string[]
  readonly commands: PlannedCommand[]
  mustReload: boolean
  mustRestartNetwork: boolean
}

/**
 * Plans the units of a document, then the generated ones. Log lines, those until the first command, and
 * files are added to `writing`.
 *
 * Source: coreos-cloudinit 1.14, initialize/config.go, processUnits.
 */
export function planUnits(config: CloudConfig, writing: Writing): UnitPlan {
  const planning: Planning = {
    ...writing,
    unmasked: [],
    enabled: [],
    actions: [],
    commands: [],
    mustReload: false,
    mustRestartNetwork: false,
  }
  for (const unit of [...config.units, ...generatedUnits(config)]) planUnit(planning, unit)
  if (planning.mustReload) planning.actions.push('daemon-reload')
  if (planning.mustRestartNetwork) {
    planning.log.push('Restarting systemd-networkd', 'Restarted systemd-networkd (done)')
    planning.actions.push('restart systemd-networkd.service')
  }
  for (const { unit, command } of planning.commands) {
    planning.actions.push(`${command} ${unit}`)
    if (!COMMAND_WORDS.has(command)) break
  }
  const { unmasked, enabled, actions, commands } = planning
  return { unmasked, enabled, actions, commands }
}

/** Units that the program adds itself: all but the last exist at runtime only, and are always unmasked. */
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
    units.push(generated('locksmithd.service', { mask: isOff, command }))
  }
  if (group !== '' || server !== '') {
    units.push(generated('update-engine.service', { runtime: false, command: 'restart' }))
  }
  return units
}

function optionUnit(name: string, section: string, options: TypedStruct): UnitConfig {
  const schema = schemaAt(['coreos', section]) as StructSchema
  const content = dropInText(optionVariables(schema, options))
  return generated(name, {
    dropIns: content === undefined ? [] : [{ name: DROP_IN_NAME, content }],
  })
}

function generated(name: string, parts: Partial<UnitConfig>): UnitConfig {
  const nothing = { mask: false, enable: false, content: '', command: '', dropIns: [] }
  return { ...nothing, name, runtime: true, ...parts }
}

function planUnit(planning: Planning, unit: UnitConfig): void {
  const { name } = unit
  if (name === '') {
    planning.log.push('Skipping unit without name')
    return
  }
  const isNetwork = /\.(network|netdev|link)$/.test(name)
  const folder = `${unit.runtime ? '/run' : '/etc'}/systemd/${isNetwork ? 'network' : 'system'}`
  const path = cleanPath(`${folder}/${name}`)
  planFiles(planning, unit, path)
  planMask(planning, unit, path)
  if (unit.enable) planEnable(planning, unit, isNetwork)
  if (isNetwork) planning.mustRestartNetwork = true
  else if (unit.command !== '') planning.commands.push({ unit: name, command: unit.command })
}

function planFiles(planning: Planning, unit: UnitConfig, path: string): void {
  if (unit.content !== '') {
    planning.log.push(`Writing unit ${goQuote(unit.name)} to filesystem`)
    writeFile(planning, { path, content: unit.content, mode: DEFAULT_MODE })
    planning.log.push(`Wrote unit ${goQuote(unit.name)}`)
    planning.mustReload = true
  }
  for (const dropIn of unit.dropIns) {
    if (dropIn.name === '' || dropIn.content === '') continue
    planning.log.push(`Writing drop-in unit ${goQuote(dropIn.name)} to filesystem`)
    const file = cleanPath(`${path}.d/${dropIn.name}`)
    writeFile(planning, { path: file, content: dropIn.content, mode: DEFAULT_MODE })
    planning.log.push(`Wrote drop-in unit ${goQuote(dropIn.name)}`)
    planning.mustReload = true
  }
}

/** Source: coreos-cloudinit 1.14, system/systemd.go, MaskUnit and UnmaskUnit. */
function planMask(planning: Planning, unit: UnitConfig, path: string): void {
  const { log, files, actions, unmasked } = planning
  if (unit.mask) {
    log.push(`Masking unit file ${goQuote(unit.name)}`)
    actions.push(`mask ${path}`)
    files.push({ path, content: '', mode: DEFAULT_MODE })
  } else if (unit.runtime) {
    log.push(`Ensuring runtime unit file ${goQuote(unit.name)} is unmasked`)
    actions.push(`unmask ${path}`)
    unmasked.push(path)
    if (contentAt(planning, path)) log.push(`${path} is not null or empty, refusing to unmask`)
    const last = files.findLast((file) => file.path === path)
    if (last?.content === '') files.splice(files.indexOf(last), 1)
  }
}

function planEnable(planning: Planning, unit: UnitConfig, isNetwork: boolean): void {
  if (isNetwork) {
    planning.log.push(`Skipping enable for network-like unit ${goQuote(unit.name)}`)
    return
  }
  planning.log.push(`Enabling unit file ${goQuote(unit.name)}`)
  planning.actions.push(`enable ${unit.name} runtime=${unit.runtime}`)
  planning.enabled.push({ name: unit.name, folder: unit.runtime ? '/run' : '/etc' })
  planning.log.push(`Enabled unit ${goQuote(unit.name)}`)
}
