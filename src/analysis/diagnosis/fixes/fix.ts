// A fix is a runbook or a sentence of advice. Any fix that moves data or changes the member list of
// a running cluster is a runbook (runbooks.ts): etcdsim generates no recovery commands.

import { hasV3Api } from '../../../base/version.ts'
import type { RunFacts } from '../facts/facts.ts'
import { etcdMachines } from '../facts/members.ts'

/** What to do about a problem. */
export type Fix = RunbookFix | AdviceFix

/** A standard recovery procedure, described in `docs/runbooks/<runbook>.md`. */
export interface RunbookFix {
  readonly kind: 'runbook'
  /** One sentence that names the runbook and the machine. */
  readonly text: string
  /** The procedure to follow. */
  readonly runbook:
    | 'replace-member'
    | 'recover-from-quorum-loss'
    | 'restore-snapshot'
    | 'rejoin-after-split-brain'
  /** The machine that the procedure is about, such as the member to replace. */
  readonly machine: string
}

/** Advice that was not simulated. */
export interface AdviceFix {
  readonly kind: 'advice'
  /** One sentence. */
  readonly text: string
}

export const advice = (text: string): AdviceFix => ({ kind: 'advice', text })

export const usesV3Discovery = ({ starts }: RunFacts): boolean =>
  starts.some(({ config }) => config.traits.includes('v3-discovery'))

/** Returns the size of the run's discovery tokens, or else the number of machines that ran etcd. */
const intendedSize = (facts: RunFacts): number => facts.tokenSize ?? etcdMachines(facts).length

/** Returns the command that requests a token from the public service. etcd 0.4 needs no size. */
export const newTokenCommand = (facts: RunFacts): string =>
  `curl https://discovery.etcd.io/new${hasV3Api(facts.etcdVersion) ? `?size=${intendedSize(facts)}` : ''}`

/** Advises the user to get a new discovery token. */
export const newTokenAdvice = (facts: RunFacts): AdviceFix =>
  advice(
    usesV3Discovery(facts)
      ? `Create a new token on the discovery service ("etcdctl put /_etcd/registry/TOKEN/_config/size ${intendedSize(facts)}") and pass it as --discovery-token on every machine.`
      : `Generate a new discovery URL ("${newTokenCommand(facts)}") and use it on every machine in the new cluster.`,
  )
