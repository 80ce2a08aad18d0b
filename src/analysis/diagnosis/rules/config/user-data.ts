import { describeWarning, matchRule } from '../../../../machine/lint/messages.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { lastOn } from '../../facts/members.ts'
import { type Fix, FRESH_TOKEN } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { on, type Symptom } from '../../symptom.ts'

/** Flaws that keep etcd from what it was to do, the most decisive first. */
const DECISIVE: readonly string[] = [
  ...['UNIT_REFUSED', 'FLAG_AND_VARIABLE', 'UNIT_SUFFIX', 'INVALID_VALUE'],
  ...['NEVER_STARTED', 'MASKED_AND_STARTED'],
  ...['OTHER_ETCD', 'BOTH_ETCDS', 'SET_TWICE', 'NO_SETTINGS'],
  ...['ADDRESS_WITH_SCHEME', 'ADDRESS_WITHOUT_PORT', 'ADDRESS_WITHOUT_HOST', 'DISCOVERY_URL'],
  ...['TOKEN_SHAPE', 'UNKNOWN_VARIABLE', 'BLANK_BEHIND_BACKSLASH', 'IGNORED_LINE'],
  ...['QUOTE_IN_OPTION', 'DROP_IN_SKIPPED', 'DROP_IN_SUFFIX', 'NO_DISCOVERY'],
]

type Flaw = RunFacts['flaws'][number]

/** The names and values that a warning is about, to look for in the last log lines of etcd. */
function subjectsOf({ data }: Flaw): readonly string[] {
  const { section, option, flag, variable, value, reason } = data
  const inSystemdMessage = String(reason ?? '').match(/--[a-z][a-z-]+|ETCD_\w+/g) ?? []
  return [section, option, flag, variable, value, ...inSystemdMessage].filter(
    (subject): subject is string => typeof subject === 'string' && subject.length >= 4,
  )
}

/** What `validate` knows of a document whose etcd has trouble: of several flaws the one that matters. */
export const flawedDocument: DiagnosisRule = {
  names: ['user-data-error'],
  hasNotes: true,
  detect(facts, symptoms) {
    const machines = new Set(facts.flaws.map(({ machine }) => machine))
    return [...machines].flatMap((machine): readonly Finding[] => {
      const affected = on(symptoms, machine).filter(({ kind }) =>
        isOneOf(kind, 'ended', 'not-started', 'waits', 'apart', 'unheard'),
      )
      const [first] = affected
      if (first === undefined) return symptoms.length === 0 ? unread(facts, machine) : []
      const words = wordsOf(facts, first)
      const isNamed = (flaw: Flaw): boolean => subjectsOf(flaw).some((name) => words.includes(name))
      const rankOf = ({ code }: Flaw): number =>
        DECISIVE.findIndex((end) => code.endsWith(`_${end}`))
      const own = facts.flaws.filter((one) => one.machine === machine)
      const [flaw] = own
        .filter((one) => rankOf(one) >= 0)
        .filter((one) => fits(one, first))
        .sort((a, b) => Number(isNamed(b)) - Number(isNamed(a)) || rankOf(a) - rankOf(b))
      if (flaw === undefined) return []
      const { at, seq, line } = flaw
      const { message, hint } = describeWarning(flaw)
      return [
        {
          name: 'user-data-error',
          machine,
          at,
          seq,
          sentence: `Line ${line} of ${machine}'s user-data: ${message}`,
          remedyParams: [flaw.code, line],
          remedy: `${hint} Then make ${machine} anew.`,
          explains: affected,
          isProven: true,
          fixes: fixesForFlaws(
            own.filter(({ code }) => code === flaw.code),
            facts,
          ),
        },
      ]
    })
  },
}

/** Settings that no etcd reads are worth a word although a machine alone misses nobody. */
function unread(facts: RunFacts, machine: string): readonly Finding[] {
  const flaw = facts.flaws.find(
    (one) => one.machine === machine && /_(?:OTHER|BOTH)_ETCDS?$/.test(one.code),
  )
  if (flaw === undefined || lastOn(facts, machine)?.config.discovery !== '') return []
  const { at, seq, line } = flaw
  const { message, hint } = describeWarning(flaw)
  const sentence = `Line ${line} of ${machine}'s user-data: ${message}`
  const common = {
    name: 'user-data-error',
    machine,
    at,
    seq,
    sentence,
    remedy: hint,
    remedyParams: ['unread', flaw.code, line],
  }
  return [{ ...common, explains: [], isNote: true, fixes: [] }]
}

function wordsOf(facts: RunFacts, symptom: Symptom): string {
  const said = symptom.kind === 'not-started' ? symptom.words : ''
  return `${said} ${lastOn(facts, symptom.machine)?.words ?? ''}`
}

/** What starts etcd late or never says nothing about one that runs, and the other way round. */
function fits({ code, data }: Flaw, { kind }: Symptom): boolean {
  if (code.endsWith('_UNIT_SUFFIX'))
    return kind === 'not-started' && String(data.value).startsWith('etcd')
  if (code.endsWith('_INVALID_VALUE')) return kind === 'not-started' && data.key === 'command'
  if (/_NO_(?:DISCOVERY|SETTINGS)$/.test(code)) return kind === 'apart'
  if (kind === 'unheard') return /_(?:OTHER_ETCD|BOTH_ETCDS|SET_TWICE)$/.test(code)
  return !/_(?:NEVER_STARTED|MASKED_AND_STARTED)$/.test(code) || kind === 'not-started'
}

/** The section that the etcd of an edition reads, and what it needs in it to be found. */
const OLD_SETTINGS = [
  'etcd',
  'etcd:\n  addr: $private_ipv4:4001\n  peer-addr: $private_ipv4:7001\n',
] as const
const NEW_SETTINGS = [
  'etcd2',
  `etcd2:
  initial-advertise-peer-urls: http://$private_ipv4:2380
  listen-peer-urls: http://$private_ipv4:2380
  advertise-client-urls: http://$private_ipv4:2379
  listen-client-urls: http://0.0.0.0:2379
`,
] as const

/** What mends flaws of one kind, all at once. */
function fixesForFlaws(flaws: readonly Flaw[], facts: RunFacts): readonly Fix[] {
  const all = flaws.map((flaw) => fixesForFlaw(flaw, facts))
  const changes = all.flatMap(([first]) => (first?.kind === 'rebuild' ? first.changes : []))
  const others = all.length === 1 ? (all[0] ?? []).slice(1) : []
  return [...(changes.length === 0 ? [] : [{ kind: 'rebuild' as const, changes }]), ...others]
}

/** What mends a flaw, where that can be written for somebody. */
export function fixesForFlaw(flaw: Flaw, { edition, documents }: RunFacts): readonly Fix[] {
  const { machine } = flaw
  const replaceOn = (target: string, find: string, put: string): readonly Fix[] => [
    { kind: 'rebuild', changes: [{ kind: 'user-data', machine: target, find, put }] },
  ]
  const replace = (find: string, put: string) => replaceOn(machine, find, put)
  // The machines of a cluster share one document, so what kept them apart is fixed on all of them.
  const replaceOnAll = (find: string, put: string) => replaceOn('*', find, put)
  const [section, settings] = edition === '0.4' ? OLD_SETTINGS : NEW_SETTINGS
  const discoveryUrl = `https://discovery.etcd.io/${FRESH_TOKEN}`
  const match = matchRule(flaw)
  if (match === undefined) return []
  const { rule, data } = match
  switch (rule) {
    case 'DISCOVERY_URL':
      return replaceOnAll(data.value, discoveryUrl)
    case 'TOKEN_SHAPE':
      return replaceOnAll(`/${data.value}`, `/${FRESH_TOKEN}`)
    case 'NO_DISCOVERY':
      return replaceOnAll('etcd:\n', `etcd:\n  discovery: ${discoveryUrl}\n`)
    case 'FLAG_AND_VARIABLE':
      return replace(` ${data.flag}=`, ' --log-package-levels=')
    case 'UNKNOWN_VARIABLE':
    case 'ADDRESS_WITH_SCHEME':
    case 'ADDRESS_WITHOUT_HOST':
    case 'ADDRESS_WITHOUT_PORT':
      if ('option' in data) {
        return replace(`${data.option}: ${data.value}\n`, `${data.option}: ${data.replacement}\n`)
      }
      return data.known.length === 0 ? [] : replace(`{${data.variable}}`, `{${data.known[0]}}`)
    case 'UNIT_REFUSED':
      return data.hasSeveralCommands ? replace('ExecStart=/', 'ExecStart=\nExecStart=/') : []
    case 'BOTH_ETCDS':
      // Any unit that does not affect etcd will do.
      return replaceOnAll(
        `name: ${data.unconfigured ?? 'etcd'}.service\n`,
        'name: docker.service\n',
      )
    case 'OTHER_ETCD':
      return data.section === section
        ? replaceOnAll(`name: ${data.started}.service\n`, `name: ${section}.service\n`)
        : replaceOnAll(`${data.section}:\n`, settings)
    case 'NO_SETTINGS': {
      const block = `${settings}  discovery: ${discoveryUrl}`.replaceAll('\n', '\n  ')
      return replaceOnAll('coreos:\n', `coreos:\n  ${block}\n`)
    }
    case 'SET_TWICE':
      return data.value === '' ? [] : replace(`${data.variable}=${data.value}`, 'ETCDCTL_API=2')
    case 'QUOTE_IN_OPTION':
      if (data.option !== 'name') return []
      return [
        { kind: 'rebuild', changes: [{ kind: 'flags', machine, from: 0, flags: { name: null } }] },
      ]
    case 'UNIT_SUFFIX':
      return replace(`name: ${data.value}\n`, `name: ${data.value}.service\n`)
    case 'INVALID_VALUE':
      return replace(`command: ${data.value}\n`, 'command: start\n')
    case 'MASKED_AND_STARTED':
      return replace('mask: true', 'mask: false')
    case 'NEVER_STARTED': {
      const name = `name: ${data.unit}\n`
      if (data.cause === 'not-enabled') return replace(name, `${name}enabled: true\n`)
      if (data.cause === 'masked') return replace('mask: true', 'command: start')
      if (data.cause === 'only-enabled') return replace('enable: true', 'command: start')
      const units = `units:\n  - ${name}    command: start\n`
      const hasUnits = /^ {1,3}units:\n/m.test(documents.get(machine) ?? '')
      return hasUnits ? replace('units:\n', units) : replace('coreos:\n', `coreos:\n  ${units}`)
    }
    default:
      return []
  }
}

interface ErrorPattern {
  readonly name: string
  readonly words: RegExp
  readonly sentence: (machine: string, match: readonly string[]) => string
  readonly remedy: (match: readonly string[]) => string
  readonly change?: (match: readonly string[]) => readonly [find: string, put: string]
}

/** Lets the service run that writes the machine's addresses, and waits for it. */
export const METADATA = 'Requires=coreos-metadata.service\nAfter=coreos-metadata.service\n'

/** What systemd says of units that do not start. Source: systemd 252 (run). */
const PATTERNS: readonly ErrorPattern[] = [
  {
    name: 'required-unit-failed',
    words: /Failed to apply cloud-config: Unit (\S+) not found/,
    sentence: (machine, [, unit]) =>
      `A unit of ${machine} requires ${unit}, and there is no such unit: systemd refuses to start it.`,
    remedy: ([, unit]) => `Write ${unit} into the user-data, too, or Wants= in place of Requires=.`,
    change: ([, unit]) => [`Requires=${unit}`, `Wants=${unit}`],
  },
  {
    name: 'config-not-applied',
    words: /Failed to apply cloud-config: (.*)/,
    sentence: (machine, [, why = '']) =>
      `coreos-cloudinit on ${machine} gave up before it had started any unit: ${why.replace(/\.$/, '')}.`,
    remedy: ([, why = '']) =>
      why.includes('RebootStrategy')
        ? 'Write "reboot-strategy: etcd-lock", or reboot, or off, in small letters, and boot it again.'
        : 'Correct that value and boot it again: one mistake there keeps everything behind it from being done.',
    change([, why = '']) {
      const value = /"([^"]*)"/.exec(why)?.[1] ?? ''
      return why.includes('permissions')
        ? [`permissions: ${value}\n`, 'permissions: "0644"\n']
        : [`reboot-strategy: ${value}\n`, 'reboot-strategy: etcd-lock\n']
    },
  },
  {
    name: 'command-before-failed',
    words: /^\S*etcd\S*: Control process exited/,
    sentence: (machine) =>
      `A command that the unit of ${machine} runs before etcd (ExecStartPre=) fails: so etcd is not started.`,
    remedy: () =>
      'Run that command by hand to see why; where its failure does not matter, write "-" before its path (ExecStartPre=-/usr/bin/...).',
    change: () => ['ExecStartPre=/', 'ExecStartPre=-/'],
  },
  {
    name: 'missing-file',
    words: /Failed to load environment files/,
    sentence: (machine) =>
      `The unit of ${machine} reads an EnvironmentFile= that nobody has written.`,
    remedy: () =>
      'Write "Requires=coreos-metadata.service" and "After=coreos-metadata.service" below [Unit]: that service writes /run/metadata/flatcar, and runs only when something requires it.',
    change: () => ['[Service]\n', `[Unit]\n${METADATA}[Service]\n`],
  },
  {
    name: 'required-unit-failed',
    words: /^(\S*etcd\S*): Job \S+ failed with result 'dependency'/,
    sentence: (machine, [, unit, , other = 'another unit']) =>
      `${unit} of ${machine} requires ${other}, which has failed: so systemd does not start it.`,
    remedy: ([, unit, , other = 'the other one']) =>
      `Mend ${other} ("journalctl -u ${other}" says why it failed), or write Wants= in place of Requires= into ${unit}.`,
    change: ([, , , other = '']) => [`Requires=${other}`, `Wants=${other}`],
  },
  {
    name: 'missing-program',
    words: /status=203/,
    sentence: (machine) =>
      `The unit of ${machine} starts a program that is not there: systemd cannot execute it (status 203).`,
    remedy: () => 'Correct the path behind ExecStart=, or write the program to the disk before.',
  },
  {
    name: 'unknown-specifier',
    words: /Failed to resolve (?:unit )?specifiers in '?([^',]+)/,
    sentence: (machine, [, text]) =>
      `systemd on ${machine} leaves a line out, as it knows no specifier in "${text}".`,
    remedy: () =>
      'Write "%%" where a percent sign is meant; "man systemd.unit" lists the specifiers.',
  },
]

/** What systemd itself says when a unit cannot be started. */
export const failedUnit: DiagnosisRule = {
  names: [
    'required-unit-failed',
    'config-not-applied',
    'command-before-failed',
    'missing-file',
    'missing-program',
    'unknown-specifier',
    'not-simulated',
  ],
  detect: ({ unitErrors, standIns }, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      if (symptom.kind !== 'not-started') return []
      const { machine, at, seq } = symptom
      const common = { machine, at, seq, explains: [symptom], isProven: true }
      const texts = (unitErrors.get(machine) ?? []).map(({ text }) => text)
      for (const known of PATTERNS) {
        const match = texts.map((text) => known.words.exec(text)).find((one) => one !== null)
        if (match == null) continue
        const other = texts
          .map((text) => /^(\S+): Failed with result/.exec(text)?.[1])
          .find((unit) => unit !== undefined && unit !== match[1])
        const found = [match[0], match[1] ?? '', '', ...(other === undefined ? [] : [other])]
        const [find, put] = known.change?.(found) ?? []
        const fixes: readonly Fix[] =
          find === undefined || put === undefined
            ? []
            : [{ kind: 'rebuild', changes: [{ kind: 'user-data', machine, find, put }] }]
        const { name } = known
        return [
          {
            ...common,
            name,
            sentence: known.sentence(machine, found),
            remedyParams: [
              PATTERNS.indexOf(known),
              known.name === 'unknown-specifier' ? [] : found.slice(1),
            ],
            remedy: known.remedy(found),
            fixes,
          },
        ]
      }
      const standIn = standIns.get(machine)
      if (standIn === undefined) return []
      return [
        {
          ...common,
          name: 'not-simulated',
          sentence: `${standIn.unit} of ${machine} starts ${standIn.program}, a program that etcdsim does not play: a real machine may well run it.`,
          remedy: 'Start etcd from the unit as the examples do, or leave the unit out.',
          fixes: [],
        },
      ]
    }),
}
