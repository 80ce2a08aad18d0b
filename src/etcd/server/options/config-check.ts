import { isIpAddress } from '../../../base/address.ts'
import { formatGoDuration, parseGoDuration } from '../../../base/go/duration.ts'
import { goQuote } from '../../../base/go/quote.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { createLogLine } from '../logger.ts'
import type { ServerProfile } from '../profile.ts'
import { flagsOf } from './flag-table.ts'
import { getSetting, getUrlsSetting, type Settings } from './flags.ts'
import type { OutputLine } from './output-line.ts'
import { validateTlsVersions } from './tls.ts'
import { isSocketPath, parseUrlAddress } from './urls.ts'
import { validateV3Discovery } from './v3-discovery.ts'

/** Source: etcd v3.4.23, embed/config.go, maxElectionMs. */
const MAX_ELECTION_MS = 50_000n

/** The only validation error that etcd follows with a line of advice. */
export const ERR_UNSET_ADVERTISE_CLIENT_URLS =
  '--advertise-client-urls is required when --listen-client-urls is set explicitly'

/** Validation inputs that cannot be derived from the settings alone. */
interface ValidationContext {
  readonly profile: ServerProfile
  /** The effective initial cluster. Empty if discovery overrides the default. */
  readonly initialCluster: string
  /** True if `--listen-client-urls` is set without `--advertise-client-urls`. */
  readonly isAdvertiseMissing: boolean
}

/**
 * Validates parsed settings. Returns the first error message, or undefined if they are valid.
 *
 * Source: etcd v3.4.23, embed/config.go, Validate.
 */
export function validateSettings(
  settings: Settings,
  { initialCluster, isAdvertiseMissing, profile }: ValidationContext,
): string | undefined {
  const clientUrls = isAdvertiseMissing ? [] : getUrlsSetting(settings, 'advertise-client-urls')
  return (
    validateListenUrls(getUrlsSetting(settings, 'listen-peer-urls')) ??
    validateListenUrls(getUrlsSetting(settings, 'listen-client-urls')) ??
    validateListenUrls(getUrlsSetting(settings, 'listen-client-http-urls')) ??
    validateListenUrls(getUrlsSetting(settings, 'listen-metrics-urls')) ??
    validateAdvertiseUrls(
      'initial-advertise-peer-urls',
      getUrlsSetting(settings, 'initial-advertise-peer-urls'),
      profile,
    ) ??
    validateAdvertiseUrls('advertise-client-urls', clientUrls, profile) ??
    validateBootstrapFlags(settings, initialCluster, profile) ??
    (profile.hasV3Discovery ? validateV3Discovery(settings) : undefined) ??
    validateTimeouts(settings) ??
    (isAdvertiseMissing ? ERR_UNSET_ADVERTISE_CLIENT_URLS : undefined) ??
    validateCompactionMode(getSetting(settings, 'auto-compaction-mode'), profile) ??
    validateCheckpointFlags(settings, profile) ??
    validateHashCheckTime(settings, profile) ??
    validateTlsVersions(settings) ??
    validateFallback(settings, profile)
  )
}

/**
 * A listen URL must contain an IP address or `localhost`.
 *
 * Source: embed/config.go, checkBindURLs.
 */
function validateListenUrls(urls: readonly string[]): string | undefined {
  for (const url of urls) {
    if (/^unixs?:/.test(url)) continue
    const host = parseUrlAddress(url)?.host ?? ''
    if (host !== 'localhost' && !isIpAddress(host)) {
      return `expected IP in URL for binding (${url})`
    }
  }
  return undefined
}

/** Source: etcd v3.4.23 and v3.7.1, embed/config.go, checkHostURLs and Validate. */
function validateAdvertiseUrls(
  flag: string,
  urls: readonly string[],
  { advertisesSockets }: ServerProfile,
): string | undefined {
  const bad = urls
    .filter((url) => !(advertisesSockets && url.startsWith('unix')))
    .find((url) => !parseUrlAddress(url)?.host)
  if (bad === undefined) return undefined
  const reason = isSocketPath(bad) ? 'missing port in address' : `unexpected empty host (${bad})`
  const format =
    advertisesSockets && flag === 'advertise-client-urls'
      ? 'in the format "host:port", "unix:/path/to/socket" or "unixs:/path/to/socket"'
      : '"host:port"'
  return `--${flag} ${goQuote(urls.join(','))} must be ${format} (${reason})`
}

function validateBootstrapFlags(
  settings: Settings,
  initialCluster: string,
  { hasV2Discovery, hasV3Discovery }: ServerProfile,
): string | undefined {
  const state = getSetting(settings, 'initial-cluster-state')
  if (state !== 'new' && state !== 'existing') return `unexpected clusterState ${goQuote(state)}`
  const others = [
    ...(hasV2Discovery ? ['discovery'] : []),
    ...(hasV3Discovery ? ['discovery-endpoints'] : []),
  ]
  const values = [...others, 'discovery-srv'].map((flag) => getSetting(settings, flag))
  if ([initialCluster, ...values].filter((text) => text !== '').length < 2) return undefined
  const choice = `Choose one of "initial-cluster", ${others.map(goQuote).join(', ')} or "discovery-srv"`
  return `multiple discovery or bootstrap flags are set. ${choice}`
}

function validateTimeouts(settings: Settings): string | undefined {
  const heartbeatMs = BigInt(getSetting(settings, 'heartbeat-interval'))
  const electionMs = BigInt(getSetting(settings, 'election-timeout'))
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

function validateCompactionMode(mode: string, profile: ServerProfile): string | undefined {
  if (mode === '')
    return profile.requiresCompactionMode ? 'undefined auto-compaction-mode' : undefined
  if (mode === 'revision' || mode === 'periodic') return undefined
  return `unknown auto-compaction-mode ${goQuote(mode)}`
}

/** Source: etcd v3.5.30 and v3.6.14, embed/config.go, Validate. */
function validateHashCheckTime(settings: Settings, { version }: ServerProfile): string | undefined {
  const us = parseGoDuration(getSetting(settings, 'experimental-compact-hash-check-time')) ?? 0
  if (us > 0) return undefined
  const prefix = flagsOf(version).has('compact-hash-check-time') ? '' : 'experimental-'
  return `--${prefix}compact-hash-check-time must be >0 (set to ${us < 0 ? '-' : ''}${formatGoDuration(Math.abs(us))})`
}

const CHECKPOINTS = 'experimental-enable-lease-checkpoint'
const isOn = (settings: Settings, flag: string): boolean => getSetting(settings, flag) === 'true'

function validateCheckpointFlags(settings: Settings, profile: ServerProfile): string | undefined {
  const persists = isOn(settings, `${CHECKPOINTS}-persist`)
  if (!persists || isOn(settings, CHECKPOINTS)) return undefined
  return flagsOf(profile.version).has('feature-gates')
    ? 'enabling feature gate LeaseCheckpointPersist requires enabling feature gate LeaseCheckpoint'
    : `setting ${CHECKPOINTS}-persist requires ${CHECKPOINTS}`
}

/** Source: etcd v3.6.14, etcdmain/config.go, validate. */
function validateFallback(settings: Settings, { hasProxy }: ServerProfile): string | undefined {
  if (hasProxy || getSetting(settings, 'discovery-fallback') !== 'proxy') return undefined
  return `v2 proxy is deprecated, and --discovery-fallback can't be configured as "proxy"`
}

/**
 * Returns true if etcd panics while warning that lease checkpoints are not persisted. The warning
 * uses the zap logger, which is nil with capnslog. Observed with the real binary.
 *
 * Source: etcd v3.4.23, embed/config.go, Validate.
 */
export function panicsOnCheckpointWarning(settings: Settings): boolean {
  const warns = isOn(settings, CHECKPOINTS) && !isOn(settings, `${CHECKPOINTS}-persist`)
  return warns && getSetting(settings, 'logger') !== 'zap'
}

/** The result of setting up logging: the lines printed and the error, if any. */
export interface LoggingSetup {
  readonly lines: readonly OutputLine[]
  readonly error: string | undefined
  /** The panic message for an unknown log level. */
  readonly panic: string | undefined
}

const DEFAULT_OUTPUT = 'default'
const LEVELS = new Set(['debug', 'info', 'warn', 'error', 'dpanic', 'panic', 'fatal'])
const DEPRECATED: OutputLine = {
  stream: 'stderr',
  text: "[WARNING] Deprecated '--logger=capnslog' flag is set; use '--logger=zap' flag instead",
}

/**
 * Validates the logging flags. etcd does this twice: when it parses its configuration and when the
 * server starts.
 *
 * Departure: the format depends on the version alone, not on `--logger` or `--log-format`, and all
 * levels go to one output. Flags that only cause a warning upstream are accepted silently.
 * Source: etcd v3.4.23, embed/config_logging.go, setupLogging.
 */
export function setUpLogging(settings: Settings, { hasJsonLogs }: ServerProfile): LoggingSetup {
  const logger = getSetting(settings, 'logger')
  const outputs = outputsOf(settings, 'log-outputs')
  if (areBothSet(outputsOf(settings, 'log-output'), outputs)) {
    const error = "both '--log-output' and '--log-outputs' are set; only set '--log-outputs'"
    return { lines: [], error, panic: undefined }
  }
  const level = getSetting(settings, 'log-level')
  const problem = hasJsonLogs ? 'unrecognized level:' : 'unknown level'
  const panic = LEVELS.has(level) ? undefined : `panic: ${problem} ${goQuote(level)}`
  if (logger === 'zap') {
    const error =
      validateZapOutputs(outputs) ?? validateLogFormat(getSetting(settings, 'log-format'))
    return { lines: [], error, panic: error === undefined ? panic : undefined }
  }
  if (logger !== 'capnslog') {
    return { lines: [], error: `unknown logger option ${goQuote(logger)}`, panic: undefined }
  }
  if (hasJsonLogs)
    return { lines: [], error: '--logger=capnslog is removed in v3.5', panic: undefined }
  const isDebug = getSetting(settings, 'debug') === 'true'
  return {
    lines: [DEPRECATED],
    error: validateCapnslogOutput(outputs),
    panic: isDebug ? undefined : panic,
  }
}

/** Returns a flag's outputs sorted and without duplicates, as upstream stores them. */
function outputsOf(settings: Settings, flag: string): readonly string[] {
  return [...new Set(getSetting(settings, flag).split(','))].sort()
}

/**
 * Detects that both `--log-output` and `--log-outputs` are set. Upstream notices only if they have
 * the same length.
 */
function areBothSet(older: readonly string[], outputs: readonly string[]): boolean {
  if (older.length !== outputs.length) return false
  return older.length > 1 || (older[0] === outputs[0] && older[0] !== DEFAULT_OUTPUT)
}

function validateLogFormat(format: string): string | undefined {
  if (['', 'json', 'console'].includes(format)) return undefined
  return `unknown log format: ${format}, supported values json, console`
}

function validateZapOutputs(outputs: readonly string[]): string | undefined {
  const alone = outputs.find((output) => output === DEFAULT_OUTPUT || output === 'systemd/journal')
  if (outputs.length === 1 || alone === undefined) return undefined
  return `multi logoutput for ${goQuote(alone)} is not supported yet`
}

function validateCapnslogOutput(outputs: readonly string[]): string | undefined {
  const [output = ''] = outputs
  if (outputs.length > 1) {
    const only = "--logger=capnslog supports only 1 value in '--log-outputs'"
    return `${only}, got [${outputs.map(goQuote).join(' ')}]`
  }
  if ([DEFAULT_OUTPUT, 'stderr', 'stdout'].includes(output)) return undefined
  return `unknown log-output ${goQuote(output)} (only supports "default", "stderr", "stdout")`
}

/** The count that `--snapshot-count=0` stands for. */
export const defaultSnapshotCount = (version: EtcdVersion): number =>
  Number(flagsOf(version).get('snapshot-count')?.defaultValue)

/** Source: etcd v3.4.23, etcdserver/server.go, recommendedMaxRequestBytes. */
const RECOMMENDED_MAX_REQUEST_BYTES = 10 * 1024 * 1024

/** Source: etcd v3.4.23, etcdserver/quota.go, MaxQuotaBytes. */
const MAX_QUOTA_BYTES = 8 * 1024 * 1024 * 1024

/**
 * Returns the warnings about valid but unwise settings that are logged before the data directory is
 * opened.
 */
export function createConfigWarnings(settings: Settings): readonly OutputLine[] {
  const request = getSetting(settings, 'max-request-bytes')
  if (Number(request) <= RECOMMENDED_MAX_REQUEST_BYTES) return []
  const limit = `exceeds maximum recommended size ${RECOMMENDED_MAX_REQUEST_BYTES}`
  return [createLogLine('W', 'etcdserver', `MaxRequestBytes ${request} ${limit}`)]
}

/**
 * Returns the messages about settings that are logged just before the server starts.
 *
 * Source: etcd v3.4.23, etcdserver/quota.go, NewBackendQuota; server.go, start.
 */
export function createServerStartNotices(
  settings: Settings,
  profile: ServerProfile,
): readonly OutputLine[] {
  const lines: OutputLine[] = []
  const quota = getSetting(settings, 'quota-backend-bytes')
  if (quota.startsWith('-')) {
    lines.push(createLogLine('W', 'etcdserver', 'disabling backend quota'))
  } else if (Number(quota) > MAX_QUOTA_BYTES) {
    const limit = `exceeds maximum recommended quota ${MAX_QUOTA_BYTES}`
    lines.push(createLogLine('W', 'etcdserver', `backend quota ${quota} ${limit}`))
  }
  if (getSetting(settings, 'snapshot-count') === '0') {
    const text = `set snapshot count to default ${defaultSnapshotCount(profile.version)}`
    lines.push(createLogLine('I', 'etcdserver', text))
  }
  return lines
}
