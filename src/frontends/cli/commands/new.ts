import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative, resolve } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { PACKAGE_FOLDER } from '../../../package.ts'
import { openScenario } from '../open-scenario.ts'
import { pathKind } from '../path-kind.ts'
import { findFile } from '../scenario-files.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { writeWhole } from '../write-file.ts'

/** The story that a new one begins with, unless another is named. */
const USUAL = 'new-cluster-v2-discovery'

/** The least that a story can have. Its machines have the user-data of the usual one. */
const EMPTY = `title: My first story
edition: "3.4" # Or "0.4", the etcd of CoreOS in 2014.
seed: "1" # Each seed is another history: run --seeds 1..50.
discovery: { url: https://discovery.etcd.io/6a28e078895c5ec737174db2419bb2f3, size: 3 }
machines: # User-data may be Butane, Ignition or cloud-config.
  - { name: m1, private-ipv4: 10.10.10.1, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
  - { name: m3, private-ipv4: 10.10.10.3, boots: 0s, user-data: user-data/new-cluster.butane.yaml }
steps:
  # Something may go wrong: crash, reboot, pause, partition, slow, full-disk, ...
  # - { at: 15s, do: { crash: leader }, lasts: 10s }
  - { at: 20s, do: { etcdctl: put /colour green }, as: write }
expect:
  # Also leader, members, journal, store, never, always, ...
  - { by: 25s, response: write, output: OK }
ends: 30s
# \`story\` tells it in steps; \`etcdsim schema\` knows all words, and so does an editor that reads the first line.
`

const startPlain = (place: number): string => `  - at: 0s
    do:
      start:
        machine: m${place}
        args:
          - --name=m${place}
          - --initial-cluster=m1=http://10.10.10.1:2380,m2=http://10.10.10.2:2380,m3=http://10.10.10.3:2380
          - --initial-advertise-peer-urls=http://10.10.10.${place}:2380
          - --listen-peer-urls=http://10.10.10.${place}:2380
          - --advertise-client-urls=http://10.10.10.${place}:2379
          - --listen-client-urls=http://10.10.10.${place}:2379
`

/** Members that know each other from the start, on machines with nothing but etcd. */
const PLAIN = `title: My first cluster
edition: "3.4"
seed: "1" # Each seed is another history: run --seeds 1..50.
machines: # On a bare machine runs what a step starts there.
  - { name: m1, private-ipv4: 10.10.10.1, bare: true }
  - { name: m2, private-ipv4: 10.10.10.2, bare: true }
  - { name: m3, private-ipv4: 10.10.10.3, bare: true }
steps:
${[1, 2, 3].map(startPlain).join('')}  # Something may go wrong: pause, partition, slow, full-disk, ...
  # - { at: 8s, do: { pause: leader }, lasts: 10s }
  - { at: 10s, do: { etcdctl: put /colour green }, as: write }
expect:
  # Also leader, members, journal, never, always, ...
  - { by: 15s, response: write, output: OK }
ends: 20s
`

/** What `etcdsim new` was asked. */
export interface NewCommandOptions {
  /** A packaged story, or a file. */
  readonly from?: string
  /** True: as little as a story can have, with the machines of the usual one. */
  readonly empty?: boolean
  /** True: a cluster by --initial-cluster, without user-data. */
  readonly plain?: boolean
}

/**
 * Writes a copy of a story with its user-data, or the beginning of one, and tells editors its schema.
 *
 * @throws {SimError} CLI_FILE_EXISTS, CLI_NO_STORY, CLI_CANNOT_WRITE, and all codes of `openScenario`; nothing is
 * overwritten.
 */
export async function makeNew(
  file: string,
  { from = USUAL, empty = false, plain = false }: NewCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { path: source } = findFile(from)
  if (pathKind(source) !== 'file') refuseSource(from)
  const folder = dirname(source)
  const machines = plain ? [] : (await openScenario(from)).machines
  const beside = machines.flatMap(({ userDataFile, datasources = [] }) => [
    userDataFile,
    ...datasources.map((source) => source.userDataFile),
  ])
  const documents = [...new Set(beside)].flatMap((path) => (path === null ? [] : [path]))
  const copied = () => readFileSync(source, 'utf8').replace(SCHEMA_LINE, '')
  const story = plain ? PLAIN : empty ? EMPTY : copied()
  const files = [
    { path: file, text: `${schemaLine(file)}${story}` },
    ...documents.map((path) => ({
      path: join(dirname(file), path),
      text: readFileSync(join(folder, path), 'utf8'),
    })),
  ]
  if (existsSync(file)) refuseExisting(file)
  // Stories share their documents: one that is there already stays as it is.
  for (const { path, text } of files.filter((one) => !existsSync(one.path))) {
    mkdirSync(dirname(path), { recursive: true })
    writeWhole({ path, example: 'new my-story.yaml' }, text)
    terminal.out(`${path}\n`)
  }
  terminal.err(`Run it by \`${terminal.name} run ${file}\`.\n`)
  return 0
}

/** What the language server of YAML reads; empty in a checkout, where the schema is not built. */
function schemaLine(file: string): string {
  const schema = join(PACKAGE_FOLDER, 'dist', 'scenario.schema.json')
  if (!existsSync(schema)) return ''
  const path = relative(dirname(resolve(file)), schema)
  return `# yaml-language-server: $schema=${path}\n`
}

const SCHEMA_LINE = /^# yaml-language-server: .*\n/

function refuseSource(word: string): never {
  return throwIssue({
    code: 'CLI_NO_STORY',
    message: `"${word}" is no file that could be copied.`,
    hint: 'Name a story, such as `--from leader-partition`, or a file of your own.',
  })
}

function refuseExisting(file: string): never {
  return throwIssue({
    code: 'CLI_FILE_EXISTS',
    message: `There is a file "${file}" already.`,
    hint: 'Name a new one, or remove it first.',
  })
}
