import { type Simulation, seconds } from '../../src/index.ts'

const splitShellWords = (line: string): string[] =>
  (line.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''))

/** Runs etcdctl on a machine and waits for it. */
export function etcdctl(
  simulation: Simulation,
  from: string,
  args: readonly string[],
  tool = 'etcdctl',
) {
  const id = `shell-${simulation.trace.length}`
  let result: { readonly code: number; readonly output: string } | undefined
  const first = simulation.trace.length + 1
  const call = { kind: 'etcdctl', id, from, args, input: '', endpoints: [], limitUs: null } as const
  simulation.apply(tool === 'etcdutl' ? { ...call, tool } : call)
  for (let polls = 0; polls < 300 && result === undefined; polls += 1) {
    simulation.runUntil(simulation.now + seconds(0.1))
    for (const { event } of simulation.trace.from(first))
      if (event.kind === 'etcdctl.exited' && event.id === id) result = event
  }
  return result ?? { code: -1, output: 'no exit' }
}

/**
 * Carries out printed lines of shell on a simulation, as a person would. It shares no code with fix
 * verification.
 *
 * @throws {Error} if a line is not understood, or a command fails.
 */
export function followCommands(simulation: Simulation, lines: readonly string[]): void {
  let machine = ''
  let id = ''
  const sleep = (duration: number) => simulation.runUntil(simulation.now + seconds(duration))
  const isRunning = () =>
    simulation
      .machines()
      .some(({ name, programs }) => name === machine && programs.includes('etcd'))
  const waitUntil = (line: string, isDone: () => boolean): void => {
    for (let tries = 0; !isDone(); tries += 1) {
      if (tries > 20) throw new Error(`"${line}" on ${machine} does not end`)
      sleep(1)
    }
  }
  const run = (line: string): string => {
    const [tool, ...args] = splitShellWords(line.replace('$id', id))
    const { code, output } = etcdctl(simulation, machine, args, tool)
    if (code !== 0) throw new Error(`"${line}" on ${machine} failed: ${output}`)
    return output
  }
  const handlers: readonly (readonly [RegExp, (...groups: string[]) => unknown])[] = [
    [
      /^# On (\S+):$/,
      (_, name = '') => {
        machine = name
      },
    ],
    [/^# Power on (\S+)\.$/, (_, name = '') => simulation.apply({ kind: 'boot', machine: name })],
    [/^# Resume (\S+)\.$/, (_, name = '') => simulation.apply({ kind: 'resume', machine: name })],
    [/^# Repair the network\.$/, () => simulation.apply({ kind: 'heal' })],
    [
      /^# Open port (\d+) /,
      (_, port) =>
        simulation.apply({
          kind: 'firewall',
          from: '*',
          to: '*',
          port: Number(port),
          action: 'accept',
        }),
    ],
    [/^# (?:Add|Change to|Remove) /, () => {}],
    [/^sleep (\d+)$/, (_, duration) => sleep(Number(duration))],
    [
      /^pkill -x etcd; while/,
      (line = '') => {
        simulation.apply({ kind: 'kill', machine, program: 'etcd', signal: 'SIGTERM' })
        waitUntil(line, () => !isRunning())
      },
    ],
    [
      /^(mv|cp -a) (\S+) (\S+)$/,
      (_, verb, from = '', to = '') =>
        simulation.apply({ kind: verb === 'mv' ? 'move-dir' : 'copy-dir', machine, from, to }),
    ],
    [
      /^etcd (.*) &$/,
      (_, args = '') => {
        simulation.apply({
          kind: 'start',
          machine,
          program: 'etcd',
          env: {},
          args: splitShellWords(args),
        })
        sleep(1)
      },
    ],
    [
      /^until etcdctl (.*); do sleep 1; done$/,
      (line = '', args = '') =>
        waitUntil(line, () => etcdctl(simulation, machine, splitShellWords(args)).code === 0),
    ],
    [
      /^id=\$\((.*) \| grep -F (\S+) \| cut -d, -f1\)$/,
      (_, list = '', text = '') => {
        id =
          run(list)
            .split('\n')
            .find((row) => row.includes(text))
            ?.split(',')[0] ?? ''
      },
    ],
    [/^etcd[cu]tl /, (line = '') => run(line)],
  ]
  for (const line of lines) {
    const [pattern, handle] = handlers.find(([candidate]) => candidate.test(line)) ?? []
    if (pattern === undefined || handle === undefined) throw new Error(`Not understood: ${line}`)
    handle(line, ...(pattern.exec(line) ?? []).slice(1))
  }
}
