import { hashText } from '../../base/hash.ts'
import { sourceText } from '../../base/text/source.ts'
import { loneByte } from '../../base/text/utf8.ts'
import { parseYaml, plainValue } from '../../base/text/yaml.ts'
import { type Bytes, bytesFromText } from '../../sim/network/http.ts'

/** Longer texts stand in files of their own. */
const LONGEST_INSIDE = 4096
/** All documents and all steps that stand in the scenario itself: a longer one would not be read. */
const MAX_INSIDE = 262_144

/** The files beside a scenario that is being written. */
export class WrittenFiles {
  /** By name, which follows from the content: the same content is one file, also of two scenarios. */
  readonly files = new Map<string, Bytes>()
  private documentsInside = 0

  /** Keeps bytes in a file. @returns Its name. */
  add(kind: string, bytes: Bytes, ending: string): string {
    const word = (lane: number) => (hashText(bytes, lane) >>> 0).toString(16).padStart(8, '0')
    const name = `${kind}-${word(1)}${word(2)}.${ending}`
    this.files.set(name, bytes)
    return name
  }

  /** How `user-data` names a document: by itself, or by a file where it is long, odd or one line. */
  document(text: string): string {
    const inside = this.documentsInside + text.length
    if (text.includes('\n') && inside <= MAX_INSIDE && isWritable(text)) {
      this.documentsInside = inside
      return text
    }
    return this.add('user-data', bytesOfDocument(text), 'yaml')
  }
}

/** Keys of a scenario that hold its steps, or name the file that does where they are many. */
export function stepsOrFile<S>(
  beside: WrittenFiles,
  steps: readonly S[],
): { steps?: S[]; 'more-steps'?: string } {
  if (steps.length === 0) return {}
  const lines = steps.map((step) => `${JSON.stringify(step)}\n`).join('')
  if (lines.length <= MAX_INSIDE) return { steps: [...steps] }
  return { 'more-steps': beside.add('steps', bytesFromText(lines), 'ndjson') }
}

/** Whether a text is short enough for a scenario, and read there as it was written. */
export function isWritable(text: string): boolean {
  if (text.length > LONGEST_INSIDE) return false
  if (/^[\x20-\x7e]*$/.test(text)) return true
  const { document, issues } = parseYaml(sourceText('', JSON.stringify([text])))
  const [read] = issues.length === 0 ? (plainValue(document) as readonly unknown[]) : []
  return read === text
}

/** What a file holds that is read as this text: packed by gzip, or UTF-8 with bytes that are none. */
function bytesOfDocument(text: string): Bytes {
  if (text.startsWith('\x1f\x8b')) return text
  let bytes = ''
  let from = 0
  for (let at = 0; at < text.length; at += 1) {
    const byte = loneByte(text, at)
    if (byte === undefined) continue
    bytes += bytesFromText(text.slice(from, at)) + String.fromCharCode(byte)
    from = at + 1
  }
  return bytes + bytesFromText(text.slice(from))
}
