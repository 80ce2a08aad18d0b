import { readFileSync } from 'node:fs'
import { SourceMap, type SourceMapPayload } from 'node:module'
import { fileURLToPath } from 'node:url'

/** A line of a trace: `    at name (file:///folder/command-ABC.js:1:2345)`, the name maybe missing. */
const CALL = /^( +at ).*?\(?(file:[^\s()]+):(\d+):(\d+)\)?$/gm

/**
 * The trace of an error with the places of the sources. The built program has short names and hardly
 * any lines; a trace of the sources themselves stays as it is.
 */
export function sourceTrace(trace: string): string {
  return trace.replace(CALL, (call, at: string, url: string, line: string, column: string) => {
    const entry = mapOf(url)?.findEntry(Number(line) - 1, Number(column) - 1)
    if (entry === undefined || !('originalSource' in entry)) return call
    const { originalSource, originalLine, originalColumn } = entry
    const file = originalSource.replace(/^.*?(?=(src|node_modules)\/)/, '')
    return `${at}${file}:${originalLine + 1}:${originalColumn + 1}`
  })
}

/** What the build has noted beside a file; undefined when it has not. */
function mapOf(url: string): SourceMap | undefined {
  try {
    const payload = JSON.parse(readFileSync(`${fileURLToPath(url)}.map`, 'utf8'))
    return new SourceMap(payload as SourceMapPayload)
  } catch {
    return undefined
  }
}
