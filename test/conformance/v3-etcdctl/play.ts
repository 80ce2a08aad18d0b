import { request } from 'node:http'
import { Child, type ProcessResult } from '../../real/child.ts'
import type { Cluster } from './cluster.ts'
import { Placeholders, sortOutput, splitStderr } from './normal-form.ts'
import type { EtcdctlCommand, Expected, GatewayRequest, Session, Step } from './session.ts'

const COMMAND_TIMEOUT_MS = 30_000
const STARTUP_DELAY_MS = 900
const INPUT_DELAY_MS = 700
const OUTPUT_TIMEOUT_MS = 8000
const IDLE_TIMEOUT_MS = 4000

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** A background command and the number of stdout characters consumed so far. */
interface BackgroundCommand {
  readonly child: Child
  consumed: number
}

/** Replays a session against a reset cluster and yields each difference from the recording. */
export async function* playSession(session: Session, cluster: Cluster): AsyncGenerator<string> {
  const player = new Player(session, cluster, new Placeholders(cluster.net, await cluster.names()))
  try {
    for (const [position, step] of session.steps.entries()) {
      const output = await player.play(step)
      const difference = output === undefined ? undefined : compareOutput(step, output)
      if (difference !== undefined)
        yield `step ${position + 1} (${describeStep(step)}): ${difference}`
    }
  } finally {
    await player.end()
  }
}

function describeStep(step: Step): string {
  if ('args' in step) return step.args.join(' ').slice(0, 80)
  return step.does === 'http' ? `${step.path} ${step.body.slice(0, 60)}` : step.does
}

function compareOutput({ expect = {}, anyOrder, distinct }: Step, output: Expected) {
  const form = (value: unknown): string => {
    const text = typeof value === 'string' ? value : JSON.stringify(value)
    const lines = distinct === true ? [...new Set(text.split('\n'))].join('\n') : text
    return anyOrder === true ? sortOutput(lines) : lines
  }
  const fields = ['exit', 'status', 'type', 'isCut', 'stdout', 'body', 'stderr', 'log'] as const
  for (const field of fields) {
    const empty = field === 'log' ? [] : ''
    const [expected, actual] = [form(expect[field] ?? empty), form(output[field] ?? empty)]
    if (expected !== actual)
      return `${field}: ${JSON.stringify(actual)} instead of ${JSON.stringify(expected)}`
  }
  return undefined
}

class Player {
  private readonly session: Session
  private readonly cluster: Cluster
  private readonly names: Placeholders
  private readonly open = new Map<string, BackgroundCommand>()

  constructor(session: Session, cluster: Cluster, names: Placeholders) {
    this.session = session
    this.cluster = cluster
    this.names = names
  }

  async end(): Promise<void> {
    await Promise.all([...this.open.values()].map(({ child }) => child.stop('SIGKILL')))
  }

  /** Executes a step and returns its output, or undefined for a step that has none. */
  async play(step: Step): Promise<Expected | undefined> {
    switch (step.does) {
      case 'run':
        return this.run(step)
      case 'begin':
        this.open.set(step.name, { child: this.start(step, 'open'), consumed: 0 })
        await pause(STARTUP_DELAY_MS)
        return undefined
      case 'type':
        this.find(step.name).child.write(step.text)
        await pause(INPUT_DELAY_MS)
        return undefined
      case 'hear': {
        // The recording may have heard more lines than it waited for, and etcdctl writes each by itself.
        const recorded = step.expect?.stdout?.match(/\n/g)?.length ?? 0
        return this.readLines(this.find(step.name), Math.max(step.lines, recorded))
      }
      case 'end':
        return this.finish(this.find(step.name), step.signal)
      case 'http':
        return this.post(step)
      case 'pause':
        await pause(step.ms)
        return undefined
      case 'settle':
        await this.cluster.settle()
        return undefined
      default:
        await this.cluster[step.does](step.member)
        return undefined
    }
  }

  private find(name: string): BackgroundCommand {
    const open = this.open.get(name)
    if (open === undefined) throw new Error(`No background command is named ${name}.`)
    return open
  }

  private start({ args, endpoints, env }: EtcdctlCommand, stdin: string): Child {
    const members = endpoints === undefined ? (this.session.endpoints ?? ['m1']) : endpoints
    const addresses = members?.map((member) => this.cluster.addressOf(member)).join()
    return new Child(['etcdctl', ...args.map((arg) => this.names.fill(arg))], {
      cwd: this.cluster.folder,
      stdin,
      env: {
        ETCDCTL_API: '3',
        ...(addresses === undefined ? {} : { ETCDCTL_ENDPOINTS: addresses }),
        ...env,
      },
    })
  }

  private async run(step: EtcdctlCommand): Promise<Expected> {
    const { stdin = '', repeat, mostMs = COMMAND_TIMEOUT_MS } = step
    const child = this.start(step, repeat === undefined ? stdin : repeat.text.repeat(repeat.times))
    let timedOut = false
    const timer = setTimeout(() => {
      timedOut = true
      child.kill('SIGKILL')
    }, mostMs)
    const ended = await child.ended
    clearTimeout(timer)
    const output = this.toOutput(ended, 0)
    return timedOut ? { ...output, exit: 'endless' } : output
  }

  private toOutput({ code, signal, out, err }: ProcessResult, from: number): Expected {
    const { names } = this
    const stdout = names.normalize(out.slice(from))
    return { exit: signal ?? code ?? '', stdout, ...splitStderr(names.normalize(err)) }
  }

  private async readLines(open: BackgroundCommand, lines: number): Promise<Expected> {
    const hasLines = (): boolean => open.child.out.slice(open.consumed).split('\n').length > lines
    for (let waited = 0; !hasLines() && waited < OUTPUT_TIMEOUT_MS; waited += 20) await pause(20)
    const stdout = this.names.normalize(open.child.out.slice(open.consumed))
    open.consumed = open.child.out.length
    return { stdout }
  }

  private async finish(
    { child, consumed }: BackgroundCommand,
    signal?: NodeJS.Signals,
  ): Promise<Expected> {
    if (signal !== undefined) child.kill(signal)
    return this.toOutput(await child.ended, consumed)
  }

  private post({
    path,
    body,
    method = 'POST',
    headers = {},
    lines,
  }: GatewayRequest): Promise<Expected> {
    const [host, port] = this.cluster.addressOf('m1').split(':')
    return new Promise((resolve, reject) => {
      const length = { 'Content-Length': Buffer.byteLength(body) }
      const httpRequest = request({ host, port, path, method, headers: { ...length, ...headers } })
      httpRequest.on('error', reject)
      httpRequest.on('response', (response) => {
        let text = ''
        const done = (isCut: boolean): void => {
          clearTimeout(timer)
          const { statusCode: status = 0, headers } = response
          const type = headers['content-type'] ?? ''
          const cut = isCut ? { isCut } : {}
          resolve({ status, type, body: this.names.normalize(text), ...cut })
          httpRequest.destroy()
        }
        const timer = setTimeout(() => done(true), IDLE_TIMEOUT_MS)
        response.setEncoding('utf8')
        response.on('data', (chunk: string) => {
          text += chunk
          timer.refresh()
          if (lines !== undefined && text.split('\n').length > lines) done(false)
        })
        response.on('error', () => {})
        response.on('end', () => done(false))
      })
      httpRequest.end(this.names.fill(body))
    })
  }
}
