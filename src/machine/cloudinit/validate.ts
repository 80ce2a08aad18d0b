import { decodeContent } from '../../base/go/decode-content.ts'
import { cleanPath } from '../../base/go/path.ts'
import { goQuote } from '../../base/go/quote.ts'
import { parseRequestUri } from '../../base/go/url.ts'
import { formatGoYamlV1Error } from '../../base/go/yaml-error.ts'
import { parseGoYaml } from '../../base/go/yaml-parse.ts'
import { decodeYamlDocument } from '../../base/go/yaml-value.ts'
import { decodeWithSchema } from './decode.ts'
import { CLOUD_CONFIG_SCHEMA, formatSchemaType } from './schema.ts'
import { hasExpectedType, listSettings, type Setting, type ValueType } from './settings.ts'
import { classifyUserData, decompressUserData } from './user-data.ts'

/** One line of the validator's report. */
export interface ReportLine {
  /** 1-based, or 0 if unknown. For YAML errors upstream reports one less than the actual line. */
  readonly line: number
  readonly kind: 'error' | 'warning' | 'info'
  readonly message: string
}

export type ValidationResult =
  | { readonly kind: 'report'; readonly lines: readonly ReportLine[] }
  /** The validator panicked. It prints this message instead of a report. */
  | { readonly kind: 'crashed'; readonly message: string }

/** Formats a report line, e.g. `line 4: warning: deprecated key "etcd" (...)`. */
export function formatReportLine(report: ReportLine): string {
  return `line ${report.line}: ${report.kind}: ${report.message}`
}

/**
 * Runs the validator of the final coreos-cloudinit release on user-data, before substitution.
 * Scripts, Ignition configs and empty user-data produce an empty report.
 *
 * Sibling keys are reported in line order; upstream's order is random.
 *
 * Source: coreos-cloudinit 1.14, config/validate/validate.go and rules.go.
 */
export function validateUserData(text: string): ValidationResult {
  switch (classifyUserData(text)) {
    case 'cloud-config':
      return validateCloudConfig(text)
    case 'unknown':
      return { kind: 'report', lines: [{ line: 1, kind: 'error', message: WRONG_HEADER }] }
    default:
      return { kind: 'report', lines: [] }
  }
}

/** The validator's output after the fetch, and its exit code. */
export interface ValidatorRun {
  readonly stderr: readonly string[]
  /** 1 if the report is not empty. */
  readonly exitCode: 0 | 1
}

/**
 * Simulates `coreos-cloudinit -validate`.
 *
 * @param raw - Plain text, or gzip data with one character per byte.
 *
 * Source: coreos-cloudinit 1.14, coreos-cloudinit.go, main.
 */
export function runCloudinitValidator(raw: string): ValidatorRun {
  const { text, problem } = decompressUserData(raw)
  if (problem !== undefined) {
    const line = `Failed decompressing user-data from datasource: ${problem}. Continuing...`
    return { stderr: [line], exitCode: 0 }
  }
  const result = validateUserData(text)
  if (result.kind === 'crashed') return { stderr: [result.message], exitCode: 1 }
  return { stderr: result.lines.map(formatReportLine), exitCode: result.lines.length > 0 ? 1 : 0 }
}

const WRONG_HEADER = 'must be "#cloud-config" or begin with "#!"'

function validateCloudConfig(text: string): ValidationResult {
  const lines: ReportLine[] = []
  const settings = parseSettings(text, lines)
  const panic = settings.map(patternPanic).find((message) => message !== undefined)
  if (panic !== undefined) {
    return { kind: 'crashed', message: `Failed while validating user_data (${goQuote(panic)})` }
  }
  return { kind: 'report', lines: [...lines, ...RULES.flatMap((rule) => settings.flatMap(rule))] }
}

/** A YAML error is added to `lines`, and the document is then validated as if it were null. */
function parseSettings(text: string, lines: ReportLine[]): readonly Setting[] {
  const document = parseGoYaml(text)
  if (document.kind === 'failed') {
    lines.push(yamlErrorLine(formatGoYamlV1Error(document)))
    return listSettings(text, { kind: 'null' }, undefined)
  }
  const value = decodeYamlDocument(document)
  if (value.kind === 'failed') {
    lines.push(yamlErrorLine(`YAML error: ${value.problem}`))
    return listSettings(text, { kind: 'null' }, undefined)
  }
  // A root that is not a map decodes like an empty document.
  const root =
    value.value.kind === 'map' ? value.value : { kind: 'map' as const, entries: new Map() }
  return listSettings(text, root, decodeWithSchema(document, CLOUD_CONFIG_SCHEMA).value)
}

function yamlErrorLine(message: string): ReportLine {
  const match = /^YAML error: (?:line (\d+): )?(.*)$/s.exec(message)
  const line = match?.[1] === undefined ? 1 : Number(match[1])
  return { line, kind: 'error', message: match?.[2] ?? message }
}

type Rule = (setting: Setting) => readonly ReportLine[]

/** A rule with a fixed message, for the non-null settings at one path. */
function ruleAt(
  path: string,
  kind: ReportLine['kind'],
  message: string,
  isViolated: (value: string) => boolean,
): Rule {
  return (setting) =>
    isSetAt(path, setting) && isViolated(formatValue(setting))
      ? [{ line: setting.line, kind, message }]
      : []
}

const isSetAt = (path: string, setting: Setting): boolean =>
  setting.path === path && setting.type !== 'null' && !setting.isShadowed

/** The report is grouped by rule, in this order. */
const RULES: readonly Rule[] = [
  ruleAt(
    'coreos.etcd.discovery',
    'warning',
    'discovery URL is not valid',
    (url) => parseRequestUri(url).kind !== 'url',
  ),
  undecodableContent,
  schemaWarnings,
  patternMismatch,
  // A plain prefix test on the directory, so /usrlocal/x is reported too.
  ruleAt(
    'write_files.*.path',
    'error',
    'file cannot be written to a read-only filesystem',
    (path) => cleanPath(path.slice(0, path.lastIndexOf('/') + 1)).startsWith('/usr'),
  ),
  ruleAt('coreos.write_files', 'info', "write_files doesn't belong under coreos", () => true),
]

function undecodableContent(setting: Setting): readonly ReportLine[] {
  if (!isSetAt('write_files.*.encoding', setting)) return []
  const encoding = formatValue(setting)
  const content = setting.siblings.find(({ name }) => name === 'content')
  if (decodeContent(formatValue(content), encoding).kind === 'decoded') return []
  const message = `content cannot be decoded as ${goQuote(encoding)}`
  return [{ line: content?.line ?? 0, kind: 'error', message }]
}

function schemaWarnings(setting: Setting): readonly ReportLine[] {
  if (setting.isInsideMismatch) return []
  const { line, schema } = setting
  const name = goQuote(setting.name)
  const warning = (message: string): ReportLine[] => [{ line, kind: 'warning', message }]
  if (schema === undefined) return warning(`unrecognized key ${name}`)
  const { deprecated } = schema
  return [
    ...(deprecated === undefined ? [] : warning(`deprecated key ${name} (${deprecated})`)),
    ...(hasExpectedType(setting)
      ? []
      : warning(`incorrect type for ${name} (want ${formatSchemaType(schema)})`)),
  ]
}

const patternOf = ({ schema }: Setting): RegExp | undefined =>
  schema !== undefined && 'valid' in schema ? schema.valid : undefined

/** Go's zero values count as unset, and need not match. */
function patternMismatch(setting: Setting): readonly ReportLine[] {
  const { line, type, text } = setting
  if (patternOf(setting)?.test(text) !== false) return []
  const isZero = type === 'string' ? text === '' : text === 'false' || Number(text) === 0
  return isZero ? [] : [{ line, kind: 'error', message: `invalid value ${text}` }]
}

/** The real validator panics if an option with a pattern has a value that is not a scalar. */
function patternPanic(setting: Setting): string | undefined {
  if (patternOf(setting) === undefined) return undefined
  if (setting.type === 'null') return 'reflect: call of reflect.Value.Interface on zero Value'
  const goType = GO_COLLECTION_TYPES[setting.type]
  return goType && `runtime error: comparing uncomparable type ${goType}`
}

const GO_COLLECTION_TYPES: Readonly<Partial<Record<ValueType, string>>> = {
  list: '[]interface {}',
  map: 'map[interface {}]interface {}',
}

/** Formats a value like Go's `reflect.Value.String`: anything but a string becomes a placeholder. */
function formatValue(setting: Setting | undefined): string {
  if (setting === undefined || setting.type === 'null') return '<invalid Value>'
  const { type, text } = setting
  return type === 'string' ? text : `<${GO_COLLECTION_TYPES[type] ?? type} Value>`
}
