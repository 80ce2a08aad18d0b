import { hostOf, isIpAddress, isLocalAddress } from '../../../../base/address.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { addressOf, findMachineByUrl } from '../../facts/members.ts'
import { edit, flagChange, replacePeerUrl } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'

/** Members advertise host names that do not resolve. */
export const dnsFailure: DiagnosisRule = {
  names: ['dns-failure'],
  detect(facts, symptoms) {
    const { starts, etcdVersion } = facts
    const isUnresolved = (url: string) =>
      !isIpAddress(hostOf(url)) &&
      !isLocalAddress(url) &&
      findMachineByUrl(facts, url) === undefined
    const lost = starts.filter(
      ({ exit, config }) => exit === null && config.peerUrls.some(isUnresolved),
    )
    const [first] = lost
    if (!hasV3Api(etcdVersion) || first === undefined) return []
    const machines = [...new Set(lost.map(({ machine }) => machine))]
    const [url = ''] = first.config.peerUrls
    // Prefer a name that the machine does have, such as that of its Compose service.
    const hostFor = (machine: string) =>
      facts.addresses.get(machine)?.find((host) => !isIpAddress(host)) ?? addressOf(facts, machine)
    const changes = lost.flatMap(({ machine, config }) => {
      const correct = (own: string) =>
        isUnresolved(own) ? own.replace(`//${hostOf(own)}`, `//${hostFor(machine)}`) : own
      const clientUrls = config.clientUrls.map(correct).join(',')
      return [
        ...config.peerUrls.flatMap((own) => replacePeerUrl(facts, own, correct(own))),
        ...(config.clientUrls.some(isUnresolved)
          ? [flagChange(machine, { 'advertise-client-urls': clientUrls })]
          : []),
      ]
    })
    const finding: Finding = {
      name: 'dns-failure',
      machine: first.machine,
      otherMachines: machines,
      at: first.at,
      seq: first.seq,
      causeText: `${first.machine} advertises the peer URL ${url}, but ${hostOf(url)} does not resolve ("no such host").`,
      fix: edit(
        `Make the host names resolvable on every machine (DNS or /etc/hosts), or use names or addresses that the machines have, such as ${hostFor(first.machine)}.`,
        ...changes,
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
