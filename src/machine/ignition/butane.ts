import { goYaml3Message } from '../../base/go/yaml-error.ts'
import type { LibyamlDocument } from '../../base/go/yaml-node.ts'
import { readLibyaml } from '../../base/go/yaml-parse.ts'
import { type TypedStruct, textOf } from '../cloudinit/decode.ts'
import { checkSource } from './butane-check.ts'
import { decodeGoYaml } from './butane-decode.ts'
import { type ButaneEntry, formatEntry } from './butane-report.ts'
import { BUTANE, COMMON_FIELDS } from './butane-schema.ts'
import { asOf, type ButaneStruct, type Generation } from './butane-type.ts'
import { unusedKeys } from './butane-unused.ts'
import { checkIgnition } from './check.ts'
import { findDuplicates } from './duplicates.ts'
import { ignitionJson } from './json.ts'
import { forbiddenFields, translate } from './translate.ts'

/** A kind of document that can be translated. */
export interface Translator {
  readonly variant: 'flatcar' | 'fcos'
  readonly generation: Generation
  /** Of the format of Ignition: "3.3.0". */
  readonly ignition: string
  /** Go's packages of the root and of all else, as messages name them. */
  readonly packages: readonly [string, string]
}

const TRANSLATORS: ReadonlyMap<string, Translator> = new Map([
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
])

function translator(
  variant: Translator['variant'],
  version: string,
  { base, ...more }: Pick<Translator, 'generation' | 'ignition'> & { readonly base: string },
): [string, Translator] {
  const own = version.replace(/^(\d+)\.(\d+)\.\d+/, 'v$1_$2').replace('-experimental', '_exp')
  return [`${variant} ${version}`, { variant, ...more, packages: [own, base] }]
}

/** Who translates a variant and version; undefined when nobody does. */
export function translatorOf(variant: string, version: string): Translator | undefined {
  return TRANSLATORS.get(`${variant} ${version}`)
}

/** What became of a document. */
export interface ButaneTranslation {
  /** The document, where it could be read: what `entries` are about. */
  readonly document: LibyamlDocument | undefined
  readonly entries: readonly ButaneEntry[]
  readonly result:
    | {
        readonly kind: 'translated'
        readonly schema: ButaneStruct
        readonly config: TypedStruct
        /** Of the format of Ignition: "3.3.0". */
        readonly version: string
      }
    | { readonly kind: 'failed'; readonly problem: string }
}

/**
 * Translates a Butane document for Ignition, with everything that Butane reports on the way.
 *
 * Departure: of the variants, `flatcar` and the first `fcos` are known; for any other the answer is that of
 * an unknown one.
 *
 * Source: Butane 0.19.0, config/config.go, TranslateBytes; config/util/util.go, TranslateBytes.
 */
export function translateButane(text: string): ButaneTranslation {
  const document = readLibyaml(text, 'v3')
  if (document.kind === 'failed') {
    return failed(`Error unmarshaling yaml: ${goYaml3Message(document)}`)
  }
  const common = decodeGoYaml(document, COMMON_FIELDS, 'config')
  if (common.kind === 'failed') return failed(`Error unmarshaling yaml: ${common.message}`)
  const variant = textOf(common.value, 'variant')
  if (variant === '') return failed('error parsing variant; must be specified')
  const version = cleanVersion(textOf(common.value, 'version'))
  if (version === undefined) return failed('error parsing version; must be a valid semver')
  const translator = translatorOf(variant, version)
  if (translator === undefined) {
    return failed(`No translator exists for variant ${variant} with version ${version}`)
  }
  return translateWith(translator, document)
}

function failed(
  problem: string,
  document?: LibyamlDocument,
  entries: readonly ButaneEntry[] = [],
): ButaneTranslation {
  return { document, entries, result: { kind: 'failed', problem } }
}

/** A version as it is looked up; undefined for what is none. Source: go-semver, NewVersion. */
function cleanVersion(text: string): string | undefined {
  const match = /^(\d+)\.(\d+)\.(\d+)(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?$/.exec(text)
  if (match === null) return undefined
  const [, major, minor, patch, more = '', metadata = ''] = match
  return `${[major, minor, patch].map(Number).join('.')}${more}${metadata}`
}

const SOURCE_INVALID = 'source config is invalid'
const RESULT_INVALID = 'config generated was invalid'

function translateWith(translator: Translator, document: LibyamlDocument): ButaneTranslation {
  const schema = documentSchema(translator)
  const decoded = decodeGoYaml(document, schema, translator.packages[1])
  if (decoded.kind === 'failed') return failed(decoded.message, document)
  const examination = examine(translator, document, decoded.value)
  const { stages, config } = examination
  const entries: ButaneEntry[] = []
  for (const { found, problem } of stages) {
    entries.push(...found)
    if (entries.some(({ kind }) => kind === 'error')) return failed(problem, document, entries)
  }
  const { generation, ignition } = translator
  const result = {
    kind: 'translated',
    schema: asOf(BUTANE, generation),
    config,
    version: ignition,
  } as const
  return { document, entries, result }
}

/** The schema of a document, with the root's name as messages have it. */
export function documentSchema({ generation, packages }: Translator): ButaneStruct {
  return asOf({ ...BUTANE, name: `${packages[0]}.Config` }, generation)
}

/** What the checks of a document find, one stage after the other; an error ends the run after its stage. */
export interface Examination {
  readonly config: TypedStruct
  readonly stages: readonly {
    readonly found: readonly ButaneEntry[]
    /** What the run ends with. */
    readonly problem: string
  }[]
}

/** Every check of a document that could be decoded, also those that a run with errors does not reach. */
export function examine(
  { variant, generation, ignition }: Translator,
  document: LibyamlDocument,
  value: TypedStruct,
): Examination {
  const schema = asOf(BUTANE, generation)
  const translation = translate(schema, value, generation)
  const { config, originOf } = translation
  const generated = [
    ...findDuplicates(schema, config),
    ...checkIgnition(schema, config, Number(ignition.split('.')[1])),
  ].map((entry) => ({ ...entry, path: originOf(entry.path) }))
  const stages = [
    { found: unusedKeys(document, schema, value), problem: SOURCE_INVALID },
    { found: checkSource(schema, value), problem: SOURCE_INVALID },
    { found: translation.entries, problem: SOURCE_INVALID },
    { found: variant === 'flatcar' ? forbiddenFields(config) : [], problem: SOURCE_INVALID },
    { found: generated, problem: RESULT_INVALID },
  ]
  return { config, stages }
}

/** How the program was called. */
export interface ButaneOptions {
  /** `--strict`: a report with any line is a failure. */
  readonly isStrict?: boolean
  /** `--pretty`. */
  readonly isPretty?: boolean
}

/** What a run of the program prints, and how it ends. */
export interface ButaneRun {
  readonly stdout: string
  readonly stderr: string
  readonly exitCode: 0 | 1
}

/**
 * `butane < FILE`: report on the standard error stream, result on the standard output.
 *
 * Source: Butane 0.19.0, internal/main.go, main.
 */
export function runButane(text: string, options: ButaneOptions = {}): ButaneRun {
  const { document, entries, result } = translateButane(text)
  const report = document === undefined ? [] : entries.map((entry) => formatEntry(document, entry))
  const ended = (problem: string): ButaneRun => {
    return { stdout: '', stderr: [...report, problem, ''].join('\n'), exitCode: 1 }
  }
  if (result.kind === 'failed') return ended(`Error translating config: ${result.problem}`)
  if (options.isStrict === true && entries.length > 0) {
    return ended('Config produced warnings and --strict was specified')
  }
  const json = ignitionJson({ ...result, isPretty: options.isPretty ?? false })
  const stderr = report.map((line) => `${line}\n`).join('')
  return { stdout: `${json}\n`, stderr, exitCode: 0 }
}
