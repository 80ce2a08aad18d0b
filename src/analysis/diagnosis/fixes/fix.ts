// A fix is one of three things: an edit of the user's own file, a runbook, or a sentence of advice.
//
// A rule proposes an edit as a list of `ConfigChange`s, which name machines and flags but no file.
// `harness/run/fixes` applies those changes to the user's files, and reports a diff only if a
// simulation of the patched files ends with a healthy cluster. Any fix that moves data or changes
// the member list of a running cluster is a runbook (runbooks.ts): etcdsim generates no recovery
// commands.

import { hasV3Api } from '../../../base/version.ts'
import type { RunFacts } from '../facts/facts.ts'
import type { EtcdFlags } from '../facts/flags.ts'
import { etcdMachines, lastEtcdOn, parseInitialClusterUrls } from '../facts/members.ts'

/** What to do about a problem. Only an edit is verified. */
export type Fix = EditFix | RunbookFix | AdviceFix

/**
 * A verified edit of the user's files: a simulation of the patched files ended with a healthy
 * cluster.
 */
export interface EditFix {
  readonly kind: 'edit'
  /** The change, in one sentence. */
  readonly text: string
  /** A unified diff for `patch -p0`, with a final newline. It contains no password. */
  readonly diff: string
  /** The directory that the paths in the diff are relative to; `.` for the working directory. */
  readonly directory: string
  /** What was simulated and on which release of etcd, in complete sentences. */
  readonly verification: string
}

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

/** A fix as a rule returns it, before an edit has been made and verified. */
export type ProposedFix = ProposedEdit | RunbookFix | AdviceFix

export interface ProposedEdit extends Pick<EditFix, 'kind' | 'text'> {
  readonly changes: readonly ConfigChange[]
}

/** A change to the configuration of one machine, or to one line of an imported deployment file. */
export type ConfigChange =
  /** Sets or removes etcd's settings, whether they are flags, variables or keys of a file. */
  | { readonly kind: 'flags'; readonly machine: string; readonly flags: EtcdFlags }
  /** Replaces one URL in a setting and keeps the others, so that several such changes combine. */
  | {
      readonly kind: 'url'
      readonly machine: string
      readonly flag: string
      readonly from: string
      readonly to: string
    }
  /** Replaces a string in the user-data. Added lines are indented to the column of the match. */
  | {
      readonly kind: 'user-data'
      readonly machine: string
      readonly find: string
      readonly put: string
    }
  /** Replaces a string in one line. A newline in `put` separates two entries of a YAML map. */
  | {
      readonly kind: 'line'
      readonly file: string
      readonly line: number
      readonly find: string
      readonly put: string
    }
  /** Applies the validator's automatic fixes to the user-data. */
  | { readonly kind: 'autofix'; readonly machine: string }

export const advice = (text: string): AdviceFix => ({ kind: 'advice', text })

/**
 * Proposes an edit. `text` must also make sense on its own, because it is reported as advice if the
 * edit cannot be made.
 */
export const edit = (text: string, ...changes: readonly ConfigChange[]): ProposedFix =>
  changes.length === 0 ? advice(text) : { kind: 'edit', text, changes }

export const flagChange = (machine: string, flags: EtcdFlags): ConfigChange => ({
  kind: 'flags',
  machine,
  flags,
})

/** Proposes the same flags for each of these machines. */
export const editFlags = (
  text: string,
  machines: readonly string[],
  flags: EtcdFlags,
): ProposedFix => edit(text, ...machines.map((machine) => flagChange(machine, flags)))

export const userDataChange = (machine: string, find: string, put: string): ConfigChange => ({
  kind: 'user-data',
  machine,
  find,
  put,
})

/** Returns the changes that replace a peer URL wherever a machine advertises or lists it. */
export function replacePeerUrl(facts: RunFacts, from: string, to: string): readonly ConfigChange[] {
  return etcdMachines(facts).flatMap((machine) => {
    const { peerUrls = [], cluster = '' } = lastEtcdOn(facts, machine)?.config ?? {}
    const listed = parseInitialClusterUrls(cluster)
    return [
      ...(peerUrls.includes(from) ? ['initial-advertise-peer-urls'] : []),
      ...(listed.includes(from) ? ['initial-cluster'] : []),
    ].map((flag): ConfigChange => ({ kind: 'url', machine, flag, from, to }))
  })
}

export const usesV3Discovery = ({ starts }: RunFacts): boolean =>
  starts.some(({ config }) => config.traits.includes('v3-discovery'))

/** Returns the size of the run's discovery tokens, or else the number of machines that ran etcd. */
const intendedSize = (facts: RunFacts): number => facts.tokenSize ?? etcdMachines(facts).length

/** Returns the command that requests a token from the public service. etcd 0.4 needs no size. */
export const newTokenCommand = (facts: RunFacts): string =>
  `curl https://discovery.etcd.io/new${hasV3Api(facts.etcdVersion) ? `?size=${intendedSize(facts)}` : ''}`

/**
 * Advises the user to get a new discovery token. This is never an edit, because only the user's
 * discovery service can issue a token.
 */
export const newTokenAdvice = (facts: RunFacts): AdviceFix =>
  advice(
    usesV3Discovery(facts)
      ? `Create a new token on the discovery service ("etcdctl put /_etcd/registry/TOKEN/_config/size ${intendedSize(facts)}") and pass it as --discovery-token on every machine.`
      : `Generate a new discovery URL ("${newTokenCommand(facts)}") and use it on every machine in the new cluster.`,
  )
