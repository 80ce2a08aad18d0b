import { hostOf, isLocalAddress } from '../../../../base/address.ts'
import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { flagOfVariable, parseInitialCluster } from '../../facts/flags.ts'
import { addressOf, findMachineByUrl, lastEtcdOn } from '../../facts/members.ts'
import { type ConfigChange, fixOf, restart, userDataChange, withToken } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { isConnectivitySymptom, symptomsOn } from '../../symptom.ts'

/** Several machines have the same IP address, or a machine advertises another machine's address. */
export const sharedAddress: DiagnosisRule = {
  names: ['shared-address', 'address-not-local'],
  detect(facts, symptoms) {
    const { starts, addresses } = facts
    const machines = [...new Set(starts.map(({ machine }) => machine))]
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
      const token = withToken(facts, machines)
      if (owners.length > 1 && users.length > 1) {
        const changes = [...token, userDataChange('*', '$private_ipv4', '$public_ipv4')]
        return [
          {
            ...common,
            name: 'shared-address',
            machine: first.machine,
            otherMachines: users,
            causeText: `${formatNameList(users)} ${users.length === 2 ? 'both' : 'all'} have the address ${host} and advertise it as their peer address, so each machine that dials it reaches itself. This is typical of a virtual machine's NAT interface.`,
            fixText:
              'Use $public_ipv4 instead of $private_ipv4, or another address that all peers can reach, and bootstrap again with a new discovery token.',
            fixes: [{ kind: 'rebuild', changes }],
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
          ...chooseFix(facts, nonOwners, host, token),
        },
      ]
    })
  },
}

function chooseFix(
  facts: RunFacts,
  machines: readonly string[],
  host: string,
  token: readonly ConfigChange[],
): Pick<Finding, 'fixText' | 'fixes'> {
  // If --initial-cluster has the right URL for a machine, only the advertised one is wrong.
  const restarts = machines.map((machine) => {
    const entries = parseInitialCluster(lastEtcdOn(facts, machine)?.config.cluster ?? '')
    const own = entries.find(({ url }) => findMachineByUrl(facts, url) === machine)
    return own === undefined ? [] : restart(machine, { 'initial-advertise-peer-urls': own.url })
  })
  if (restarts.every((steps) => steps.length > 0)) {
    return {
      fixText: "Set --initial-advertise-peer-urls to the member's own URL in --initial-cluster.",
      fixes: [fixOf(...restarts)],
    }
  }
  const advice = machines.some((machine) => facts.userData.has(machine))
    ? `Replace ${host} with $private_ipv4 in the user-data so that each machine advertises its own address`
    : `Replace ${host} with each machine's own address`
  return {
    fixText: `${advice}${token.length === 0 ? '' : ', and bootstrap again with a new discovery token'}.`,
    fixes: [{ kind: 'rebuild', changes: [...token, ...ownAddresses(facts, machines, host)] }],
  }
}

/** Returns the changes that replace `host` with each machine's own address. */
const ownAddresses = (
  facts: RunFacts,
  machines: readonly string[],
  host: string,
): readonly ConfigChange[] =>
  machines.flatMap((machine): readonly ConfigChange[] => {
    const own = addressOf(facts, machine)
    const start = lastEtcdOn(facts, machine)
    const flags = Object.entries({ ...start?.startAction?.env }).flatMap(([name, value]) =>
      value.includes(host) ? [[flagOfVariable(name), value.replaceAll(host, own)] as const] : [],
    )
    const args = (start?.startAction?.args ?? []).flatMap((arg) => {
      const [, flag, value = ''] = /^--?([^=]+)=(.*)$/.exec(arg) ?? []
      return flag !== undefined && value.includes(host)
        ? [[flag, value.replaceAll(host, own)] as const]
        : []
    })
    const all = Object.fromEntries([...flags, ...args])
    return [
      userDataChange(machine, host, own),
      ...(Object.keys(all).length === 0 ? [] : [{ kind: 'flags', machine, flags: all } as const]),
    ]
  })
