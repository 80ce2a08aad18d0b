import type { RunFacts, Start } from '../facts/facts.ts'
import { addressOf } from '../facts/members.ts'
import type { Finding } from '../rule.ts'
import { clusterText, inTurn, startAgain, withFlags } from './fix.ts'

/** Starts the etcd of a machine that is on the list and has never come, as another member was started. */
export function startNewcomer(
  facts: RunFacts,
  clusterId: string,
  survivor: Start,
  { url, machine }: { readonly url: string; readonly machine: string },
): Pick<Finding, 'remedy' | 'fixes'> {
  const host = addressOf(facts, machine)
  const pattern = startAgain(survivor, { 'initial-cluster-state': 'existing' })
  const flags = {
    name: machine,
    'data-dir': `${machine}.etcd`,
    'initial-cluster': clusterText(facts, clusterId),
    'listen-peer-urls': url,
    'initial-advertise-peer-urls': url,
    'listen-client-urls': `http://${host}:2379`,
    'advertise-client-urls': `http://${host}:2379`,
  }
  return {
    remedy: `${formatStartAdvice(machine, url)} Another address: "member update", afterwards.`,
    fixes: pattern.kind === 'start' ? [inTurn([[withFlags({ ...pattern, machine }, flags)]])] : [],
  }
}

export const formatStartAdvice = (machine: string, url: string): string =>
  `Start an etcd on ${machine} that listens on exactly ${url}, with --initial-cluster-state=existing.`
