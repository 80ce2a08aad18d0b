import type { ConfigFlawed, ConfigRejected } from '../../../../machine/cloudinit/event.ts'
import { describeWarning } from '../../../../machine/lint/messages.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { rebuildWith } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/** A machine's user-data could not be parsed, or a part of it was silently left out. */
export const invalidCloudConfig: DiagnosisRule = {
  names: ['invalid-cloud-config'],
  hasNotes: true,
  detect(facts, symptoms) {
    const problems = facts.events.flatMap(({ machine, seq, event }) => {
      const isInvalid =
        event.kind === 'config.rejected' ||
        (event.kind === 'config.warning' && LEFT_OUT.has(event.code))
      return isInvalid && machine !== null ? [{ machine, seq, event }] : []
    })
    return oncePerMachine(problems).map(({ machine, seq, event }) => ({
      name: 'invalid-cloud-config',
      machine,
      ...fromEvidence(facts, [seq]),
      ...(event.kind === 'config.rejected'
        ? describeRejected(facts, machine, event)
        : partlyLeftOut(machine, event)),
      explains: explainedBy(facts, machine, event, symptoms),
      isNote: true,
      isProven: true,
      fixes: [rebuildWith({ kind: 'autofix', machine })],
    }))
  },
}

/** Flaws that leave a part of the document out; the others are applied as they stand. */
const LEFT_OUT: ReadonlySet<string> = new Set([
  'CLOUD_CONFIG_ROOT',
  'CLOUD_CONFIG_UNKNOWN_KEY',
  'CLOUD_CONFIG_WRONG_TYPE',
  'BUTANE_UNKNOWN_KEY',
  'BUTANE_EMPTY_SECTION',
])

function explainedBy(
  { flaws }: RunFacts,
  machine: string,
  event: ConfigRejected | ConfigFlawed,
  symptoms: readonly Symptom[],
): readonly Symptom[] {
  // Settings for the other etcd version are unknown keys too, but have their own diagnosis.
  if (flaws.some((one) => one.machine === machine && one.code.endsWith('_OTHER_ETCD'))) return []
  // An ignored setting does not prevent a unit from starting.
  const isSetting =
    event.kind === 'config.warning' && /^coreos\.(?!units)/.test(String(event.data.path))
  return bootSymptoms(symptoms, machine).filter(({ kind }) => kind !== 'not-started' || !isSetting)
}

type Description = Pick<Finding, 'sentence' | 'remedy' | 'remedyParams'>

/** Prefers the validator's message, because the parser's own line and message are often misleading. */
function describeRejected(
  { mistakeIn }: RunFacts,
  machine: string,
  event: ConfigRejected,
): Description {
  const issue = mistakeIn(machine)
  if (issue !== undefined) {
    const { code, line = 1, message, hint } = issue
    return {
      sentence: `The user-data of ${machine} is not valid, so nothing of it was applied, and etcd was never started. Line ${line}: ${message}`,
      remedy: `${hint} Then boot ${machine} again.`,
      remedyParams: [code, line],
    }
  }
  const place = event.line === 0 ? '' : `line ${event.line}: `
  return {
    sentence: `The user-data of ${machine} is not valid (${place}${event.message}), so nothing of it was applied: etcd was never configured and its unit never started.`,
    remedy: `Correct ${event.line === 0 ? 'the file' : `line ${event.line}`} and boot ${machine} again; on the machine "journalctl _EXE=/usr/bin/coreos-cloudinit" tells the same.`,
    remedyParams: [event.line],
  }
}

function partlyLeftOut(machine: string, event: ConfigFlawed): Description {
  const { message, hint } = describeWarning(event)
  return {
    sentence: `The user-data of ${machine} was applied, but not all of it. Line ${event.line}: ${message}`,
    remedy: `${hint} Then ${again(machine, event.code)}; its journal says nothing of it, "etcdsim validate" does.`,
    remedyParams: [event.code, event.line, JSON.stringify(event.data)],
  }
}

/** Ignition runs on the first boot only: what it made is changed by making the machine anew. */
function again(machine: string, code: string): string {
  return code.startsWith('BUTANE_') ? `provision ${machine} anew` : `boot ${machine} again`
}
