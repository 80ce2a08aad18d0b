import { memoize } from '../../../base/memoize.ts'
import { type Micros, ms } from '../../../base/time.ts'
import {
  diesOfWarning,
  findWrongSetting,
  noticesOf,
  readLogging,
  serverNoticesOf,
  UNSET_ADVERTISE,
} from './config-check.ts'
import { type FileRefusal, readConfigFile } from './config-file.ts'
import { FLAGS } from './flag-table.ts'
import { readEnvironment, readFlags, type Settings, settingOf, urlsOf } from './flags.ts'
import { linesOn, logLine, type OutputLine, USAGE, VERSION_LINES } from './output-line.ts'
import { type TlsSettings, type TlsSide, tlsSettingsOf } from './tls.ts'
import { addressOf } from './urls.ts'
import { type Version3Settings, version3Of } from './v3-config.ts'

/** One address that a server binds. */
export interface ListenAddress {
  /** As given. */
  readonly url: string
  readonly host: string
  readonly port: number
}

/** Everything that flags and environment say, checked. */
export interface Config {
  readonly name: string
  readonly dataDir: string
  /** Empty: within the data directory. */
  readonly walDir: string
  readonly tls: Readonly<Record<TlsSide, TlsSettings>>
  /** Names as given; empty when none is. */
  readonly cipherSuites: readonly string[]
  /** `5`, `1h30m`; not checked. */
  readonly compactionRetention: string
  readonly peerListen: readonly ListenAddress[]
  readonly clientListen: readonly ListenAddress[]
  readonly advertisePeerUrls: readonly string[]
  readonly advertiseClientUrls: readonly string[]
  /** `name=url,name=url`. */
  readonly initialCluster: string
  readonly initialClusterState: 'new' | 'existing'
  readonly initialClusterToken: string
  /** Empty: none. */
  readonly discovery: string
  /** As configured; empty without. */
  readonly discoveryProxy: string
  readonly discoveryFallback: 'proxy' | 'exit'
  readonly proxy: 'off' | 'on' | 'readonly'
  readonly proxyTimes: {
    readonly failureWaitUs: Micros
    readonly refreshUs: Micros
    readonly dialUs: Micros
    readonly writeUs: Micros
    readonly readUs: Micros
  }
  readonly tickUs: Micros
  readonly electionTicks: number
  readonly snapshotCount: number
  readonly isPreVote: boolean
  readonly isStrictReconfig: boolean
  readonly isV2Enabled: boolean
  readonly isNewClusterForced: boolean
  readonly isInitialElectionTickAdvance: boolean
  readonly isProfiled: boolean
  readonly v3: Version3Settings
  /** Domain whose records name the members; empty for none. */
  readonly discoverySrv: string
  readonly discoverySrvName: string
  /** What the server says of its settings before it starts Raft. */
  readonly notices: readonly OutputLine[]
  /** The same, said right before its server starts. */
  readonly serverNotices: readonly OutputLine[]
  /** What setting up the log prints, each time it is done. */
  readonly logLines: readonly OutputLine[]
}

/** A configuration, or how the process ends without one; either way with what it printed. */
export type ConfigReading =
  | { readonly kind: 'config'; readonly config: Config; readonly lines: readonly OutputLine[] }
  | { readonly kind: 'exits'; readonly code: number; readonly lines: readonly OutputLine[] }

/** What a process is started with. */
export interface ConfigSources {
  readonly args: readonly string[]
  /** In the order of the process's environment. */
  readonly env: ReadonlyMap<string, string>
  /** Text of a file; undefined when it is not there. */
  readonly files: (path: string) => string | undefined
}

/** Flags of a command line, and variables. */
interface Given {
  readonly given: Settings
  readonly env: ReadonlyMap<string, string>
}

/** A file's settings are all there is; else variables fill what flags leave open. */
type Origin = 'file' | 'command-line'

const DEFAULT_NAME = FLAGS.get('name')?.initial ?? ''
const DEFAULT_CLUSTER = FLAGS.get('initial-cluster')?.initial ?? ''
const SEE_HELP = "See 'etcd --help'."
const ADVERTISE_ADVICE =
  'When listening on specific address(es), this etcd process must advertise ' +
  'accessible url(s) to each connected client.'

/** Go finds that something is not there. */
const NOTHING_THERE = `panic: runtime error: invalid memory address or nil pointer dereference
[signal SIGSEGV: segmentation violation code=0x1 addr=0x0 pc=0x74d96a]`

/** Processors of a simulated machine. */
const PROCESSORS = 2

/**
 * Reads flags, variables and the configuration file, up to the moment when etcd looks at its data
 * directory: everything printed until then is among the lines.
 *
 * Source: etcd v3.4.23, etcdmain/config.go, parse; etcdmain/etcd.go, startEtcdOrProxyV2.
 */
export function readConfig(sources: ConfigSources): ConfigReading {
  const flags = readFlags(sources.args)
  const usage = linesOn('stderr', USAGE)
  // Departure: the list of all flags is left out.
  if (flags.kind === 'help') return { kind: 'exits', code: 0, lines: [...flags.lines, ...usage] }
  if (flags.kind === 'failed') {
    const why: OutputLine = { stream: 'stderr', text: flags.why }
    return { kind: 'exits', code: 2, lines: [...flags.lines, why, ...usage] }
  }
  const [word] = flags.words
  if (word !== undefined) return refuse(`'${word}' is not a valid flag`, flags.lines)
  if (settingOf(flags.settings, 'version') === 'true') {
    const version = VERSION_LINES.map((text): OutputLine => ({ stream: 'stdout', text }))
    return { kind: 'exits', code: 0, lines: [...flags.lines, ...version] }
  }
  const path = settingOf(flags.settings, 'config-file') || sources.env.get('ETCD_CONFIG_FILE') || ''
  const reading =
    path === ''
      ? fromCommandLine({ given: flags.settings, env: sources.env })
      : fromFile(path, sources.files(path))
  return withLines(flags.lines, reading)
}

/** Memoized because members restart many times with the same arguments. */
const fromCommandLine = memoize(
  ({ given, env }: Given): ConfigReading => {
    const reading = readEnvironment(given, env)
    switch (reading.kind) {
      case 'conflict':
        return { kind: 'exits', code: 1, lines: reading.lines }
      case 'failed':
        return refuse(reading.why, reading.lines)
      case 'settings':
        return withLines(reading.lines, check(reading.settings, 'command-line', []))
    }
  },
  { key: ({ given, env }) => JSON.stringify([...given, '', ...env]) },
)

function fromFile(path: string, text: string | undefined): ConfigReading {
  const file = readConfigFile(path, text)
  const what = 'Other configuration command line flags and environment variables will be ignored'
  const loading = `Loading server configuration from "${path}". ${what} if provided.`
  const lines = [logLine('I', 'etcdmain', loading)]
  switch (file.kind) {
    case 'exits':
      return { kind: 'exits', code: file.code, lines: [file.line] }
    case 'failed':
      return refuse(file.why, lines)
    case 'settings':
      return refuseLater(check(file.settings, 'file', lines), file.later, lines)
  }
}

/** A server's settings hold; those of a proxy may still be wrong. */
function refuseLater(
  reading: ConfigReading,
  refusal: FileRefusal | undefined,
  before: readonly OutputLine[],
): ConfigReading {
  if (reading.kind === 'exits' || refusal === undefined) return reading
  const { logLines } = reading.config
  if (refusal.kind === 'failed') return refuse(refusal.why, [...logLines, ...before])
  return { kind: 'exits', code: refusal.code, lines: [...logLines, refusal.line] }
}

/** Checks what is readable, and prints what a start prints before it looks at its directory. */
function check(settings: Settings, origin: Origin, before: readonly OutputLine[]): ConfigReading {
  const get = (flag: string): string => settingOf(settings, flag)
  const discovers =
    [get('discovery'), get('discovery-srv')].some((text) => text !== '') ||
    (origin === 'command-line' && get('discovery-srv-name') !== '')
  const isClusterDefault =
    origin === 'file'
      ? get('initial-cluster') === DEFAULT_CLUSTER
      : !settings.has('initial-cluster')
  const initialCluster = discovers && isClusterDefault ? '' : get('initial-cluster')
  const logging = readLogging(settings)
  const warned = [...logging.lines, ...before]
  if (logging.panic !== undefined) {
    const line: OutputLine = { stream: 'stderr', text: logging.panic }
    return { kind: 'exits', code: 2, lines: [...warned, line] }
  }
  if (logging.wrong !== undefined) return refuse(logging.wrong, warned)
  const isAdvertiseMissing = lacksAdvertised(settings, origin)
  const wrong = findWrongSetting(settings, { initialCluster, isAdvertiseMissing })
  if (wrong !== undefined) return refuse(wrong, warned)
  if (diesOfWarning(settings)) {
    return { kind: 'exits', code: 2, lines: [...warned, ...linesOn('stderr', NOTHING_THERE)] }
  }
  const config = configOf(settings, initialCluster, logging.lines)
  const lines = [...warned, ...startLines(config, get('data-dir') === '')]
  return { kind: 'config', config, lines }
}

/** Who names listening addresses has to name advertised ones too, unless it may become a proxy. */
function lacksAdvertised(settings: Settings, origin: Origin): boolean {
  if (origin === 'file') return false
  const mayFallBack =
    settingOf(settings, 'discovery') !== '' && settingOf(settings, 'discovery-fallback') === 'proxy'
  const mayBeProxy = settingOf(settings, 'proxy') !== 'off' || mayFallBack
  const isMissing = settings.has('listen-client-urls') && !settings.has('advertise-client-urls')
  return isMissing && !mayBeProxy
}

function proxyTimesOf(settings: Settings): Config['proxyTimes'] {
  const timeOf = (flag: string): Micros => ms(Number(settingOf(settings, flag)))
  return {
    failureWaitUs: timeOf('proxy-failure-wait'),
    refreshUs: timeOf('proxy-refresh-interval'),
    dialUs: timeOf('proxy-dial-timeout'),
    writeUs: timeOf('proxy-write-timeout'),
    readUs: timeOf('proxy-read-timeout'),
  }
}

function configOf(
  settings: Settings,
  initialCluster: string,
  logLines: readonly OutputLine[],
): Config {
  const get = (flag: string): string => settingOf(settings, flag)
  const isOn = (flag: string): boolean => get(flag) === 'true'
  const name = get('name')
  const advertisePeerUrls = urlsOf(settings, 'initial-advertise-peer-urls')
  const heartbeatMs = Number(get('heartbeat-interval'))
  const proxy = get('proxy')
  const dataDir = get('data-dir') || `${name}.etcd`
  return {
    name,
    dataDir,
    walDir: get('wal-dir'),
    tls: {
      client: tlsSettingsOf(settings, 'client', dataDir),
      peer: tlsSettingsOf(settings, 'peer', dataDir),
    },
    cipherSuites: settings.get('cipher-suites')?.split(',') ?? [],
    compactionRetention: get('auto-compaction-retention'),
    peerListen: urlsOf(settings, 'listen-peer-urls').map(listenAddress),
    clientListen: urlsOf(settings, 'listen-client-urls').map(listenAddress),
    advertisePeerUrls,
    advertiseClientUrls: urlsOf(settings, 'advertise-client-urls'),
    initialCluster: followName(initialCluster, name, advertisePeerUrls),
    initialClusterState: get('initial-cluster-state') === 'existing' ? 'existing' : 'new',
    initialClusterToken: get('initial-cluster-token'),
    discovery: get('discovery'),
    discoveryProxy: get('discovery-proxy'),
    discoveryFallback: get('discovery-fallback') === 'exit' ? 'exit' : 'proxy',
    proxy: proxy === 'on' || proxy === 'readonly' ? proxy : 'off',
    proxyTimes: proxyTimesOf(settings),
    tickUs: ms(heartbeatMs),
    electionTicks: Math.floor(Number(get('election-timeout')) / heartbeatMs),
    snapshotCount: Number(get('snapshot-count')),
    isPreVote: isOn('pre-vote'),
    isStrictReconfig: isOn('strict-reconfig-check'),
    isV2Enabled: isOn('enable-v2'),
    isNewClusterForced: isOn('force-new-cluster'),
    isInitialElectionTickAdvance: isOn('initial-election-tick-advance'),
    isProfiled: isOn('enable-pprof'),
    v3: version3Of(settings),
    discoverySrv: get('discovery-srv'),
    discoverySrvName: get('discovery-srv-name'),
    notices: noticesOf(settings),
    serverNotices: serverNoticesOf(settings),
    logLines,
  }
}

/**
 * The default list of members follows a name that is given. It does not follow the advertised URLs
 * of a member without a name.
 *
 * Source: etcd v3.4.23, embed/config.go, UpdateDefaultClusterFromName and InitialClusterFromName.
 */
function followName(cluster: string, name: string, urls: readonly string[]): string {
  if (name === DEFAULT_NAME || cluster !== DEFAULT_CLUSTER) return cluster
  const owner = name === '' ? DEFAULT_NAME : name
  return urls.map((url) => `${owner}=${url}`).join(',')
}

/** Source: etcdmain/etcd.go, startEtcdOrProxyV2. */
function startLines({ dataDir }: Config, isDefaultDirectory: boolean): readonly OutputLine[] {
  const processors = `setting maximum number of CPUs to ${PROCESSORS}`
  const texts = [...VERSION_LINES, `${processors}, total number of available CPUs is ${PROCESSORS}`]
  const lines = texts.map((text) => logLine('I', 'etcdmain', text))
  if (!isDefaultDirectory) return lines
  const text = `no data-dir provided, using default data-dir ./${dataDir}`
  return [...lines, logLine('W', 'etcdmain', text)]
}

function refuse(
  why: string,
  before: readonly OutputLine[],
): Extract<ConfigReading, { kind: 'exits' }> {
  const lines = [...before, logLine('E', 'etcdmain', `error verifying flags, ${why}. ${SEE_HELP}`)]
  if (why === UNSET_ADVERTISE) lines.push(logLine('E', 'etcdmain', ADVERTISE_ADVICE))
  return { kind: 'exits', code: 1, lines }
}

const withLines = (before: readonly OutputLine[], reading: ConfigReading): ConfigReading => ({
  ...reading,
  lines: [...before, ...reading.lines],
})

function listenAddress(url: string): ListenAddress {
  return { url, ...(addressOf(url) ?? { host: '', port: 0 }) }
}
