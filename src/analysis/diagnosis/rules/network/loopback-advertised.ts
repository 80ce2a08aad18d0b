import { formatNameList } from '../../../../base/text/name-list.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { addressOf, isLoopback } from '../../facts/members.ts'
import { type ConfigChange, withToken } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { symptomsOn } from '../../symptom.ts'

/** Several machines register a loopback peer address at the discovery URL. */
export const loopbackAdvertised: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect(facts, symptoms) {
    const { starts, etcdVersion } = facts
    const all = starts.filter(
      ({ config }) => config.peerUrls.some(isLoopback) && config.discovery !== '',
    )
    const machines = [...new Set(all.map(({ machine }) => machine))]
    const [first] = all
    // If a correct peer address was overridden, the user-data rule reports the line that overrides
    // it.
    const isTwice = facts.warnings.some(
      ({ code, data }) => code.endsWith('_SET_TWICE') && String(data.variable).includes('PEER'),
    )
    if (first === undefined || machines.length < 2 || isTwice) return []
    const isOld = !hasV3Api(etcdVersion)
    const settings = machines.map((machine): ConfigChange => {
      const host = addressOf(facts, machine)
      const own = `http://${host}:2380`
      const flags = isOld
        ? { addr: `${host}:4001`, 'peer-addr': `${host}:7001` }
        : { 'initial-advertise-peer-urls': own, 'listen-peer-urls': own }
      return { kind: 'flags', machine, flags }
    })
    const changes = [...withToken(facts, machines), ...settings]
    const finding: Finding = {
      name: 'unreachable-peer-address',
      machine: first.machine,
      otherMachines: machines,
      at: first.at,
      seq: first.seq,
      causeText: `${formatNameList(machines)} ${machines.length === 2 ? 'both' : 'all'} advertise ${first.config.peerUrls[0]} as their peer address. ${isOld ? 'Each machine that dials it reaches itself.' : 'The discovery service sees one member registering several times.'}`,
      fixText: isOld
        ? 'Set "addr: $private_ipv4:4001" and "peer-addr: $private_ipv4:7001" in the cloud-config, and bootstrap again with a new discovery token.'
        : "Advertise each machine's own address (--initial-advertise-peer-urls=http://ADDRESS:2380), and bootstrap again with a new discovery token.",
      explains: symptomsOn(symptoms, ...machines),
      isProven: true,
      fixes: [{ kind: 'rebuild', changes }],
    }
    return [finding]
  },
}
