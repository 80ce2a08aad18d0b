import { hostOf, isLocalAddress } from '../../../../base/address.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { parseInitialCluster } from '../../facts/flags.ts'
import { findMachineByUrl, lastEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { isConnectivitySymptom, symptomsOn } from '../../symptom.ts'

/** Several machines have the same IP address, or a machine advertises another machine's address. */
export const sharedAddress: DiagnosisRule = {
  names: ['shared-address', 'address-not-local'],
  detect(facts, symptoms) {
    const { starts, addresses } = facts
    const ownersOf = (host: string): readonly string[] =>
      [...addresses].filter(([, own]) => own.includes(host)).map(([machine]) => machine)
    const hosts = new Set(starts.flatMap(({ config }) => config.peerUrls.map(hostOf)))
    return [...hosts].flatMap((host): readonly Finding[] => {
      const given = starts.filter(({ config }) =>
        config.peerUrls.some((url) => hostOf(url) === host),
      )
      const users = [...new Set(given.map(({ machine }) => machine))]
      const owners = ownersOf(host)
      const affected = symptomsOn(symptoms, ...users).filter(isConnectivitySymptom)
      const nonOwners = users.filter((machine) => !owners.includes(machine))
      const [first] = given.filter(
        ({ machine }) => owners.length > 1 || nonOwners.includes(machine),
      )
      if (
        first === undefined ||
        isLocalAddress(host) ||
        owners.length === 0 ||
        affected.length === 0
      )
        return []
      const common = { at: first.at, seq: first.seq, explains: affected, isProven: true }
      if (owners.length > 1 && users.length > 1) {
        return [
          {
            ...common,
            name: 'shared-address',
            machine: first.machine,
            otherMachines: users,
            causeText: `${formatNameList(users)} ${users.length === 2 ? 'both' : 'all'} have the address ${host} and advertise it as their peer address, so each machine that dials it reaches itself. This is typical of a virtual machine's NAT interface.`,
            fix: advice(
              'Use $public_ipv4 instead of $private_ipv4, or another address that all peers can reach, and bootstrap again with a new discovery token.',
            ),
          },
        ]
      }
      const [owner = ''] = owners
      if (nonOwners.length === 0 || owners.length > 1) return []
      return [
        {
          ...common,
          name: 'address-not-local',
          machine: nonOwners[0] ?? '',
          otherMachines: nonOwners,
          causeText: `${formatNameList(nonOwners)} ${nonOwners.length === 1 ? 'advertises' : 'advertise'} ${host} as ${nonOwners.length === 1 ? 'its' : 'their'} peer address, but that address belongs to ${owner}.`,
          ...chooseFix(facts, nonOwners, host),
        },
      ]
    })
  },
}

function chooseFix(
  facts: RunFacts,
  machines: readonly string[],
  host: string,
): Pick<Finding, 'fix'> {
  // If --initial-cluster has the right URL for a machine, only the advertised one is wrong.
  const areListed = machines.every((machine) => {
    const entries = parseInitialCluster(lastEtcdOn(facts, machine)?.config.cluster ?? '')
    return entries.some(({ url }) => findMachineByUrl(facts, url) === machine)
  })
  if (areListed) {
    return {
      fix: advice(
        "Set --initial-advertise-peer-urls to the member's own URL in --initial-cluster.",
      ),
    }
  }
  const replacement = machines.some((machine) => facts.userData.has(machine))
    ? `Replace ${host} with $private_ipv4 in the user-data so that each machine advertises its own address`
    : `Replace ${host} with each machine's own address`
  return {
    fix: advice(
      `${replacement}${facts.starts.some(({ config }) => config.discovery !== '') ? ', and bootstrap again with a new discovery token' : ''}.`,
    ),
  }
}
