import { formatNameList } from '../../../../base/text/name-list.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { addressOf, hostOf, isLoopback, lastOn } from '../../facts/members.ts'
import { type Change, userDataChange, withToken } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { isConnectivitySymptom, on } from '../../symptom.ts'

/** Several machines have one address, or give out that of another one. */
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
      const affected = on(symptoms, ...users).filter(isConnectivitySymptom)
      const strangers = users.filter((machine) => !owners.includes(machine))
      const [first] = given.filter(
        ({ machine }) => owners.length > 1 || strangers.includes(machine),
      )
      if (first === undefined || isLoopback(host) || owners.length === 0 || affected.length === 0)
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
            also: users,
            sentence: `${formatNameList(users)} ${users.length === 2 ? 'both' : 'all'} have the address ${host}, and give it out as their own: whoever calls it reaches itself. So it is with the NAT interface of virtual machines.`,
            remedy: `Write $public_ipv4 in place of $private_ipv4, or the address at which the others reach each machine, and begin again with a new token.`,
            fixes: [{ kind: 'rebuild', changes }],
          },
        ]
      }
      const [owner = ''] = owners
      if (strangers.length === 0 || owners.length > 1) return []
      return [
        {
          ...common,
          name: 'address-not-local',
          machine: strangers[0] ?? '',
          also: strangers,
          sentence: `${formatNameList(strangers)} ${strangers.length === 1 ? 'gives' : 'give'} out ${host} as ${strangers.length === 1 ? 'its' : 'their'} peer address, and that is ${owner}.`,
          remedy: `Write $private_ipv4 in place of ${host} into the user-data, so that each machine gives out its own address, and begin again with a new token.`,
          fixes: [
            { kind: 'rebuild', changes: [...token, ...ownAddresses(facts, strangers, host)] },
          ],
        },
      ]
    })
  },
}

/** Each machine's own address where that of another one stood. */
const ownAddresses = (
  facts: RunFacts,
  machines: readonly string[],
  host: string,
): readonly Change[] =>
  machines.flatMap((machine): readonly Change[] => {
    const own = addressOf(facts, machine)
    const start = lastOn(facts, machine)
    const flags = Object.entries({ ...start?.byHand?.env }).flatMap(([name, value]) =>
      value.includes(host) ? [[flagOf(name), value.replaceAll(host, own)] as const] : [],
    )
    const args = (start?.byHand?.args ?? []).flatMap((arg) => {
      const [, flag, value = ''] = /^--?([^=]+)=(.*)$/.exec(arg) ?? []
      return flag !== undefined && value.includes(host)
        ? [[flag, value.replaceAll(host, own)] as const]
        : []
    })
    const all = Object.fromEntries([...flags, ...args])
    return [
      userDataChange(machine, host, own),
      ...(Object.keys(all).length === 0
        ? []
        : [{ kind: 'flags', machine, from: 0, flags: all } as const]),
    ]
  })

const flagOf = (variable: string): string =>
  variable
    .replace(/^ETCD_/, '')
    .toLowerCase()
    .replaceAll('_', '-')
