// Reads a shell script that only sets variables, runs harmless commands and then starts one program.
// Scripts with conditions, loops, pipes or redirections are not interpreted.

import { shellSplit } from '../../../etcd/etcdctl/shell-split.ts'
import { isHarmlessCommand } from '../limits.ts'

/** Returns the value of a variable of the container or unit, or undefined if it is not known. */
export type LookUpVariable = (name: string) => string | undefined

export interface ShellCommand {
  /** The program and its arguments. */
  readonly words: readonly string[]
  /** The variables that the script passes to the program. */
  readonly exported: ReadonlyMap<string, string>
}

/** Stands for the output of a command, or for the value of a variable that the files do not define. */
export const UNKNOWN_VALUE = '\0'

const QUOTED = String.raw`'[^']*'|"(?:\\.|[^"\\])*"|\\.`
const STATEMENT = new RegExp(String.raw`(?:${QUOTED}|[^;\n&])+`, 'gs')
const ASSIGNMENT = /^([A-Za-z_]\w*)=(.*)$/s

/** Returns the last command of a script, or undefined if the script is not that simple. */
export function readShellScript(script: string, lookUp: LookUpVariable): ShellCommand | undefined {
  const text = script
    .replace(/^\s*#.*/gm, '')
    .replaceAll('\\\n', '')
    .replaceAll('$(hostname)', () => `\${HOSTNAME}`)
    .replace(/\$\([^()]*\)|`[^`]*`/g, UNKNOWN_VALUE)
  if (/[|<>()&]/.test(text.replace(new RegExp(`${QUOTED}|&&`, 'gs'), ''))) return undefined
  const statements = (text.match(STATEMENT) ?? []).filter((statement) => statement.trim() !== '')
  const assigned = new Map<string, string>()
  const exported = new Map<string, string>()
  for (const [index, statement] of statements.entries()) {
    const words = shellSplit(expand(statement, (name) => assigned.get(name) ?? lookUp(name))) ?? []
    const isLast = index === statements.length - 1
    const isExport = words[0] === 'export'
    const rest = words.slice(isExport ? 1 : 0)
    const end = rest.findIndex((word) => !ASSIGNMENT.test(word))
    for (const word of end < 0 ? rest : rest.slice(0, end)) {
      const [, name = '', value = ''] = ASSIGNMENT.exec(word) ?? []
      assigned.set(name, value)
      if (isExport || isLast || lookUp(name) !== undefined) exported.set(name, value)
    }
    const command = end < 0 ? [] : rest.slice(end)
    if (isLast) return { words: command.slice(command[0] === 'exec' ? 1 : 0), exported }
    if (command.length > 0 && !isHarmlessCommand(command.join(' '))) return undefined
  }
  return undefined
}

/** Expands `$NAME` and `${NAME}` outside single quotes. Any other expansion has an unknown value. */
function expand(statement: string, lookUp: LookUpVariable): string {
  return statement.replace(/'[^']*'|"(?:\\.|[^"\\])*"|[^'"]+/gs, (part) =>
    part.startsWith("'")
      ? part
      : part.replace(/(?<!\\)\$(?:\{([^}]*)\}|(\w+|[@*]))/g, (_, braced, name = braced) => {
          const value = lookUp(name)
          return value === undefined || /["'\\]/.test(value) ? UNKNOWN_VALUE : value
        }),
  )
}
