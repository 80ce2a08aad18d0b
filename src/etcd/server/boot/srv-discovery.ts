// DNS SRV discovery: `--discovery-srv` builds the initial cluster from the SRV records of a domain.
// From there on the member starts as if the list had been given with `--initial-cluster`.
//
// Upstream: etcd v3.5.16, embed/config.go, GetDNSClusterNames; client/pkg/srv, GetCluster.
// Recordings: fixtures/etcd-3.5/discovery-srv.

import { joinHostPort } from '../../../base/address.ts'
import type { System } from '../../../sim/host/system.ts'
import { formatGoLookupError } from '../../../sim/network/go-errors.ts'
import type { DiscoveryEvent } from '../../shared/discovery-event.ts'
import { logEvent } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { parseUrlAddress } from '../options/urls.ts'
import { profileOf } from '../profile.ts'

/**
 * An initial member found in the SRV records. All but the local member are named with a number
 * until they publish their names.
 */
interface SrvMember {
  readonly name: string
  readonly url: string
}

interface Lookup {
  readonly members: readonly SrvMember[]
  readonly error?: string
}

/** Returns the configuration with the initial cluster from DNS, or etcd's error message. */
export function resolveSrvCluster(config: Config, system: System): Config | string {
  const { members, error = '' } = lookUpServices(config, system)
  const own = members.find(({ name }) => name === config.name)?.url ?? null
  const peers = members.map(({ url }) => url)
  system.emit<DiscoveryEvent>({
    kind: 'discovery.srv-resolved',
    name: config.name,
    memberId: '',
    domain: config.discoverySrv,
    peers,
    own,
  })
  if (error !== '') {
    logEvent(system, {
      level: 'warn',
      msg: 'failed to resolve during SRV discovery',
      fields: { error },
      capnslog: [['E', 'embed', `couldn't resolve during SRV discovery (${error})`]],
    })
  }
  if (members.length === 0) return `error setting up initial cluster: ${error}`
  const pairs = members.map(({ name, url }) => `${name}=${url}`)
  for (const node of pairs) {
    const msg = 'got bootstrap from DNS for etcd-server'
    logEvent(system, {
      level: 'info',
      msg,
      fields: { node },
      capnslog: [['N', 'embed', `${msg} at ${node}`]],
    })
  }
  if (own !== null) return { ...config, initialCluster: pairs.join(',') }
  const name = JSON.stringify(config.name)
  return `error setting up initial cluster: cannot find local etcd member ${name} in SRV records`
}

function lookUpServices(config: Config, system: System): Lookup {
  const secure = lookUpService(config, 'https', system)
  if (!profileOf(system).usesPlainSrvRecords) return secure
  const plain = lookUpService(config, 'http', system)
  const errors = [secure.error, plain.error].filter((error) => error !== undefined)
  return { members: [...secure.members, ...plain.members], error: errors.join('; ') }
}

/**
 * Looks up the SRV records for one scheme. A record stands for the local member if it resolves to
 * the address and port of an advertised peer URL. A record is skipped if its target does not
 * resolve, or if it matches an advertised URL that has the other scheme.
 *
 * Departures: the records are not shuffled, and errors do not name the DNS server.
 */
function lookUpService(config: Config, scheme: 'http' | 'https', system: System): Lookup {
  const { name, discoverySrv, discoverySrvName } = config
  const advertised = new Map<string, string>()
  for (const url of config.advertisePeerUrls) {
    const { host = '', port = 0 } = parseUrlAddress(url) ?? {}
    const { answer: ip, failure } = system.lookUpAddress(host)
    if (failure !== undefined) return { members: [], error: formatGoLookupError(host, failure) }
    advertised.set(joinHostPort(ip, port), url)
  }
  const suffix = discoverySrvName === '' ? '' : `-${discoverySrvName}`
  const service = `etcd-server${scheme === 'https' ? '-ssl' : ''}${suffix}`
  const query = `_${service}._tcp.${discoverySrv}`
  const members: SrvMember[] = []
  const records = system.lookUpSrv(query.replace(/\.$/, ''))
  let reason = records.failure === undefined ? '' : formatGoLookupError(query, records.failure)
  let others = 0
  for (const { host, port } of records.answer ?? []) {
    const { answer: ip, failure } = system.lookUpAddress(host)
    const own = advertised.get(joinHostPort(ip ?? '', port))
    const url = `${scheme}://${joinHostPort(host, port)}`
    if (failure !== undefined) reason = formatGoLookupError(`${host}.`, failure)
    else if (own === undefined) {
      members.push({ name: String(others), url })
      others += 1
    } else if (own.startsWith(`${scheme}:`)) members.push({ name, url })
    else
      reason = `bootstrap at ${url} from DNS for ${service} has scheme mismatch with expected peer ${own}`
  }
  if (members.length > 0) return { members }
  return { members, error: `error querying DNS SRV records for _${service} ${reason}` }
}
