import { writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setFlagsFromString } from 'node:v8'
import { formatDuration } from '../../../base/text/duration.ts'
import type { SimTime } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { createDefaultScenario } from '../../gateway/default-scenario.ts'
import type { ServedEndpoints } from '../../gateway/endpoints.ts'
import type { Gateway } from '../../gateway/gateway.ts'
import { type RunningServer, serveScenario } from '../../gateway/serve.ts'
import { formatSpeed, type Speed } from '../../gateway/speed.ts'
import { handleCommandError } from '../error-handler.ts'
import { openScenario } from '../open-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { checkWritable, writeOutputFile } from '../write-file.ts'

export interface ServeCommandOptions {
  readonly speed: Speed
  readonly ipPrefix: string
  readonly control: number
  readonly at?: SimTime
  readonly json?: boolean
  /** File to which the session is saved as a scenario. */
  readonly record?: string
  readonly seed?: string
  readonly bug?: readonly string[]
}

/**
 * How far the heap may grow beyond the live data before V8 collects garbage, in percent. Most
 * garbage is old events. With V8's default, a busy simulation that needs 60 MB takes several
 * hundred.
 */
const MAX_GARBAGE_PERCENT = 50

const RECORD_EXAMPLE = '--record session.yaml'

/**
 * Implements `etcdsim serve`: serves a scenario on real ports until interrupted, then saves the
 * session if `--record` is set. The default scenario is a healthy three-member cluster.
 */
export async function serveCommand(
  file: string | undefined,
  options: ServeCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { speed, ipPrefix, control, at, record, bug: bugs = [] } = options
  findBugs(bugs)
  setFlagsFromString(`--heap-growing-percent=${MAX_GARBAGE_PERCENT}`)
  const opened = file === undefined ? createDefaultScenario() : await openScenario(file, terminal)
  const seed = options.seed ?? opened.seed
  const scenario = { ...opened, seed, bugs: [...new Set([...opened.bugs, ...bugs])] }
  if (record !== undefined) checkWritable({ path: record, example: RECORD_EXAMPLE })
  const interrupted = terminal.interrupted?.()
  const serving = await serveScenario(scenario, {
    speed,
    ipPrefix,
    control,
    at,
    isRecording: record !== undefined,
    usesDefaultEndpoint: true,
    onError: (error) => void handleCommandError(error, terminal),
  })
  terminal.out(
    options.json === true
      ? `${JSON.stringify(serving.endpoints)}\n`
      : formatBanner(serving, scenario),
  )
  await interrupted
  serving.close()
  if (record !== undefined) await saveRecording(serving, record, terminal)
  return 0
}

async function saveRecording(
  { gateway }: RunningServer,
  path: string,
  terminal: Terminal,
): Promise<void> {
  const { serializeSession } = await import('../../gateway/recording.ts')
  const { yaml, files } = serializeSession(gateway.session)
  for (const [name, bytes] of files) writeFileSync(join(dirname(path), name), bytes, 'latin1')
  writeOutputFile({ path, example: RECORD_EXAMPLE }, yaml)
  const { run } = gateway.session
  const summary = `${run.actions.length} steps, fingerprint ${run.fingerprint}`
  terminal.err(`Saved ${summary}. Replay them with \`${terminal.name} run ${path}\`.\n`)
}

function formatBanner({ gateway, endpoints }: RunningServer, scenario: Scenario): string {
  const { name, title, seed } = scenario
  const { machines, discovery, control } = endpoints
  const at = formatDuration(gateway.session.run.now)
  const speed = formatSpeed(gateway.speed)
  const width = Math.max(...machines.map((machine) => machine.name.length), 'discovery'.length)
  const rows = machines.map(({ name: machine, ip, client, ports }) => {
    const address = client ?? (ports.length === 0 ? `${ip}, no open port` : `${ip}, peer port only`)
    return `  ${machine.padEnd(width)}  ${address}`
  })
  if (discovery !== null) rows.push(`  ${'discovery'.padEnd(width)}  ${discovery}`)
  rows.push(`  ${'control'.padEnd(width)}  ${control}/_sim/`)
  return `${[`${name || title}, seed ${seed}, starting at ${at}, speed ${speed}. Press Ctrl-C to stop.`, '', ...rows, '', ...formatClientHints(gateway, endpoints), ...formatExamples(endpoints)].join('\n')}\n`
}

/** Explains how to connect v3 API clients. Returns no lines for etcd 0.4, which has no v3 API. */
function formatClientHints(
  { session, usesDefaultEndpoint }: Gateway,
  { machines }: ServedEndpoints,
): readonly string[] {
  const clients = machines.flatMap(({ client }) => client ?? [])
  if (!hasV3Api(session.scenario.etcdVersion) || clients.length === 0) return []
  const variables = `export ETCDCTL_API=3 ETCDCTL_ENDPOINTS=${clients.slice(0, 3).join(',')}`
  return [
    'To connect etcdctl or any other etcd 3.4 client, set',
    `  ${variables}`,
    ...(usesDefaultEndpoint
      ? [`or use the default endpoint 127.0.0.1:2379, which is ${machines[0]?.name}.`]
      : []),
    '',
  ]
}

function formatExamples({ machines, discovery, control }: ServedEndpoints): readonly string[] {
  const clients = machines.flatMap(({ client }) => client ?? [])
  const [first] = machines
  const [client] = clients
  const examples = [
    ...(discovery === null ? [] : [`curl ${discovery}`]),
    ...(client === undefined ? [] : [`curl ${client}/v2/keys/message -XPUT -d value=hello`]),
    ...(client === undefined
      ? []
      : [`ETCDCTL_API=2 etcdctl --endpoints ${clients.slice(0, 3).join(',')} cluster-health`]),
    ...(first === undefined ? [] : [`curl ${control}/_sim/faults -d '{"kill": "${first.name}"}'`]),
  ]
  return ['Try', ...examples.map((line) => `  ${line}`)]
}
