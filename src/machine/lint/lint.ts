import type { Issue } from '../../base/errors.ts'
import { readLibyaml } from '../../base/go/yaml-parse.ts'
import { excerptAt, type Place, type SourceText, sourceText } from '../../base/text/source.ts'
import type { Datasource } from '../cloudinit/datasource.ts'
import { classifyUserData, isIgnitionText, openUserData } from '../cloudinit/user-data.ts'
import { lintEtcd } from './etcd.ts'
import { lintIgnition } from './ignition.ts'
import { cloudConfigIssueAt, inFileOrder } from './issues.ts'
import { lintKeys } from './keys.ts'
import { lintWarning } from './messages.ts'
import { itemsOf, type Lint, note, textAt, valueAt } from './node.ts'
import { explainCloudConfig, explainYaml } from './parse-errors.ts'
import { mendYaml } from './repair-yaml.ts'
import { lintLines } from './text.ts'
import { lintUnits } from './units.ts'

/** Mistakes of the YAML itself that are looked for: a text with more is no cloud-config. */
const MAX_MENDED = 50
const HEADER = '#cloud-config'

/** What a document is judged for. */
export interface LintOptions {
  /** Whose addresses fill the variables; any that supplies all when left out. */
  readonly datasource?: Datasource
}

/**
 * Everything in user-data that its writer should know, in file order: what keeps it from being applied,
 * what is silently left out, and what is applied and yet keeps a cluster from forming.
 *
 * coreos-cloudinit itself stops at the first mistake of the YAML; here each is mended for the sake of
 * those behind it. Scripts and packed data that cannot be unpacked give one finding.
 *
 * Codes: those of `explainCloudConfig`, and CLOUD_CONFIG_ with EMPTY, PACKED, SCRIPT, ROOT, UNKNOWN_KEY,
 * DUPLICATE_KEY, ETCD2_OPTION, WRONG_TYPE, INVALID_VALUE, NO_DISCOVERY, TOKEN_PLACEHOLDER, DISCOVERY_URL,
 * TOKEN_SHAPE, ADDRESS_WITH_SCHEME, ADDRESS_WITHOUT_PORT, ADDRESS_WITHOUT_HOST, LOOPBACK_ADDRESS,
 * UNKNOWN_VARIABLE, QUOTE_IN_OPTION, READ_ONLY_PATH, NEVER_STARTED, OTHER_ETCD, BOTH_ETCDS, SET_TWICE, NO_SETTINGS,
 * UNIT_WITHOUT_NAME, UNIT_SUFFIX, MASKED_AND_STARTED, DROP_IN_SKIPPED, DROP_IN_SUFFIX, TYPOGRAPHY,
 * ADJACENT_VARIABLES, EMPTY_ADDRESS, SECOND_DOCUMENT; for Ignition those of `lintIgnition`.
 *
 * @param raw Text, or packed bytes with one character each.
 */
export function lintUserData(file: string, raw: string, options: LintOptions = {}): Issue[] {
  const { text, problem } = openUserData(raw)
  if (problem !== undefined) return [packed(file, problem)]
  const source = sourceText(file, text)
  if (isIgnitionText(text)) return lintIgnition(file, text, options.datasource)
  switch (classifyUserData(text)) {
    case 'empty':
      return [cloudConfigIssueAt(source, TOP, EMPTY)]
    case 'script':
      return [cloudConfigIssueAt(source, TOP, SCRIPT)]
    case 'ignition':
      return []
    default:
      return lintCloudConfig(source, options)
  }
}

const TOP: Place = { line: 1, column: 1 }

const EMPTY = {
  severity: 'warning',
  code: 'EMPTY',
  message: 'The file is empty: the machine boots, and nothing is applied.',
  hint: `Begin it with "${HEADER}".`,
} as const

const SCRIPT = {
  severity: 'warning',
  code: 'SCRIPT',
  message: 'This is a script: a real machine hands it to bash, etcdsim does not run it.',
  hint: `Write what etcd needs as "${HEADER}", or as a Butane document.`,
} as const

function packed(file: string, problem: string): Issue {
  const message = `The file is packed by gzip, and cannot be unpacked: ${problem}.`
  const hint = 'Pack it again by `gzip user-data`, or leave it as text.'
  return { severity: 'error', code: 'CLOUD_CONFIG_PACKED', file, message, hint }
}

function lintCloudConfig(source: SourceText, { datasource }: LintOptions): Issue[] {
  const { parsed, issues, isReadable } = readMending(source)
  const document = readLibyaml(parsed.text)
  if (!isReadable || document.kind === 'failed') return inFileOrder(issues)
  const lint: Lint = { source, parsed, document, issues: [...issues] }
  lintKeys(lint)
  lintEtcd(lint)
  lintUnits(lint)
  lintFiles(lint)
  lintLines(lint, datasource)
  return inFileOrder(lint.issues)
}

interface Mended {
  readonly parsed: SourceText
  /** Of the text as it was. */
  readonly issues: readonly Issue[]
  /** False for what is no text at all. */
  readonly isReadable: boolean
}

/** What a text without the header must have to be taken for a cloud-config all the same. */
const FAMILIAR =
  /^\ufeff?(coreos|units|etcd2?|write[-_]files|hostname|users|ssh[-_]authorized[-_]keys):/m

/** The text with its YAML mended, and what had to be. */
function readMending(source: SourceText): Mended {
  const [first] = explainCloudConfig(source)
  if (first?.code.startsWith('TEXT_') === true) {
    return { parsed: source, issues: [first], isReadable: false }
  }
  const issues = first?.code === 'CLOUD_CONFIG_HEADER' ? [first] : []
  if (issues.length > 0 && !FAMILIAR.test(source.text)) {
    return { parsed: source, issues, isReadable: false }
  }
  // A byte order mark would become part of the first key.
  let parsed = sourceText(source.file, source.text.replace(/^\ufeff/, ''))
  for (let round = 0; round < MAX_MENDED; round += 1) {
    const issue = explainYaml(parsed)
    if (issue === undefined) return { parsed, issues, isReadable: true }
    issues.push(inOriginal(source, issue))
    const place = { line: issue.line ?? 1, column: issue.column ?? 1 }
    parsed = mendYaml(parsed, place, issue.code)
  }
  return { parsed, issues, isReadable: false }
}

/** The mistake with the lines around it as the writer sees them. */
function inOriginal(source: SourceText, issue: Issue): Issue {
  const { line = 1, column = 1 } = issue
  return { ...issue, excerpt: excerptAt(source, { line, column }) }
}

/** Looks through `write_files` for files that cannot be written. */
function lintFiles(lint: Lint): void {
  for (const file of itemsOf(lint, valueAt(lint, lint.document.root ?? undefined, 'write_files'))) {
    const path = valueAt(lint, file, 'path')
    const text = textAt(lint, path)
    if (path === undefined || text === undefined || !/^\/usr(\/|$)/.test(text)) continue
    note(lint, path.at, { ...lintWarning('READ_ONLY_PATH', { path: text }), severity: 'error' })
  }
}
