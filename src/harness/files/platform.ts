// What differs on Windows in the paths and commands that etcdsim prints.

import { sep } from 'node:path'
import { shellQuotePath } from '../../base/text/shell-quote.ts'

/** Returns a path with `/` separators, which every platform accepts, for names, keys and output. */
export const toPortablePath = (path: string): string => path.replaceAll(sep, '/')

/** Returns a path as an argument of a command that the user can paste. */
export const quotePath = (path: string): string => toUserShell(shellQuotePath(toPortablePath(path)))

/**
 * Translates a POSIX command into PowerShell on Windows. The command consists of words from
 * `shellQuote`, and may begin with assignments such as `NAME=value`.
 */
export function toUserShell(command: string, platform: string = process.platform): string {
  if (platform !== 'win32') return command
  const quoted = command.replaceAll("'\\''", "''")
  const assignments = [...quoted.matchAll(/(\w+)=(?:'((?:[^']|'')*)'|(\S+)) /gy)]
  return [
    ...assignments.map(([, name, inQuotes, plain]) => `$env:${name}='${inQuotes ?? plain}'`),
    quoted.slice(assignments.reduce((length, [text]) => length + text.length, 0)),
    ...assignments.map(([, name]) => `$env:${name}=$null`),
  ].join('; ')
}
