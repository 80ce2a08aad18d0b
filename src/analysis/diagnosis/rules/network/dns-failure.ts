import { hostOf, isIpAddress, isLocalAddress } from '../../../../base/address.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { addressOf, findMachineByUrl } from '../../facts/members.ts'
import { configure, fixOf, RECOVER } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'

/** Members advertise host names that do not resolve. */
export const dnsFailure: DiagnosisRule = {
  names: ['dns-failure'],
  detect(facts, symptoms) {
    const { starts, etcdVersion } = facts
    const lost = starts.filter(
      ({ exit, config: { peerUrls } }) =>
        exit === null &&
        peerUrls.some(
          (url) =>
            !isIpAddress(hostOf(url)) &&
            !isLocalAddress(url) &&
            findMachineByUrl(facts, url) === undefined,
        ),
    )
    const [first] = lost
    if (!hasV3Api(etcdVersion) || first === undefined) return []
    const machines = [...new Set(lost.map(({ machine }) => machine))]
    const [url = ''] = first.config.peerUrls
    // Prefer a name that the machine does have, such as that of its Compose service.
    const hostFor = (machine: string) =>
      facts.addresses.get(machine)?.find((host) => !isIpAddress(host)) ?? addressOf(facts, machine)
    const steps = lost.map(({ machine, config }) => {
      const correct = (urls: readonly string[]) =>
        urls
          .map((own) =>
            !isIpAddress(hostOf(own)) &&
            !isLocalAddress(own) &&
            findMachineByUrl(facts, own) === undefined
              ? own.replace(`//${hostOf(own)}`, `//${hostFor(machine)}`)
              : own,
          )
          .join(',')
      return configure(machine, {
        'initial-advertise-peer-urls': correct(config.peerUrls),
        ...(correct(config.clientUrls) === config.clientUrls.join(',')
          ? {}
          : { 'advertise-client-urls': correct(config.clientUrls) }),
      })
    })
    const finding: Finding = {
      name: 'dns-failure',
      machine: first.machine,
      otherMachines: machines,
      at: first.at,
      seq: first.seq,
      causeText: `${first.machine} advertises the peer URL ${url}, but ${hostOf(url)} does not resolve ("no such host").`,
      fixText: `Make the host names resolvable on every machine (DNS or /etc/hosts), or use names or addresses that the machines have, such as ${hostFor(first.machine)}.`,
      explains: [
        ...new Set([
          ...symptomsOn(symptoms, ...machines),
          ...symptoms.filter(({ kind }) => kind === 'no-quorum'),
        ]),
      ],
      isProven: true,
      fixes: [fixOf(steps, RECOVER)],
    }
    return [finding]
  },
}
