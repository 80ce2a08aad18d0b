/**
 * The lint rules for user-data that is applied, though probably not as its author intended.
 *
 * A rule reports a code and data. Its wording is derived from those two alone, so a `config.warning` event records no
 * text, and rewording a message changes neither fingerprints nor diagnoses.
 */
import type { Issue, IssueData } from '../../base/errors.ts'
import { type IssueText, quoteShort } from '../../base/text/source.ts'
import { DROP_IN_NAME } from '../cloudinit/drop-in.ts'
import type { CloudConfigSchema } from '../cloudinit/schema.ts'
import { UNIT_COMMAND_NAMES } from '../cloudinit/unit-plan.ts'
import { describeButaneReport } from './butane-report-messages.ts'

type WarningText = Pick<Issue, 'message' | 'hint'>
type NoData = Record<string, never>

/** An address option of etcd 0.4 with its value, and a value that would work. */
type Address = { option: string; value: string; replacement: string }

const EXAMPLE_URL = 'https://discovery.etcd.io/506f6c1bc729377252232a0121247119'

export const UNIT_COMMANDS = [...UNIT_COMMAND_NAMES]

/** Characters that word processors substitute: their name, and what to type instead. */
export const TYPOGRAPHIC_CHARACTERS: ReadonlyMap<string, readonly [name: string, plain: string]> =
  new Map([
    ['\u00a0', ['a no-break space', 'a regular space']],
    ['\u2018', ['a typographic quote', "'"]],
    ['\u2019', ['a typographic quote', "'"]],
    ['\u201c', ['a typographic quote', '"']],
    ['\u201d', ['a typographic quote', '"']],
    ['\u2013', ['a typographic dash', '-']],
    ['\u2014', ['a typographic dash', '-']],
  ])

const TYPE_NAMES: Readonly<Record<CloudConfigSchema['kind'], string>> = {
  string: 'a string',
  int: 'an integer',
  bool: 'true or false',
  float64: 'a number',
  struct: 'a map',
  list: 'a list',
}

const TYPE_HINTS: Readonly<Record<CloudConfigSchema['kind'], string>> = {
  string: 'Write a string after the colon, such as "10.10.10.1:4001".',
  int: 'Write a number without quotes, such as 3.',
  bool: 'Write true or false, without quotes.',
  float64: 'Write a number without quotes, such as 1800.',
  struct: 'Put its keys on the following lines, indented by two more spaces.',
  list: 'Start each item with "- ", such as "- name: etcd.service".',
}

/** Valid values of the keys that are checked against a pattern. */
const VALID_VALUES: ReadonlyMap<string, string> = new Map([
  ['permissions', 'octal digits in quotes, such as "0644"'],
  ['encoding', 'base64 or gzip+base64, or remove the key'],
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

function unknownKey(data: UnknownKey): WarningText {
  if (data.format === 'ignition') {
    const message = `Unknown key "${data.key}". Ignition ignores it.`
    return { message, hint: 'Correct or remove it.' }
  }
  const { key, suggestion, known } = data
  if (data.format === 'butane') {
    return {
      message: `Unknown key ${quoteShort(key)}. Butane ignores it and everything under it.`,
      hint:
        suggestion === null ? `Use one of ${known.join(', ')}.` : `Did you mean "${suggestion}"?`,
    }
  }
  const where = data.path === '' ? 'at the top level' : `under "${data.path.replaceAll('.', ': ')}"`
  const message = `Unknown key ${quoteShort(key)} ${where}. It is silently ignored.`
  if (data.isOldAddress) {
    const hint =
      'etcd 2 uses URLs instead. Set "initial-advertise-peer-urls", "listen-peer-urls", "advertise-client-urls" and "listen-client-urls".'
    return { message, hint }
  }
  if (data.belongsUnder !== null) {
    return { message, hint: `Indent it under "${data.belongsUnder}:".` }
  }
  if (suggestion !== null) return { message, hint: `Did you mean "${suggestion}"?` }
  return { message, hint: `Remove it, or use one of ${known.join(', ')}.` }
}

/** A cloud-config value of the wrong type. */
export type WrongType = {
  /** Null for an element of a list. */
  key: string | null
  expected: CloudConfigSchema['kind']
  /** The type of the elements, if a list is expected. */
  element: CloudConfigSchema['kind'] | null
  /** `template` is an unexpanded `{{ name }}`, which YAML reads as a map. */
  found: 'list' | 'map' | 'template' | 'null' | 'scalar'
  /** The text of a scalar; otherwise empty. */
  value: string
}

function wrongType(data: WrongType): WarningText {
  const { key, expected, found, value } = data
  const subject = key === null ? 'A list item' : `The value of ${quoteShort(key)}`
  const actual = {
    list: 'a list',
    map: 'a map',
    template: 'a map',
    null: 'empty',
    scalar: `the string ${quoteShort(value)}`,
  }[found]
  return {
    message: `${subject} must be ${TYPE_NAMES[expected]}, but is ${actual}. It is silently ignored.`,
    hint: wrongTypeHint(data),
  }
}

function wrongTypeHint({ expected, element, found, value }: WrongType): string {
  if (found === 'template') {
    return 'Replace the "{{ }}" placeholder with a value. Templates are not expanded in user-data.'
  }
  if (element !== 'string') return TYPE_HINTS[expected]
  const first = (value.split(',')[0] ?? '').trim()
  const example = first === '' || first.length > 40 ? 'docker' : first
  return `Put each item on its own line, such as "- ${example}".`
}

/** An address that other machines cannot reach. */
type Loopback =
  | ({ source: 'option' } & Address)
  | { source: 'flag'; flag: string; value: string }
  /** The options are not set. `replacements[i]` is the suggested value of `options[i]`. */
  | { source: 'default'; options: readonly string[]; replacements: readonly string[] }

function loopbackAddress(data: Loopback): WarningText {
  const listens = (value: string): string =>
    `etcd listens for peers on the loopback address ${value}, so other machines cannot connect.`
  switch (data.source) {
    case 'option':
      return {
        message: data.option.startsWith('listen')
          ? listens(quoteShort(data.value))
          : `etcd advertises ${quoteShort(data.value)}, so other machines connect to themselves instead of to this one.`,
        hint: replaceAddress(data),
      }
    case 'flag':
      return data.flag.startsWith('--listen')
        ? {
            message: listens(data.value),
            hint: 'Use http://0.0.0.0:2380 or the IP address of the machine.',
          }
        : {
            message: `etcd advertises the peer URL ${data.value}, so other members connect to themselves instead of to this one.`,
            hint: 'Use an address that the other members can reach.',
          }
    case 'default': {
      const { options, replacements } = data
      const lines = options.map((option, position) => `\`${option}: ${replacements[position]}\``)
      return {
        message: `Without ${options.map((option) => `"${option}"`).join(' and ')}, etcd advertises 127.0.0.1, which other machines cannot reach.`,
        hint: `Add ${lines.join(' and ')}.`,
      }
    }
  }
}

const replaceAddress = ({ option, replacement }: Address): string =>
  `Write \`${option}: ${replacement}\`.`

/** A unit that is configured and not started. `section` is the cloud-config section that configures it. */
type NeverStartedData =
  | { cause: 'only-enabled' | 'masked' | 'no-command'; unit: string; section: string }
  | { cause: 'not-enabled'; unit: string }

function neverStarted(data: NeverStartedData): WarningText {
  const { unit } = data
  switch (data.cause) {
    case 'only-enabled':
      return {
        message: `"${data.section}" is configured, but ${unit} is only enabled. It does not start on this boot, and on the next boot it starts before its configuration is written.`,
        hint: 'Replace "enable: true" with "command: start".',
      }
    case 'masked':
      return {
        message: `"${data.section}" is configured, but ${unit} is masked.`,
        hint: 'Replace `mask: true` with `command: start`.',
      }
    case 'no-command':
      return {
        message: `"${data.section}" is configured, but ${unit} is never started.`,
        hint: `Add \`- name: ${unit}\` with \`command: start\` under units.`,
      }
    case 'not-enabled':
      return {
        message: `${unit} has drop-ins but is never started.`,
        hint: 'Add "enabled: true" to the unit.',
      }
  }
}

/** The wording of each rule. The parameter is the type of the rule's `Issue.data`. */
const RULES = {
  // Keys and values.
  ROOT: (data: { found: 'list' | 'text' }) => ({
    message: `The document is a ${data.found === 'list' ? 'list' : 'string'}, not a map, so none of it is applied.`,
    hint: 'Start with an unindented key, such as "coreos:".',
  }),
  UNKNOWN_KEY: unknownKey,
  DUPLICATE_KEY: (data: { key: string }) => ({
    message: `Duplicate key ${quoteShort(data.key)}. Only the last value is used.`,
    hint: 'Remove one of them.',
  }),
  ETCD2_OPTION: (data: { option: string }) => ({
    message: `${quoteShort(data.option)} is an etcd 2 option, which etcd 0.4 does not support.`,
    hint: 'Move it to the "etcd2:" section, or remove it.',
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
          message: `Unknown unit command ${quoteShort(data.value)}. coreos-cloudinit stops here and starts no later units.`,
          hint: `Use ${data.suggestion === null ? `one of ${UNIT_COMMANDS.join(', ')}` : `"${data.suggestion}"`}.`,
        }
      : {
          message: `Invalid value ${quoteShort(data.value)} for ${quoteShort(data.key)}.`,
          hint: `Use ${VALID_VALUES.get(data.key.replaceAll('-', '_')) ?? `a value that matches ${data.pattern}`}.`,
        },
  READ_ONLY_PATH: (data: { path: string }) => ({
    message: `Cannot write ${quoteShort(data.path)} because /usr is read-only.`,
    hint: 'Use a path under /etc or /opt, such as /opt/bin/name.',
  }),

  // Discovery.
  NO_DISCOVERY: (_: NoData) => ({
    message:
      'No discovery URL is set, so every machine with this user-data bootstraps its own cluster.',
    hint: `Add \`discovery: ${EXAMPLE_URL}\` with a new token.`,
  }),
  TOKEN_PLACEHOLDER: (data: { source: 'option' | 'unit'; value: string }) =>
    data.source === 'option'
      ? {
          message: `The discovery URL ${quoteShort(data.value)} still contains the placeholder from the documentation.`,
          hint: 'Replace it with a new token from `curl https://discovery.etcd.io/new`.',
        }
      : {
          message: `The unit still contains the placeholder ${quoteShort(data.value)} from the documentation.`,
          hint: 'Replace it with a new token from `curl https://discovery.etcd.io/new?size=N`, where N is the number of members.',
        },
  DISCOVERY_URL: (data: { value: string }) => ({
    message: `Invalid discovery URL ${quoteShort(data.value)}: expected a well-formed HTTP or HTTPS URL.`,
    hint: `Use a URL such as ${EXAMPLE_URL}.`,
  }),
  TOKEN_SHAPE: (data: { value: string }) => ({
    message: `${quoteShort(data.value)} is not a valid discovery.etcd.io token. Tokens are 32 lowercase hexadecimal digits.`,
    hint: `Use a URL such as ${EXAMPLE_URL}.`,
  }),

  // Addresses and options of etcd.
  LOOPBACK_ADDRESS: loopbackAddress,
  ADDRESS_WITH_SCHEME: (data: Address) => ({
    message: `"${data.option}" must be host:port, but ${quoteShort(data.value)} has a URL scheme. etcd 0.4 fails to start.`,
    hint: replaceAddress(data),
  }),
  ADDRESS_WITHOUT_HOST: (data: Address) => ({
    message: data.option.endsWith('bind-addr')
      ? `"${data.option}" has no host in ${quoteShort(data.value)}. etcd 0.4 fails to start.`
      : `"${data.option}" has no host in ${quoteShort(data.value)}, so other machines cannot connect to it.`,
    hint: replaceAddress(data),
  }),
  ADDRESS_WITHOUT_PORT: (data: Address) => ({
    message: `"${data.option}" must be host:port, but is ${quoteShort(data.value)}. etcd 0.4 fails to start.`,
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
          message: `${quoteShort(data.value)} contains an unknown variable. Only $private_ipv4, $public_ipv4, $private_ipv6 and $public_ipv6 are substituted.`,
          hint: replaceAddress(data),
        }
      : {
          message: `${data.variable} is not set on this platform and expands to an empty string.`,
          hint:
            data.known.length === 0
              ? 'Use a literal IP address.'
              : `Use one of ${data.known.join(', ')}.`,
        },
  QUOTE_IN_OPTION: (data: { option: string; character: string }) =>
    data.character === '"'
      ? {
          message: `The double quote in "${data.option}" is not escaped in the generated drop-in, so systemd ignores the line.`,
          hint: 'Remove the quote.',
        }
      : {
          message: `systemd reads the "%" in "${data.option}" as the start of a specifier, such as %m for the machine ID.`,
          hint: 'Write "%%" for a literal percent sign.',
        },
  UNKNOWN_FLAG: (data: { flag: string; suggestion: string | null; versions: string | null }) => ({
    message: `Unknown flag ${data.flag}. etcd fails to start.`,
    hint:
      data.versions !== null
        ? `It is ${data.versions}. Remove it, or set ETCD_IMAGE_TAG.`
        : data.suggestion === null
          ? 'Correct or remove the flag.'
          : `Did you mean --${data.suggestion}?`,
  }),
  IGNORED_VARIABLE: (data: { variable: string; versions: string }) => ({
    message: `etcd ignores ${data.variable}${data.variable.startsWith('ETCD_DISCOVERY') ? ', so each machine starts a cluster of its own' : ''}.`,
    hint: `It is ${data.versions}. Remove it, or set ETCD_IMAGE_TAG.`,
  }),
  FLAG_AND_VARIABLE: (data: { flag: string; variable: string }) => ({
    message: `The flag ${data.flag} and the environment variable ${data.variable} are both set. etcd fails to start.`,
    hint: `Remove the flag and set only ${data.variable}.`,
  }),

  // etcd.service and etcd2.service. `section` and `started` are `etcd` or `etcd2`.
  OTHER_ETCD: ({ section, started }: { section: string; started: string }) => ({
    message: `"${section}" is configured, but the unit started is ${started}.service, which ignores that section and runs unconfigured.`,
    hint: `Start \`- name: ${section}.service\` instead of ${started}.service, or configure ${started} under "${started}:".`,
  }),
  /** `first` and `last` are units; `unconfigured` is the section that is missing, if any. */
  BOTH_ETCDS: (data: { first: string; last: string; unconfigured: string | null }) => ({
    message: `${data.first} and ${data.last} are both started, but they conflict. Only the last one, ${data.last}, keeps running.`,
    hint:
      data.unconfigured === null
        ? 'Remove etcd.service.'
        : `Remove ${data.unconfigured}.service, which is not configured.`,
  }),
  /** `value` is the value that `dropIn` assigns to `variable`. */
  SET_TWICE(data: {
    dropIn: string
    variable: string
    value: string
    option: string
    section: string
  }) {
    const { dropIn, variable, value, option, section } = data
    const isLater = dropIn > DROP_IN_NAME
    const settings = [`"${variable}=${value}"`, `"${option}" above`]
    const [winner, loser] = isLater ? settings : settings.toReversed()
    return {
      message: `${variable} is set both in ${dropIn} and by "${option}" under "${section}". ${winner} overrides ${loser}, because ${DROP_IN_NAME} is read ${isLater ? 'before' : 'after'} ${dropIn}.`,
      hint: `Remove ${variable} from the drop-in.`,
    }
  },
  NO_SETTINGS: ({ started }: { started: string }) => ({
    message: `${started}.service is started without any configuration, so every machine with this user-data bootstraps its own cluster.`,
    hint: `Set a discovery URL and the machine's addresses under "${started}:".`,
  }),

  // Units and drop-ins.
  NEVER_STARTED: neverStarted,
  UNIT_WITHOUT_NAME: (_: NoData) => ({
    message: 'The unit has no name and is skipped.',
    hint: 'Add a name, such as "- name: etcd.service".',
  }),
  UNIT_SUFFIX: ({ value }: { value: string }) => ({
    message: `The unit name ${quoteShort(value)} has no valid suffix, so systemd cannot find the unit.`,
    hint: `Did you mean "${value}.service"?`,
  }),
  MASKED_AND_STARTED: (_: NoData) => ({
    message: 'The unit is masked, so its command fails.',
    hint: 'Remove either "mask" or "command".',
  }),
  DROP_IN_SKIPPED: (data: { missing: 'name' | 'content' }) => ({
    message: `The drop-in has no ${data.missing} and is silently skipped.`,
    hint: 'Set both a name and content, such as "- name: 10-limits.conf" and "content: |".',
  }),
  DROP_IN_SUFFIX: ({ value }: { value: string }) => ({
    message: `The drop-in ${quoteShort(value)} does not end in ".conf", so systemd ignores it.`,
    hint: `Rename it to "${value}.conf".`,
  }),
  /** `reason` is systemd's message. */
  IGNORED_LINE: ({ reason }: { reason: string }) => ({
    message: `systemd ignores this line: ${reason.replace(/,? [Ii]gnoring( line)?\.?$/, '').replace(/\.$/, '')}.`,
    hint: reason.includes("Unknown key '--")
      ? 'End the previous line with a backslash, with nothing after it.'
      : 'Correct or remove the line.',
  }),
  SPACE_AFTER_BACKSLASH: (_: NoData) => ({
    message:
      'Whitespace after the backslash ends the command here, so etcd starts without the remaining flags.',
    hint: 'Remove the whitespace after the backslash.',
  }),
  /** `reason` is systemd's message. */
  UNIT_LOAD_FAILED: (data: { unit: string; reason: string; hasSeveralCommands: boolean }) => ({
    message: `systemd will not start ${data.unit}: ${data.reason.replace(/ Refusing\.$/, '')}`,
    hint: data.hasSeveralCommands
      ? 'Add an empty "ExecStart=" line before the new one.'
      : 'Correct the settings named in the error.',
  }),
  /** `missing` lists the keys of [Unit] that should name `writer`. */
  MISSING_METADATA_DEPENDENCY: (data: {
    unit: string
    writer: string
    file: string
    missing: readonly string[]
  }) => ({
    message: `${data.unit} reads ${data.file}, but may start before ${data.writer} has written it.`,
    hint: `Add ${data.missing.map((key) => `"${key}=${data.writer}"`).join(' and ')} to the [Unit] section.`,
  }),

  // Line-level checks.
  TYPOGRAPHY({ character }: { character: string }) {
    const [name, plain] = TYPOGRAPHIC_CHARACTERS.get(character) ?? []
    return {
      message: `Found ${name}, which becomes part of the key or value.`,
      hint: `Replace it with ${plain}.`,
    }
  },
  ADJACENT_VARIABLES: (data: { variable: string }) => ({
    message: `"$${data.variable}" is not substituted because it directly follows another variable.`,
    hint: 'Separate the variables with another character.',
  }),
  EMPTY_ADDRESS: (data: { datasource: string; variable: 'private_ipv4' | 'public_ipv4' }) => ({
    message: `The datasource "${data.datasource}" supplies no address, so $${data.variable} expands to an empty string.`,
    hint: 'Use a literal IP address, or set COREOS_PRIVATE_IPV4 in /etc/environment first.',
  }),
  SECOND_DOCUMENT: (_: NoData) => ({
    message: 'A second YAML document starts here and is silently ignored.',
    hint: 'Remove the "---" line.',
  }),
} satisfies Record<string, (data: never) => WarningText>

/** An issue's code without the prefix of its format: `UNKNOWN_KEY` for `BUTANE_UNKNOWN_KEY`. */
type LintRule = keyof typeof RULES

type DataOf = { [R in LintRule]: Parameters<(typeof RULES)[R]>[0] }

/** A rule with its data, as a discriminated union. */
export type RuleMatch<R extends LintRule = LintRule> = {
  [K in R]: { readonly rule: K; readonly data: Readonly<DataOf[K]> }
}[R]

/** The fields of an `Issue` that a `config.warning` event records. */
type CodedIssue = { readonly code: string; readonly data?: IssueData }

function formatRuleMatch<R extends LintRule>({ rule, data }: RuleMatch<R>): WarningText {
  const rules: { [K in LintRule]: (data: Readonly<DataOf[K]>) => WarningText } = RULES
  return rules[rule](data)
}

/** Creates a warning of a rule. The caller adds the location and the prefix of the format. */
export function lintWarning<R extends LintRule>(rule: R, data: DataOf[R] & IssueData): IssueText {
  return { severity: 'warning', code: rule, data, ...formatRuleMatch<R>({ rule, data }) }
}

/** Recovers the rule and the typed data of an issue. Undefined if no rule above produced it. */
export function matchRule({ code, data }: CodedIssue): RuleMatch | undefined {
  const rule = code.replace(/^(?:CLOUD_CONFIG|BUTANE|IGNITION)_/, '')
  if (data === undefined || 'report' in data || !Object.hasOwn(RULES, rule)) return undefined
  return { rule, data } as RuleMatch
}

/** Produces the message and the hint of a `config.warning` event. */
export function describeWarning({
  issueCode: code,
  data,
}: {
  readonly issueCode: string
  readonly data: IssueData
}): WarningText {
  const report = data.report
  if (typeof report === 'string') return describeButaneReport(report)
  const match = matchRule({ code, data })
  if (match !== undefined) return formatRuleMatch(match)
  return {
    message: `The user-data has the issue ${code}.`,
    hint: 'Run "etcdsim validate" on it for details.',
  }
}
