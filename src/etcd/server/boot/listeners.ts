import type { System } from '../../../sim/host/system.ts'
import { say } from '../logger.ts'
import type { Config, ListenAddress } from '../options/config.ts'
import { isCipherSuite, isWithoutTls } from '../options/tls.ts'
import { boundAddress, joinHostPort } from '../options/urls.ts'

/**
 * Binds the addresses of peers, then those of clients.
 *
 * @returns Undefined when all are bound, else what ends the process.
 *
 * Source: etcd v3.4.23, embed/etcd.go, configurePeerListeners and configureClientListeners.
 */
export function bindPorts(config: Config, system: System): string | undefined {
  const suite = config.cipherSuites.find((name) => !isCipherSuite(name))
  if (suite !== undefined) return `unexpected TLS cipher suite ${JSON.stringify(suite)}`
  return bindPeers(config, system) ?? bindClients(config, system)
}

function bindPeers(config: Config, system: System): string | undefined {
  const tls = config.tls.peer
  for (const address of config.peerListen) {
    const taken = bind(address, system)
    if (taken !== undefined) return taken
    if (isEncrypted(address) && isWithoutTls(tls)) {
      const where = joinHostPort(address.host, address.port)
      return `cannot listen on TLS for ${where}: KeyFile and CertFile are not presented`
    }
  }
  return undefined
}

function bindClients(config: Config, system: System): string | undefined {
  const seen = new Set<string>()
  if (config.isProfiled) say(system, 'I', 'embed', 'pprof is enabled under /debug/pprof')
  for (const address of config.clientListen) {
    if (isEncrypted(address) && isWithoutTls(config.tls.client)) {
      const what = 'TLS key/cert (--cert-file, --key-file) must be provided for client url'
      return `${what} ${address.url} with HTTPS scheme`
    }
    // One address may speak both: it is bound once.
    const where = joinHostPort(address.host, address.port)
    const taken = seen.has(where) ? undefined : bind(address, system)
    if (taken !== undefined) return taken
    seen.add(where)
  }
  return undefined
}

const isEncrypted = ({ url }: ListenAddress): boolean => /^(?:http|unix)s:/.test(url)

function bind({ host, port }: ListenAddress, system: System): string | undefined {
  if (port > 65_535) return `listen tcp: address ${port}: invalid port`
  if (!system.hasAddress(host)) {
    return `listen tcp ${joinHostPort(host, port)}: bind: cannot assign requested address`
  }
  if (system.listen(port, host) === 'listening') return undefined
  return `listen tcp ${boundAddress({ host, port })}: bind: address already in use`
}
