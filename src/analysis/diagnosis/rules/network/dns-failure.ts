import { hostOf, isIpAddress, isLocalAddress } from '../../../../base/address.ts'
import { DNS_ERROR } from '../../../../base/text/dns-error.ts'
import { hasV3Api } from '../../../../base/version.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { addressOf, findMachineByUrl, mainClusterId, membersOf } from '../../facts/members.ts'
import { computeQuorum } from '../../facts/quorum.ts'
import { advice } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { type Symptom, symptomsOn } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

const isUnresolvedUrl = (facts: RunFacts, url: string): boolean =>
  !isIpAddress(hostOf(url)) && !isLocalAddress(url) && findMachineByUrl(facts, url) === undefined

/** Finds peer URLs in a member list that do not resolve, and that no running member advertises. */
const findUnresolvedMembers: DiagnosisRule['detect'] = (facts, symptoms) =>
  symptoms.flatMap((symptom): readonly Finding[] => {
    const clusterId = symptom.kind === 'no-quorum' ? symptom.clusterId : mainClusterId(facts)
    const { missing, present, needed } = computeQuorum(facts, clusterId)
    const unresolved = missing.filter(({ listed }) => isUnresolvedUrl(facts, listed.url))
    const { url = '', at = 0, seq = 0 } = unresolved[0]?.listed ?? {}
    const host = hostOf(url)
    const isEffect =
      symptom.kind === 'no-quorum'
        ? present.length + unresolved.length >= needed
        : symptom.kind === 'unhealthy' && symptom.machine === host
    if (url === '' || !isEffect) return []
    const problem = /^[\d.]+$/.test(host)
      ? `${host} is not a valid IP address, so etcd looks it up as a host name`
      : `${host} does not resolve`
    return [
      {
        name: 'dns-failure',
        machine: present[0]?.machine ?? symptom.machine,
        at,
        seq,
        causeText: `The member list has the peer URL ${url}, but ${problem} ("no such host").`,
        fix: advice(
          `Make ${host} resolve, or correct it: with "member update" if the cluster has a quorum, and otherwise in every --initial-cluster, before a new bootstrap.`,
        ),
        explains: symptoms.filter(
          (other) =>
            other === symptom || (other.kind === 'waiting' && other.start.clusterId === clusterId),
        ),
        isProven: true,
      },
    ]
  })

/** A `dns` fault has made etcd exit, or is active on a member that has to look up its peers. */
export const dnsFault: DiagnosisRule = {
  names: ['dns-failure'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const { machine } = symptom
      const fault = listSuspectedFaults(facts, symptom).findLast(
        ({ action }) => action.kind === 'dns' && isOneOf(action.from, '*', machine),
      )
      if (fault === undefined) return []
      return [
        {
          name: 'dns-failure',
          machine,
          at: fault.at,
          seq: fault.seq,
          causeText: `${machine} needs DNS to find its peers, but a fault broke its lookups at ${formatTime(fault.at)}.`,
          fix: advice('Repair DNS. If etcd has exited, restart it unless systemd does.'),
          explains: symptomsOn(symptoms, machine),
          isProven: symptom.kind === 'exited',
        },
      ]
    }),
}

/** Returns the faults at the time of a symptom, or none if the symptom does not depend on DNS. */
function listSuspectedFaults(facts: RunFacts, symptom: Symptom): RunFacts['faults'] {
  if (symptom.kind === 'exited')
    return DNS_ERROR.test(symptom.start.errorMessage) ? symptom.start.faults : []
  const hasNames = membersOf(facts, mainClusterId(facts)).some(
    ({ url }) => !isIpAddress(hostOf(url)),
  )
  return hasNames && isOneOf(symptom.kind, 'no-quorum', 'waiting', 'unhealthy') ? facts.faults : []
}

/** A peer URL has a host name that does not resolve. */
export const dnsFailure: DiagnosisRule = {
  names: ['dns-failure'],
  detect(facts, symptoms) {
    const { starts, etcdVersion } = facts
    const isUnresolved = (url: string) => isUnresolvedUrl(facts, url)
    const lost = starts.filter(
      ({ exit, config }) => exit === null && config.peerUrls.some(isUnresolved),
    )
    const [first] = lost
    if (!hasV3Api(etcdVersion)) return []
    if (first === undefined) return findUnresolvedMembers(facts, symptoms)
    const machines = [...new Set(lost.map(({ machine }) => machine))]
    const [url = ''] = first.config.peerUrls
    // Prefer a name that the machine does have.
    const hostFor = (machine: string) =>
      facts.addresses.get(machine)?.find((host) => !isIpAddress(host)) ?? addressOf(facts, machine)
    const finding: Finding = {
      name: 'dns-failure',
      machine: first.machine,
      otherMachines: machines,
      at: first.at,
      seq: first.seq,
      causeText: `${first.machine} advertises the peer URL ${url}, but ${hostOf(url)} does not resolve ("no such host").`,
      fix: advice(
        `Make the host names resolvable on every machine (DNS or /etc/hosts), or use names or addresses that the machines have, such as ${hostFor(first.machine)}.`,
      ),
      explains: [
        ...new Set([
          ...symptomsOn(symptoms, ...machines),
          ...symptoms.filter(({ kind }) => kind === 'no-quorum'),
        ]),
      ],
      isProven: true,
    }
    return [finding]
  },
}
