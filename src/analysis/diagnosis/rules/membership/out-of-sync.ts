import { hostOf, portOf, schemeOf } from '../../../../base/address.ts'
import type { HealthProblem } from '../../../health/health-problems.ts'
import type { EtcdStart, Fact, RunFacts } from '../../facts/facts.ts'
import { findMachineByUrl, lastEtcdOn, mainClusterId, membersOf } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { formatFault, formatTime } from '../../text.ts'
import { describeLostDisk } from '../storage/lost-disk.ts'

/**
 * Explains the problems that only the health check detects: a member that is in the member list but
 * has not started, is not in sync or does not vote.
 */
export const outOfSync: DiagnosisRule = {
  names: [
    'learner-not-promoted',
    'member-not-started',
    'lost-disk',
    'listens-on-loopback',
    'partitioned',
    'slow-network',
    'slow-disk',
  ],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'unhealthy') return []
      const { machine, at, seq } = symptom
      const described = describe(facts, symptom.problem)
      const rejectedAdds = symptoms.filter(
        (other) =>
          other.kind === 'command-failed' &&
          other.command.output.includes('too many learner members') &&
          isLearner(facts, machine),
      )
      return described === undefined
        ? []
        : [{ machine, at, seq, explains: [symptom, ...rejectedAdds], ...described }]
    }),
}

/**
 * Returns true if a member is a learner.
 * @param machine The member's machine or, if it has no machine, the host in its peer URL.
 */
const isLearner = (facts: RunFacts, machine: string): boolean =>
  membersOf(facts, mainClusterId(facts)).some(
    ({ id, url }) =>
      facts.learners.has(id) && (findMachineByUrl(facts, url) ?? hostOf(url)) === machine,
  )

type Description = Pick<Finding, 'name' | 'causeText' | 'fix' | 'isInjectedFault'> & Partial<Fact>

function describe(facts: RunFacts, { kind, machine }: HealthProblem): Description | undefined {
  const start = lastEtcdOn(facts, machine)
  switch (kind) {
    case 'not-started':
      return {
        name: 'member-not-started',
        causeText: isLearner(facts, machine)
          ? `${machine} was added as a learner, but etcd has never been started there. Until it is promoted or removed, adding another learner fails with "too many learner members".`
          : `${machine} is in the member list and counts towards quorum, but etcd has never been started there.`,
        fix: advice('Start it, or remove it from the cluster and from every --initial-cluster.'),
      }
    case 'proxy':
      return {
        name: 'member-not-started',
        causeText: `${machine} was added to the cluster and counts towards quorum, but its etcd became a proxy${start?.config.discovery ? ', because the discovery token had already reached its size' : ''}.`,
        fix: advice(
          `Start ${machine} on an empty data directory, without the discovery URL or --proxy, and with the settings that "member add" printed.`,
        ),
      }
    case 'disk-lost':
      return describeLostDisk(facts, machine)
    case 'client-unreachable': {
      const [url = ''] = start?.config.clientUrls ?? []
      const listenUrl = `${schemeOf(url)}://0.0.0.0:${portOf(url)}`
      return {
        name: 'listens-on-loopback',
        causeText: `${machine} advertises the client URL ${url}, but listens for clients only on ${start?.config.clientListen.join(', ')}.`,
        fix: advice(`Start it with --listen-client-urls=${listenUrl}.`),
      }
    }
    case 'learner':
      return start && describeLearner(start)
    case 'no-leader':
    case 'lagging':
    case 'cut-off':
      return describeLinkFault(facts, machine) ?? describeSlowDisk(facts, machine)
    default:
      return undefined
  }
}

function describeLearner({ machine }: EtcdStart): Description {
  return {
    name: 'learner-not-promoted',
    causeText: `${machine} was added as a learner and never promoted. A learner does not vote, rejects most requests, and by default keeps any other learner from being added.`,
    fix: advice(`Promote ${machine} with "member promote".`),
  }
}

function describeLinkFault({ faults }: RunFacts, machine: string): Description | undefined {
  const fault = faults.find(({ action }) => {
    if (action.kind === 'partition') return action.groups.flat().includes(machine)
    if (action.kind !== 'partition-oneway' && action.kind !== 'hold' && action.kind !== 'delay')
      return false
    return [action.from, action.to].some((end) => isOneOf(end, '*', machine))
  })
  if (fault === undefined) return undefined
  const { at, seq, action } = fault
  return {
    name: action.kind === 'delay' ? 'slow-network' : 'partitioned',
    isInjectedFault: action.kind !== 'delay',
    at,
    seq,
    causeText: `${machine} does not keep up with the cluster, because of ${formatFault(action)} at ${formatTime(at)}.`,
    fix: advice('Repair the network, and the member catches up by itself.'),
  }
}

function describeSlowDisk({ faults }: RunFacts, machine: string): Description | undefined {
  const fault = faults.find(
    ({ action }) => action.kind === 'slow-disk' && action.machine === machine,
  )
  if (fault?.action.kind !== 'slow-disk') return undefined
  const { at, seq, action } = fault
  return {
    name: 'slow-disk',
    isInjectedFault: true,
    at,
    seq,
    causeText: `${machine} does not keep up with the cluster, because each fsync has taken ${formatTime(action.byUs)} longer since ${formatTime(at)}.`,
    fix: advice(`Give ${machine} a fast, dedicated disk.`),
  }
}
