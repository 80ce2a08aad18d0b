import type { ConfigRejected, ConfigWarning } from '../../../../machine/cloudinit/event.ts'
import { describeWarning } from '../../../../machine/lint/messages.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { advice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/** A machine's user-data could not be parsed, or part of it was silently ignored. */
export const invalidCloudConfig: DiagnosisRule = {
  names: ['invalid-cloud-config'],
  hasNotes: true,
  detect(facts, symptoms) {
    const problems = facts.events.flatMap(({ machine, seq, event }) => {
      const isInvalid =
        event.kind === 'config.rejected' ||
        (event.kind === 'config.warning' && IGNORED_CONFIG_CODES.has(event.issueCode))
      return isInvalid && machine !== null ? [{ machine, seq, event }] : []
    })
    return oncePerMachine(problems).map(({ machine, seq, event }) => ({
      name: 'invalid-cloud-config',
      machine,
      ...fromEvidence(facts, [seq]),
      ...(event.kind === 'config.rejected'
        ? describeRejected(facts, machine, event)
        : describeIgnored(machine, event)),
      explains: explainedBy(facts, machine, event, symptoms),
      isNote: true,
      isProven: true,
    }))
  },
}

/**
 * Codes of the warnings about ignored user-data. With any other warning, the user-data is applied
 * as written.
 */
const IGNORED_CONFIG_CODES: ReadonlySet<string> = new Set([
  'CLOUD_CONFIG_ROOT',
  'CLOUD_CONFIG_UNKNOWN_KEY',
  'CLOUD_CONFIG_WRONG_TYPE',
  'BUTANE_UNKNOWN_KEY',
  'BUTANE_EMPTY_SECTION',
])

/** Whether a warning is about a `units` key that is ignored, because it is misplaced or misspelt. */
export const hidesUnits = ({ issueCode: code, data }: ConfigWarning): boolean =>
  code.endsWith('_UNKNOWN_KEY') && [data.key, data.suggestion].includes('units')

function explainedBy(
  { warnings }: RunFacts,
  machine: string,
  event: ConfigRejected | ConfigWarning,
  symptoms: readonly Symptom[],
): readonly Symptom[] {
  // Settings for the other etcd version are unknown keys too, but have their own diagnosis.
  if (
    warnings.some(
      (warning) => warning.machine === machine && warning.issueCode.endsWith('_OTHER_ETCD'),
    )
  )
    return []
  // An ignored setting does not prevent a unit from starting.
  const isSetting =
    event.kind === 'config.warning' &&
    /^coreos\.(?!units)/.test(String(event.data.path)) &&
    !hidesUnits(event)
  return bootSymptoms(symptoms, machine).filter(({ kind }) => kind !== 'not-started' || !isSetting)
}

type Description = Pick<Finding, 'causeText' | 'fix' | 'fixParams'>

/** Prefers the validator's message, because the parser's own line and message are often misleading. */
function describeRejected(
  { findUserDataError }: RunFacts,
  machine: string,
  event: ConfigRejected,
): Description {
  const issue = findUserDataError(machine)
  if (issue !== undefined) {
    const { code, line = 1, message, hint } = issue
    return {
      causeText: `The user-data of ${machine} is invalid, so none of it was applied and etcd was never started. Line ${line}: ${message}`,
      fix: advice(hint),
      fixParams: [code, line],
    }
  }
  const location = event.line === 0 ? '' : `line ${event.line}: `
  return {
    causeText: `The user-data of ${machine} is invalid (${location}${event.message}), so none of it was applied and etcd was never configured or started.`,
    fix: advice(`Correct ${event.line === 0 ? 'the file' : `line ${event.line}`}.`),
    fixParams: [event.line],
  }
}

function describeIgnored(machine: string, event: ConfigWarning): Description {
  const { message, hint } = describeWarning(event)
  return {
    causeText: `Part of the user-data of ${machine} was ignored. Line ${event.line}: ${message}`,
    fix: advice(hint),
    fixParams: [event.issueCode, event.line, JSON.stringify(event.data)],
  }
}
