import { describeWarning } from '../../../../machine/lint/messages.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { lastEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { type Symptom, symptomsOn } from '../../symptom.ts'
import { hidesUnits } from './invalid-cloud-config.ts'

/** Code suffixes of the warnings that can break etcd, most serious first. */
const SERIOUS_WARNINGS: readonly string[] = [
  'UNIT_LOAD_FAILED',
  'FLAG_AND_VARIABLE',
  'UNIT_SUFFIX',
  'INVALID_VALUE',
  'NEVER_STARTED',
  'MASKED_AND_STARTED',
  'OTHER_ETCD',
  'BOTH_ETCDS',
  'SET_TWICE',
  'NO_SETTINGS',
  'ADDRESS_WITH_SCHEME',
  'ADDRESS_WITHOUT_PORT',
  'ADDRESS_WITHOUT_HOST',
  'DISCOVERY_URL',
  'TOKEN_SHAPE',
  'UNKNOWN_VARIABLE',
  'SPACE_AFTER_BACKSLASH',
  'IGNORED_LINE',
  'QUOTE_IN_OPTION',
  'DROP_IN_SKIPPED',
  'DROP_IN_SUFFIX',
  'NO_DISCOVERY',
]

type UserDataWarning = RunFacts['warnings'][number]

/** The names and values that a warning is about, to look for in the last log lines of etcd. */
function subjectsOf({ data }: UserDataWarning): readonly string[] {
  const { section, option, flag, variable, value, reason } = data
  const inSystemdMessage = String(reason ?? '').match(/--[a-z][a-z-]+|ETCD_\w+/g) ?? []
  return [section, option, flag, variable, value, ...inSystemdMessage].filter(
    (subject): subject is string => typeof subject === 'string' && subject.length >= 4,
  )
}

/**
 * Explains an etcd failure with the most relevant validation warning about the machine's user-data.
 */
export const userDataError: DiagnosisRule = {
  names: ['user-data-error'],
  hasNotes: true,
  detect(facts, symptoms) {
    const machines = new Set(facts.warnings.map(({ machine }) => machine))
    return [...machines].flatMap((machine): readonly Finding[] => {
      const affected = symptomsOn(symptoms, machine).filter(({ kind }) =>
        isOneOf(kind, 'exited', 'not-started', 'waiting', 'separate-cluster', 'peer-unreachable'),
      )
      const [first] = affected
      if (first === undefined)
        return symptoms.length === 0 ? findIgnoredSettings(facts, machine) : []
      const errorMessage = errorTextOf(facts, first)
      const isNamed = (warning: UserDataWarning): boolean =>
        subjectsOf(warning).some((name) => errorMessage.includes(name))
      const rankOf = ({ issueCode: code }: UserDataWarning): number =>
        SERIOUS_WARNINGS.findIndex((suffix) => code.endsWith(`_${suffix}`))
      const hasOwnError =
        first.kind === 'exited' ||
        facts.startupFailures.some((failure) => failure.machine === machine)
      const own = facts.warnings.filter((other) => other.machine === machine)
      const [warning] = own
        .filter((other) => rankOf(other) >= 0)
        .filter((other) => canExplain(other, first))
        // If a misplaced `units` key is why a unit never started, the invalid-cloud-config rule
        // reports that instead.
        .filter(({ issueCode: code }) => !code.endsWith('_NEVER_STARTED') || !own.some(hidesUnits))
        // If etcd logged an error, a warning about another unit counts only if the error mentions its subject.
        .filter((other) => !hasOwnError || isNamed(other) || !isAboutOtherUnit(facts, other))
        .sort((a, b) => Number(isNamed(b)) - Number(isNamed(a)) || rankOf(a) - rankOf(b))
      if (warning === undefined) return []
      const { at, seq, line } = warning
      const { message, hint } = describeWarning(warning)
      return [
        {
          name: 'user-data-error',
          machine,
          at,
          seq,
          causeText: `Line ${line} of ${machine}'s user-data: ${message}`,
          fixParams: [warning.issueCode, line],
          fix: advice(hint),
          explains: affected,
          isProven: true,
          // Let a more specific finding take precedence: systemd's own message may show why the
          // unit could not be loaded.
          isGeneral: warning.issueCode.endsWith('_UNIT_LOAD_FAILED'),
        },
      ]
    })
  },
}

/**
 * Notes settings that the running etcd version ignores, even though a single machine works without
 * them.
 */
function findIgnoredSettings(facts: RunFacts, machine: string): readonly Finding[] {
  const warning = facts.warnings.find(
    (other) => other.machine === machine && /_(?:OTHER|BOTH)_ETCDS?$/.test(other.issueCode),
  )
  if (warning === undefined || lastEtcdOn(facts, machine)?.config.discovery !== '') return []
  const { at, seq, line } = warning
  const { message, hint } = describeWarning(warning)
  const causeText = `Line ${line} of ${machine}'s user-data: ${message}`
  const common = {
    name: 'user-data-error',
    machine,
    at,
    seq,
    causeText,
    fix: advice(hint),
    fixParams: ['unread', warning.issueCode, line],
  }
  return [{ ...common, explains: [], isNote: true }]
}

/** Whether a warning's line belongs to a unit other than etcd's. */
function isAboutOtherUnit({ userData }: RunFacts, { machine, line }: UserDataWarning): boolean {
  const above = (userData.get(machine) ?? '').split('\n').slice(0, line)
  const unit = above
    .map((text) => /- name: *["']?(\S+\.service)/.exec(text)?.[1])
    .findLast((name) => name !== undefined)
  return unit !== undefined && !unit.startsWith('etcd')
}

function errorTextOf(facts: RunFacts, symptom: Symptom): string {
  const message = symptom.kind === 'not-started' ? symptom.errorMessage : ''
  return `${message} ${lastEtcdOn(facts, symptom.machine)?.errorMessage ?? ''}`
}

/**
 * Whether a warning can explain a symptom. For example, a unit that is never started cannot explain
 * a running etcd.
 */
function canExplain({ issueCode: code, data }: UserDataWarning, { kind }: Symptom): boolean {
  if (code.endsWith('_UNIT_SUFFIX'))
    return kind === 'not-started' && String(data.value).startsWith('etcd')
  if (code.endsWith('_INVALID_VALUE')) return kind === 'not-started' && data.key === 'command'
  if (/_NO_(?:DISCOVERY|SETTINGS)$/.test(code)) return kind === 'separate-cluster'
  if (kind === 'peer-unreachable') return /_(?:OTHER_ETCD|BOTH_ETCDS|SET_TWICE)$/.test(code)
  return !/_(?:NEVER_STARTED|MASKED_AND_STARTED)$/.test(code) || kind === 'not-started'
}

interface ErrorPattern {
  readonly name: string
  readonly pattern: RegExp
  readonly causeText: (machine: string, match: readonly string[]) => string
  readonly fixText: (match: readonly string[]) => string
}

/**
 * Messages about units that fail to start.
 *
 * Source: systemd 252 (run).
 */
const PATTERNS: readonly ErrorPattern[] = [
  {
    name: 'required-unit-failed',
    pattern: /Failed to apply cloud-config: Unit (\S+) not found/,
    causeText: (machine, [, unit]) =>
      `A unit on ${machine} requires ${unit}, which does not exist, so systemd does not start it.`,
    fixText: ([, unit]) => `Add ${unit} to the user-data, or use Wants= instead of Requires=.`,
  },
  {
    name: 'config-not-applied',
    pattern: /Failed to apply cloud-config: (.*)/,
    causeText: (machine, [, reason = '']) =>
      `coreos-cloudinit on ${machine} failed before starting any unit: ${reason.replace(/\.$/, '')}.`,
    fixText: ([, reason = '']) =>
      reason.includes('RebootStrategy')
        ? 'Set "reboot-strategy" to etcd-lock, reboot or off, in lower case.'
        : 'Correct that value, because coreos-cloudinit stops at the first error.',
  },
  {
    name: 'exec-start-pre-failed',
    pattern: /^\S*etcd\S*: Control process exited/,
    causeText: (machine) =>
      `An ExecStartPre= command of the etcd unit on ${machine} failed, so systemd did not start etcd.`,
    fixText: () =>
      'Run the command manually to see why it fails, or ignore its failure with "ExecStartPre=-/usr/bin/...".',
  },
  {
    name: 'missing-environment-file',
    pattern: /Failed to load environment files/,
    causeText: (machine) =>
      `The etcd unit on ${machine} has an EnvironmentFile= that does not exist.`,
    fixText: () =>
      'Add "Requires=coreos-metadata.service" and "After=coreos-metadata.service" under [Unit], so that /run/metadata/flatcar is written first.',
  },
  {
    name: 'required-unit-failed',
    pattern: /^(\S*etcd\S*): Job \S+ failed with result 'dependency'/,
    causeText: (machine, [, unit, , other = 'another unit']) =>
      `${unit} on ${machine} requires ${other}, which failed, so systemd did not start it.`,
    fixText: ([, unit, , other = 'the required unit']) =>
      `Fix ${other} ("journalctl -u ${other}" shows why it failed), or use Wants= instead of Requires= in ${unit}.`,
  },
  {
    name: 'missing-program',
    pattern: /status=203/,
    causeText: (machine) =>
      `systemd cannot execute the program in the etcd unit on ${machine}, because it does not exist (status 203).`,
    fixText: () => 'Correct the path in ExecStart=, or install the program first.',
  },
  {
    name: 'unknown-specifier',
    pattern: /Failed to resolve (?:unit )?specifiers in '?([^',]+)/,
    causeText: (machine, [, text]) =>
      `systemd on ${machine} ignored a line because of an unknown specifier in "${text}".`,
    fixText: () =>
      'Write "%%" for a literal percent sign, or use a specifier from "man systemd.unit".',
  },
]

/** Explains why the etcd unit did not start, from the messages of systemd and coreos-cloudinit. */
export const failedUnit: DiagnosisRule = {
  names: [
    'required-unit-failed',
    'config-not-applied',
    'exec-start-pre-failed',
    'missing-environment-file',
    'missing-program',
    'unknown-specifier',
    'not-simulated',
  ],
  detect: ({ unitErrors, stubUnits }, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'not-started') return []
      const { machine, at, seq } = symptom
      const common = { machine, at, seq, explains: [symptom], isProven: true }
      const texts = (unitErrors.get(machine) ?? []).map(({ text }) => text)
      for (const known of PATTERNS) {
        const match = texts
          .map((text) => known.pattern.exec(text))
          .find((candidate) => candidate !== null)
        if (match == null) continue
        const other = texts
          .map((text) => /^(\S+): Failed with result/.exec(text)?.[1])
          .find((unit) => unit !== undefined && unit !== match[1])
        const found = [match[0], match[1] ?? '', '', ...(other === undefined ? [] : [other])]
        const { name } = known
        return [
          {
            ...common,
            name,
            causeText: known.causeText(machine, found),
            fixParams: [
              PATTERNS.indexOf(known),
              known.name === 'unknown-specifier' ? [] : found.slice(1),
            ],
            fix: advice(known.fixText(found)),
          },
        ]
      }
      const stubUnit = stubUnits.get(machine)
      if (stubUnit === undefined) return []
      return [
        {
          ...common,
          name: 'not-simulated',
          causeText: `${stubUnit.unit} on ${machine} starts ${stubUnit.program}, which etcdsim does not simulate. It may work on a real machine.`,
          fix: advice('Start etcd from the unit as the examples do, or remove the unit.'),
        },
      ]
    }),
}
