// Rules for user-data that is missing, invalid or applied too late.

import { isLocalAddress } from '../../../base/address.ts'
import { minutes } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { ConfigWarning } from '../../../machine/cloudinit/event.ts'
import { describeWarning } from '../../../machine/lint/messages.ts'
import type { RunFacts } from '../facts/facts.ts'
import { lastEtcdOn, machinesOf } from '../facts/members.ts'
import { eventsOf, oncePerMachine } from '../facts/records.ts'
import { advice, bootstrapAdvice, newTokenAdvice } from '../fixes/fix.ts'
import { type DiagnosisRule, detectAll, perSymptom } from '../rule.ts'
import { cite } from '../statement.ts'
import { bootSymptoms, isConnectivitySymptom, symptomsOn } from '../symptom.ts'
import { bootstrapAgain } from './network.ts'

/** Returns the warnings about the user-data that each machine applied last. */
export function currentWarnings(facts: RunFacts): RunFacts['warnings'] {
  const changes = eventsOf(facts, 'action.applied').flatMap(({ event: { action }, seq }) =>
    (action.kind === 'boot' || action.kind === 'reboot') && action.change?.userData !== undefined
      ? { machine: action.machine, seq }
      : [],
  )
  return facts.warnings.filter(
    (warning) =>
      !changes.some(({ machine, seq }) => machine === warning.machine && seq > warning.seq),
  )
}

/** Whether etcd has served clients with the user-data that a warning is about. */
export const hasServedDespite = (
  { starts }: RunFacts,
  warning: RunFacts['warnings'][number],
): boolean =>
  starts.some(
    ({ machine, seq, servingSince }) =>
      machine === warning.machine && seq > warning.seq && servingSince !== null,
  )

/** Codes of the warnings about ignored user-data. With any other, the user-data is applied as written. */
const IGNORED_CODES =
  /^(?:CLOUD_CONFIG_(?:ROOT|UNKNOWN_KEY|WRONG_TYPE)|BUTANE_(?:UNKNOWN_KEY|EMPTY_SECTION))$/

/** Whether a warning is about a `units` key that is ignored, because it is misplaced or misspelt. */
export const hidesUnits = ({ issueCode, data }: ConfigWarning): boolean =>
  issueCode.endsWith('_UNKNOWN_KEY') && [data.key, data.suggestion].includes('units')

/** Returns the failures of user-data that no later boot of their machine has overcome. */
const findUserDataFailures = <K extends 'config.rejected' | 'datasource.failed'>(
  facts: RunFacts,
  kind: K,
) =>
  oncePerMachine(
    eventsOf(facts, kind).filter(({ machine, seq }) =>
      eventsOf(facts, 'config.applied').every(
        (one) => one.machine !== machine || one.seq < seq || one.event.format === 'none',
      ),
    ),
  )

const findRejectedConfigs: DiagnosisRule = (facts, symptoms) =>
  findUserDataFailures(facts, 'config.rejected').map((rejection) => {
    const { machine, event } = rejection
    // Prefer the validator's message, because the parser's own line and message are often misleading.
    const issue = facts.changedUserData.has(machine) ? undefined : facts.findUserDataError(machine)
    const line = event.line === 0 ? '' : `line ${event.line}`
    return {
      name: 'invalid-cloud-config',
      machine,
      cause:
        issue === undefined
          ? cite(
              rejection,
            )`The user-data of ${machine} is invalid (${line && `${line}: `}${event.message}), so none of it was applied.`
          : cite(
              rejection,
            )`The user-data of ${machine} is invalid, so none of it was applied. Line ${issue.line ?? 1}: ${issue.message}`,
      fix: advice(issue?.hint ?? `Correct ${line || 'the file'}.`),
      explains: bootSymptoms(symptoms, machine),
      isNote: true,
      isProven: true,
    }
  })

const findIgnoredConfigs: DiagnosisRule = (facts, symptoms) => {
  const warnings = currentWarnings(facts)
  const rejected = machinesOf(findUserDataFailures(facts, 'config.rejected'))
  const ignored = warnings.filter(
    ({ issueCode, machine }) => IGNORED_CODES.test(issueCode) && !rejected.includes(machine),
  )
  return oncePerMachine(ignored).map((warning) => {
    const { machine, line, data } = warning
    const { message, hint } = describeWarning(warning)
    // Settings for the other etcd version are unknown keys too, but have their own diagnosis.
    const isOtherEtcd = warnings.some(
      (one) => one.machine === machine && one.issueCode.endsWith('_OTHER_ETCD'),
    )
    // An ignored setting does not prevent a unit from starting.
    const isSetting = /^coreos\.(?!units)/.test(String(data.path)) && !hidesUnits(warning)
    return {
      name: 'invalid-cloud-config',
      machine,
      cause: cite(
        warning,
      )`Part of the user-data of ${machine} was ignored. Line ${line}: ${message}`,
      fix: advice(hint),
      explains: bootSymptoms(symptoms, machine).filter(
        ({ kind }) =>
          !isOtherEtcd &&
          (kind !== 'not-started' || !isSetting) &&
          (kind === 'separate-cluster' || !hasServedDespite(facts, warning)),
      ),
      isNote: true,
      isProven: true,
    }
  })
}

/** A machine's user-data could not be parsed, or part of it was silently ignored. */
export const invalidCloudConfig = detectAll(findRejectedConfigs, findIgnoredConfigs)

/** A datasource was unavailable or failed, and no later boot of the machine has applied user-data. */
export const noUserData: DiagnosisRule = (facts, symptoms) =>
  findUserDataFailures(facts, 'datasource.failed').map(
    ({ event: { unit, reason }, ...failure }) => ({
      name: 'no-user-data',
      machine: failure.machine,
      cause: cite(
        failure,
      )`${unit} on ${failure.machine} could not fetch user-data from its datasource (${reason}) and does not retry until the next boot.`,
      fix: advice(
        `Check that the datasource is reachable from ${failure.machine}, then reboot ${failure.machine} or restart ${unit}.`,
      ),
      explains: bootSymptoms(symptoms, failure.machine),
      isProven: true,
    }),
  )

/** Returns each machine's first current warning that has one of these codes. */
const findWarnings = (facts: RunFacts, ...codes: readonly string[]) =>
  oncePerMachine(currentWarnings(facts).filter(({ issueCode }) => codes.includes(issueCode)))

const isButaneWarning = ({ issueCode }: ConfigWarning): boolean => issueCode.startsWith('BUTANE')

/** The provider does not supply an address variable, so etcd gets an address without a host. */
export const noPrivateAddress: DiagnosisRule = (facts, symptoms) =>
  findWarnings(facts, 'BUTANE_UNKNOWN_VARIABLE', 'CLOUD_CONFIG_EMPTY_ADDRESS').map((warning) => {
    const { machine, line } = warning
    const { message } = describeWarning(warning)
    return {
      name: 'no-private-address',
      machine,
      cause: isButaneWarning(warning)
        ? cite(
            warning,
          )`Line ${line} of the Butane config of ${machine} uses an address variable that is not in the platform's metadata. ${message}`
        : cite(
            warning,
          )`Line ${line} of the cloud-config of ${machine} uses an address variable that the provider does not supply. ${message}`,
      fix: advice(
        isButaneWarning(warning)
          ? `Use this platform's variable on line ${line}, as listed by "etcdsim validate --provider NAME".`
          : `Put the IP address itself on line ${line}, or use a variable that this provider supports.`,
      ),
      explains: hasNoHost(facts, machine) ? bootSymptoms(symptoms, machine) : [],
      isProven: true,
    }
  })

/** An empty variable explains a failure only if etcd was given an address without a host. */
const hasNoHost = ({ starts }: RunFacts, machine: string): boolean =>
  starts
    .filter((start) => start.machine === machine)
    .every(({ config, errorMessage }) =>
      /:\/\/:|:\/\/$|"":|^:|no host/m.test(
        [...config.peerUrls, ...config.clientUrls, ...config.peerListen, errorMessage].join('\n'),
      ),
    )

/** The discovery URL still has the `<token>` placeholder from the documentation. */
export const tokenPlaceholder: DiagnosisRule = (facts, symptoms) =>
  findWarnings(facts, 'CLOUD_CONFIG_TOKEN_PLACEHOLDER', 'BUTANE_TOKEN_PLACEHOLDER').map(
    (warning) => ({
      name: 'token-placeholder',
      machine: warning.machine,
      cause:
        warning.data.source === 'option'
          ? cite(
              warning,
            )`The discovery URL on line ${warning.line} of ${warning.machine}'s cloud-config has a placeholder instead of a token.`
          : cite(
              warning,
            )`Line ${warning.line} of ${warning.machine}'s ${isButaneWarning(warning) ? 'Butane config' : 'cloud-config'} still has a placeholder instead of a real value, such as a discovery token.`,
      fix: newTokenAdvice(facts),
      explains: bootSymptoms(symptoms, warning.machine),
      isProven: true,
    }),
  )

/** Longer than coreos-cloudinit takes, even when it waits for a datasource. */
const BOOT_US = minutes(10)

/** An enabled unit started etcd before coreos-cloudinit had written its configuration. */
export const startedTooEarly = perSymptom(['peer-unreachable'], ({ machine }, facts, symptoms) => {
  const start = lastEtcdOn(facts, machine)
  const applied = facts.expectsEtcd.get(machine)
  if (start?.startAction !== null || applied === undefined) return undefined
  const isBare = [...start.config.peerListen, ...start.config.peerUrls].some(isLocalAddress)
  if (!isBare || applied.seq <= start.launchSeq || applied.at > start.at + BOOT_US) return undefined
  const later = symptoms.filter((other) => other.at >= start.at && isConnectivitySymptom(other))
  // In etcd 0.4, a peer that dials the loopback address reaches itself and exits for good.
  const isUnrecoverable = !hasV3Api(facts.etcdVersion)
  const hasExits = isUnrecoverable && later.some(({ kind }) => kind === 'exited')
  const reason = hasExits
    ? `, because the other members now dial themselves instead of ${machine} and exit`
    : ''
  const rule = 'Do not enable units that require etcd ("command: start" is enough)'
  return {
    name: 'started-too-early',
    cause: cite(
      start,
      applied,
    )`An enabled unit started etcd on ${machine} at ${start}, before coreos-cloudinit had written its configuration. etcd is running with the defaults, so it advertises or listens on 127.0.0.1.`,
    fix: isUnrecoverable
      ? bootstrapAdvice(
          facts,
          `${rule}, then back up the keys and ${bootstrapAgain(facts)}${reason}.`,
        )
      : advice(`${rule}, and restart etcd to load the configuration.`),
    explains: hasExits ? later : symptomsOn(later, machine),
    isProven: true,
  }
})
