import { parseGoDuration, validateGoDuration } from '../../../base/go/duration.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Config } from '../options/config.ts'
import { parseUrlsMap } from '../options/urls-map.ts'
import { isEncrypted } from './listeners.ts'
import { resolveSrvCluster } from './srv-discovery.ts'

/**
 * Returns the configuration with its initial cluster, which may come from DNS, or an error message
 * if that cannot be determined.
 *
 * Source: etcd v3.4.23, embed/config.go, PeerURLsMapAndToken.
 */
export function resolveInitialCluster(config: Config, system: System): Config | string {
  if (config.discovery !== '') return config
  if (config.discoverySrv !== '') return resolveSrvCluster(config, system)
  const parsed = parseUrlsMap(config.initialCluster)
  return parsed.kind === 'error' ? `error setting up initial cluster: ${parsed.message}` : config
}

/**
 * Returns an error message if `--auto-compaction-retention` is invalid.
 *
 * Source: etcd v3.4.23, embed/etcd.go, parseCompactionRetention.
 */
export function validateCompactionRetention({
  compactionRetention: text,
  compactionMode,
}: Config): string | undefined {
  if (text === '' || /^\+?\d{1,18}$/.test(text)) return undefined
  const error = validateGoDuration(text)
  if (error !== undefined) return `error parsing CompactionRetention: ${error}`
  // Without a mode, a number disables compaction silently, and only a duration is an error.
  return compactionMode === '' && parseGoDuration(text) !== 0
    ? 'unsupported compaction mode '
    : undefined
}

export const INVALID_AUTH_OPTIONS = 'auth: invalid auth options'

/**
 * Departure: valid JWT options are accepted, but simple tokens are issued instead of JWTs.
 * See `jwt` in docs/fidelity.md.
 *
 * Source: etcd v3.5.16, auth/store.go, NewTokenProvider.
 */
export const validateAuthToken = ({ authToken }: Config): string | undefined =>
  /^(?:$|simple(?:,|$)|jwt,(?:.*,)?sign-method=)/.test(authToken) ? undefined : INVALID_AUTH_OPTIONS

/** Source: etcd v3.5.16, embed/etcd.go, serveClients. */
export const validateV2Stage = ({ isV2Enabled, v2Deprecation }: Config): string | undefined =>
  isV2Enabled && v2Deprecation !== 'not-yet'
    ? `--enable-v2 and --v2-deprecation=${v2Deprecation} are mutually exclusive`
    : undefined

/** Returns an error message if one of `missing` is a file of the peers' TLS, or of an encrypted client listener. */
export function findMissingTlsFile(
  { tls, clientListen }: Config,
  missing: readonly string[],
): string | undefined {
  const path = [tls.peer, ...(clientListen.some(isEncrypted) ? [tls.client] : [])]
    .flatMap(({ certFile, keyFile, trustedCaFile }) => [certFile, keyFile, trustedCaFile])
    .find((one) => missing.includes(one))
  return path && `open ${path}: no such file or directory`
}

/**
 * Returns an error message if the peer certificate or its key is not configured or does not exist.
 *
 * @param allFiles - The machine's files, if all of them are known. Otherwise any file is assumed to
 *   exist.
 *
 * Source: etcd v3.4.23, pkg/transport/listener.go, baseConfig and ClientConfig.
 */
export function validatePeerTls(
  { tls, dataDir }: Config,
  allFiles: ReadonlyMap<string, string> | undefined,
): string | undefined {
  const { certFile, keyFile } = tls.peer
  if ((certFile === '') !== (keyFile === '')) {
    return `KeyFile and CertFile must both be present[key: ${keyFile}, cert: ${certFile}]`
  }
  const isGenerated = certFile.startsWith(`${dataDir}/fixtures/`)
  if (certFile === '' || isGenerated || allFiles === undefined) return undefined
  const missing = [certFile, keyFile].find((path) => !mayBeProvided(path, allFiles))
  return missing && `open ${missing}: no such file or directory`
}

/**
 * Returns true if a file may exist at run time although the machine's files do not include it. That
 * is assumed if a file of the same name is in another directory (which may be mounted), or if its
 * directory is mentioned outside etcd's TLS settings (by a command that may create the file).
 */
function mayBeProvided(path: string, files: ReadonlyMap<string, string>): boolean {
  const slash = path.lastIndexOf('/')
  if (slash <= 0 || [...files.keys()].some((other) => other.endsWith(path.slice(slash))))
    return true
  const withoutSettings = (text: string) => text.replace(/(cert|key|ca).file["':= ]+\S+/gi, '')
  return [...files.values()].some((text) => withoutSettings(text).includes(path.slice(0, slash)))
}
