import { sourceText } from '../../base/text/source.ts'
import { classifyUserData } from '../cloudinit/user-data.ts'
import { lintUserData } from './lint.ts'
import { explainYaml } from './parse-errors.ts'
import { mendYaml } from './repair-yaml.ts'

/** Mistakes of one document that are mended; one with more is written anew. */
const MOST = 50

/**
 * A cloud-config as it was most likely meant: its header and its YAML are mended, keys have their right names, and
 * stand where they are read. What nobody can guess stays.
 */
export function mendedDocument(text: string): string {
  const isHeaded = classifyUserData(text) === 'cloud-config'
  let mended = withoutTabs(isHeaded ? text : withHeader(text))
  for (let round = 0; round < MOST; round += 1) {
    const source = sourceText('user-data', mended)
    const issue = explainYaml(source)
    if (issue === undefined) break
    const place = { line: issue.line ?? 1, column: issue.column ?? 1 }
    mended = mendYaml(source, place, issue.code).text
  }
  for (let round = 0; round < MOST; round += 1) {
    const next = withKeyMended(mended)
    if (next === mended) break
    mended = next
  }
  return mended
}

/** The first line is the header, or a failed attempt at one, or the document begins at once. */
function withHeader(text: string): string {
  const [first = '', ...lines] = text.split('\n')
  const isAttempt = /^\W*(?:cloud[-_ ]?config|---)?\W*$/i.test(first)
  return ['#cloud-config', ...(isAttempt ? [] : [first]), ...lines].join('\n')
}

/** Lines that begin with a tab stand as deep as the one before, or below it. */
function withoutTabs(text: string): string {
  const lines: string[] = []
  for (const line of text.split('\n')) {
    const before = lines.at(-1) ?? ''
    const depth = depthOf(before) + (/:\s*$/.test(before) ? 2 : 0)
    lines.push(/^ *\t/.test(line) ? ' '.repeat(depth) + line.trimStart() : line)
  }
  return lines.join('\n')
}

/** The first key that is silently left out, where it is read; the same text when none can be helped. */
function withKeyMended(text: string): string {
  const lines = text.split('\n')
  for (const issue of lintUserData('user-data', text)) {
    const { code, message, hint, line = 1 } = issue
    const at = line - 1
    const [, written = ''] = /"([^"]+)"/.exec(message) ?? []
    const [, near] = /^Write "([^"]+)" if that is meant/.exec(hint) ?? []
    if (code.endsWith('_UNKNOWN_KEY') && near !== undefined) {
      return lines.with(at, (lines[at] ?? '').replace(written, near)).join('\n')
    }
    if (code.endsWith('_UNKNOWN_KEY') && hint.includes('below "coreos:"')) {
      return shifted(lines, at, 2 - depthOf(lines[at])).join('\n')
    }
    const [before, own] = [depthOf(lines[at - 1]), depthOf(lines[at])]
    if (code.endsWith('_UNKNOWN_KEY') && message.includes('under "coreos"') && before > own) {
      return shifted(lines, at, before - own).join('\n')
    }
    const url = URLS_OF_ETCD2.get(written.replace('_', '-'))
    if (code.endsWith('_UNKNOWN_KEY') && message.includes('etcd2"') && url !== undefined) {
      const host = /: *"?(.*?):\d+/.exec(lines[at] ?? '')?.[1] ?? '$private_ipv4'
      const all = url.map((line) => `${' '.repeat(own)}${line.replace('HOST', host)}`)
      return lines.toSpliced(at, 1, ...all).join('\n')
    }
    if (code.endsWith('_WRONG_TYPE') && hint.startsWith('Begin each element')) {
      const below = lines[at + 1] ?? ''
      const named = /^( +)([\w@-]+\.[a-z]+):$/
      if (named.test(below)) {
        return lines
          .map((one, place) => (place > at ? one.replace(named, '$1- name: $2') : one))
          .join('\n')
      }
      return lines.with(at + 1, below.replace(/^( *) {2}(?=\S)/, '$1- ')).join('\n')
    }
    const isEmpty = code.endsWith('_WRONG_TYPE') && message.includes('and is empty')
    if (isEmpty && /^etcd2?$/.test(written)) return withSettingsBelow(lines, at).join('\n')
  }
  return text
}

/** What etcd 2 has in place of the addresses of 0.4. */
const URLS_OF_ETCD2: ReadonlyMap<string, readonly string[]> = new Map([
  ['addr', ['advertise-client-urls: http://HOST:2379', 'listen-client-urls: http://0.0.0.0:2379']],
  [
    'peer-addr',
    ['initial-advertise-peer-urls: http://HOST:2380', 'listen-peer-urls: http://HOST:2380'],
  ],
])

const depthOf = (line = ''): number => line.search(/\S|$/)

/** A key and all below it, so many blanks further in. */
function shifted(lines: readonly string[], at: number, by: number): readonly string[] {
  const depth = depthOf(lines[at])
  const rest = lines.findIndex((line, place) => place > at && line !== '' && depthOf(line) <= depth)
  const end = rest < 0 ? lines.length : rest
  return lines.map((line, place) => {
    if (place < at || place >= end || line === '') return line
    return by < 0 ? line.slice(-by) : `${' '.repeat(by)}${line}`
  })
}

/** The lines behind an empty section, up to the next one, below it. */
function withSettingsBelow(lines: readonly string[], at: number): readonly string[] {
  const end = lines.findIndex(
    (line, place) => place > at && /^\s*(?:units|update|fleet|etcd2?):/.test(line),
  )
  const last = end < 0 ? lines.length : end
  return lines.map((line, place) =>
    place > at && place < last && line !== '' ? `  ${line}` : line,
  )
}
