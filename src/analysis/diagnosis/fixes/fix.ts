// A fix is a runbook or a sentence of advice. Any fix that moves data or changes the member list of
// a running cluster is a runbook (runbooks.ts): etcdsim generates no recovery commands.

import { variableOf } from '../../../base/text/flag-variable.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { type Micros, ms } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { RunFacts } from '../facts/facts.ts'
import { configFileOf } from '../facts/flags.ts'
import { etcdMachines } from '../facts/members.ts'

/** What to do about a problem. */
export type Fix = RunbookFix | AdviceFix

/** A standard recovery procedure, described in `docs/runbooks/<runbook>.md`. */
export interface RunbookFix {
  readonly kind: 'runbook'
  /** Names the runbook and the machine, and any writes that the procedure would discard. */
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
  /** What to do, and any writes that this would discard. */
  readonly text: string
  /** The machines whose data the cluster would no longer use. */
  readonly discards?: readonly string[]
}

export const advice = (text: string): AdviceFix => ({ kind: 'advice', text })

/** Advice that gives up the data of some machines. `withDataWarning` says which writes that affects. */
export const discardingAdvice = (discards: readonly string[], text: string): AdviceFix => ({
  kind: 'advice',
  text,
  discards,
})

/** Advice that ends with a new, empty cluster. */
export const bootstrapAdvice = (facts: RunFacts, text: string): AdviceFix =>
  discardingAdvice(etcdMachines(facts), text)

/** Advice names a setting by its flag. Adds where a machine has its settings, if a flag would not work there. */
export function withSettingSource(facts: RunFacts, machine: string, fix: Fix): Fix {
  const flags = facts.flags.filter((flag) => new RegExp(`--${flag}(?![\\w-])`).test(fix.text))
  const service = facts.services.get(machine)
  if (service === undefined || flags.length === 0) return fix
  const file = configFileOf(service)
  const variables = flags.map(variableOf).filter((variable) => variable in service.env)
  if (file === undefined && variables.length === 0) return fix
  const source =
    file === undefined
      ? `On ${machine}, change ${formatNameList(variables)} instead of adding a flag.`
      : `etcd on ${machine} ignores flags, and reads its settings from ${file}.`
  return { ...fix, text: `${fix.text} ${source}` }
}

export const usesV3Discovery = ({ starts }: RunFacts): boolean =>
  starts.some(({ config }) => config.traits.includes('v3-discovery'))

/** Returns the size of the run's discovery tokens, or else the number of machines that ran etcd. */
const intendedSize = (facts: RunFacts): number => facts.tokenSize ?? etcdMachines(facts).length

/** Returns the command that requests a token from the public service. etcd 0.4 needs no size. */
export const newTokenCommand = (facts: RunFacts): string =>
  `curl https://discovery.etcd.io/new${hasV3Api(facts.etcdVersion) ? `?size=${intendedSize(facts)}` : ''}`

/** Advises the user to get a new discovery token. */
export const newTokenAdvice = (facts: RunFacts): AdviceFix =>
  bootstrapAdvice(
    facts,
    usesV3Discovery(facts)
      ? `Create a new token on the discovery service ("etcdctl put /_etcd/registry/TOKEN/_config/size ${intendedSize(facts)}") and pass it as --discovery-token on every machine.`
      : `Generate a new discovery URL ("${newTokenCommand(facts)}") and use it on every machine in the new cluster.`,
  )

/** A tenth of the longest election timeout that etcd accepts. */
export const MAX_HEARTBEAT_US = ms(5000)

/**
 * Formats the flags for a heartbeat interval of at least `minUs`, capped at 5 s, and an election
 * timeout of ten intervals.
 */
export function formatTimeoutFlags({ etcdVersion }: RunFacts, minUs: Micros): string {
  const heartbeat = Math.ceil(Math.min(minUs, MAX_HEARTBEAT_US) / ms(50)) * 50
  const prefix = !hasV3Api(etcdVersion) ? 'peer-' : ''
  return `--${prefix}heartbeat-interval=${heartbeat} and --${prefix}election-timeout=${heartbeat * 10}`
}
