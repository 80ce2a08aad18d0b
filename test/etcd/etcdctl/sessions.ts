import { seconds } from '../../../src/base/time.ts'
import type { Simulation } from '../../../src/index.ts'

/** One step of a recorded session; see test/fixtures/v3-etcdctl/README.md. */
export interface SessionStep {
  readonly does: string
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
  /** Of all members. */
  readonly flags?: readonly string[]
  readonly steps: readonly SessionStep[]
}

/** What is not simulated: other formats, files, and the client's own options. */
const isBeside = ({ args = [], env, endpoints }: SessionStep): boolean =>
  args.some((word) => /^(-w|snapshot|version)$|^127\.0\.0\.1|^https:|--endpoints/.test(word)) ||
  env !== undefined ||
  endpoints === null ||
  args.includes('sh') ||
  (args[0] === 'lock' && args.length > 2)

/** Plays a session; gives each answer that differs, with what was recorded. */
export class Player {
  readonly differences: { step: string; wanted: string; got: string }[] = []
  compared = 0
  private readonly names = new Map<string, string>([['net', '10.0.0']])
  private readonly heard = new Map<string, number>()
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
    this.runToEnd({ does: 'run', args: ['move-leader', '$m1'], endpoints: ['m1', 'm2', 'm3'] })
    this.compared = 0
    this.differences.length = 0
    for (const step of this.session.steps) this.take(step)
  }

  private take(step: SessionStep): void {
    const { does, name = '', ms = 0, member = '', signal = '' } = step
    const { run } = this
    if (does === 'run') this.runToEnd(step)
    else if (does === 'begin') {
      if (!isBeside(step)) this.ids.set(name, this.begin(step))
      run.runUntil(run.now + seconds(0.9))
    } else if (does === 'hear') this.hear(step)
    else if (does === 'end') {
      const id = this.ids.get(name)
      if (id === undefined) return
      if (signal !== '') run.apply({ kind: 'hang-up', id })
      run.runUntil(run.now + seconds(0.5))
      this.hear(step)
    } else if (does === 'pause') run.runUntil(run.now + ms * 1000)
    else if (does === 'stop') {
      run.apply({ kind: 'kill', machine: member, program: 'etcd', signal: 'SIGTERM' })
      run.runUntil(run.now + seconds(2.5))
    } else if (does === 'start') this.startAgain(member)
    else if (does === 'settle') run.runUntil(run.now + seconds(5))
  }

  private startAgain(member: string): void {
    for (const { event } of this.run.trace) {
      if (event.kind !== 'action.applied' || event.does.kind !== 'start') continue
      if (event.does.machine !== member) continue
      this.run.apply(event.does)
      return
    }
  }

  private begin({ args = [], stdin, repeat, endpoints }: SessionStep): string {
    this.count += 1
    const id = `c${this.count}`
    const input = stdin ?? (repeat === undefined ? '' : repeat.text.repeat(repeat.times))
    const asked = endpoints ?? this.session.endpoints ?? ['m1']
    const urls = asked.map((name) => `http://10.0.0.${name.slice(1)}:2379`)
    const words = args.filter((word, at) => word !== '-w' && args[at - 1] !== '-w')
    const filled = words.map((word) =>
      word.replace(/\{\{([\w.]+)\}\}/g, (_, name: string) => this.names.get(name) ?? name),
    )
    const typed = { args: filled, input, endpoints: urls, limitUs: null }
    this.run.apply({ kind: 'etcdctl', id, via: 'operator', ...typed })
    return id
  }

  private runToEnd(step: SessionStep): void {
    if (isBeside(step) && !step.args?.includes('-w')) return
    const { run } = this
    const id = this.begin(step)
    let end: { code: number; output: string } | undefined
    const take = ({ event }: { event: { id: string; code: number; output: string } }): void => {
      if (event.id === id) end = event
    }
    run.on('etcdctl.exited', take)
    run.runUntil(() => end !== undefined, { by: run.now + seconds(30) })
    run.off('etcdctl.exited', take)
    if (isBeside(step)) return
    const { anyOrder = false } = step
    const { exit = 0, stdout = '', stderr = '' } = step.expect ?? {}
    const got = end === undefined ? 'endless' : `${end.code}\n${end.output}`
    this.compare(
      step,
      exit === 'endless' ? 'endless' : `${exit}\n${stdout}${anyOrder ? '\n' : ''}${stderr}`,
      got,
    )
  }

  private hear(step: SessionStep): void {
    const id = this.ids.get(step.name ?? '')
    if (id === undefined) return
    let said = ''
    for (const { event } of this.run.trace) {
      if (event.kind === 'etcdctl.output' && event.id === id) said += event.text
    }
    const from = this.heard.get(id) ?? 0
    this.heard.set(id, said.length)
    this.compare(step, step.expect?.stdout ?? '', said.slice(from))
  }

  private compare(step: SessionStep, wanted: string, got: string): void {
    this.compared += 1
    // In the recording they are sorted, and no id is short and filled up with blanks.
    const sorted = got
      .replace(/(?<=INITIAL_CLUSTER=")[^"]*/, (list) => list.split(',').sort().join())
      .replace(/(Member|cluster) {2,}/g, '$1 ')
    const isSame = step.anyOrder
      ? this.matchLines(wanted.split('\n'), sorted.split('\n'))
      : this.matches(wanted, sorted)
    if (!isSame) this.differences.push({ step: (step.args ?? [step.does]).join(' '), wanted, got })
  }

  private matchLines(wanted: readonly string[], got: readonly string[]): boolean {
    const rest = got.filter((line) => line !== '')
    for (const line of wanted.filter((one) => one !== '')) {
      const at = rest.findIndex((one) => this.matches(line, one))
      if (at < 0) return false
      rest.splice(at, 1)
    }
    return rest.length === 0
  }

  /** Names in the recording take the value that they first meet. */
  private matches(wanted: string, got: string): boolean {
    const met: string[] = []
    const source = wanted.split(/(\{\{[\w.]+\}\})/).map((part) => {
      const [, name] = /^\{\{([\w.]+)\}\}$/.exec(part) ?? []
      if (name === undefined) return part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
      const known = this.names.get(name)
      if (known !== undefined) return known.replaceAll('.', '\\.')
      if (!/^(id\d|m\d|cluster)/.test(name)) return '[^,\\n]+?'
      if (met.includes(name)) return `\\${met.indexOf(name) + 1}`
      met.push(name)
      return name.endsWith('.dec') ? '(\\d{15,20})' : '([0-9a-f]{13,16})'
    })
    const found = new RegExp(`^${source.join('')}$`).exec(got)
    for (const [at, name] of met.entries())
      if (found !== null) this.names.set(name, found[at + 1] ?? '')
    return found !== null
  }
}
