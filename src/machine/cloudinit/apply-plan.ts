import { cleanPath } from '../../base/go/path.ts'
import { goQuote } from '../../base/go/quote.ts'
import { type Shown, showName, shown } from '../../base/text/shown.ts'
import { CONTAINER_LINUX, isReadOnly } from '../image/image.ts'
import { parentOf } from '../image/paths.ts'
import type { CloudConfig, FileConfig } from './cloud-config.ts'
import { stringField } from './decode.ts'
import { optionsToEnvironment } from './drop-in.ts'
import { type StructSchema, schemaAt } from './schema.ts'
import type { Addresses } from './substitution.ts'
import { planUnits, type UnitPlan } from './unit-plan.ts'
import {
  type ApplyOutput,
  currentFileContent,
  DEFAULT_MODE,
  type ProvisionedFile,
  writeFile,
} from './write-files.ts'

/** The effects of applying a cloud-config, in order. */
export interface ApplyPlan extends UnitPlan {
  /** Log lines up to the first unit command, without timestamps. */
  readonly log: readonly Shown[]
  readonly files: readonly ProvisionedFile[]
  readonly createdUsers: readonly string[]
  /** The files that only root can read. */
  readonly rootOnly: readonly string[]
  /** The error of the step that failed, if any. Later steps are skipped. */
  readonly failure?: string
}

const ENVIRONMENT_FILE = '/etc/environment'

/** Holds only the users created by user-data, not those shipped with the image. */
export const USERS_FILE = '/etc/passwd'

/**
 * Plans the hostname, users, SSH keys, files, /etc/environment and units.
 *
 * @param present - Existing files by path, excluding those shipped with the image.
 *
 * Source: coreos-cloudinit 1.14, initialize/config.go, Apply.
 */
export function planApply(
  config: CloudConfig,
  addresses: Addresses,
  existingFiles: ReadonlyMap<string, string>,
  image = CONTAINER_LINUX,
): ApplyPlan {
  const output: ApplyOutput = { log: [], files: [], existingFiles }
  const { log, files } = output
  const createdUsers = planHostnameAndUsers(config, output)
  const rootOnly: string[] = []
  const stop = (failure: string): ApplyPlan => {
    return { ...NO_UNITS, log, files, createdUsers, rootOnly, failure }
  }
  // Upstream generates these files before it writes any file.
  const generated = generatedFiles(config, output)
  if (typeof generated === 'string') return stop(generated)
  for (const { path: written, content, permissions, owner } of [
    ...config.writeFiles,
    ...generated,
  ]) {
    const path = cleanPath(`/${written}`)
    const mode = parseMode(permissions)
    const isRefused = isReadOnly(image, path)
    writeFile(output, { path, content, mode: isRefused ? undefined : mode })
    if (isRefused)
      return stop(`open ${showName(parentOf(path))}/cloudinit-temp: read-only file system`)
    if (mode === undefined) {
      return stop(`Unable to parse file permissions "${permissions}" as integer`)
    }
    if ((mode & 0o4) === 0 && /^((root|0)(:(root|0))?)?$/.test(owner)) rootOnly.push(path)
    log.push(shown`Wrote file ${showName(path)} to filesystem`)
  }
  planEnvironment(addresses, output)
  return { ...planUnits(config, output), log, files, createdUsers, rootOnly }
}

const NO_UNITS = { unmasked: [], enabled: [], commands: [], actions: [] }

/** Plans the hostname, the users and their SSH keys. Returns the names of newly created users. */
function planHostnameAndUsers(
  config: CloudConfig,
  { log, existingFiles }: ApplyOutput,
): readonly string[] {
  const known = new Set(['root', 'core'])
  for (const [, name = ''] of (existingFiles.get(USERS_FILE) ?? '').matchAll(/^([^:\n]+):/gm))
    known.add(name)
  const created: string[] = []
  if (config.hostname !== '') log.push(shown`Set hostname to ${showName(config.hostname)}`)
  for (const { name, hasPassword, sshAuthorizedKeys } of config.users) {
    if (name === '') {
      log.push(shown`User object has no 'name' field, skipping`)
      continue
    }
    if (known.has(name)) {
      log.push(shown`User '${showName(name)}' exists, ignoring creation-time fields`)
      if (hasPassword) log.push(shown`Setting '${showName(name)}' user's password`)
    } else {
      log.push(shown`Creating user '${showName(name)}'`)
      created.push(name)
      known.add(name)
    }
    const count = sshAuthorizedKeys.length
    if (count > 0) log.push(shown`Authorizing ${count} SSH keys for user '${showName(name)}'`)
  }
  if (config.sshAuthorizedKeys.length > 0) log.push(shown`Authorized SSH keys for core user`)
  return created
}

/**
 * Returns the files that coreos-cloudinit generates in addition to `write_files`, or an error
 * message.
 */
function generatedFiles(config: CloudConfig, output: ApplyOutput): readonly FileConfig[] | string {
  const files: FileConfig[] = []
  const add = (path: string, content: string) => {
    files.push({ path, content, owner: '', permissions: '0644' })
  }
  const { oem, update, manageEtcHosts, hostname } = config
  if (stringField(oem, 'id') !== '') add('/etc/oem-release', formatOemRelease(config))
  const { rebootStrategy, group, server } = update
  if (!/^(etcd-lock|reboot|off|)$/.test(rebootStrategy)) {
    const options = '(valid options: "^(etcd-lock|reboot|off)$")'
    return `invalid value ${goQuote(rebootStrategy)} for option "RebootStrategy" ${options}`
  }
  if (rebootStrategy + group + server !== '') {
    const path = '/etc/coreos/update.conf'
    add(path, formatUpdateConf(update, output.existingFiles.get(path) ?? ''))
  }
  if (manageEtcHosts === 'localhost') add('/etc/hosts', `127.0.0.1 ${hostname || 'localhost'}\n`)
  else if (manageEtcHosts !== '') return 'Invalid option to manage_etc_hosts'
  const flannel = optionsToEnvironment(
    schemaAt(['coreos', 'flannel']) as StructSchema,
    config.flannel,
  )
  const lines = flannel.map(([name, value]) => `${name}=${value}`)
  if (lines.length > 0) add('/run/flannel/options.env', lines.join('\n'))
  return files
}

/** Source: coreos-cloudinit 1.14, system/oem.go. */
function formatOemRelease({ oem }: CloudConfig): string {
  const text = (name: string): string => stringField(oem, name)
  return `ID=${text('id')}
VERSION_ID=${text('version_id')}
NAME=${goQuote(text('name'))}
HOME_URL=${goQuote(text('home_url'))}
BUG_REPORT_URL=${goQuote(text('bug_report_url'))}
`
}

/**
 * Merges the update settings into the existing update.conf.
 *
 * Departure: upstream starts from the update.conf shipped with CoreOS. Here that file is empty.
 * Source: coreos-cloudinit 1.14, system/update.go, File.
 */
function formatUpdateConf(
  { group, rebootStrategy, server }: CloudConfig['update'],
  old: string,
): string {
  const given = [
    ['GROUP', group],
    ['REBOOT_STRATEGY', rebootStrategy],
    ['SERVER', server],
  ].filter(([, value]) => value !== '')
  return mergeVariables(old, new Map(given as [string, string][]))
}

/** Parses octal permission bits. Returns undefined if the text is not a valid octal number. */
function parseMode(text: string): number | undefined {
  if (text === '') return DEFAULT_MODE
  const mode = /^[-+]?[0-7]+$/.test(text) ? Number.parseInt(text, 8) : Number.NaN
  return mode >= -0x80000000 && mode <= 0x7fffffff ? mode : undefined
}

/**
 * Writes the machine's addresses to /etc/environment, unless `write_files` wrote that file. The
 * file is not rewritten if its content would not change.
 *
 * Source: coreos-cloudinit 1.14, system/env_file.go, WriteEnvFile.
 */
function planEnvironment(addresses: Addresses, output: ApplyOutput): void {
  const known = [
    ['COREOS_PRIVATE_IPV4', addresses.private_ipv4],
    ['COREOS_PRIVATE_IPV6', addresses.private_ipv6],
    ['COREOS_PUBLIC_IPV4', addresses.public_ipv4],
    ['COREOS_PUBLIC_IPV6', addresses.public_ipv6],
  ].filter(([, value]) => value !== '') as [string, string][]
  const isWritten = output.files.some((file) => file.path === ENVIRONMENT_FILE)
  if (isWritten || known.length === 0) return
  const old = currentFileContent(output, ENVIRONMENT_FILE) ?? ''
  const content = mergeVariables(old, new Map(known))
  if (content !== old) writeFile(output, { path: ENVIRONMENT_FILE, content, mode: DEFAULT_MODE })
  output.log.push(shown`Updated /etc/environment`)
}

/**
 * Updates the first assignment of each variable in place and appends the variables that are new.
 * Converts CRLF to LF.
 */
function mergeVariables(old: string, variables: Map<string, string>): string {
  const normalized = (old === '' || old.endsWith('\n') ? old : `${old}\n`).replaceAll('\r\n', '\n')
  const merged = normalized.replace(/^([A-Za-z0-9_]+)=[^\n]*\n/gm, (line, name: string) => {
    const value = variables.get(name)
    variables.delete(name)
    return value === undefined ? line : `${name}=${value}\n`
  })
  return merged + [...variables].map(([name, value]) => `${name}=${value}\n`).join('')
}
