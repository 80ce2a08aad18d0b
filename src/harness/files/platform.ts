// What differs on Windows in the paths and commands that etcdsim prints.

import { sep } from 'node:path'
import { shellQuote } from '../../base/text/shell-quote.ts'

/** Returns a path with `/` separators, which every platform accepts, for names, keys and output. */
export const toPortablePath = (path: string): string => path.replaceAll(sep, '/')

/** Returns a path as an argument of a command that the user can paste. */
export const quotePath = (path: string): string => toUserShell(shellQuote(toPortablePath(path)))

/**
 * Translates a POSIX command into PowerShell on Windows. The command consists of words from
 * `shellQuote`, and may begin with one unquoted `NAME=value`.
 */
export function toUserShell(command: string, platform: string = process.platform): string {
  if (platform !== 'win32') return command
  return command.replaceAll("'\\''", "''").replace(/^(\w+)=(\S+) (.*)/s, (_, name, value, rest) => {
    return `$env:${name}='${value}'; ${rest}; $env:${name}=$null`
  })
}
