// Rules for an etcd that its unit does not start, or starts with the wrong settings.

import { hasV3Api } from '../../../base/version.ts'
import { describeWarning } from '../../../machine/lint/messages.ts'
import type { Fact, RunFacts } from '../facts/facts.ts'
import { lastEtcdOn, machinesOf } from '../facts/members.ts'
import { advice } from '../fixes/fix.ts'
import { type Description, type DiagnosisRule, type Finding, perSymptom } from '../rule.ts'
import { cite } from '../statement.ts'
import { type Symptom, symptomsOfKind, symptomsOn } from '../symptom.ts'
import { IMAGE_LIMIT } from '../text.ts'
import { currentWarnings, hasServedDespite, hidesUnits } from './cloud-config.ts'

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
export const userDataError: DiagnosisRule = (facts, symptoms) => {
  const warnings = currentWarnings(facts)
  // If a unit runs a program that is not simulated, the user-data may be right.
  const machines = machinesOf(warnings).filter((machine) => !facts.stubUnits.has(machine))
  return machines.flatMap((machine) => {
    const own = warnings.filter((other) => other.machine === machine)
    const affected = symptomsOfKind(
      symptomsOn(symptoms, machine),
      'exited',
      'not-started',
      'waiting',
      'separate-cluster',
      'peer-unreachable',
    )
    const [first] = affected
    if (first === undefined) {
      // Note settings that the running etcd ignores, even though a single machine works without them.
      const ignored = own.find(({ issueCode }) => /_(?:OTHER|BOTH)_ETCDS?$/.test(issueCode))
      const isAlone = symptoms.length === 0 && lastEtcdOn(facts, machine)?.config.discovery === ''
      return ignored && isAlone ? { ...describeUserData(ignored), explains: [], isNote: true } : []
    }
    const errorMessage = errorTextOf(facts, first)
    const isNamed = (warning: UserDataWarning): boolean =>
      subjectsOf(warning).some((name) => errorMessage.includes(name))
    const rankOf = ({ issueCode: code }: UserDataWarning): number =>
      SERIOUS_WARNINGS.findIndex((suffix) => code.endsWith(`_${suffix}`))
    const hasOwnError =
      first.kind === 'exited' ||
      facts.startupFailures.some((failure) => failure.machine === machine)
    const [warning] = own
      .filter((other) => rankOf(other) >= 0)
      .filter((other) => canExplain(other, first))
      // If a misplaced `units` key is why a unit never started, the invalid-cloud-config rule
      // reports that instead.
      .filter(({ issueCode: code }) => !code.endsWith('_NEVER_STARTED') || !own.some(hidesUnits))
      // If etcd logged an error, a warning about another unit counts only if the error mentions its subject.
      .filter((other) => !hasOwnError || isNamed(other) || !isAboutOtherUnit(facts, other))
      // An etcd 3 that has served with this user-data has exited for another reason.
      .filter(
        (other) =>
          first.kind !== 'exited' ||
          isNamed(other) ||
          !hasV3Api(facts.etcdVersion) ||
          !hasServedDespite(facts, other),
      )
      .sort((a, b) => Number(isNamed(b)) - Number(isNamed(a)) || rankOf(a) - rankOf(b))
    if (warning === undefined) return []
    // Let a more specific finding take precedence: systemd may say why it could not load the unit.
    const isGeneral = warning.issueCode.endsWith('_UNIT_LOAD_FAILED')
    return { ...describeUserData(warning), explains: affected, isProven: true, isGeneral }
  })
}

function describeUserData(warning: UserDataWarning): Omit<Finding, 'explains'> {
  const { machine, line } = warning
  const { message, hint } = describeWarning(warning)
  const cause = cite(warning)`Line ${line} of ${machine}'s user-data: ${message}`
  return { name: 'user-data-error', machine, cause, fix: advice(hint) }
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

/** Explains why the etcd unit did not start, from the messages of systemd and coreos-cloudinit. */
export const failedUnit = perSymptom(['not-started'], ({ machine }, { unitErrors, stubUnits }) => {
  const stub = stubUnits.get(machine)
  const described =
    describeUnitErrors(machine, unitErrors.get(machine) ?? []) ??
    (stub && {
      name: 'not-simulated',
      cause: cite(
        stub,
      )`${stub.unit} on ${machine} starts ${stub.program}, which etcdsim does not simulate. It may work on a real machine.`,
      fix: advice('Start etcd from the unit as the examples do, or remove the unit.'),
    })
  return described && { ...described, isProven: true }
})

/** Source: systemd 252 (run). */
function describeUnitErrors(
  machine: string,
  lines: readonly (Fact & { readonly text: string })[],
): Description | undefined {
  /** Returns the first line that matches, with the text that the pattern captures. */
  const find = (pattern: RegExp) =>
    lines.flatMap((line) =>
      pattern.test(line.text) ? { ...line, value: pattern.exec(line.text)?.[1] ?? '' } : [],
    )[0]
  const unknownUnit = find(/Failed to apply cloud-config: Unit (\S+) not found/)
  if (unknownUnit) {
    return {
      name: 'required-unit-failed',
      cause: cite(
        unknownUnit,
      )`A unit on ${machine} requires ${unknownUnit.value}, which does not exist, so systemd does not start it. ${IMAGE_LIMIT}`,
      fix: advice(`Add ${unknownUnit.value} to the user-data, or use Wants= instead of Requires=.`),
    }
  }
  const rejection = find(/Failed to apply cloud-config: (.*?)\.?$/)
  if (rejection) {
    return {
      name: 'config-not-applied',
      cause: cite(rejection)`coreos-cloudinit on ${machine} failed: ${rejection.value}.`,
      fix: advice(
        rejection.value.includes('RebootStrategy')
          ? 'Set "reboot-strategy" to etcd-lock, reboot or off, in lower case.'
          : 'Correct that value, because coreos-cloudinit stops at the first error.',
      ),
    }
  }
  const control = find(/^\S*etcd\S*: Control process exited/)
  if (control) {
    return {
      name: 'exec-start-pre-failed',
      cause: cite(
        control,
      )`An ExecStartPre= command of the etcd unit on ${machine} failed, so systemd did not start etcd.`,
      fix: advice(
        'Run the command manually to see why it fails, or ignore its failure with "ExecStartPre=-/usr/bin/...".',
      ),
    }
  }
  const environment = find(/^\S*etcd\S*: Failed to load environment files/)
  if (environment) {
    return {
      name: 'missing-environment-file',
      cause: cite(
        environment,
      )`The etcd unit on ${machine} has an EnvironmentFile= that does not exist. ${IMAGE_LIMIT}`,
      fix: advice(
        'If it is /run/metadata/flatcar, add "Requires=coreos-metadata.service" and "After=coreos-metadata.service" under [Unit], so that it is written first.',
      ),
    }
  }
  const dependent = find(/^(\S*etcd\S*): Job \S+ failed with result 'dependency'/)
  if (dependent) {
    // systemd fails the dependent job at once, so an earlier failure is that of an unrelated unit.
    const other =
      lines
        .filter(({ at }) => at === dependent.at)
        .map(({ text }) => /^(?!\S*etcd)(\S+): Failed with result/.exec(text)?.[1])
        .find((unit) => unit !== undefined) ?? 'another unit'
    return {
      name: 'required-unit-failed',
      cause: cite(
        dependent,
      )`${dependent.value} on ${machine} requires ${other}, which failed, so systemd did not start it.`,
      fix: advice(
        `Fix ${other} ("journalctl" shows why it failed), or use Wants= instead of Requires= in ${dependent.value}.`,
      ),
    }
  }
  const program = find(/^\S*etcd\S*: .*status=203/)
  if (program) {
    return {
      name: 'missing-program',
      cause: cite(
        program,
      )`systemd cannot execute the program in the etcd unit on ${machine}, because it does not exist (status 203). ${IMAGE_LIMIT}`,
      fix: advice('Correct the path in ExecStart=, or install the program first.'),
    }
  }
  const specifier = find(/Failed to resolve (?:unit )?specifiers in '?([^',]+)/)
  return (
    specifier && {
      name: 'unknown-specifier',
      cause: cite(
        specifier,
      )`systemd on ${machine} ignored a line because of an unknown specifier in "${specifier.value}".`,
      fix: advice(
        'Write "%%" for a literal percent sign, or use a specifier from "man systemd.unit".',
      ),
    }
  )
}
