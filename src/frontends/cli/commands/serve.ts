import { readFileSync } from 'node:fs'
import { errorMessage, throwIssue } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import type { SimTime } from '../../../base/time.ts'
import { type EtcdVersion, hasV3Api } from '../../../base/version.ts'
import { quotePath } from '../../../harness/files/platform.ts'
import { readTopLevel } from '../../../harness/files/saved-failure.ts'
import { tuneV8ForServer } from '../../../harness/files/v8-flags.ts'
import { FailedRunError } from '../../../harness/run/step-runner.ts'
import { readSaved } from '../../../harness/scenario/saved.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { createDefaultScenario } from '../../../interop/serve/default-scenario.ts'
import type {
  ServedCluster,
  ServeOptions,
  TlsOptions,
} from '../../../interop/serve/served-cluster.ts'
import { startServer } from '../../../interop/serve/server.ts'
import { findBugs } from '../../../world/bugs/registry.ts'
import { handleCommandError } from '../error-handler.ts'
import { openScenario } from '../open-scenario.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { type OutputFile, writeScenario } from '../write-file.ts'

export interface ServeCommandOptions
  extends Pick<
    ServeOptions,
    'speed' | 'port' | 'listenHost' | 'advertiseHost' | 'ipPrefix' | 'controlHost' | 'clients'
  > {
  readonly etcdVersion?: EtcdVersion | undefined
  readonly at?: SimTime | undefined
  readonly control?: number
  readonly certFile?: string
  readonly keyFile?: string
  readonly trustedCaFile?: string
  readonly autoTls?: boolean
  readonly json?: boolean
  /** File to which the session is saved as a scenario. */
  readonly record?: string
  readonly strict?: boolean
  readonly seed?: string
  readonly bug?: readonly string[]
}

/** The port that etcd clients try by default. */
const DEFAULT_PORT = 2379
const DEFAULT_CONTROL_PORT = 7379

/**
 * Implements `etcdsim serve`: serves a scenario on real ports until interrupted, then saves the
 * session if `--record` is set, and checks the scenario's expectations.
 */
export async function serveCommand(
  file: string | undefined,
  options: ServeCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { port, bug: bugs = [] } = options
  const record =
    options.record === undefined
      ? undefined
      : { path: options.record, example: '--record session.yaml', isEarlierVersion: isRecording }
  findBugs(bugs)
  const opened = await openServedScenario(file, options, terminal)
  const seed = options.seed ?? opened.seed
  const scenario = {
    ...opened,
    seed,
    bugs: [...new Set([...opened.bugs, ...bugs])],
    ...(options.strict && { isStrict: true }),
  }
  const tls = readTlsOptions(options, terminal)
  if (record !== undefined) terminal.files.claim([record])
  const { speed, at, listenHost, advertiseHost, ipPrefix, controlHost } = options
  const serveOptions: ServeOptions = {
    speed,
    at: at === undefined ? undefined : `${at}us`,
    listenHost,
    advertiseHost,
    ipPrefix,
    controlHost,
    clients: options.clients,
    port: port ?? (ipPrefix === undefined ? DEFAULT_PORT : undefined),
    controlPort: options.control ?? (port === 0 ? 0 : DEFAULT_CONTROL_PORT),
    tls,
    record: record !== undefined,
    onError: (error) => void handleCommandError(error, terminal),
  }
  // If a session is not a test, its user may leave the cluster in any state.
  const isTest =
    scenario.expect.length > 0 || scenario.properties !== undefined || scenario.isStrict === true
  const cluster = await startServer(scenario, serveOptions, isTest, (message) =>
    terminal.err(`warning: ${message}\n`),
  )
  tuneV8ForServer()
  // A signal is the normal end of a session, whose verdict must not depend on the computer's speed.
  const interrupted = terminal.interrupted?.({ graceMs: Infinity })
  terminal.out(options.json === true ? formatJson(cluster) : formatBanner(cluster, options))
  await interrupted
  // The rest of a scenario can take long, and a second signal must not lose the session.
  try {
    if (record !== undefined && file !== undefined)
      writeScenario(terminal.files, record, cluster.recording())
  } catch {
    // The ports must be closed first. Saving the complete recording then reports the error.
  }
  const failure = await cluster.close().catch((thrown: unknown) => {
    if (thrown instanceof FailedRunError) return thrown
    throw thrown
  })
  if (record !== undefined) saveRecording(cluster, record, terminal)
  if (failure === undefined) return 0
  terminal.err(`${failure.message}\n`)
  return 1
}

/** A recording with expectations has become the user's own test. */
function isRecording(path: string): boolean {
  const existing = readTopLevel(path)
  const saved = readSaved(existing)
  return saved !== undefined && saved.failure === undefined && !('expect' in existing)
}

/** Loads the scenario of `serve` or `exec`. The default is a healthy three-member cluster. */
export async function openServedScenario(
  file: string | undefined,
  options: Pick<ServeCommandOptions, 'etcdVersion' | 'seed' | 'bug'>,
  terminal: Terminal,
): Promise<Scenario> {
  return file === undefined
    ? createDefaultScenario(options.etcdVersion)
    : await openScenario(
        file,
        terminal,
        options.seed,
        { bugs: options.bug ?? [] },
        options.etcdVersion,
      )
}

function readTlsOptions(options: ServeCommandOptions, terminal: Terminal): TlsOptions | undefined {
  const files = [options.certFile, options.keyFile, options.trustedCaFile]
  if (options.autoTls !== true && files.every((path) => path === undefined)) return undefined
  for (const path of files) if (path !== undefined) terminal.files.addInput(path)
  const [cert, key, trustedCa] = files.map((path) =>
    path === undefined ? path : readPemFile(path),
  )
  return { cert, key, trustedCa }
}

function readPemFile(path: string): string {
  try {
    return readFileSync(path, 'utf8')
  } catch (thrown) {
    return throwIssue({
      code: 'SERVE_BAD_TLS',
      file: path,
      message: `The file cannot be read: ${errorMessage(thrown)}.`,
      hint: 'Pass a file in PEM format, or use `--auto-tls` for a self-signed certificate.',
    })
  }
}

function saveRecording(cluster: ServedCluster, file: OutputFile, terminal: Terminal): void {
  writeScenario(terminal.files, file, cluster.recording())
  const { actions, fingerprint } = cluster.simulation
  const summary = `${actions.length} steps, fingerprint ${fingerprint}`
  terminal.err(
    `Saved ${summary}. Replay them with \`${terminal.name} run ${quotePath(file.path)}\`.\n`,
  )
}

function formatJson({
  endpoints,
  clients,
  control,
  discovery,
  machines,
  certificate,
}: ServedCluster): string {
  return `${JSON.stringify({ ready: true, endpoints, control, discovery, machines, clients, certificate })}\n`
}

function formatBanner(cluster: ServedCluster, { speed }: ServeCommandOptions): string {
  const { machines, discovery, control, simulation } = cluster
  const { name, title, seed } = simulation.scenario
  const rows = [
    ...machines.map(({ name: machine, client, isListening }) => {
      return [machine, isListening ? client : `${client} (not listening)`] as const
    }),
    ...cluster.clients.map(({ host, endpoints }) => [host, endpoints.join(',')] as const),
    ...(discovery === null ? [] : [['discovery', discovery] as const]),
    ['control', `${control}/_sim/`] as const,
  ]
  const width = Math.max(...rows.map(([label]) => label.length))
  const start = `starting at ${formatDuration(simulation.now)}, speed ${speed === 1 ? 'real' : speed}`
  return [
    `${name || title}, seed ${seed}, ${start}. Press Ctrl-C to stop.`,
    '',
    ...rows.map(([label, url]) => `  ${label.padEnd(width)}  ${url}`),
    '',
    'Try',
    ...listExamples(cluster).map((line) => `  ${line}`),
    '',
  ].join('\n')
}

function listExamples(cluster: ServedCluster): readonly string[] {
  const { machines, discovery, control } = cluster
  const [first] = machines
  return [
    ...(discovery === null ? [] : [`curl ${discovery}`]),
    ...listClientExamples(cluster),
    ...(first === undefined ? [] : [`curl ${control}/_sim/faults -d '{"kill": "${first.name}"}'`]),
  ]
}

function listClientExamples({ endpoints, simulation }: ServedCluster): readonly string[] {
  const [endpoint] = endpoints
  if (endpoint === undefined) return []
  if (!hasV3Api(simulation.scenario.etcdVersion))
    return [`curl -L ${endpoint}/v2/keys/message -XPUT -d value=hello`]
  const flag = endpoint.startsWith('https:') ? ' --insecure-skip-tls-verify' : ''
  return [
    `export ETCDCTL_ENDPOINTS=${endpoints.slice(0, 3).join(',')}`,
    `etcdctl${flag} put message hello`,
  ]
}
