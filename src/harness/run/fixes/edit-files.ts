// Edits the text of the user's files to make the changes that a diagnosis rule proposes.
//
// Each machine's changes become replacements in the original text. Machines that share a template
// must arrive at the same replacement, which is then made once; otherwise there is no edit.

import type { EtcdFlags } from '../../../analysis/diagnosis/facts/flags.ts'
import type { ConfigChange } from '../../../analysis/diagnosis/fixes/fix.ts'
import { createSourceText, lineText } from '../../../base/text/source.ts'
import { autofixCloudConfig } from '../../../machine/lint/autofix.ts'
import {
  addSetting,
  listWrittenSettings,
  type Replacement,
  removeSetting,
  rewriteSetting,
  type Span,
  type WrittenSetting,
} from './written-settings.ts'

/** A part of a file that configures a machine. Offsets refer to the text with LF line endings. */
export interface Section extends Span {
  readonly file: string
  /** True in a configuration file, where settings are YAML keys instead of flags and variables. */
  readonly hasKeys?: boolean
}

/** User-data, which is edited as a document of its own. */
export interface UserDataSection extends Section {
  readonly text: string
  /** Converts user-data to the text that the file needs in this section. */
  readonly embed: (userData: string) => string
}

/** Where a machine is configured. */
export interface MachineText {
  /**
   * The parts of the files that hold the machine's settings. Ignored if the machine has user-data.
   */
  readonly sections: readonly Section[]
  readonly userData?: UserDataSection | undefined
  /** Returns the value that etcd gets for a setting, after variable expansion. */
  readonly expand: (flag: string, written: string) => string
}

/** The files of a cluster. */
export interface ClusterText {
  /** Returns a file with LF line endings and without a byte order mark. */
  readonly read: (file: string) => string
  /** Returns undefined for a machine that no file describes. */
  readonly locate: (machine: string) => MachineText | undefined
  /** Replaces addresses that exist only in the simulation by those that the files use. */
  readonly restoreAddresses: (text: string) => string
}

interface FileReplacement extends Replacement {
  readonly file: string
  /** The setting that the replacement adds, if it adds one. */
  readonly addedFlag?: string
}

/**
 * Returns the new text of each changed file. Returns undefined if a change has no place in the
 * files, or if machines need different changes in the same place.
 */
export function editFiles(
  cluster: ClusterText,
  changes: readonly ConfigChange[],
): ReadonlyMap<string, string> | undefined {
  const replacements = changes.flatMap((change) =>
    change.kind === 'line' ? editLine(cluster, change) : [],
  )
  const ofMachines = changes.filter((change) => change.kind !== 'line')
  for (const machine of new Set(ofMachines.map((change) => change.machine))) {
    const text = cluster.locate(machine)
    if (text === undefined) continue
    const own = editMachine(
      cluster,
      text,
      ofMachines.filter((change) => change.machine === machine),
    )
    if (own === undefined) return undefined
    replacements.push(...own)
  }
  const files = new Map<string, string>()
  for (const file of new Set(replacements.map((replacement) => replacement.file))) {
    const edited = applyReplacements(
      cluster.read(file),
      replacements.filter((replacement) => replacement.file === file),
    )
    if (edited === undefined) return undefined
    if (edited !== cluster.read(file)) files.set(file, edited)
  }
  return files.size === 0 ? undefined : files
}

/**
 * Applies replacements to a text, and identical ones only once. Returns undefined if two different
 * replacements overlap, or add the same setting in the same place.
 */
function applyReplacements(text: string, all: readonly FileReplacement[]): string | undefined {
  const unique = [...new Map(all.map((own) => [`${own.from} ${own.to} ${own.text}`, own])).values()]
  const isConflict = (a: FileReplacement, b: FileReplacement) =>
    (a.from < b.to && b.from < a.to) ||
    (a.from === b.from && a.addedFlag !== undefined && a.addedFlag === b.addedFlag)
  if (unique.some((a) => unique.some((b) => a !== b && isConflict(a, b)))) return undefined
  return unique
    .toSorted((a, b) => a.from - b.from || a.to - b.to)
    .reduceRight((result, own) => result.slice(0, own.from) + own.text + result.slice(own.to), text)
}

function editLine(
  { read }: ClusterText,
  { file, line, find, put }: Extract<ConfigChange, { readonly kind: 'line' }>,
): readonly FileReplacement[] {
  const source = createSourceText(file, read(file))
  const text = lineText(source, line)
  return [...text.matchAll(new RegExp(`${escapeRegExp(find)}(?!\\w)`, 'g'))].map(({ index }) => {
    const from = (source.lineStarts[line - 1] ?? 0) + index
    const before = text.slice(0, index)
    const separator = before.trim() === '' ? `\n${before}` : ', '
    return { file, from, to: from + find.length, text: put.replaceAll('\n', separator) }
  })
}

function editMachine(
  cluster: ClusterText,
  machine: MachineText,
  changes: readonly ConfigChange[],
): readonly FileReplacement[] | undefined {
  const { userData } = machine
  if (userData === undefined) return editSettings(cluster, machine, changes)
  const text = changes.reduce(editUserData, userData.text)
  const sections = listUserDataSections(text)
  const replacements = editSettings(
    { ...cluster, read: () => text },
    { ...machine, sections },
    changes,
  )
  const edited = replacements && applyReplacements(text, replacements)
  if (edited === undefined) return undefined
  return [
    { file: userData.file, from: userData.from, to: userData.to, text: userData.embed(edited) },
  ]
}

function editUserData(text: string, change: ConfigChange): string {
  if (change.kind === 'autofix') return autofixCloudConfig(text)
  if (change.kind !== 'user-data') return text
  return text.split(change.find).reduce((before, after) => {
    const column = before.length - before.lastIndexOf('\n') - 1
    return before + change.put.replace(/\n(?=.)/g, `\n${' '.repeat(column)}`) + after
  })
}

/** User-data has flags and variables in its units, and keys under `coreos.etcd` or `coreos.etcd2`. */
function listUserDataSections(text: string): readonly Section[] {
  const blocks = [...text.matchAll(/^( +)etcd2?: *\n(?:\1 .*\n?|\s*\n| *#.*\n)*/gm)]
  return [
    { file: '', from: 0, to: text.length },
    ...blocks.map(({ 0: block, index: from }) => ({
      file: '',
      from,
      to: from + block.length,
      hasKeys: true,
    })),
  ]
}

type FileSetting = WrittenSetting & { readonly file: string }

/**
 * Returns the settings in a machine's sections. If a section has a setting twice, the last one
 * wins: an earlier `--name` may be that of `docker run`.
 */
const listSettings = ({ read }: ClusterText, { sections }: MachineText): readonly FileSetting[] =>
  sections.flatMap(({ file, from, to, hasKeys = false }) =>
    listWrittenSettings(read(file))
      .filter((own) => own.from < to && from < own.to && (own.form === 'key') === hasKeys)
      .filter(
        (own, _, all) =>
          own === all.findLast(({ flag, form }) => flag === own.flag && form === own.form),
      )
      .map((setting) => ({ ...setting, file })),
  )

/** Returns the values that a machine's settings are to have. */
function toFlags(
  { restoreAddresses }: ClusterText,
  { expand }: MachineText,
  settings: readonly FileSetting[],
  changes: readonly ConfigChange[],
): EtcdFlags {
  const flags: Record<string, string | null> = {}
  for (const change of changes) {
    if (change.kind === 'flags') Object.assign(flags, change.flags)
    if (change.kind !== 'url') continue
    const { flag, from, to } = change
    const written = settings.findLast((setting) => setting.flag === flag)?.value
    // A setting that is not written needs no edit: its default is derived from another setting, and
    // changes with it.
    if (written === undefined) continue
    flags[flag] = (flags[flag] ?? expand(flag, written)).replace(/https?:\/\/[^,\s]+/g, (url) =>
      restoreAddresses(url) === restoreAddresses(from) ? to : url,
    )
  }
  return flags
}

/** Settings that are certainly etcd's, next to which another one can be added. */
const COMMON_FLAG = /^(data-dir|listen-|initial-|advertise-|discovery|(peer-)?addr$)/

function editSettings(
  cluster: ClusterText,
  machine: MachineText,
  changes: readonly ConfigChange[],
): readonly FileReplacement[] | undefined {
  const settings = listSettings(cluster, machine)
  const flags = Object.entries(toFlags(cluster, machine, settings, changes))
  const named = (flag: string) => settings.filter((setting) => setting.flag === flag)
  const [removed] = flags.flatMap(([flag, value]) => (value === null ? named(flag) : []))
  const isRename =
    flags.length === 2 &&
    removed !== undefined &&
    flags.some(([flag, value]) => value !== null && named(flag).length === 0)
  const model = settings.findLast(
    ({ flag, value }) => value !== undefined && COMMON_FLAG.test(flag),
  )

  const results = flags.map(([flag, wanted]): readonly FileReplacement[] | undefined => {
    const existing = named(flag)
    const remove = (setting: FileSetting) => ({
      ...removeSetting(cluster.read(setting.file), setting),
      file: setting.file,
    })
    if (wanted === null)
      return isRename ? [] : existing.length === 0 ? undefined : existing.map(remove)
    // Every member must have the same --initial-cluster, so its new value must not use the
    // variables of other settings, which may differ between members.
    const examples = flag === 'initial-cluster' ? existing : settings
    // Replace the remaining simulated addresses with the files' host names, and then substitute
    // variables again, because such a host name may contain a variable's value.
    const restored = cluster.restoreAddresses(withVariables(wanted, machine, examples))
    const value = withVariables(restored, machine, examples)
    const rewrite = (setting: FileSetting) => ({
      ...rewriteSetting(cluster.read(setting.file), setting, flag, value),
      file: setting.file,
    })
    if (isRename) return [rewrite(removed)]
    if (existing.length === 0)
      return (
        model && [
          {
            ...addSetting(cluster.read(model.file), model, flag, value),
            file: model.file,
            addedFlag: flag,
          },
        ]
      )
    // etcd rejects a setting that is both a flag and a variable. The variable, which other machines
    // may share, stays if it has the right value.
    const isVariableRight = existing.some(
      (own) => own.form === 'variable' && [value, wanted].includes(own.value ?? ''),
    )
    const hasBoth = new Set(existing.map(({ form }) => form)).size > 1
    if (!hasBoth) return existing.map(rewrite)
    return existing.filter(({ form }) => (form === 'flag') === isVariableRight).map(remove)
  })
  return results.includes(undefined) ? undefined : results.flatMap((own) => own ?? [])
}

/** `$(POD)`, `${HOST}`, `$private_ipv4` and systemd's `%H`. */
const VARIABLE_REFERENCE = /\$\(\w+\)|\$\{[^}]+\}|\$\w+|%[a-zA-Z]/g

const escapeRegExp = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')

/**
 * Rewrites a value in terms of the variables that the machine's other settings use, so that a
 * template shared by several machines remains a template. Each variable's value is found by
 * comparing a setting with its expansion.
 */
function withVariables(
  value: string,
  { expand }: MachineText,
  settings: readonly WrittenSetting[],
): string {
  const references = new Map<string, string>()
  for (const { flag, value: written = '' } of settings) {
    const pattern = new RegExp(
      `^${written.split(VARIABLE_REFERENCE).map(escapeRegExp).join('(.+?)')}$`,
    )
    const values = pattern.exec(expand(flag, written))?.slice(1) ?? []
    const names = written.match(VARIABLE_REFERENCE) ?? []
    for (const [index, expanded] of values.entries()) references.set(expanded, names[index] ?? '')
  }
  if (references.size === 0) return value
  const alternatives = [...references.keys()].sort((a, b) => b.length - a.length).map(escapeRegExp)
  const pattern = new RegExp(`(?<!\\w)(?:${alternatives.join('|')})(?!\\w)`, 'g')
  return value.replace(pattern, (match) => references.get(match) ?? match)
}

/** Expands the variables with which user-data refers to the addresses of its machine. */
export const expandAddresses = (
  written: string,
  [own = '', external = own]: readonly string[],
): string =>
  written.replace(VARIABLE_REFERENCE, (name) =>
    !/ipv4/i.test(name) ? name : /public/i.test(name) ? external : own,
  )
