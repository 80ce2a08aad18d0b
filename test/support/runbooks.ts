import { readdirSync, readFileSync } from 'node:fs'
import { seconds } from '../../src/index.ts'
import { loadScenario } from '../../src/node.ts'
import type { Action } from '../../src/world/actions/action.ts'

export const RUNBOOK_NAMES = readdirSync('docs/runbooks').flatMap(
  (file) => /^(.*)\.yaml$/.exec(file)?.[1] ?? [],
)

/** The steps of a runbook's scenario before this time cause the problem. The others solve it. */
const RUNBOOK_STARTS_AT = seconds(20)

/** A line of shell, and the machine on which it runs. */
type Command = readonly [machine: string, line: string]

/** Loads the page and the scenario of a runbook. */
export function loadRunbook(name: string) {
  const page = readFileSync(`docs/runbooks/${name}.md`, 'utf8')
  const scenario = loadScenario(`docs/runbooks/${name}.yaml`)
  const solution = scenario.steps
    .filter(({ at }) => at >= RUNBOOK_STARTS_AT)
    .flatMap(({ actions }) => actions)
  return { page, scenario, commands: listCommands(page), solution }
}

function listCommands(page: string): readonly Command[] {
  const lines = [...page.matchAll(/^```sh\n(.*?)\n```/gms)].flatMap(([, block = '']) =>
    block.replace(/\\\n +/g, '').split('\n'),
  )
  let machine = ''
  return lines.flatMap((line): readonly Command[] => {
    const [, next] = /^# On (\w+):$/.exec(line) ?? []
    machine = next ?? machine
    return next === undefined ? [[machine, line]] : []
  })
}

/** Returns the command with which an operator does what an action simulates. */
export function toCommand(action: Action): Command {
  switch (action.kind) {
    case 'start':
      return [action.machine, ['etcd', ...action.args, '&'].join(' ')]
    case 'boot':
      return [action.machine, ['etcd', ...(action.change?.flags ?? []), '&'].join(' ')]
    case 'stop':
      return [action.machine, 'systemctl stop etcd']
    case 'etcdctl':
      return [
        action.from,
        [action.tool ?? 'etcdctl', ...action.args.map((arg) => arg || "''")].join(' '),
      ]
    case 'kill':
      return [action.machine, `systemctl ${action.signal === 'SIGTERM' ? 'stop' : 'kill'} etcd`]
    case 'move-dir':
      return [action.machine, `mv ${action.from} ${action.to}`]
    case 'copy-dir':
      return [action.machine, `cp -a ${action.from} ${action.to}`]
    default:
      throw new Error(`No command corresponds to the action ${action.kind}.`)
  }
}
