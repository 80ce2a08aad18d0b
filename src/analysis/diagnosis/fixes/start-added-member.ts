import type { EtcdStart, RunFacts } from '../facts/facts.ts'
import { addressOf } from '../facts/members.ts'
import type { Finding } from '../rule.ts'
import { fixFromSequence, formatInitialCluster, startEtcdAgain, withFlags } from './fix.ts'

/**
 * Builds a fix that starts a member that was added but never started, copying the other flags from
 * a running member.
 */
export function startAddedMemberFix(
  facts: RunFacts,
  clusterId: string,
  survivor: EtcdStart,
  { url, machine }: { readonly url: string; readonly machine: string },
): Pick<Finding, 'fixText' | 'fixes'> {
  const host = addressOf(facts, machine)
  const pattern = startEtcdAgain(survivor, { 'initial-cluster-state': 'existing' })
  const flags = {
    name: machine,
    'data-dir': `${machine}.etcd`,
    'initial-cluster': formatInitialCluster(facts, clusterId),
    'listen-peer-urls': url,
    'initial-advertise-peer-urls': url,
    'listen-client-urls': `http://${host}:2379`,
    'advertise-client-urls': `http://${host}:2379`,
  }
  return {
    fixText: `${formatStartAdvice(machine, url)} To use a different peer URL, run "member update" afterwards.`,
    fixes:
      pattern.kind === 'start'
        ? [fixFromSequence([[withFlags({ ...pattern, machine }, flags)]])]
        : [],
  }
}

export const formatStartAdvice = (machine: string, url: string): string =>
  `Start etcd on ${machine} with --initial-cluster-state=existing, listening on exactly ${url}.`
