import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { formatDuration } from '../../../base/text/duration.ts'
import type { SimTime } from '../../../base/time.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { threeMembers } from '../../gateway/default-scenario.ts'
import type { Served } from '../../gateway/endpoints.ts'
import type { Gateway } from '../../gateway/gateway.ts'
import { type Pace, sayPace } from '../../gateway/pace.ts'
import { type Serving, serveScenario } from '../../gateway/serve.ts'
import { explainFailure } from '../error-handler.ts'
import { openScenario } from '../open-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { checkWritable, writeWhole } from '../write-file.ts'

/** What `etcdsim serve` was asked. */
export interface ServeCommandOptions {
  readonly pace: Pace
  readonly base: string
  readonly control: number
  readonly at?: SimTime
  readonly json?: boolean
  /** File for a scenario that repeats the session. */
  readonly record?: string
  readonly seed?: string
  readonly bug?: readonly string[]
}

/**
 * How much garbage may pile up, in percent of what is in use. Old events are most of it: left alone, V8
 * would let a busy world that needs 60 MB take several hundred before it looks.
 */
const MAX_GARBAGE_PERCENT = 50

const RECORD_EXAMPLE = '--record session.yaml'

/** Serves a scenario until somebody ends it, and saves what was done to it. Without a file: three healthy members. */
export async function serve(
  file: string | undefined,
  options: ServeCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { pace, base, control, at, record, bug: bugs = [] } = options
  findBugs(bugs)
  setFlagsFromString(`--heap-growing-percent=${MAX_GARBAGE_PERCENT}`)
  const opened = file === undefined ? threeMembers() : await openScenario(file)
  const seed = options.seed ?? opened.seed
  const scenario = { ...opened, seed, bugs: [...new Set([...opened.bugs, ...bugs])] }
  if (record !== undefined) checkWritable({ path: record, example: RECORD_EXAMPLE })
  const interrupted = terminal.interrupted?.()
  const serving = await serveScenario(scenario, {
    pace,
    base,
    control,
    at,
    isRecording: record !== undefined,
    isAtUsualPlace: true,
    onTrouble: (trouble) => void explainFailure(trouble, terminal),
  })
  terminal.out(
    options.json === true ? `${JSON.stringify(serving.served)}\n` : tell(serving, scenario),
  )
  await interrupted
  serving.close()
  if (record !== undefined) await save(serving, record, terminal)
  return 0
}

async function save({ gateway }: Serving, path: string, terminal: Terminal): Promise<void> {
  const { recordingOf } = await import('../../gateway/recording.ts')
  const { yaml, files } = recordingOf(gateway.session)
  for (const [name, bytes] of files) writeFileSync(join(dirname(path), name), bytes, 'latin1')
  writeWhole({ path, example: RECORD_EXAMPLE }, yaml)
  const { run } = gateway.session
  const what = `${run.actions.length} steps, fingerprint ${run.fingerprint}`
  terminal.err(`Saved ${what}. Repeat them by \`${terminal.name} run ${path}\`.\n`)
}

function tell({ gateway, served }: Serving, scenario: Scenario): string {
  const { name, title, seed } = scenario
  const { machines, discovery, control } = served
  const at = formatDuration(gateway.session.run.now)
  const pace = sayPace(gateway.pace)
  const width = Math.max(...machines.map((machine) => machine.name.length), 'discovery'.length)
  const rows = machines.map(({ name: machine, ip, client, ports }) => {
    const where = client ?? (ports.length === 0 ? `${ip}, no open port` : `${ip}, for peers only`)
    return `  ${machine.padEnd(width)}  ${where}`
  })
  if (discovery !== null) rows.push(`  ${'discovery'.padEnd(width)}  ${discovery}`)
  rows.push(`  ${'control'.padEnd(width)}  ${control}/_sim/`)
  return `${[`${name || title}, seed ${seed}, from ${at} on, pace ${pace}; Ctrl-C ends it.`, '', ...rows, '', ...clientHints(gateway, served), ...hints(served)].join('\n')}\n`
}

/** How clients of version 3 get in; etcd 0.4 has none. */
function clientHints(
  { session, isAtUsualPlace }: Gateway,
  { machines }: Served,
): readonly string[] {
  const clients = machines.flatMap(({ client }) => client ?? [])
  if (session.scenario.edition !== '3.4' || clients.length === 0) return []
  const variables = `export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=${clients.slice(0, 3).join(',')}`
  return [
    'Clients of etcd 3.4 take it for the real one. Paste',
    `  ${variables}`,
    ...(isAtUsualPlace
      ? [`or use ${machines[0]?.name} at 127.0.0.1:2379, where they look by themselves.`]
      : []),
    '',
  ]
}

function hints({ machines, discovery, control }: Served): readonly string[] {
  const clients = machines.flatMap(({ client }) => client ?? [])
  const [first] = machines
  const [client] = clients
  const tries = [
    ...(discovery === null ? [] : [`curl ${discovery}`]),
    ...(client === undefined ? [] : [`curl ${client}/v2/keys/message -XPUT -d value=hello`]),
    ...(client === undefined
      ? []
      : [`ETCDCTL_API=2 etcdctl --endpoints ${clients.slice(0, 3).join(',')} cluster-health`]),
    ...(first === undefined ? [] : [`curl ${control}/_sim/faults -d '{"kill": "${first.name}"}'`]),
  ]
  return ['Try', ...tries.map((line) => `  ${line}`)]
}
