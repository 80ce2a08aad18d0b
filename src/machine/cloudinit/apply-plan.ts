import { cleanPath } from '../../base/go/path.ts'
import { goQuote } from '../../base/go/quote.ts'
import type { CloudConfig, FileConfig } from './cloud-config.ts'
import { textOf } from './decode.ts'
import { optionVariables } from './drop-in.ts'
import { type StructSchema, schemaAt } from './schema.ts'
import type { Addresses } from './substitution.ts'
import { planUnits, type UnitPlan } from './unit-plan.ts'
import {
  contentAt,
  DEFAULT_MODE,
  type ProvisionedFile,
  type Writing,
  writeFile,
} from './write-files.ts'

/** Everything that applying a document does, in order. */
export interface ApplyPlan extends UnitPlan {
  /** Without the log time, until the first unit command. */
  readonly log: readonly string[]
  readonly files: readonly ProvisionedFile[]
  /** Names of users who did not exist before. */
  readonly createdUsers: readonly string[]
  /** Why a step failed: the later ones are left out. Absent when none did. */
  readonly failure?: string
}

const ENVIRONMENT_FILE = '/etc/environment'

/** The list of users; of those that came with the system it says nothing. */
export const USERS_FILE = '/etc/passwd'

/**
 * Plans hostname, users, keys, files, addresses and units.
 *
 * @param present Path to content, of what is on the machine and was not shipped with it.
 *
 * Source: coreos-cloudinit 1.14, initialize/config.go, Apply.
 */
export function planApply(
  config: CloudConfig,
  addresses: Addresses,
  present: ReadonlyMap<string, string>,
): ApplyPlan {
  const writing: Writing = { log: [], files: [], present }
  const { log, files } = writing
  const createdUsers = planPeople(config, writing)
  const stop = (failure: string): ApplyPlan => {
    return { ...NO_UNITS, log, files, createdUsers, failure }
  }
  // Their texts are made before the first file is written.
  const generated = generatedFiles(config, writing)
  if (typeof generated === 'string') return stop(generated)
  for (const { path: written, content, permissions } of [...config.writeFiles, ...generated]) {
    const path = cleanPath(`/${written}`)
    const mode = parseMode(permissions)
    writeFile(writing, { path, content, mode })
    if (mode === undefined) {
      return stop(`Unable to parse file permissions "${permissions}" as integer`)
    }
    log.push(`Wrote file ${path} to filesystem`)
  }
  planEnvironment(addresses, writing)
  return { ...planUnits(config, writing), log, files, createdUsers }
}

const NO_UNITS = { unmasked: [], enabled: [], commands: [], actions: [] }

/** Plans the hostname, the users and their keys; gives the users who are new. */
function planPeople(config: CloudConfig, { log, present }: Writing): readonly string[] {
  const known = new Set(['root', 'core'])
  for (const [, name = ''] of (present.get(USERS_FILE) ?? '').matchAll(/^([^:\n]+):/gm))
    known.add(name)
  const created: string[] = []
  if (config.hostname !== '') log.push(`Set hostname to ${config.hostname}`)
  for (const { name, hasPassword, sshAuthorizedKeys } of config.users) {
    if (name === '') {
      log.push("User object has no 'name' field, skipping")
      continue
    }
    if (known.has(name)) {
      log.push(`User '${name}' exists, ignoring creation-time fields`)
      if (hasPassword) log.push(`Setting '${name}' user's password`)
    } else {
      log.push(`Creating user '${name}'`)
      created.push(name)
      known.add(name)
    }
    const count = sshAuthorizedKeys.length
    if (count > 0) log.push(`Authorizing ${count} SSH keys for user '${name}'`)
  }
  if (config.sshAuthorizedKeys.length > 0) log.push('Authorized SSH keys for core user')
  return created
}

/** Files that the program adds itself, after those of the document; or why one of them cannot be made. */
function generatedFiles(config: CloudConfig, writing: Writing): readonly FileConfig[] | string {
  const files: FileConfig[] = []
  const add = (path: string, content: string) => {
    files.push({ path, content, owner: '', permissions: '0644' })
  }
  const { oem, update, manageEtcHosts, hostname } = config
  if (textOf(oem, 'id') !== '') add('/etc/oem-release', oemText(config))
  const { rebootStrategy, group, server } = update
  if (!/^(etcd-lock|reboot|off|)$/.test(rebootStrategy)) {
    const options = '(valid options: "^(etcd-lock|reboot|off)$")'
    return `invalid value ${goQuote(rebootStrategy)} for option "RebootStrategy" ${options}`
  }
  if (rebootStrategy + group + server !== '') {
    const path = '/etc/coreos/update.conf'
    add(path, updateText(update, writing.present.get(path) ?? ''))
  }
  if (manageEtcHosts === 'localhost') add('/etc/hosts', `127.0.0.1 ${hostname || 'localhost'}\n`)
  else if (manageEtcHosts !== '') return 'Invalid option to manage_etc_hosts'
  const flannel = optionVariables(schemaAt(['coreos', 'flannel']) as StructSchema, config.flannel)
  const lines = flannel.map(([name, value]) => `${name}=${value}`)
  if (lines.length > 0) add('/run/flannel/options.env', lines.join('\n'))
  return files
}

/** Source: coreos-cloudinit 1.14, system/oem.go. */
function oemText({ oem }: CloudConfig): string {
  const text = (name: string): string => textOf(oem, name)
  return `ID=${text('id')}
VERSION_ID=${text('version_id')}
NAME=${goQuote(text('name'))}
HOME_URL=${goQuote(text('home_url'))}
BUG_REPORT_URL=${goQuote(text('bug_report_url'))}
`
}

/**
 * The settings of updates: each replaces the line that begins with its name, or comes behind the others.
 *
 * Departure: the file that is shipped with CoreOS, which is read at first, is taken to be empty.
 *
 * Source: coreos-cloudinit 1.14, system/update.go, File.
 */
function updateText({ group, rebootStrategy, server }: CloudConfig['update'], old: string): string {
  const given = [
    ['GROUP', group],
    ['REBOOT_STRATEGY', rebootStrategy],
    ['SERVER', server],
  ].filter(([, value]) => value !== '')
  return mergeVariables(old, new Map(given as [string, string][]))
}

/** Permission bits; undefined when the text is no octal number. */
function parseMode(text: string): number | undefined {
  if (text === '') return DEFAULT_MODE
  const mode = /^[-+]?[0-7]+$/.test(text) ? Number.parseInt(text, 8) : Number.NaN
  return mode >= -0x80000000 && mode <= 0x7fffffff ? mode : undefined
}

/**
 * Puts the addresses into `/etc/environment`, unless the document has written that file itself. One that
 * says them already stays as it is.
 *
 * Source: coreos-cloudinit 1.14, system/env_file.go, WriteEnvFile.
 */
function planEnvironment(addresses: Addresses, writing: Writing): void {
  const known = [
    ['COREOS_PRIVATE_IPV4', addresses.private_ipv4],
    ['COREOS_PRIVATE_IPV6', addresses.private_ipv6],
    ['COREOS_PUBLIC_IPV4', addresses.public_ipv4],
    ['COREOS_PUBLIC_IPV6', addresses.public_ipv6],
  ].filter(([, value]) => value !== '') as [string, string][]
  const isWritten = writing.files.some((file) => file.path === ENVIRONMENT_FILE)
  if (isWritten || known.length === 0) return
  const old = contentAt(writing, ENVIRONMENT_FILE) ?? ''
  const content = mergeVariables(old, new Map(known))
  if (content !== old) writeFile(writing, { path: ENVIRONMENT_FILE, content, mode: DEFAULT_MODE })
  writing.log.push('Updated /etc/environment')
}

/**
 * The old lines in their places, without carriage returns, the first of each variable with its new value;
 * new ones behind them.
 */
function mergeVariables(old: string, variables: Map<string, string>): string {
  const ended = (old === '' || old.endsWith('\n') ? old : `${old}\n`).replaceAll('\r\n', '\n')
  const merged = ended.replace(/^([A-Za-z0-9_]+)=[^\n]*\n/gm, (line, name: string) => {
    const value = variables.get(name)
    variables.delete(name)
    return value === undefined ? line : `${name}=${value}\n`
  })
  return merged + [...variables].map(([name, value]) => `${name}=${value}\n`).join('')
}
