import type { Issue } from '../../base/errors.ts'
import type { LibyamlDocument, Mark } from '../../base/go/yaml-node.ts'
import { readLibyaml } from '../../base/go/yaml-parse.ts'
import type { IssueText } from '../../base/text/source.ts'
import {
  issueAt,
  type Place,
  placeAt,
  type SourceText,
  sourceText,
} from '../../base/text/source.ts'
import { MAX_TEXT_LENGTH } from '../../base/text/text-length.ts'
import { unreadableText } from '../../base/text/yaml-errors.ts'
import { type TypedStruct, textOf } from '../cloudinit/decode.ts'
import { documentSchema, examine, type Translator, translatorOf } from '../ignition/butane.ts'
import { decodeGoYaml, type Misfit } from '../ignition/butane-decode.ts'
import {
  type ButaneEntry,
  type ButanePath,
  entryMark,
  formatPath,
  nodeAt,
} from '../ignition/butane-report.ts'
import { BUTANE, COMMON_FIELDS } from '../ignition/butane-schema.ts'
import type { ButaneType } from '../ignition/butane-type.ts'
import { entryIssue } from './butane-entries.ts'
import { type ButaneLintOptions, unitTroubles } from './butane-units.ts'
import { olderTranspiler } from './container-linux-config.ts'
import { inFileOrder } from './issues.ts'
import { explainFailure } from './parse-errors.ts'
import { mendYaml } from './repair-yaml.ts'
import type { UnitTrouble } from './unit-issue.ts'

const MAX_MENDED = 50
const TOP: Mark = { index: 0, line: 0, column: 0 }

/**
 * Everything in a Butane document that its writer should know, in file order: what Butane refuses, what it
 * leaves out, and what it takes although systemd or etcd will not.
 *
 * Codes: BUTANE_ with those of `explainFailure`, and YAML, VARIANT, VERSION, WRONG_TYPE, DUPLICATE_KEY,
 * UNKNOWN_KEY, EMPTY_SECTION, DUPLICATE_ENTRY, UNIT_SUFFIX, DROP_IN_SUFFIX, UNIT_TEXT, NO_INSTALL_SECTION,
 * PATH, MODE, TWO_SOURCES, LOCAL_FILE, PATH_OF_UNIT, REFUSED, NEVER_STARTED, IGNORED_LINE,
 * TOKEN_PLACEHOLDER, BLANK_BEHIND_BACKSLASH, UNIT_REFUSED, FLAG_AND_VARIABLE, UNKNOWN_VARIABLE,
 * METADATA_UNWRITTEN, UNKNOWN_FLAG, LOOPBACK_ADDRESS, and OLDER_TRANSPILER, which comes alone.
 *
 */
export function lintButane(file: string, text: string, options: ButaneLintOptions = {}): Issue[] {
  const source = sourceText(file, text)
  const unreadable = unreadableText(source, MAX_TEXT_LENGTH)
  if (unreadable !== undefined) return [unreadable]
  const older = olderTranspiler(source)
  if (older !== undefined) return [older]
  const { parsed, issues } = readMending(source)
  const document = readLibyaml(parsed.text, 'v3')
  if (document.kind === 'document') {
    lintDocument({ source, parsed, document, issues, options })
  }
  return inFileOrder(issues)
}

interface Linting {
  readonly source: SourceText
  /** The source with its YAML mended. */
  readonly parsed: SourceText
  readonly document: LibyamlDocument
  readonly issues: Issue[]
  readonly options: ButaneLintOptions
}

function lintDocument(linting: Linting): void {
  const { document } = linting
  const common = decodeGoYaml(document, COMMON_FIELDS, 'config')
  const translator = translatorFor(linting, common.kind === 'decoded' ? common.value : undefined)
  const decoded = decodeGoYaml(document, documentSchema(translator), translator.packages[1])
  const misfits = decoded.kind === 'failed' ? decoded.misfits : []
  if (decoded.kind === 'failed' && misfits.length === 0) {
    noteAt(linting, TOP, yamlProblem(decoded.message))
  }
  for (const misfit of misfits) noteAt(linting, misfit.at, misfitText(misfit))
  const { stages, config } = examine(translator, document, decoded.value)
  const schema = documentSchema(translator)
  const entries = stages.flatMap(({ found }) => found)
  for (const entry of entries) {
    const mark = entryMark(document, entry)
    // What does not fit is as good as not there: that it is missing goes without saying.
    const isTold = misfits.some(({ at }) => at.index === mark.index)
    if (!isTold && !isConsequence(entry, entries)) noteAt(linting, mark, entryIssue(schema, entry))
  }
  for (const trouble of unitTroubles(config, linting.options)) noteTrouble(linting, trouble)
}

/** The odd bits of a mode in decimal digits go with them. */
function isConsequence({ message, path }: ButaneEntry, entries: readonly ButaneEntry[]): boolean {
  if (!message.startsWith('setuid/setgid/sticky')) return false
  const isDecimal = (entry: ButaneEntry) => entry.message.startsWith('unreasonable mode')
  return entries.some((entry) => isDecimal(entry) && formatPath(entry.path) === formatPath(path))
}

/** The newest schema stands in for one that does not exist. */
const FALLBACK: Translator = {
  variant: 'flatcar',
  generation: 5,
  ignition: '3.4.0',
  packages: ['v1_1', 'v0_5'],
}

function translatorFor(linting: Linting, common: TypedStruct | undefined): Translator {
  if (common === undefined) return FALLBACK
  const variant = textOf(common, 'variant')
  const version = textOf(common, 'version')
  const found = translatorOf(variant, version)
  if (found !== undefined) return found
  const given = variant === '' ? 'none is given' : `it is "${variant}"`
  const isVariant = translatorOf(variant, '1.0.0') !== undefined
  noteAt(linting, markOf(linting, [isVariant ? 'version' : 'variant']), {
    severity: 'error',
    code: isVariant ? 'VERSION' : 'VARIANT',
    message: isVariant
      ? `Butane knows no version "${version}" of variant "${variant}".`
      : `Butane documents for Flatcar have the variant "flatcar"; here ${given}.`,
    hint: isVariant ? 'Write "version: 1.0.0" or "version: 1.1.0".' : 'Write "variant: flatcar".',
  })
  return FALLBACK
}

const yamlProblem = (message: string): IssueText => ({
  severity: 'error',
  code: 'YAML',
  message: `The document cannot be read: ${message.replace(/^yaml: /, '')}.`,
  hint: 'Give what it names only once, or in the form that is expected.',
})

function misfitText({ problem }: Misfit): IssueText {
  const [, name, line] = /^mapping key (".*") already defined at line (\d+)$/.exec(problem) ?? []
  if (name !== undefined) {
    const message = `The key ${name} stands in line ${line} already; Butane refuses the document.`
    const hint = 'Keep one of the two.'
    return { severity: 'error', code: 'DUPLICATE_KEY', message, hint }
  }
  const [, tag = '', value = '', into = ''] =
    /^cannot unmarshal (\S+)( `.*`)? into (.*)$/s.exec(problem) ?? []
  const wanted = /^\[\]|Headers$/.test(into) ? LIST : (WANTED.get(into) ?? MAP)
  return {
    severity: 'error',
    code: 'WRONG_TYPE',
    message: `Here stands ${NOUNS.get(tag) ?? 'a value'}${value}; ${wanted[0]} is expected.`,
    hint: wanted[1],
  }
}

/** What is expected, and how to give it. */
type Wanted = readonly [string, string]

const LIST: Wanted = ['a list', 'Begin each of its items with "- ".']
const MAP: Wanted = ['a group of keys', 'Write its keys below it, indented by two more blanks.']
const TEXT: Wanted = ['a text', 'Write the value behind the colon.']
const WANTED: ReadonlyMap<string, Wanted> = new Map([
  ['string', TEXT],
  ['int', ['a whole number', 'Write it without quotes, such as 0644.']],
  ['bool', ['true or false', 'Write "true" or "false", without more.']],
])
const NOUNS: ReadonlyMap<string, string> = new Map([
  ['!!map', 'a group of keys'],
  ['!!seq', 'a list'],
  ['!!str', 'the text'],
  ['!!int', 'the number'],
  ['!!float', 'the number'],
  ['!!bool', 'the value'],
])

function noteTrouble(linting: Linting, { path, line, text }: UnitTrouble): void {
  const at = markOf(linting, path)
  // Only a literal block keeps its lines: the first stands below the bar.
  const isBlock = linting.parsed.text.charAt(at.index) === '|'
  if (line === undefined || !isBlock) {
    noteAt(linting, at, text)
    return
  }
  const lineNumber = placeAt(linting.parsed, at.index).line + line
  const start = linting.source.lineStarts[lineNumber - 1] ?? 0
  const blanks = /^ */.exec(linting.source.text.slice(start))?.[0].length ?? 0
  push(linting, { line: lineNumber, column: blanks + 1 }, text)
}

function markOf({ document }: Linting, path: ButanePath): Mark {
  const exact = document.root === null ? undefined : nodeAt(document.root, path)
  return exact?.at ?? entryMark(document, { kind: 'error', path, message: '' })
}

function noteAt(linting: Linting, at: Mark, text: IssueText): void {
  push(linting, placeAt(linting.parsed, at.index), text)
}

function push({ source, issues }: Linting, place: Place, text: IssueText): void {
  issues.push(issueAt(source, place, { ...text, code: `BUTANE_${text.code}` }))
}

interface Mended {
  readonly parsed: SourceText
  /** Of the text as it was. */
  readonly issues: Issue[]
}

/** The text with its YAML mended, and what had to be. */
function readMending(source: SourceText): Mended {
  const issues: Issue[] = []
  // A byte order mark would become part of the first key.
  let parsed = sourceText(source.file, source.text.replace(/^\ufeff/, ''))
  for (let round = 0; round < MAX_MENDED; round += 1) {
    const document = readLibyaml(parsed.text, 'v3')
    if (document.kind !== 'failed') break
    const issue = explainFailure(parsed, document, belongs)
    const { line = 1, column = 1, code, message, hint } = issue
    const ours = code.replace(/^CLOUD_CONFIG/, 'BUTANE')
    issues.push(issueAt(source, { line, column }, { code: ours, message, hint }))
    parsed = mendYaml(parsed, { line, column }, code, { failedLine, belongs })
  }
  return { parsed, issues }
}

function failedLine(text: string): number {
  const document = readLibyaml(text, 'v3')
  if (document.kind !== 'failed') return Number.POSITIVE_INFINITY
  return (document.at ?? document.context)?.line ?? 0
}

/** Whether a key may stand under a path of keys: "systemd.units". */
function belongs(path: string, key: string): boolean {
  let type: ButaneType | undefined = BUTANE
  for (const step of path === '' ? [] : path.split('.')) {
    if (type?.kind === 'list') type = type.of
    type = type?.kind === 'struct' ? type.fields.find(({ name }) => name === step)?.type : undefined
  }
  const found = type?.kind === 'list' ? type.of : type
  return found?.kind === 'struct' && found.fields.some(({ name }) => name === key)
}
