import { addressOf, hostOf, isLoopback, ownerOf, portOf } from '../../facts/members.ts'
import type { Change } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on } from '../../symptom.ts'

const isName = (host: string): boolean => /[a-z]/i.test(host)

/** Members give out names that no name service knows. */
export const unknownName: DiagnosisRule = {
  names: ['dns-failure'],
  detect(facts, symptoms) {
    const { starts, edition } = facts
    const lost = starts.filter(
      ({ end, config: { peerUrls } }) =>
        end === null &&
        peerUrls.some(
          (url) => isName(hostOf(url)) && !isLoopback(url) && ownerOf(facts, url) === undefined,
        ),
    )
    const [first] = lost
    if (edition === '0.4' || first === undefined) return []
    const urls = new Map(
      lost.map(({ machine, config }) => {
        const [url = ''] = config.peerUrls
        return [url, `http://${addressOf(facts, machine)}:${portOf(url)}`]
      }),
    )
    const machines = [...new Set(lost.map(({ machine }) => machine))]
    const changes = lost.map(({ machine, config }): Change => {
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
      also: machines,
      at: first.at,
      seq: first.seq,
      sentence: `${first.machine} gives out ${url} as its peer address, and nobody finds the name ${hostOf(url)}: "no such host".`,
      remedy: `Make the names known to every machine (DNS, or /etc/hosts), or write addresses: ${address}.`,
      explains: [
        ...new Set([
          ...on(symptoms, ...machines),
          ...symptoms.filter(({ kind }) => kind === 'no-quorum'),
        ]),
      ],
      isProven: true,
      fixes: [{ kind: 'rebuild', changes }],
    }
    return [finding]
  },
}
