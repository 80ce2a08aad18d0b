import { formatNameList } from '../../../../base/text/name-list.ts'
import { addressOf, isLoopback } from '../../facts/members.ts'
import { type Change, withToken } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on } from '../../symptom.ts'

/** Everybody gives out the address of their own loopback. */
export const loopbackAdvertised: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect(facts, symptoms) {
    const { starts, edition } = facts
    const all = starts.filter(
      ({ config }) => config.peerUrls.some(isLoopback) && config.discovery !== '',
    )
    const machines = [...new Set(all.map(({ machine }) => machine))]
    const [first] = all
    // Who has written it well elsewhere is told of the place that counts.
    const isTwice = facts.flaws.some(
      ({ code, data }) => code.endsWith('_SET_TWICE') && String(data.variable).includes('PEER'),
    )
    if (first === undefined || machines.length < 2 || isTwice) return []
    const isOld = edition === '0.4'
    const settings = machines.map((machine): Change => {
      const host = addressOf(facts, machine)
      const own = `http://${host}:2380`
      const flags = isOld
        ? { addr: `${host}:4001`, 'peer-addr': `${host}:7001` }
        : { 'initial-advertise-peer-urls': own, 'listen-peer-urls': own }
      return { kind: 'flags', machine, from: 0, flags }
    })
    const changes = [...withToken(facts, machines), ...settings]
    const finding: Finding = {
      name: 'unreachable-peer-address',
      machine: first.machine,
      also: machines,
      at: first.at,
      seq: first.seq,
      sentence: `${formatNameList(machines)} ${machines.length === 2 ? 'both' : 'all'} give out ${first.config.peerUrls[0]} as their peer address. ${isOld ? 'It leads each of them to itself.' : 'To the discovery service that is one member, which came several times.'}`,
      remedy: isOld
        ? 'Write "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" into the cloud-config, and begin again with a new token.'
        : 'Give each an address of its own (--initial-advertise-peer-urls=http://ADDRESS:2380), and begin again with a new token.',
      explains: on(symptoms, ...machines),
      isProven: true,
      fixes: [{ kind: 'rebuild', changes }],
    }
    return [finding]
  },
}
