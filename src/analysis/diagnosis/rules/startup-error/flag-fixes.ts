import { hostOf, hostPortOf, portOf } from '../../../../base/address.ts'
import { variableOf } from '../../../../base/text/flag-variable.ts'
import type { EtcdConfigured } from '../../../../etcd/shared/event.ts'
import type { RunFacts, StartAction } from '../../facts/facts.ts'
import { flagValue } from '../../facts/flags.ts'
import { mainClusterId } from '../../facts/members.ts'
import type { DiagnosisName } from '../../names.ts'
import type { SymptomOf } from '../../symptom.ts'

/** The explanation of a start-up error. */
export interface ErrorExplanation {
  /** False if the error could also be an effect of another problem. Default: true. */
  readonly isProven?: boolean
  readonly isGeneral?: boolean
  readonly name: DiagnosisName
  readonly causeText: string
  readonly fixText: string
  /** Default: the error message. */
  readonly problemKey?: string
  /** Other machines that fail only because this one does. */
  readonly dependants?: readonly string[]
}

/** An etcd that failed at start-up. `startAction` is null if systemd started it. */
export interface FailedStart {
  readonly facts: RunFacts
  readonly machine: string
  readonly startAction: StartAction | null
  /** Null if etcd exited before loading its configuration. */
  readonly config: EtcdConfigured | null
  readonly errorMessage: string
}

/**
 * Matches an etcd error message. `describe` returns undefined to leave the case to another pattern
 * or rule.
 */
export interface ErrorPattern {
  readonly pattern: RegExp
  readonly describe: (
    failure: FailedStart,
    match: readonly string[],
  ) => ErrorExplanation | undefined
}

/**
 * Returns the value that a `start` action or the user-data gives a flag, also as an environment
 * variable or cloud-config option. Empty if unset.
 */
export function configuredValue(
  { facts, machine, startAction, config }: FailedStart,
  flag: string,
): string {
  if (startAction === null) {
    const known = config === null ? '' : loadedValue(config, flag)
    return known === '' ? findInUserData(facts, machine, flag) : known
  }
  return flagValue(startAction, flag) ?? ''
}

function findInUserData({ userData, addresses }: RunFacts, machine: string, flag: string): string {
  const variable = variableOf(flag)
  const prefixes = [`^\\s+${flag.replaceAll('-', '[-_]')}: *`, `\\s--?${flag}=`, `${variable}=`]
  const [own = '', other = own] = addresses.get(machine) ?? []
  const value = new RegExp(`(?:${prefixes.join('|')})"?([^"\\s]+)`, 'm').exec(
    userData.get(machine) ?? '',
  )?.[1]
  return (value ?? '').replaceAll('$private_ipv4', own).replaceAll('$public_ipv4', other)
}

/** Returns the value that etcd actually loaded, for the flags that `etcd.configured` reports. */
function loadedValue({ cluster, name, peerUrls }: EtcdConfigured, flag: string): string {
  if (flag === 'initial-cluster') return cluster
  if (flag === 'name') return name
  return flag === 'initial-advertise-peer-urls' ? peerUrls.join(',') : ''
}

const withPort = (url: string, port: string): string =>
  portOf(url) === '' ? `${url}:${port}` : url

/** Guesses the intended value of an invalid flag. Returns undefined if there is no good guess. */
export function correctedValue(facts: RunFacts, flag: string, value: string): string | undefined {
  if (flag === 'initial-cluster-state') return mainClusterId(facts) === '' ? 'new' : 'existing'
  if (flag.endsWith('-urls')) {
    const port = flag.includes('peer') ? '2380' : '2379'
    const urls = value
      .split(',')
      .map((url) =>
        withPort(`${url.includes('https:') ? 'https' : 'http'}://${hostPortOf(url.trim())}`, port),
      )
    return urls.every((url) => portOf(url) !== '') ? urls.join(',') : undefined
  }
  if (/^(?:yes|on|enabled?)$/i.test(value)) return 'true'
  return /^(?:no|off|disabled?)$/i.test(value) ? 'false' : undefined
}

/**
 * Returns the `name=url` entry of an `--initial-cluster` value whose host belongs to the failed
 * machine.
 */
export const findOwnClusterEntry = (
  { facts, machine }: FailedStart,
  cluster: string,
): string | undefined =>
  cluster
    .split(',')
    .find((pair) => (facts.addresses.get(machine) ?? []).includes(hostOf(pair.split('=')[1] ?? '')))

export function toFailedStart(
  facts: RunFacts,
  symptom: SymptomOf<'exited' | 'not-started'>,
): FailedStart {
  const { startAction, errorMessage } = symptom.kind === 'exited' ? symptom.start : symptom
  const config = symptom.kind === 'exited' ? symptom.start.config : null
  return { facts, machine: symptom.machine, startAction, config, errorMessage }
}
