import { goYaml2Message } from '../../../base/go/yaml-error.ts'
import { readLibyaml } from '../../../base/go/yaml-parse.ts'
import type { YamlValue } from '../../../base/go/yaml-scalar.ts'
import { documentValue } from '../../../base/go/yaml-value.ts'
import {
  decodeFields,
  mismatch,
  nameOfValue,
  PROXY_FIELDS,
  SERVER_FIELDS,
} from './config-decoding.ts'
import { FLAGS } from './flag-table.ts'
import type { Settings } from './flags.ts'
import type { OutputLine } from './output-line.ts'
import { readUrls } from './urls.ts'

/** How a process ends over its configuration file. */
export type FileRefusal =
  /** Told as a failed check. */
  | { readonly kind: 'failed'; readonly why: string }
  /** Ends at once with this line. */
  | { readonly kind: 'exits'; readonly code: number; readonly line: OutputLine }

/** A configuration file's settings, or how the process ends over it. */
export type FileReading =
  | {
      readonly kind: 'settings'
      readonly settings: Settings
      /** What is wrong with the settings of a proxy: it shows when a server's were checked. */
      readonly later: FileRefusal | undefined
    }
  | FileRefusal

/**
 * Reads a configuration file: its keys are flags' names, but for the sections about certificates.
 *
 * @param text Undefined: the file is not there.
 *
 * Source: etcd v3.4.23, embed/config.go, configFromFile; etcdmain/config.go, configFromFile.
 */
export function readConfigFile(path: string, text: string | undefined): FileReading {
  if (text === undefined) return failed(`open ${path}: no such file or directory`)
  const document = readLibyaml(text, 'v3')
  if (document.kind === 'failed') return unreadable(goYaml2Message(document))
  const result = documentValue(document)
  if (result.kind === 'failed') return unreadable(`yaml: ${result.problem}`)
  const { value } = result
  const endless = endlessNumber(value)
  if (endless !== undefined) return unreadable(`json: unsupported value: ${endless}`)
  const entries = value.kind === 'null' ? new Map<string, YamlValue>() : entriesOf(value)
  if (entries === undefined) {
    return failed(mismatch({ found: nameOfValue(value), type: 'embed.configYAML' }, 'value'))
  }
  const server = { name: 'configYAML', fields: SERVER_FIELDS, isLenient: false }
  const decoded = decodeFields(entries, server)
  if (decoded.complaint !== undefined) return failed(decoded.complaint)
  const settings = new Map(decoded.settings)
  const wrong = readUrlLists(settings)
  if (wrong !== undefined) return wrong
  return { kind: 'settings', settings, later: readProxy(entries, settings) }
}

const failed = (why: string): FileRefusal => ({ kind: 'failed', why })

const unreadable = (why: string): FileRefusal => failed(`error converting YAML to JSON: ${why}`)

const entriesOf = (value: YamlValue): ReadonlyMap<string, YamlValue> | undefined =>
  value.kind === 'map' ? value.entries : undefined

/** JSON has no word for what is endless or no number: such a value, as Go prints it. */
function endlessNumber(value: YamlValue): string | undefined {
  switch (value.kind) {
    case 'float':
      if (Number.isFinite(value.value)) return undefined
      return Number.isNaN(value.value) ? 'NaN' : value.value > 0 ? '+Inf' : '-Inf'
    case 'list':
      return value.items.map(endlessNumber).find((found) => found !== undefined)
    case 'map':
      return [...value.entries.values()].map(endlessNumber).find((found) => found !== undefined)
    default:
      return undefined
  }
}

/** In the order in which they are read, with what upstream calls them when they are wrong. */
const URL_LISTS = [
  ['listen-peer-urls', 'listen-peer-urls'],
  ['listen-client-urls', 'listen-client-urls'],
  ['initial-advertise-peer-urls', 'initial-advertise-peer-urls'],
  ['advertise-client-urls', 'advertise-peer-urls'],
  ['listen-metrics-urls', 'listen-metrics-urls'],
] as const

function readUrlLists(settings: Map<string, string>): FileRefusal | undefined {
  for (const [name, told] of URL_LISTS) {
    const text = settings.get(name) ?? ''
    settings.delete(name)
    if (text === '') continue
    const reading = readUrls(text.split(','))
    if (reading.kind === 'error') {
      const why = `unexpected error setting up ${told}: ${reading.message}`
      return { kind: 'exits', code: 1, line: { stream: 'stderr', text: why } }
    }
    settings.set(name, reading.urls.join(','))
  }
  if (settings.get('initial-cluster-state') === '') settings.delete('initial-cluster-state')
  return undefined
}

function readProxy(
  entries: ReadonlyMap<string, YamlValue>,
  settings: Map<string, string>,
): FileRefusal | undefined {
  const proxy = { name: 'configProxy', fields: PROXY_FIELDS, isLenient: true }
  const decoded = decodeFields(entries, proxy)
  if (decoded.complaint !== undefined) return failed(decoded.complaint)
  for (const [name, text] of decoded.settings) {
    if (text !== '') settings.set(name, text)
  }
  return wrongChoice(settings, 'discovery-fallback') ?? wrongChoice(settings, 'proxy')
}

/** The line has no package: it comes from another log. */
function wrongChoice(settings: Settings, name: string): FileRefusal | undefined {
  const type = FLAGS.get(name)?.type
  const text = settings.get(name)
  if (text === undefined || (type?.kind === 'choice' && type.words.includes(text))) return undefined
  const what = name === 'proxy' ? 'proxyFlag' : 'discovery-fallback flag'
  const why = `I | unexpected error setting up ${what}: invalid value`
  return { kind: 'exits', code: 1, line: { stream: 'stderr', text: why } }
}
