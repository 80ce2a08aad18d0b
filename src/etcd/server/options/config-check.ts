import { goQuote } from '../../../base/go/quote.ts'
import { type Settings, settingOf, urlsOf } from './flags.ts'
import { logLine, type OutputLine } from './output-line.ts'
import { addressOf } from './urls.ts'

/** Source: etcd v3.4.23, embed/config.go, maxElectionMs. */
const MAX_ELECTION_MS = 50_000n

/** The one failed check that is followed by an explanation. */
export const UNSET_ADVERTISE =
  '--advertise-client-urls is required when --listen-client-urls is set explicitly'

/** What the checks cannot see from the settings themselves. */
interface CheckedContext {
  /** The default list gives way to discovery. */
  readonly initialCluster: string
  /** Client URLs are listened on, and none is advertised. */
  readonly isAdvertiseMissing: boolean
}

/**
 * The first thing that is wrong with settings which were all readable; undefined when they hold.
 *
 * Source: etcd v3.4.23, embed/config.go, Validate.
 */
export function findWrongSetting(
  settings: Settings,
  { initialCluster, isAdvertiseMissing }: CheckedContext,
): string | undefined {
  const clientUrls = isAdvertiseMissing ? [] : urlsOf(settings, 'advertise-client-urls')
  return (
    wrongListening(urlsOf(settings, 'listen-peer-urls')) ??
    wrongListening(urlsOf(settings, 'listen-client-urls')) ??
    wrongListening(urlsOf(settings, 'listen-metrics-urls')) ??
    wrongAdvertising(
      'initial-advertise-peer-urls',
      urlsOf(settings, 'initial-advertise-peer-urls'),
    ) ??
    wrongAdvertising('advertise-client-urls', clientUrls) ??
    wrongBootstrap(settings, initialCluster) ??
    wrongTimes(settings) ??
    (isAdvertiseMissing ? UNSET_ADVERTISE : undefined) ??
    wrongCompaction(settingOf(settings, 'auto-compaction-mode')) ??
    wrongCheckpoints(settings)
  )
}

/** A server binds addresses, not names. Source: embed/config.go, checkBindURLs. */
function wrongListening(urls: readonly string[]): string | undefined {
  for (const url of urls) {
    if (/^unixs?:/.test(url)) continue
    const host = addressOf(url)?.host ?? ''
    if (host !== 'localhost' && !isIpAddress(host)) {
      return `expected IP in URL for binding (${url})`
    }
  }
  return undefined
}

/** Source: etcd v3.4.23, embed/config.go, checkHostURLs. */
function wrongAdvertising(flag: string, urls: readonly string[]): string | undefined {
  const empty = urls.find((url) => addressOf(url)?.host === '')
  if (empty === undefined) return undefined
  const list = goQuote(urls.join(','))
  return `--${flag} ${list} must be "host:port" (unexpected empty host (${empty}))`
}

function wrongBootstrap(settings: Settings, initialCluster: string): string | undefined {
  const state = settingOf(settings, 'initial-cluster-state')
  if (state !== 'new' && state !== 'existing') return `unexpected clusterState ${goQuote(state)}`
  const others = [settingOf(settings, 'discovery'), settingOf(settings, 'discovery-srv')]
  const given = [initialCluster, ...others].filter((text) => text !== '')
  if (given.length < 2) return undefined
  const choice = 'Choose one of "initial-cluster", "discovery" or "discovery-srv"'
  return `multiple discovery or bootstrap flags are set. ${choice}`
}

function wrongTimes(settings: Settings): string | undefined {
  const heartbeatMs = BigInt(settingOf(settings, 'heartbeat-interval'))
  const electionMs = BigInt(settingOf(settings, 'election-timeout'))
  if (heartbeatMs === 0n) return '--heartbeat-interval must be >0 (set to 0ms)'
  if (electionMs === 0n) return '--election-timeout must be >0 (set to 0ms)'
  const election = `--election-timeout[${electionMs}ms]`
  if (5n * heartbeatMs > electionMs) {
    return `${election} should be at least as 5 times as --heartbeat-interval[${heartbeatMs}ms]`
  }
  if (electionMs > MAX_ELECTION_MS) {
    return `${election} is too long, and should be set less than ${MAX_ELECTION_MS}ms`
  }
  return undefined
}

function wrongCompaction(mode: string): string | undefined {
  if (mode === '' || mode === 'revision' || mode === 'periodic') return undefined
  return `unknown auto-compaction-mode ${goQuote(mode)}`
}

const CHECKPOINTS = 'experimental-enable-lease-checkpoint'
const isOn = (settings: Settings, flag: string): boolean => settingOf(settings, flag) === 'true'

function wrongCheckpoints(settings: Settings): string | undefined {
  const persists = isOn(settings, `${CHECKPOINTS}-persist`)
  const isWrong = persists && !isOn(settings, CHECKPOINTS)
  return isWrong ? `setting ${CHECKPOINTS}-persist requires ${CHECKPOINTS}` : undefined
}

/**
 * Whether the process ends because it wants to warn of checkpoints that no restart keeps: it uses a log that is not
 * there with the classic logger. Measured.
 *
 * Source: etcd v3.4.23, embed/config.go, Validate.
 */
export function diesOfWarning(settings: Settings): boolean {
  const warns = isOn(settings, CHECKPOINTS) && !isOn(settings, `${CHECKPOINTS}-persist`)
  return warns && settingOf(settings, 'logger') !== 'zap'
}

/** Source: Go 1.19, net/ip.go, ParseIP. */
function isIpAddress(host: string): boolean {
  return host.includes(':') ? isIpv6(host) : isIpv4(host)
}

function isIpv4(text: string): boolean {
  const parts = text.split('.')
  return parts.length === 4 && parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && +part < 256)
}

function isIpv6(text: string): boolean {
  const tail = text.slice(text.lastIndexOf(':') + 1)
  if (tail.includes('.') && !isIpv4(tail)) return false
  // An IPv4 ending stands for the last two groups.
  const whole = tail.includes('.') ? `${text.slice(0, -tail.length)}0:0` : text
  const halves = whole.split('::')
  const groups = halves.flatMap((half) => (half === '' ? [] : half.split(':')))
  if (!groups.every((group) => /^[\da-fA-F]{1,4}$/.test(group))) return false
  return halves.length === 1 ? groups.length === 8 : halves.length === 2 && groups.length < 8
}

/** What setting up the log prints, and what is wrong with its settings, if anything. */
export interface LoggingReading {
  readonly lines: readonly OutputLine[]
  readonly wrong: string | undefined
  /** An unknown level ends the process in a panic with this line. */
  readonly panic: string | undefined
}

const USUAL = 'default'
const LEVELS = new Set(['debug', 'info', 'warn', 'error', 'dpanic', 'panic', 'fatal'])
const DEPRECATED: OutputLine = {
  stream: 'stderr',
  text: "[WARNING] Deprecated '--logger=capnslog' flag is set; use '--logger=zap' flag instead",
}

/**
 * Reads the settings of the log. A server does it twice: when it reads its configuration, and when it
 * begins.
 *
 * Departure: `--logger=zap` is taken, but its lines are printed in the form of the classic logger, all
 * levels in one place. Flags that etcd warns about and starts with are taken in silence.
 *
 * Source: etcd v3.4.23, embed/config_logging.go, setupLogging.
 */
export function readLogging(settings: Settings): LoggingReading {
  const logger = settingOf(settings, 'logger')
  const outputs = outputsOf(settings, 'log-outputs')
  if (areBothSet(outputsOf(settings, 'log-output'), outputs)) {
    const wrong = "both '--log-output' and '--log-outputs' are set; only set '--log-outputs'"
    return { lines: [], wrong, panic: undefined }
  }
  const level = settingOf(settings, 'log-level')
  const panic = LEVELS.has(level) ? undefined : `panic: unknown level ${goQuote(level)}`
  if (logger === 'zap') {
    const wrong = wrongOutputs(outputs)
    return { lines: [], wrong, panic: wrong === undefined ? panic : undefined }
  }
  if (logger !== 'capnslog') {
    return { lines: [], wrong: `unknown logger option ${goQuote(logger)}`, panic: undefined }
  }
  const isDebug = settingOf(settings, 'debug') === 'true'
  return { lines: [DEPRECATED], wrong: wrongOutput(outputs), panic: isDebug ? undefined : panic }
}

/** Distinct and in order, as the flag keeps them. */
function outputsOf(settings: Settings, flag: string): readonly string[] {
  return [...new Set(settingOf(settings, flag).split(','))].sort()
}

/** The old and the new name of one flag; upstream sees it only where both name as many outputs. */
function areBothSet(older: readonly string[], outputs: readonly string[]): boolean {
  if (older.length !== outputs.length) return false
  return older.length > 1 || (older[0] === outputs[0] && older[0] !== USUAL)
}

/** What is wrong with the outputs of the structured logger. */
function wrongOutputs(outputs: readonly string[]): string | undefined {
  const alone = outputs.find((output) => output === USUAL || output === 'systemd/journal')
  if (outputs.length === 1 || alone === undefined) return undefined
  return `multi logoutput for ${goQuote(alone)} is not supported yet`
}

/** What is wrong with the output of the classic logger. */
function wrongOutput(outputs: readonly string[]): string | undefined {
  const [output = ''] = outputs
  if (outputs.length > 1) {
    const only = "--logger=capnslog supports only 1 value in '--log-outputs'"
    return `${only}, got [${outputs.map(goQuote).join(' ')}]`
  }
  if ([USUAL, 'stderr', 'stdout'].includes(output)) return undefined
  return `unknown log-output ${goQuote(output)} (only supports "default", "stderr", "stdout")`
}

/** Source: etcd v3.4.23, etcdserver/server.go, DefaultSnapshotCount and recommendedMaxRequestBytes. */
export const DEFAULT_SNAPSHOT_COUNT = 100_000
const LARGEST_REQUEST = 10 * 1024 * 1024

/** Source: etcd v3.4.23, etcdserver/quota.go, MaxQuotaBytes. */
const LARGEST_QUOTA = 8 * 1024 * 1024 * 1024

/** What a member says of settings that are taken but unwise, before it opens its data directory. */
export function noticesOf(settings: Settings): readonly OutputLine[] {
  const request = settingOf(settings, 'max-request-bytes')
  if (Number(request) <= LARGEST_REQUEST) return []
  const limit = `exceeds maximum recommended size ${LARGEST_REQUEST}`
  return [logLine('W', 'etcdserver', `MaxRequestBytes ${request} ${limit}`)]
}

/**
 * The same, right before its server starts.
 *
 * Source: etcd v3.4.23, etcdserver/quota.go, NewBackendQuota; server.go, start.
 */
export function serverNoticesOf(settings: Settings): readonly OutputLine[] {
  const lines: OutputLine[] = []
  const quota = settingOf(settings, 'quota-backend-bytes')
  if (quota.startsWith('-')) {
    lines.push(logLine('W', 'etcdserver', 'disabling backend quota'))
  } else if (Number(quota) > LARGEST_QUOTA) {
    const limit = `exceeds maximum recommended quota ${LARGEST_QUOTA}`
    lines.push(logLine('W', 'etcdserver', `backend quota ${quota} ${limit}`))
  }
  if (settingOf(settings, 'snapshot-count') === '0') {
    const text = `set snapshot count to default ${DEFAULT_SNAPSHOT_COUNT}`
    lines.push(logLine('I', 'etcdserver', text))
  }
  return lines
}
