import { joinHostPort } from '../../../base/address.ts'
import { localPort } from '../../../base/source-port.ts'
import type { System } from '../../../sim/host/system.ts'
import type { RejectedHandshake } from '../../../sim/network/environment.ts'
import { NOT_A_HANDSHAKE } from '../../../sim/network/go-errors.ts'
import type { ListenerTls } from '../../../sim/network/tls.ts'
import { logEvent, logLine } from '../logger.ts'
import type { Config, ListenAddress } from '../options/config.ts'
import { isCipherSuite, isWithoutTls, type TlsSettings } from '../options/tls.ts'
import { formatBoundAddress } from '../options/urls.ts'
import { profileOf } from '../profile.ts'

/**
 * Binds the peer listeners, then the client listeners.
 *
 * @returns The fatal error message, or undefined on success.
 *
 * Source: etcd v3.4.23, embed/etcd.go, configurePeerListeners and configureClientListeners.
 */
export function bindListeners(config: Config, system: System): string | undefined {
  const suite = config.cipherSuites.find((name) => !isCipherSuite(name))
  if (suite !== undefined) return `unexpected TLS cipher suite ${JSON.stringify(suite)}`
  return bindPeers(config, system) ?? bindClients(config, system)
}

function bindPeers(config: Config, system: System): string | undefined {
  const tls = config.tls.peer
  for (const address of config.peerListen) {
    const error = bind(address, listenerTlsOf([address], tls), system)
    if (error !== undefined) return error
    if (isEncrypted(address) && isWithoutTls(tls)) {
      const hostPort = joinHostPort(address.host, address.port)
      return `cannot listen on TLS for ${hostPort}: KeyFile and CertFile are not presented`
    }
  }
  return undefined
}

function bindClients(config: Config, system: System): string | undefined {
  const seen = new Set<string>()
  if (config.isProfiled) logLine(system, 'I', 'embed', 'pprof is enabled under /debug/pprof')
  const both = config.httpListen.find((http) => config.clientListen.some(isSameSocket(http)))
  if (both !== undefined) {
    const flag = profileOf(config).listenFlagInErrors
    return `cannot bind both --${flag}-urls and --${flag}-http-urls on the same url ${both.url}`
  }
  const addresses = [...config.clientListen, ...config.httpListen]
  for (const address of addresses) {
    if (isEncrypted(address) && isWithoutTls(config.tls.client)) {
      const message = 'TLS key/cert (--cert-file, --key-file) must be provided for client url'
      return `${message} ${address.url} with HTTPS scheme`
    }
    // An address that serves both HTTP and HTTPS is bound only once.
    const hostPort = joinHostPort(address.host, address.port)
    const tls = listenerTlsOf(addresses.filter(isSameSocket(address)), config.tls.client)
    const error = seen.has(hostPort) ? undefined : bind(address, tls, system)
    if (error !== undefined) return error
    seen.add(hostPort)
  }
  return undefined
}

const isSameSocket = (a: ListenAddress) => (b: ListenAddress) =>
  a.host === b.host && a.port === b.port

/**
 * Binds `--listen-metrics-urls`, which etcd does only after discovery. Returns the fatal error
 * message, or undefined on success.
 *
 * Source: etcd v3.5.16, embed/etcd.go, serveMetrics.
 */
export function bindMetrics({ metricsListen, tls }: Config, system: System): string | undefined {
  for (const address of metricsListen) {
    if (isEncrypted(address) && isWithoutTls(tls.client)) {
      return 'client TLS key/cert (--cert-file, --key-file) must be provided for metrics secure url'
    }
    const error = bind(address, listenerTlsOf([address], tls.client), system)
    if (error !== undefined) return error
  }
  return undefined
}

export const isEncrypted = ({ url }: ListenAddress): boolean => /^(?:http|unix)s:/.test(url)

/**
 * Returns the TLS mode of a listening socket.
 *
 * @param addresses - The listen URLs that share the socket.
 */
function listenerTlsOf(addresses: readonly ListenAddress[], settings: TlsSettings): ListenerTls {
  if (!addresses.some(isEncrypted)) return 'off'
  if (!addresses.every(isEncrypted)) return 'optional'
  return settings.requiresClientCertificate ? 'mutual' : 'on'
}

/**
 * Logs a failed TLS handshake on a client or peer listener.
 *
 * Source: etcd v3.5.30, embed/config_logging.go, logTLSHandshakeFailureFunc.
 */
export function logRejectedHandshake(
  { peerListen }: Config,
  { connection, port, client, failure }: RejectedHandshake,
  system: System,
): void {
  const side = peerListen.some((address) => address.port === port) ? 'peer' : 'client'
  const remote = `${client}:${localPort(connection)}`
  const error =
    failure === 'scheme-mismatch' ? NOT_A_HANDSHAKE : "tls: client didn't provide a certificate"
  const text = `rejected connection from "${remote}" (error "${error}", ServerName "")`
  logEvent(system, {
    level: 'warn',
    msg: `rejected connection on ${side} endpoint`,
    fields: { 'remote-addr': remote, 'server-name': '', error },
    capnslog: [['I', 'embed', text]],
  })
}

function bind({ host, port }: ListenAddress, tls: ListenerTls, system: System): string | undefined {
  if (port > 65_535) return `listen tcp: address ${port}: invalid port`
  if (!system.hasAddress(host)) {
    return `listen tcp ${joinHostPort(host, port)}: bind: cannot assign requested address`
  }
  if (system.listen(port, host, tls) === 'listening') return undefined
  return `listen tcp ${formatBoundAddress({ host, port })}: bind: address already in use`
}
