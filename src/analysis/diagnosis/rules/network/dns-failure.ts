import { hasV3Api } from '../../../../base/version.ts'
import { addressOf, findMachineByUrl, hostOf, isLoopback, portOf } from '../../facts/members.ts'
import type { ConfigChange } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'

const isName = (host: string): boolean => /[a-z]/i.test(host)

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
            isName(hostOf(url)) && !isLoopback(url) && findMachineByUrl(facts, url) === undefined,
        ),
    )
    const [first] = lost
    if (!hasV3Api(etcdVersion) || first === undefined) return []
    const urls = new Map(
      lost.map(({ machine, config }) => {
        const [url = ''] = config.peerUrls
        return [url, `http://${addressOf(facts, machine)}:${portOf(url)}`]
      }),
    )
    const machines = [...new Set(lost.map(({ machine }) => machine))]
    const changes = lost.map(({ machine, config }): ConfigChange => {
      const list = config.cluster.split(',').map((pair) => {
        const [name = '', url = ''] = pair.split('=')
        return `${name}=${urls.get(url) ?? url}`
      })
      const own = urls.get(config.peerUrls[0] ?? '') ?? ''
      const flags = { 'initial-cluster': list.join(','), 'initial-advertise-peer-urls': own }
      return { kind: 'flags', machine, from: 0, flags }
    })
    const [url = '', address = ''] = [...urls][0] ?? []
    const finding: Finding = {
      name: 'dns-failure',
      machine: first.machine,
      otherMachines: machines,
      at: first.at,
      seq: first.seq,
      causeText: `${first.machine} advertises the peer URL ${url}, but ${hostOf(url)} does not resolve ("no such host").`,
      fixText: `Make the host names resolvable on every machine (DNS or /etc/hosts), or use IP addresses such as ${address}.`,
      explains: [
        ...new Set([
          ...symptomsOn(symptoms, ...machines),
          ...symptoms.filter(({ kind }) => kind === 'no-quorum'),
        ]),
      ],
      isProven: true,
      fixes: [{ kind: 'rebuild', changes }],
    }
    return [finding]
  },
}
