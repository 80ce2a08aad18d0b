/**
 * The lint rules for user-data that is applied, though probably not as its author intended.
 *
 * A rule reports a code and data. Its wording is derived from those two alone, so a `config.warning` event records no
 * text, and rewording a message changes neither fingerprints nor diagnoses.
 */
import type { Issue, IssueData } from '../../base/errors.ts'
import { type IssueText, quoteShort } from '../../base/text/source.ts'
import type { Schema } from '../cloudinit/schema.ts'
import { describeButaneReport } from './butane-report-messages.ts'

type Wording = Pick<Issue, 'message' | 'hint'>
type NoData = Record<string, never>

/** An address option of etcd 0.4 with its value, and a value that would work. */
type Address = { option: string; value: string; replacement: string }

const EXAMPLE_URL = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'

/** The file in which coreos-cloudinit writes the options of a section. */
const GENERATED_DROP_IN = '20-cloudinit.conf'

export const UNIT_COMMANDS = [
  'start',
  'stop',
  'restart',
  'reload',
  'try-restart',
  'reload-or-restart',
  'reload-or-try-restart',
]

/** Characters that word processors substitute: their name, and what to type instead. */
export const TYPOGRAPHY: ReadonlyMap<string, readonly [name: string, plain: string]> = new Map([
  ['\u00a0', ['a no-break space', 'a plain blank']],
  ['\u2018', ['a typographic quote', "'"]],
  ['\u2019', ['a typographic quote', "'"]],
  ['\u201c', ['a typographic quote', '"']],
  ['\u201d', ['a typographic quote', '"']],
  ['\u2013', ['a dash', '-']],
  ['\u2014', ['a dash', '-']],
])

const TYPE_NAMES: Readonly<Record<Schema['kind'], string>> = {
  string: 'a text',
  int: 'a whole number',
  bool: 'true or false',
  float64: 'a number',
  struct: 'a map of keys',
  list: 'a list',
}

const TYPE_HINTS: Readonly<Record<Schema['kind'], string>> = {
  string: 'Write a text behind the colon, such as "10.10.10.1:4001".',
  int: 'Write a number without quotes, such as 3.',
  bool: 'Write true or false, without quotes.',
  float64: 'Write a number without quotes, such as 1800.',
  struct: 'Write keys on the lines below, each indented by two blanks more.',
  list: 'Begin each element below with "- ", such as "- name: etcd.service".',
}

/** Valid values of the keys that are checked against a pattern. */
const VALID_VALUES: ReadonlyMap<string, string> = new Map([
  ['permissions', 'octal digits in quotes, such as "0644"'],
  ['encoding', 'base64 or gzip+base64, or leave it out'],
  ['proxy', '"on", "off" or "readonly"'],
  ['reboot_strategy', 'etcd-lock, reboot or "off"'],
  ['window_start', 'a time, such as "Sun 4:00"'],
  ['window_length', 'a duration, such as 1h30m'],
])

/** A key that the schema of its format does not have. */
export type UnknownKey =
  | {
      format: 'cloud-config'
      key: string
      /** The enclosing keys, joined by dots; empty at the top level. */
      path: string
      /** Whether it is an address option of etcd 0.4 in the section of etcd 2. */
      isOldAddress: boolean
      /** The top-level section that has such a key, if it is not the enclosing one. */
      belongsUnder: string | null
      suggestion: string | null
      known: readonly string[]
    }
  | { format: 'butane'; key: string; suggestion: string | null; known: readonly string[] }
  | { format: 'ignition'; key: string }

function unknownKey(data: UnknownKey): Wording {
  if (data.format === 'ignition') {
    const message = `Ignition knows no key "${data.key}" here: it is left out.`
    return { message, hint: 'Correct or remove it.' }
  }
  const { key, suggestion, known } = data
  if (data.format === 'butane') {
    return {
      message: `Butane knows no key ${quoteShort(key)} here: it is left out, with all below it.`,
      hint: suggestion === null ? `Use one of ${known.join(', ')}.` : `Write "${suggestion}".`,
    }
  }
  const where = data.path === '' ? 'at the top level' : `under "${data.path.replaceAll('.', ': ')}"`
  const message = `The key ${quoteShort(key)} is not known ${where}: it is silently left out.`
  if (data.isOldAddress) {
    const hint =
      'etcd 2 has URLs in its place: write "initial-advertise-peer-urls", "listen-peer-urls", "advertise-client-urls" and "listen-client-urls".'
    return { message, hint }
  }
  if (data.belongsUnder !== null) {
    return { message, hint: `Indent it, so that it stands below "${data.belongsUnder}:".` }
  }
  if (suggestion !== null) return { message, hint: `Write "${suggestion}" if that is meant.` }
  return { message, hint: `Remove it, or use one of ${known.join(', ')}.` }
}

/** A value of a cloud-config that has another type than its key requires. */
export type WrongType = {
  /** Null for an element of a list. */
  key: string | null
  expected: Schema['kind']
  /** The type of the elements, if a list is expected. */
  element: Schema['kind'] | null
  /** `template` is an unexpanded `{{ name }}`, which YAML reads as a map. */
  found: 'list' | 'map' | 'template' | 'null' | 'scalar'
  /** The text of a scalar; otherwise empty. */
  value: string
}

function wrongType(data: WrongType): Wording {
  const { key, expected, found, value } = data
  const subject = key === null ? 'An element of the list' : `The value of ${quoteShort(key)}`
  const actual = {
    list: 'a list',
    map: 'a map of keys',
    template: 'a map of keys',
    null: 'empty',
    scalar: `the text ${quoteShort(value)}`,
  }[found]
  return {
    message: `${subject} must be ${TYPE_NAMES[expected]}, and is ${actual}: it is silently left out.`,
    hint: wrongTypeHint(data),
  }
}

function wrongTypeHint({ expected, element, found, value }: WrongType): string {
  if (found === 'template') {
    return 'Put the value in the place of the template\'s "{{ }}", which nobody fills in here.'
  }
  if (element !== 'string') return TYPE_HINTS[expected]
  const first = (value.split(',')[0] ?? '').trim()
  const example = first === '' || first.length > 40 ? 'docker' : first
  return `Write each element on a line of its own, such as "- ${example}".`
}

/** An address that reaches only the machine itself. */
type Loopback =
  | ({ source: 'option' } & Address)
  | { source: 'flag'; flag: string; value: string }
  /** The options are not set. Each has its replacement at the same position. */
  | { source: 'default'; options: readonly string[]; replacements: readonly string[] }

function loopbackAddress(data: Loopback): Wording {
  const listens = (value: string): string =>
    `etcd listens for the other members on ${value}, where only its own machine can call it.`
  switch (data.source) {
    case 'option':
      return {
        message: data.option.startsWith('listen')
          ? listens(quoteShort(data.value))
          : `Other machines are told to find this one at ${quoteShort(data.value)}, which leads each of them to itself.`,
        hint: replaceAddress(data),
      }
    case 'flag':
      return data.flag.startsWith('--listen')
        ? {
            message: listens(data.value),
            hint: 'Write http://0.0.0.0:2380, or the address of the machine.',
          }
        : {
            message: `The other members are told to call ${data.value}, which leads each of them to itself.`,
            hint: 'Write the address at which the others reach the machine.',
          }
    case 'default': {
      const { options, replacements } = data
      const lines = options.map((option, position) => `\`${option}: ${replacements[position]}\``)
      return {
        message: `Without ${options.map((option) => `"${option}"`).join(' and ')} this machine gives out 127.0.0.1, where no other machine finds it.`,
        hint: `Add ${lines.join(' and ')}.`,
      }
    }
  }
}

const replaceAddress = ({ option, replacement }: Address): string =>
  `Write \`${option}: ${replacement}\`.`

/** A unit that is configured and not started. `section` is the cloud-config section that configures it. */
type NeverStarted =
  | { cause: 'only-enabled' | 'masked' | 'no-command'; unit: string; section: string }
  | { cause: 'not-enabled'; unit: string }

function neverStarted(data: NeverStarted): Wording {
  const { unit } = data
  switch (data.cause) {
    case 'only-enabled':
      return {
        message: `"${data.section}" is configured here, but ${unit} is only enabled: that does nothing at this boot, and starts it before its settings are there at the next.`,
        hint: 'Write "command: start" in place of "enable: true".',
      }
    case 'masked':
      return {
        message: `"${data.section}" is configured here, but ${unit} is masked.`,
        hint: 'Write `command: start` in place of `mask: true`.',
      }
    case 'no-command':
      return {
        message: `"${data.section}" is configured here, but nothing starts ${unit}.`,
        hint: `Add \`- name: ${unit}\` with \`command: start\` under units.`,
      }
    case 'not-enabled':
      return {
        message: `The drop-ins of ${unit} are written, but nothing starts it.`,
        hint: 'Add "enabled: true" to the unit.',
      }
  }
}

/** The wording of each rule. The parameter is the type of the rule's `Issue.data`. */
const RULES = {
  // Keys and values.
  ROOT: (data: { found: 'list' | 'text' }) => ({
    message: `The document is a ${data.found}, not a map of keys: nothing of it is applied.`,
    hint: 'Begin it with a key at the left margin, such as "coreos:".',
  }),
  UNKNOWN_KEY: unknownKey,
  DUPLICATE_KEY: (data: { key: string }) => ({
    message: `The key ${quoteShort(data.key)} stands here a second time; only the last one counts.`,
    hint: 'Keep one of them.',
  }),
  ETCD2_OPTION: (data: { option: string }) => ({
    message: `The option ${quoteShort(data.option)} is one of etcd 2: etcd 0.4 does not know it.`,
    hint: 'Move it to a section "etcd2:", or remove it.',
  }),
  WRONG_TYPE: wrongType,
  INVALID_VALUE: (data: {
    key: string
    value: string
    pattern: string
    suggestion: string | null
  }) =>
    data.key === 'command'
      ? {
          message: `No command of systemd is called ${quoteShort(data.value)}: applying stops there, and no later unit is started.`,
          hint: `Write ${data.suggestion === null ? `one of ${UNIT_COMMANDS.join(', ')}` : `"${data.suggestion}"`}.`,
        }
      : {
          message: `The value ${quoteShort(data.value)} is not valid for ${quoteShort(data.key)}.`,
          hint: `Write ${VALID_VALUES.get(data.key.replaceAll('-', '_')) ?? `one that matches ${data.pattern}`}.`,
        },
  READ_ONLY_PATH: (data: { path: string }) => ({
    message: `${quoteShort(data.path)} lies below /usr, which is read-only: the file cannot be written.`,
    hint: 'Write it below /etc or /opt, such as /opt/bin/name.',
  }),

  // Discovery.
  NO_DISCOVERY: (_: NoData) => ({
    message:
      'No discovery URL is given: every machine that boots with this founds a cluster of its own.',
    hint: `Add \`discovery: ${EXAMPLE_URL}\` with a fresh token.`,
  }),
  TOKEN_PLACEHOLDER: (data: { source: 'option' | 'unit'; value: string }) =>
    data.source === 'option'
      ? {
          message: `The discovery URL still holds the placeholder of the documentation: ${quoteShort(data.value)}.`,
          hint: 'Put a fresh token in its place; `curl https://discovery.etcd.io/new` gives one.',
        }
      : {
          message: `The text still holds the placeholder ${quoteShort(data.value)} of the documentation.`,
          hint: 'Put a fresh token in its place; `curl https://discovery.etcd.io/new?size=3` gives one.',
        },
  DISCOVERY_URL: (data: { value: string }) => ({
    message: `The discovery URL ${quoteShort(data.value)} is no URL with a scheme and a host: etcd cannot ask it.`,
    hint: `Write it as in ${EXAMPLE_URL}.`,
  }),
  TOKEN_SHAPE: (data: { value: string }) => ({
    message: `${quoteShort(data.value)} is no token of the public service: those are 32 digits from 0-9 and a-f.`,
    hint: `Write it as in ${EXAMPLE_URL}.`,
  }),

  // Addresses and options of etcd.
  LOOPBACK_ADDRESS: loopbackAddress,
  ADDRESS_WITH_SCHEME: (data: Address) => ({
    message: `The value of "${data.option}" is host and port; with the scheme in ${quoteShort(data.value)} etcd 0.4 does not start.`,
    hint: replaceAddress(data),
  }),
  ADDRESS_WITHOUT_HOST: (data: Address) => ({
    message: data.option.endsWith('bind-addr')
      ? `The value of "${data.option}" has a port and no host: with ${quoteShort(data.value)} etcd 0.4 does not start.`
      : `The value of "${data.option}" has a port and no host: ${quoteShort(data.value)} is no address that others can call.`,
    hint: replaceAddress(data),
  }),
  ADDRESS_WITHOUT_PORT: (data: Address) => ({
    message: `The value of "${data.option}" must be host and port; ${quoteShort(data.value)} is not, and etcd 0.4 does not start.`,
    hint: replaceAddress(data),
  }),
  /** In a unit, `known` lists the address variables that the platform's metadata provide. */
  UNKNOWN_VARIABLE: (
    data:
      | ({ source: 'option' } & Address)
      | { source: 'unit'; variable: string; known: readonly string[] },
  ) =>
    data.source === 'option'
      ? {
          message: `${quoteShort(data.value)} holds a variable that is not replaced; only $private_ipv4, $public_ipv4 and their ipv6 are.`,
          hint: replaceAddress(data),
        }
      : {
          message: `Nobody sets ${data.variable} on this platform: it becomes empty.`,
          hint:
            data.known.length === 0
              ? 'Write the address itself.'
              : `Use one of ${data.known.join(', ')}.`,
        },
  QUOTE_IN_OPTION: (data: { option: string; character: string }) =>
    data.character === '"'
      ? {
          message: `The quote in the value of "${data.option}" ends it in the generated drop-in: systemd ignores the line.`,
          hint: 'Leave it out.',
        }
      : {
          message: `The "%" in the value of "${data.option}" begins a specifier of systemd, such as %m for the machine id.`,
          hint: 'Write "%%" if a percent sign is meant.',
        },
  UNKNOWN_FLAG: (data: { flag: string; suggestion: string | null }) => ({
    message: `etcd knows no flag ${data.flag}: it does not start.`,
    hint:
      data.suggestion === null
        ? 'Correct its name, or leave it out.'
        : `Write --${data.suggestion}.`,
  }),
  FLAG_AND_VARIABLE: (data: { flag: string; variable: string }) => ({
    message: `The flag ${data.flag} and the variable ${data.variable} are both set: etcd does not start.`,
    hint: `Remove the flag, and set ${data.variable} alone.`,
  }),

  // etcd.service and etcd2.service. `section` and `started` are `etcd` or `etcd2`.
  OTHER_ETCD: ({ section, started }: { section: string; started: string }) => ({
    message: `"${section}" is configured here, and ${started}.service is started, which does not read it: it runs without settings.`,
    hint: `Write \`- name: ${section}.service\` in place of ${started}.service, or the settings of ${started} below "${started}".`,
  }),
  /** `first` and `last` are units; `unconfigured` is the section that is missing, if any. */
  BOTH_ETCDS: (data: { first: string; last: string; unconfigured: string | null }) => ({
    message: `${data.first} and ${data.last} are both started, and each stops the other: ${data.last} stays, as it comes last.`,
    hint:
      data.unconfigured === null
        ? 'Leave etcd.service out.'
        : `Leave ${data.unconfigured}.service out: it has no settings here.`,
  }),
  /** `value` is that of `variable` in `dropIn`. */
  SET_TWICE(data: {
    dropIn: string
    variable: string
    value: string
    option: string
    section: string
  }) {
    const { dropIn, variable, value, option, section } = data
    const isLater = dropIn > GENERATED_DROP_IN
    const settings = [`"${variable}=${value}"`, `"${option}" above`]
    const [winner, loser] = isLater ? settings : settings.toReversed()
    return {
      message: `${dropIn} sets ${variable}, and so does "${option}" below "${section}": ${winner} counts, and ${loser} does not, as ${GENERATED_DROP_IN} comes ${isLater ? 'before' : 'after'} it.`,
      hint: `Say it once: leave ${variable} out of the drop-in.`,
    }
  },
  NO_SETTINGS: ({ started }: { started: string }) => ({
    message: `${started}.service is started without any settings: every machine that boots with this founds a cluster of its own.`,
    hint: `Write a discovery URL and the machine's addresses below "${started}:".`,
  }),

  // Units and drop-ins.
  NEVER_STARTED: neverStarted,
  UNIT_WITHOUT_NAME: (_: NoData) => ({
    message: 'The unit has no name: it is skipped.',
    hint: 'Begin it with a name, such as "- name: etcd.service".',
  }),
  UNIT_SUFFIX: ({ value }: { value: string }) => ({
    message: `The unit name ${quoteShort(value)} does not end as systemd wants it: no such unit is found.`,
    hint: `Write "${value}.service" if that is meant.`,
  }),
  MASKED_AND_STARTED: (_: NoData) => ({
    message: 'The unit is masked, so that its command fails.',
    hint: 'Remove either "mask" or "command".',
  }),
  DROP_IN_SKIPPED: (data: { missing: 'name' | 'content' }) => ({
    message: `The drop-in has no ${data.missing}: it is silently skipped.`,
    hint: 'Give both, such as "- name: 10-limits.conf" and "content: |".',
  }),
  DROP_IN_SUFFIX: ({ value }: { value: string }) => ({
    message: `The drop-in ${quoteShort(value)} does not end in ".conf": systemd ignores it.`,
    hint: `Write "${value}.conf".`,
  }),
  /** `reason` is systemd's message. */
  IGNORED_LINE: ({ reason }: { reason: string }) => ({
    message: `systemd ignores this line: ${reason.replace(/,? [Ii]gnoring( line)?\.?$/, '').replace(/\.$/, '')}.`,
    hint: reason.includes("Unknown key '--")
      ? 'End the line above with a backslash, and nothing behind it.'
      : 'Correct the line, or remove it.',
  }),
  BLANK_BEHIND_BACKSLASH: (_: NoData) => ({
    message:
      'A blank stands behind the backslash: the command ends here, and etcd starts without its flags.',
    hint: 'Remove what stands behind the backslash.',
  }),
  /** `reason` is systemd's message. */
  UNIT_REFUSED: (data: { unit: string; reason: string; hasSeveralCommands: boolean }) => ({
    message: `systemd will not start ${data.unit}: ${data.reason.replace(/ Refusing\.$/, '')}`,
    hint: data.hasSeveralCommands
      ? 'Write an empty "ExecStart=" before the new one.'
      : 'Correct the settings that it names.',
  }),
  /** `missing` lists the keys of [Unit] that should name `writer`. */
  METADATA_UNWRITTEN: (data: {
    unit: string
    writer: string
    file: string
    missing: readonly string[]
  }) => ({
    message: `${data.writer} writes ${data.file}, and nothing makes it do so before ${data.unit} starts.`,
    hint: `Write ${data.missing.map((key) => `"${key}=${data.writer}"`).join(' and ')} in the section [Unit].`,
  }),

  // The text itself.
  TYPOGRAPHY({ character }: { character: string }) {
    const [name, plain] = TYPOGRAPHY.get(character) ?? []
    return {
      message: `Here stands ${name}: it becomes part of the key or value.`,
      hint: `Type ${plain}.`,
    }
  },
  ADJACENT_VARIABLES: (data: { variable: string }) => ({
    message: `Of two variables in a row only the first is replaced: "$${data.variable}" stays as it is.`,
    hint: 'Put another character between them.',
  }),
  EMPTY_ADDRESS: (data: { datasource: string; variable: 'private_ipv4' | 'public_ipv4' }) => ({
    message: `The datasource "${data.datasource}" supplies no address: $${data.variable} becomes empty.`,
    hint: 'Write the address itself, or set COREOS_PRIVATE_IPV4 in /etc/environment first.',
  }),
  SECOND_DOCUMENT: (_: NoData) => ({
    message: 'A second document begins here; it is silently left out.',
    hint: 'Remove the line "---".',
  }),
} satisfies Record<string, (data: never) => Wording>

/** An issue's code without the prefix of its format: `UNKNOWN_KEY` for `BUTANE_UNKNOWN_KEY`. */
type LintRule = keyof typeof RULES

type DataOf = { [R in LintRule]: Parameters<(typeof RULES)[R]>[0] }

/** A rule with its data, as a discriminated union. */
export type RuleMatch<R extends LintRule = LintRule> = {
  [K in R]: { readonly rule: K; readonly data: Readonly<DataOf[K]> }
}[R]

/** What identifies an issue, in an `Issue` or in a `config.warning` event. */
type Coded = { readonly code: string; readonly data?: IssueData }

function wordingOf<R extends LintRule>({ rule, data }: RuleMatch<R>): Wording {
  const rules: { [K in LintRule]: (data: Readonly<DataOf[K]>) => Wording } = RULES
  return rules[rule](data)
}

/** Creates a warning of a rule. The caller adds the location and the prefix of the format. */
export function lintWarning<R extends LintRule>(rule: R, data: DataOf[R] & IssueData): IssueText {
  return { severity: 'warning', code: rule, data, ...wordingOf<R>({ rule, data }) }
}

/** Recovers the rule and the typed data of an issue. Undefined if no rule above produced it. */
export function matchRule({ code, data }: Coded): RuleMatch | undefined {
  const rule = code.replace(/^(?:CLOUD_CONFIG|BUTANE|IGNITION)_/, '')
  if (data === undefined || 'report' in data || !Object.hasOwn(RULES, rule)) return undefined
  return { rule, data } as RuleMatch
}

/** Produces the message and the hint of a `config.warning` event. */
export function describeWarning(warning: Coded): Wording {
  const report = warning.data?.report
  if (typeof report === 'string') return describeButaneReport(report)
  const match = matchRule(warning)
  if (match !== undefined) return wordingOf(match)
  return {
    message: `The user-data has the issue ${warning.code}.`,
    hint: 'Run "etcdsim validate" on it for details.',
  }
}
