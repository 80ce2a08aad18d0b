// The linter for user-data. It has no upstream counterpart: it explains what the real tools reject,
// and finds what they silently ignore. It reports only what the file proves. What a cluster will do
// also depends on drop-ins, environment files and other units, so that is left to a simulation.
//
// The entry points are `lintUserData` (cloud-config and Ignition JSON) and `lintButane`; both
// return `Issue`s. YAML syntax errors are explained (parse-errors.ts) and repaired (repair-yaml.ts)
// so that one run reports all of them. keys.ts, etcd.ts, units.ts and text.ts then check a
// cloud-config through a `LintContext`. etcd-command.ts checks etcd's flags in every format.
//
// messages.ts holds the wording of the rules.

import type { Issue } from '../../base/errors.ts'
import { parseGoYaml } from '../../base/go/yaml-parse.ts'
import { showName, shown, showUpstream } from '../../base/text/shown.ts'
import {
  createSourceText,
  formatCodeFrame,
  type SourceLocation,
  type SourceText,
} from '../../base/text/source.ts'
import type { Datasource } from '../cloudinit/datasource.ts'
import {
  classifyUserData,
  decompressUserData,
  findUnsupportedFormat,
  looksLikeIgnition,
} from '../cloudinit/user-data.ts'
import { CONTAINER_LINUX, isReadOnly } from '../image/image.ts'
import { lintEtcd } from './etcd.ts'
import type { EtcdLintOptions } from './etcd-command.ts'
import { lintIgnition } from './ignition.ts'
import { cloudConfigIssueAt, sortAndDedupeIssues } from './issues.ts'
import { lintKeys } from './keys.ts'
import { lintWarning } from './messages.ts'
import { type LintContext, listItems, mapValue, reportIssue, scalarText } from './node.ts'
import { explainCloudConfig, explainYaml } from './parse-errors.ts'
import { repairYaml } from './repair-yaml.ts'
import { lintLines } from './text.ts'
import { lintEtcdUnits, lintUnits } from './units.ts'

/** Maximum number of YAML syntax errors reported per document. */
const MAX_REPAIRS = 50
const HEADER = '#cloud-config'

export interface LintOptions extends EtcdLintOptions {
  /**
   * The datasource that supplies the address variables. By default, all addresses are assumed to be
   * available.
   */
  readonly datasource?: Datasource
}

/**
 * Lints user-data. Returns, in file order, what prevents it from being applied, what is silently
 * ignored, and which values are malformed.
 *
 * coreos-cloudinit stops at the first YAML error. The linter repairs each one in order to find the
 * rest. Corrupt gzip data produces a single issue. A format that is not simulated produces none,
 * because `findSkipped` reports it.
 *
 * Codes: those of `explainCloudConfig`, those of `lintIgnition`, and CLOUD_CONFIG_ followed by
 * EMPTY, CORRUPT_GZIP or the name of a rule in messages.ts.
 *
 * @param raw - Plain text, or gzip data with one character per byte.
 */
export function lintUserData(file: string, raw: string, options: LintOptions = {}): Issue[] {
  const { text, problem } = decompressUserData(raw)
  if (problem !== undefined) return [corruptGzipIssue(file, problem)]
  if (findUnsupportedFormat(text) !== undefined) return []
  const source = createSourceText(file, text)
  if (looksLikeIgnition(text)) return lintIgnition(file, text, options)
  switch (classifyUserData(text)) {
    case 'empty':
      return [cloudConfigIssueAt(source, TOP, EMPTY)]
    case 'ignition':
      return lintIgnition(file, text, options)
    default:
      return lintCloudConfig(source, options)
  }
}

const TOP: SourceLocation = { line: 1, column: 1 }

const EMPTY = {
  severity: 'warning',
  code: 'EMPTY',
  message: shown`The file is empty, so the machine boots without any configuration.`,
  hint: shown`Start the file with "${HEADER}".`,
} as const

function corruptGzipIssue(file: string, problem: string): Issue {
  const message = shown`Cannot decompress the gzipped file: ${showUpstream(problem)}.`
  const hint = 'Compress it again with `gzip user-data`, or use plain text.'
  return { severity: 'error', code: 'CLOUD_CONFIG_CORRUPT_GZIP', file, message, hint }
}

function lintCloudConfig(source: SourceText, options: LintOptions): Issue[] {
  const { parsed, issues, isReadable } = repairSyntax(source)
  const document = parseGoYaml(parsed.text)
  if (!isReadable || document.kind === 'failed') return sortAndDedupeIssues(issues)
  const lint: LintContext = { source, parsed, document, issues: [...issues] }
  lintKeys(lint)
  lintEtcd(lint)
  lintUnits(lint)
  lintEtcdUnits(lint, options)
  lintFiles(lint)
  lintLines(lint, options.datasource)
  return sortAndDedupeIssues(lint.issues)
}

interface RepairResult {
  readonly parsed: SourceText
  /** Located in the original text. */
  readonly issues: readonly Issue[]
  /** False if the text cannot be linted further as a cloud-config. */
  readonly isReadable: boolean
}

/** Top-level keys that identify a cloud-config whose header is missing. */
const CLOUD_CONFIG_KEY =
  /^\ufeff?(coreos|units|etcd2?|write[-_]files|hostname|users|ssh[-_]authorized[-_]keys):/m

/**
 * Repairs YAML syntax errors one at a time. Returns the repaired text and an issue for each error.
 */
function repairSyntax(source: SourceText): RepairResult {
  const [first] = explainCloudConfig(source)
  if (first?.code.startsWith('TEXT_') === true) {
    return { parsed: source, issues: [first], isReadable: false }
  }
  const issues = first?.code === 'CLOUD_CONFIG_HEADER' ? [first] : []
  if (issues.length > 0 && !CLOUD_CONFIG_KEY.test(source.text)) {
    return { parsed: source, issues, isReadable: false }
  }
  // A byte order mark would become part of the first key.
  let parsed = createSourceText(source.file, source.text.replace(/^\ufeff/, ''))
  for (let round = 0; round < MAX_REPAIRS; round += 1) {
    const issue = explainYaml(parsed)
    if (issue === undefined) return { parsed, issues, isReadable: true }
    issues.push(withOriginalExcerpt(source, issue))
    const location = { line: issue.line ?? 1, column: issue.column ?? 1 }
    parsed = repairYaml(parsed, location, issue.code)
  }
  return { parsed, issues, isReadable: false }
}

/** Rebuilds the issue's code frame from the original, unrepaired text. */
function withOriginalExcerpt(source: SourceText, issue: Issue): Issue {
  const { line = 1, column = 1 } = issue
  return { ...issue, excerpt: formatCodeFrame(source, { line, column }) }
}

/** Reports `write_files` entries under /usr, which is read-only except for the OEM partition. */
function lintFiles(lint: LintContext): void {
  for (const file of listItems(
    lint,
    mapValue(lint, lint.document.root ?? undefined, 'write_files'),
  )) {
    const path = mapValue(lint, file, 'path')
    const text = scalarText(lint, path)
    if (path === undefined || text === undefined || !isReadOnly(CONTAINER_LINUX, `/${text}`))
      continue
    reportIssue(lint, path.at, {
      ...lintWarning('READ_ONLY_PATH', { path: showName(text) }),
      severity: 'error',
    })
  }
}
