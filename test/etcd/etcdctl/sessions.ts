import { seconds } from '../../../src/base/time.ts'
import type { Simulation } from '../../../src/index.ts'

/** One step of a recorded session; see test/fixtures/v3-etcdctl/README.md. */
export interface SessionStep {
  readonly action: string
  readonly args?: readonly string[]
  readonly name?: string
  readonly stdin?: string
  readonly repeat?: { readonly text: string; readonly times: number }
  readonly endpoints?: readonly string[] | null
  readonly env?: object
  readonly signal?: string
  readonly member?: string
  readonly ms?: number
  readonly anyOrder?: boolean
  readonly expect?: {
    readonly exit?: number | string
    readonly stdout?: string
    readonly stderr?: string
  }
}

/** A recorded session of the real `etcdctl`. */
export interface Session {
  readonly endpoints?: readonly string[]
  /** The etcd flags of every member. */
  readonly flags?: readonly string[]
  readonly steps: readonly SessionStep[]
}

/**
 * Returns true for steps that are not simulated: other output formats, files and client options.
 */
const isUnsupported = ({ args = [], env, endpoints }: SessionStep): boolean =>
  args.some((arg) => /^(-w|snapshot|version)$|^127\.0\.0\.1|^https:|--endpoints/.test(arg)) ||
  env !== undefined ||
  endpoints === null ||
  args.includes('sh') ||
  (args[0] === 'lock' && args.length > 2)

/** Replays a session and collects the outputs that differ from the recording. */
export class Player {
  readonly differences: { step: string; expected: string; actual: string }[] = []
  compared = 0
  private readonly names = new Map<string, string>([['net', '10.0.0']])
  private readonly outputOffsets = new Map<string, number>()
  private readonly ids = new Map<string, string>()
  private count = 0
  private readonly run: Simulation
  private readonly session: Session

  constructor(run: Simulation, session: Session) {
    this.run = run
    this.session = session
    for (const n of [1, 2, 3]) this.names.set(`ip${n}`, `10.0.0.${n}`)
  }

  play(): void {
    this.runToEnd({ action: 'run', args: ['move-leader', '$m1'], endpoints: ['m1', 'm2', 'm3'] })
    this.compared = 0
    this.differences.length = 0
    for (const step of this.session.steps) this.playStep(step)
  }

  private playStep(step: SessionStep): void {
    const { action, name = '', ms = 0, member = '', signal = '' } = step
    const { run } = this
    if (action === 'run') this.runToEnd(step)
    else if (action === 'begin') {
      if (!isUnsupported(step)) this.ids.set(name, this.begin(step))
      run.runUntil(run.now + seconds(0.9))
    } else if (action === 'hear') this.checkOutput(step)
    else if (action === 'end') {
      const id = this.ids.get(name)
      if (id === undefined) return
      if (signal !== '') run.applyAction({ kind: 'disconnect', id })
      run.runUntil(run.now + seconds(0.5))
      this.checkOutput(step)
    } else if (action === 'pause') run.runUntil(run.now + ms * 1000)
    else if (action === 'stop') {
      run.applyAction({ kind: 'kill', machine: member, program: 'etcd', signal: 'SIGTERM' })
      run.runUntil(run.now + seconds(2.5))
    } else if (action === 'start') this.restart(member)
    else if (action === 'settle') run.runUntil(run.now + seconds(5))
  }

  private restart(member: string): void {
    for (const { event } of this.run.trace) {
      if (event.kind !== 'action.applied' || event.action.kind !== 'start') continue
      if (event.action.machine !== member) continue
      this.run.applyAction(event.action)
      return
    }
  }

  private begin({ args = [], stdin, repeat, endpoints }: SessionStep): string {
    this.count += 1
    const id = `c${this.count}`
    const input = stdin ?? (repeat === undefined ? '' : repeat.text.repeat(repeat.times))
    const members = endpoints ?? this.session.endpoints ?? ['m1']
    const urls = members.map((name) => `http://10.0.0.${name.slice(1)}:2379`)
    const argv = args.filter((arg, at) => arg !== '-w' && args[at - 1] !== '-w')
    const filled = argv.map((arg) =>
      arg.replace(/\{\{([\w.]+)\}\}/g, (_, name: string) => this.names.get(name) ?? name),
    )
    const command = { args: filled, input, endpoints: urls, limitUs: null }
    this.run.applyAction({ kind: 'etcdctl', id, from: 'operator', ...command })
    return id
  }

  private runToEnd(step: SessionStep): void {
    if (isUnsupported(step) && !step.args?.includes('-w')) return
    const { run } = this
    const id = this.begin(step)
    let end: { code: number; output: string } | undefined
    const onExit = ({ event }: { event: { id: string; code: number; output: string } }): void => {
      if (event.id === id) end = event
    }
    run.on('etcdctl.exited', onExit)
    run.runUntil(() => end !== undefined, { by: run.now + seconds(30) })
    run.off('etcdctl.exited', onExit)
    if (isUnsupported(step)) return
    const { anyOrder = false } = step
    const { exit = 0, stdout = '', stderr = '' } = step.expect ?? {}
    const actual = end === undefined ? 'endless' : `${end.code}\n${end.output}`
    this.compare(
      step,
      exit === 'endless' ? 'endless' : `${exit}\n${stdout}${anyOrder ? '\n' : ''}${stderr}`,
      actual,
    )
  }

  private checkOutput(step: SessionStep): void {
    const id = this.ids.get(step.name ?? '')
    if (id === undefined) return
    let output = ''
    for (const { event } of this.run.trace) {
      if (event.kind === 'etcdctl.output' && event.id === id) output += event.text
    }
    const from = this.outputOffsets.get(id) ?? 0
    this.outputOffsets.set(id, output.length)
    this.compare(step, step.expect?.stdout ?? '', output.slice(from))
  }

  private compare(step: SessionStep, expected: string, actual: string): void {
    this.compared += 1
    // In the recording, the initial cluster is sorted and no ID is short enough to be padded.
    const sorted = actual
      .replace(/(?<=INITIAL_CLUSTER=")[^"]*/, (list) => list.split(',').sort().join())
      .replace(/(Member|cluster) {2,}/g, '$1 ')
    const isSame = step.anyOrder
      ? this.matchLines(expected.split('\n'), sorted.split('\n'))
      : this.matches(expected, sorted)
    if (!isSame)
      this.differences.push({ step: (step.args ?? [step.action]).join(' '), expected, actual })
  }

  private matchLines(expected: readonly string[], actual: readonly string[]): boolean {
    const rest = actual.filter((line) => line !== '')
    for (const line of expected.filter((candidate) => candidate !== '')) {
      const at = rest.findIndex((candidate) => this.matches(line, candidate))
      if (at < 0) return false
      rest.splice(at, 1)
    }
    return rest.length === 0
  }

  /** A `{{name}}` placeholder in the recording is bound to the first value that it matches. */
  private matches(expected: string, actual: string): boolean {
    const captured: string[] = []
    const source = expected.split(/(\{\{[\w.]+\}\})/).map((part) => {
      const [, name] = /^\{\{([\w.]+)\}\}$/.exec(part) ?? []
      if (name === undefined) return part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
      const known = this.names.get(name)
      if (known !== undefined) return known.replaceAll('.', '\\.')
      if (!/^(id\d|m\d|cluster)/.test(name)) return '[^,\\n]+?'
      if (captured.includes(name)) return `\\${captured.indexOf(name) + 1}`
      captured.push(name)
      return name.endsWith('.dec') ? '(\\d{15,20})' : '([0-9a-f]{13,16})'
    })
    const found = new RegExp(`^${source.join('')}$`).exec(actual)
    for (const [at, name] of captured.entries())
      if (found !== null) this.names.set(name, found[at + 1] ?? '')
    return found !== null
  }
}
