import { formatGoYamlV3Error } from '../../base/go/yaml-error.ts'
import type { GoYamlDocument } from '../../base/go/yaml-node.ts'
import { parseGoYaml } from '../../base/go/yaml-parse.ts'
import { stringField, type TypedStruct } from '../cloudinit/decode.ts'
import type { SkippedKey } from '../cloudinit/event.ts'
import { validateButaneConfig } from './butane-check.ts'
import { decodeGoYaml } from './butane-decode.ts'
import { type ButaneEntry, formatReportEntry } from './butane-report.ts'
import { BUTANE_SCHEMA, COMMON_FIELDS } from './butane-schema.ts'
import { type ButaneStruct, type SchemaGeneration, schemaForGeneration } from './butane-type.ts'
import { findUnusedKeys, toSkippedKeys } from './butane-unused.ts'
import { validateIgnitionConfig } from './check.ts'
import { findDuplicates } from './duplicates.ts'
import { serializeIgnitionConfig } from './json.ts'
import { findUnsupportedFields, translateToIgnition } from './translate.ts'

/** Describes one supported Butane variant and version. */
export interface ButaneTranslator {
  readonly variant: 'flatcar' | 'fcos'
  readonly generation: SchemaGeneration
  /** The Ignition spec version of the output, e.g. "3.3.0". */
  readonly ignition: string
  /** The Go package names of the root type and of all other types, as used in error messages. */
  readonly packages: readonly [string, string]
  /** The top-level keys of the variant that the schema lacks. */
  readonly sections?: readonly string[]
  /** True if the version is newer than the schema, which may therefore lack any of its keys. */
  readonly isNewer?: boolean
}

const FCOS_1_3 = { sections: ['boot_device'] }
const FCOS_1_5 = { sections: ['boot_device', 'grub'] }
const FCOS_NEWER = { ...FCOS_1_5, generation: 6, isNewer: true } as const

/** Source: Butane's list of specifications, as of July 2026. */
const TRANSLATORS: ReadonlyMap<string, ButaneTranslator> = new Map([
  translator('flatcar', '1.0.0', { generation: 4, ignition: '3.3.0', base: 'v0_4' }),
  translator('flatcar', '1.1.0', { generation: 5, ignition: '3.4.0', base: 'v0_5' }),
  translator('flatcar', '1.2.0-experimental', {
    generation: 6,
    ignition: '3.5.0-experimental',
    base: 'v0_6_exp',
  }),
  translator('fcos', '1.0.0', { generation: 1, ignition: '3.0.0', base: 'v0_1' }),
  translator('fcos', '1.1.0', { generation: 2, ignition: '3.1.0', base: 'v0_2' }),
  translator('fcos', '1.2.0', { generation: 3, ignition: '3.2.0', base: 'v0_3' }),
  translator('fcos', '1.3.0', { ...FCOS_1_3, generation: 3, ignition: '3.2.0', base: 'v0_3' }),
  translator('fcos', '1.4.0', { ...FCOS_1_3, generation: 4, ignition: '3.3.0', base: 'v0_4' }),
  translator('fcos', '1.5.0', { ...FCOS_1_5, generation: 5, ignition: '3.4.0', base: 'v0_5' }),
  translator('fcos', '1.6.0', { ...FCOS_NEWER, ignition: '3.5.0', base: 'v0_6' }),
  translator('fcos', '1.7.0', { ...FCOS_NEWER, ignition: '3.6.0', base: 'v0_7' }),
])

function translator(
  variant: ButaneTranslator['variant'],
  version: string,
  { base, ...more }: Omit<ButaneTranslator, 'variant' | 'packages'> & { readonly base: string },
): [string, ButaneTranslator] {
  const rootPackage = version
    .replace(/^(\d+)\.(\d+)\.\d+/, 'v$1_$2')
    .replace('-experimental', '_exp')
  return [`${variant} ${version}`, { variant, ...more, packages: [rootPackage, base] }]
}

/** Returns undefined if the variant or version is not supported. */
export function findTranslator(variant: string, version: string): ButaneTranslator | undefined {
  return TRANSLATORS.get(`${variant} ${version}`)
}

/** Returns the newest stable version of a variant that is supported. */
export const findNewestVersion = (variant: string): string | undefined =>
  [...TRANSLATORS.keys()]
    .findLast((key) => key.startsWith(`${variant} `) && !key.endsWith('-experimental'))
    ?.slice(variant.length + 1)

export interface ButaneTranslation {
  /** The parsed YAML that `entries` refer to, if available. */
  readonly document: GoYamlDocument | undefined
  readonly entries: readonly ButaneEntry[]
  readonly result:
    | {
        readonly kind: 'translated'
        readonly schema: ButaneStruct
        readonly config: TypedStruct
        /** The Ignition spec version, e.g. "3.3.0". */
        readonly version: string
        readonly variant: ButaneTranslator['variant']
        readonly skippedKeys: readonly SkippedKey[]
      }
    | { readonly kind: 'failed'; readonly problem: string }
}

/**
 * Translates a Butane config to an Ignition config and collects Butane's report.
 *
 * @param asUpstream - True to report what Butane does without `--files-dir`. By default, a local
 *   file has unknown content, and a key that a newer version may have is skipped.
 *
 * Departure: only `flatcar` and `fcos` are supported, without the sections that only `fcos` has,
 * such as `boot_device`. Any other variant is reported as unknown.
 * See `unsupported-configs` in docs/fidelity.md.
 * Source: Butane 0.19.0, config/config.go, TranslateBytes; config/util/util.go, TranslateBytes.
 */
export function translateButane(text: string, asUpstream = false): ButaneTranslation {
  const document = parseGoYaml(text, 'v3')
  if (document.kind === 'failed') {
    return failed(`Error unmarshaling yaml: ${formatGoYamlV3Error(document)}`)
  }
  const common = decodeGoYaml(document, COMMON_FIELDS, 'config')
  if (common.kind === 'failed') return failed(`Error unmarshaling yaml: ${common.message}`)
  const variant = stringField(common.value, 'variant')
  if (variant === '') return failed('error parsing variant; must be specified')
  const version = normalizeVersion(stringField(common.value, 'version'))
  if (version === undefined) return failed('error parsing version; must be a valid semver')
  const translator = findTranslator(variant, version)
  if (translator === undefined) {
    return failed(`No translator exists for variant ${variant} with version ${version}`)
  }
  return translateWith(translator, document, asUpstream)
}

function failed(
  problem: string,
  document?: GoYamlDocument,
  entries: readonly ButaneEntry[] = [],
): ButaneTranslation {
  return { document, entries, result: { kind: 'failed', problem } }
}

/**
 * Normalizes a semantic version, or returns undefined if it is invalid. Source: go-semver,
 * NewVersion.
 */
function normalizeVersion(text: string): string | undefined {
  const match = /^(\d+)\.(\d+)\.(\d+)(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?$/.exec(text)
  if (match === null) return undefined
  const [, major, minor, patch, more = '', metadata = ''] = match
  return `${[major, minor, patch].map(Number).join('.')}${more}${metadata}`
}

const SOURCE_INVALID = 'source config is invalid'
const RESULT_INVALID = 'config generated was invalid'

function translateWith(
  translator: ButaneTranslator,
  document: GoYamlDocument,
  asUpstream: boolean,
): ButaneTranslation {
  const schema = documentSchema(translator)
  const decoded = decodeGoYaml(document, schema, translator.packages[1])
  if (decoded.kind === 'failed') return failed(decoded.message, document)
  const validation = runValidationStages(translator, document, decoded.value, asUpstream)
  const { stages, config, skippedKeys } = validation
  const entries: ButaneEntry[] = []
  for (const { found, problem } of stages) {
    entries.push(...found)
    if (entries.some(({ kind }) => kind === 'error')) return failed(problem, document, entries)
  }
  const { generation, ignition, variant } = translator
  const result = {
    kind: 'translated',
    schema: schemaForGeneration(BUTANE_SCHEMA, generation),
    config,
    version: ignition,
    variant,
    skippedKeys,
  } as const
  return { document, entries, result }
}

/** Returns a translator's schema, with the root type named as in error messages. */
export function documentSchema({ generation, packages }: ButaneTranslator): ButaneStruct {
  return schemaForGeneration({ ...BUTANE_SCHEMA, name: `${packages[0]}.Config` }, generation)
}

/**
 * The results of all validation stages, in order. Butane stops after the first stage that has an
 * error.
 */
export interface ValidationStages {
  readonly config: TypedStruct
  readonly skippedKeys: readonly SkippedKey[]
  readonly stages: readonly {
    readonly found: readonly ButaneEntry[]
    /** The fatal message if this stage has an error. */
    readonly problem: string
  }[]
}

/**
 * Runs every validation stage on a decoded config, including those that Butane would skip after an
 * error.
 */
export function runValidationStages(
  { variant, generation, ignition, sections = [], isNewer = false }: ButaneTranslator,
  document: GoYamlDocument,
  value: TypedStruct,
  asUpstream = false,
): ValidationStages {
  const schema = schemaForGeneration(BUTANE_SCHEMA, generation)
  const translation = translateToIgnition(schema, value, generation, asUpstream)
  const { config, originOf } = translation
  const generated = [
    ...findDuplicates(schema, config),
    ...validateIgnitionConfig(schema, config, Number(ignition.split('.')[1])),
  ].map((entry) => ({ ...entry, path: originOf(entry.path) }))
  const isSkipped = ({ path, isKey }: ButaneEntry) =>
    isKey === true && ((isNewer && !asUpstream) || sections.includes(path.join('.')))
  const unused = findUnusedKeys(document, schema, value)
  const stages = [
    { found: unused.filter((entry) => !isSkipped(entry)), problem: SOURCE_INVALID },
    { found: validateButaneConfig(schema, value), problem: SOURCE_INVALID },
    { found: translation.entries, problem: SOURCE_INVALID },
    {
      found: variant === 'flatcar' && generation < 6 ? findUnsupportedFields(config) : [],
      problem: SOURCE_INVALID,
    },
    { found: generated, problem: RESULT_INVALID },
  ]
  return { config, stages, skippedKeys: toSkippedKeys(document, unused.filter(isSkipped)) }
}

/** Command-line flags of `butane`. */
export interface ButaneOptions {
  /** `--strict`: fail on any warning. */
  readonly isStrict?: boolean
  /** `--pretty`. */
  readonly isPretty?: boolean
}

/** The output and exit code of `butane`. */
export interface ButaneRun {
  readonly stdout: string
  readonly stderr: string
  readonly exitCode: 0 | 1
}

/**
 * Simulates `butane < FILE`. The report goes to stderr and the Ignition config to stdout.
 *
 * Source: Butane 0.19.0, internal/main.go, main.
 */
export function runButane(text: string, options: ButaneOptions = {}): ButaneRun {
  const { document, entries, result } = translateButane(text, true)
  const report =
    document === undefined ? [] : entries.map((entry) => formatReportEntry(document, entry))
  const fail = (problem: string): ButaneRun => {
    return { stdout: '', stderr: [...report, problem, ''].join('\n'), exitCode: 1 }
  }
  if (result.kind === 'failed') return fail(`Error translating config: ${result.problem}`)
  if (options.isStrict === true && entries.length > 0) {
    return fail('Config produced warnings and --strict was specified')
  }
  const json = serializeIgnitionConfig({ ...result, isPretty: options.isPretty ?? false })
  const stderr = report.map((line) => `${line}\n`).join('')
  return { stdout: `${json}\n`, stderr, exitCode: 0 }
}
