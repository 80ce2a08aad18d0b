import { existsSync, readFileSync } from 'node:fs'
import { dirname, isAbsolute, join, normalize, relative, resolve, sep } from 'node:path'
import { hostOf } from '../../../base/address.ts'
import { throwIssue } from '../../../base/errors.ts'
import { DEFAULT_ETCD_VERSION, type EtcdVersion, hasV3Api } from '../../../base/version.ts'
import { type StaticMember, staticMemberFlags } from '../../../etcd/shared/member-flags.ts'
import { PACKAGE_FOLDER } from '../../../harness/files/package.ts'
import { quotePath, toPortablePath } from '../../../harness/files/platform.ts'
import { formatSkipped } from '../error-handler.ts'
import { pathKind } from '../path-kind.ts'
import { loadResolvedFile, resolveScenarioFile } from '../scenario-files.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { hasContent, requireNewFile, writeOrThrow, writeOutputFile } from '../write-file.ts'

const V3_WRITE = { step: 'etcdctl: put /colour green', outcome: 'output: OK' }
const V2_WRITE = {
  step: 'put: { key: /colour, value: green, from: operator, to: m1 }',
  outcome: 'status: 201',
}

/** Returns the text of a short scenario that contains the given declaration of machines. */
function formatTemplate(machines: string, etcdVersion: EtcdVersion): string {
  const { step, outcome } = hasV3Api(etcdVersion) ? V3_WRITE : V2_WRITE
  return `title: My first scenario
etcd-version: "${etcdVersion}"
seed: "1" # Each seed gives a different run. Try: run --seeds 1..50
${machines}
steps:
  # Inject a fault: crash, isolate, pause, kill, delay, full-disk, ...
  # - { at: 15s, crash: leader, duration: 10s }
  - { at: 20s, ${step}, as: write }
expect:
  # Other expectations: leader, members, journal, store, never, always, ...
  - { by: 25s, response: write, ${outcome} }
duration: 30s
# Add \`narration\` to get a walkthrough. docs/reference/scenario.md lists all keys.
`
}

const MINIMAL_MACHINES =
  'cluster: 3 # Members m1, m2 and m3. Or: { size: 3, bootstrap: discovery, flags: [--snapshot-count=100] }'

const STATIC_MEMBERS = [1, 2, 3].map((number) => ({
  name: `m${number}`,
  peerUrl: `http://10.10.10.${number}:2380`,
  clientUrl: `http://10.10.10.${number}:2379`,
}))

function formatMachine(member: StaticMember): string {
  const args = staticMemberFlags(member, STATIC_MEMBERS).map((flag) => `        - ${flag}`)
  return `
  - name: ${member.name}
    private-ipv4: ${hostOf(member.peerUrl)}
    etcd:
      flags:
${args.join('\n')}`
}

/**
 * A declaration of three machines that lists each member's flags, so that the user can edit them.
 */
const STATIC_MACHINES = `machines:${STATIC_MEMBERS.map(formatMachine).join('')}`

export interface NewCommandOptions {
  /** The built-in scenario or file to copy. */
  readonly from?: string
  /** The version to simulate, unless `from` is given. */
  readonly etcdVersion?: EtcdVersion
  /** If true, the new scenario lists the flags of each member. */
  readonly static?: boolean
}

/**
 * Implements `etcdsim new`: writes a short scenario, or a copy of one with the files that it
 * includes. Never overwrites a file.
 * @throws {SimError} CLI_FILE_EXISTS, CLI_INVALID_SOURCE, CLI_CANNOT_WRITE, and all codes of
 *   `loadScenario`.
 */
export async function newCommand(
  file: string,
  { from, etcdVersion = DEFAULT_ETCD_VERSION, static: isStatic = false }: NewCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  if (isStatic && !hasV3Api(etcdVersion)) throwNoStaticBootstrap(etcdVersion)
  const template = formatTemplate(isStatic ? STATIC_MACHINES : MINIMAL_MACHINES, etcdVersion)
  const { yaml, included } =
    from === undefined ? { yaml: template, included: [] } : await readSource(from)
  const files = [
    { path: file, bytes: Buffer.from(`${schemaLine(file)}${yaml}`) },
    ...included.map(({ name, bytes }) => ({ path: join(dirname(file), name), bytes })),
  ].map((one) => ({ ...one, example: 'new my-scenario.yaml', createsDirectory: true }))
  requireNewFile(file, 'Choose another name, or remove the file first.')
  // Scenarios may share user-data files, so existing ones are kept.
  const missing = files.filter(({ path }) => !existsSync(path))
  const differing = files.filter(
    (one) => !missing.includes(one) && !writeOrThrow(one, () => hasContent(one.path, one.bytes)),
  )
  terminal.files.claim(missing)
  for (const one of missing) {
    writeOutputFile(one, [one.bytes])
    terminal.out(`${toPortablePath(one.path)}\n`)
  }
  const reason = 'it exists with other content, which the copy will use'
  terminal.err(formatSkipped(differing.map(({ path }) => ({ path, reason }))))
  terminal.err(`Run it with \`${terminal.name} run ${quotePath(file)}\`.\n`)
  return 0
}

/** Reads a scenario and the files that it includes. */
async function readSource(from: string) {
  const source = resolveScenarioFile(from)
  if (pathKind(source.path) !== 'file') throwInvalidSource(from)
  const { includedFiles } = await loadResolvedFile(source)
  // Two names, such as `a` and `./a`, may be one file.
  const distinct = new Map([...includedFiles].map(([name, path]) => [normalize(name), path]))
  const included = [...distinct].map(([name, path]) => {
    if (isAbsolute(name) || name.split(sep)[0] === '..') throwOutsideFile(from, name)
    return { name, bytes: readFileSync(path) }
  })
  return { yaml: readFileSync(source.path, 'utf8').replace(SCHEMA_LINE, ''), included }
}

function throwNoStaticBootstrap(etcdVersion: EtcdVersion): never {
  return throwIssue({
    code: 'CLI_INVALID_SOURCE',
    message: `etcd ${etcdVersion} has no static bootstrap.`,
    hint: 'Leave out --static.',
  })
}

function throwOutsideFile(from: string, name: string): never {
  return throwIssue({
    code: 'CLI_INVALID_SOURCE',
    message: `Cannot copy "${from}": it includes "${name}", which is outside its directory.`,
    hint: 'Copy the scenario by hand, and adjust that path.',
  })
}

/**
 * Returns the comment that points the YAML language server to the scenario schema, or '' if the
 * schema has not been built.
 */
function schemaLine(file: string): string {
  const schema = join(PACKAGE_FOLDER, 'dist', 'scenario.schema.json')
  if (!existsSync(schema)) return ''
  const path = relative(dirname(resolve(file)), schema)
  return `# yaml-language-server: $schema=${toPortablePath(path)}\n`
}

const SCHEMA_LINE = /^# yaml-language-server: .*\r?\n/

function throwInvalidSource(arg: string): never {
  return throwIssue({
    code: 'CLI_INVALID_SOURCE',
    message: `Cannot copy "${arg}": it is not a file.`,
    hint: 'Pass a scenario file or a built-in scenario, such as `--from leader-partition`.',
  })
}
