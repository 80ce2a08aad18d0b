import {
  hostPortOf,
  isLocalAddress,
  isLoopbackAddress,
  portOf,
  schemeOf,
} from '../../../../base/address.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { ClientRequest, RunFacts } from '../../facts/facts.ts'
import type { EtcdFlags } from '../../facts/flags.ts'
import { addressOf, runningEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'

/**
 * A connection that was refused because etcd listens on the requested port, but on other addresses.
 */
interface RefusedConnection {
  readonly machine: string
  readonly request: ClientRequest
  /** The addresses on which etcd listens on that port. Never empty. */
  readonly listenAddresses: readonly string[]
  /** Flags that make etcd listen on all interfaces. */
  readonly flags: EtcdFlags
}

/** Returns flags that listen for clients on all interfaces and advertise the machine's private address. */
const clientFlags = (facts: RunFacts, machine: string, port: string, scheme: string): EtcdFlags =>
  hasV3Api(facts.etcdVersion)
    ? {
        'listen-client-urls': `${scheme}://0.0.0.0:${port}`,
        'advertise-client-urls': `${scheme}://${addressOf(facts, machine)}:${port}`,
      }
    : { 'bind-addr': `0.0.0.0:${port}`, addr: `${addressOf(facts, machine)}:${port}` }

type Description = Pick<Finding, 'name' | 'causeText' | 'fix' | 'fixParams'>

/**
 * Builds a detector for refused connections. `describe` returns undefined if its rule does not
 * apply.
 */
const detectRefusedConnections =
  (describe: (call: RefusedConnection) => Description | undefined): DiagnosisRule['detect'] =>
  (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'request-failed' || symptom.request.failure !== 'refused') return []
      const { machine, request } = symptom
      const start = runningEtcdOn(facts, machine)
      const port = portOf(request.url)
      const listenAddresses =
        start?.config.clientListen.filter((address) => portOf(address) === port) ?? []
      if (start === undefined || listenAddresses.length === 0) return []
      const flags = clientFlags(facts, machine, port, schemeOf(start.config.clientUrls[0] ?? ''))
      const described = describe({ machine, request, listenAddresses, flags })
      if (described === undefined) return []
      const common = { machine, at: start.at, seq: start.seq, explains: [symptom] }
      return [{ ...described, ...common, isProven: true }]
    })

/** A remote client connects to an etcd that listens only on loopback. */
export const listensOnLoopback: DiagnosisRule = {
  names: ['listens-on-loopback'],
  detect: detectRefusedConnections(({ machine, request, listenAddresses, flags }) => {
    if (!listenAddresses.some(isLoopbackAddress) || request.via === machine) return undefined
    const formatted = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)
    return {
      name: 'listens-on-loopback',
      causeText: `etcd on ${machine} listens on ${listenAddresses.join(', ')}, so it is reachable only from ${machine} itself and not from ${request.via}.`,
      fixParams: [flags],
      fix: advice(`Start it with ${formatted.join(' and ')}.`),
    }
  }),
}

/**
 * A local client, such as fleet, connects over loopback to an etcd that listens only on another
 * address.
 */
export const listenAddressMismatch: DiagnosisRule = {
  names: ['listen-address-mismatch'],
  detect: detectRefusedConnections(({ machine, request, listenAddresses, flags }) => {
    if (!isLocalAddress(request.url)) return undefined
    return {
      name: 'listen-address-mismatch',
      causeText: `etcd on ${machine} listens for clients only on ${listenAddresses.join(', ')}, so local clients that use ${hostPortOf(request.url)}, such as fleet and etcdctl, get "connection refused".`,
      fixParams: [flags],
      fix: advice(`Listen on all interfaces: ${Object.entries(flags)[0]?.join('=')}.`),
    }
  }),
}
