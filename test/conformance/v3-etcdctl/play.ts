import { request } from 'node:http'
import { Child, type Ended } from '../../interop/child.ts'
import type { Cluster } from './cluster.ts'
import { inOrder, Names, partLog } from './normal-form.ts'
import type { Expected, Posted, Session, Step, Typed } from './session.ts'

const MAX_MS = 30_000
const BEGINNING_MS = 900
const TYPING_MS = 700
const HEARING_MS = 8000
const SILENCE_MS = 4000

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms))

/** A command that goes on, and how much of its output was heard. */
interface Open {
  readonly child: Child
  heard: number
}

/** Plays a session to fresh members, and tells what differs from its recording. */
export async function* playSession(session: Session, cluster: Cluster): AsyncGenerator<string> {
  const player = new Player(session, cluster, new Names(cluster.net, await cluster.names()))
  try {
    for (const [position, step] of session.steps.entries()) {
      const said = await player.play(step)
      const why = said === undefined ? undefined : differenceOf(step, said)
      if (why !== undefined) yield `step ${position + 1} (${titleOf(step)}): ${why}`
    }
  } finally {
    await player.end()
  }
}

function titleOf(step: Step): string {
  if ('args' in step) return step.args.join(' ').slice(0, 80)
  return step.does === 'http' ? `${step.path} ${step.body.slice(0, 60)}` : step.does
}

function differenceOf({ expect = {}, anyOrder, distinct }: Step, said: Expected) {
  const form = (value: unknown): string => {
    const text = typeof value === 'string' ? value : JSON.stringify(value)
    const lines = distinct === true ? [...new Set(text.split('\n'))].join('\n') : text
    return anyOrder === true ? inOrder(lines) : lines
  }
  const fields = ['exit', 'status', 'type', 'isCut', 'stdout', 'body', 'stderr', 'log'] as const
  for (const field of fields) {
    const empty = field === 'log' ? [] : ''
    const [wanted, got] = [form(expect[field] ?? empty), form(said[field] ?? empty)]
    if (wanted !== got)
      return `${field}: ${JSON.stringify(got)} instead of ${JSON.stringify(wanted)}`
  }
  return undefined
}

class Player {
  private readonly session: Session
  private readonly cluster: Cluster
  private readonly names: Names
  private readonly open = new Map<string, Open>()

  constructor(session: Session, cluster: Cluster, names: Names) {
    this.session = session
    this.cluster = cluster
    this.names = names
  }

  async end(): Promise<void> {
    await Promise.all([...this.open.values()].map(({ child }) => child.stop('SIGKILL')))
  }

  /** What was said, if anything could be. */
  async play(step: Step): Promise<Expected | undefined> {
    switch (step.does) {
      case 'run':
        return this.run(step)
      case 'begin':
        this.open.set(step.name, { child: this.start(step, 'open'), heard: 0 })
        await pause(BEGINNING_MS)
        return undefined
      case 'type':
        this.find(step.name).child.type(step.text)
        await pause(TYPING_MS)
        return undefined
      case 'hear':
        return this.hear(this.find(step.name), step.lines)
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

  private find(name: string): Open {
    const open = this.open.get(name)
    if (open === undefined) throw new Error(`Nothing called ${name} was begun.`)
    return open
  }

  private start({ args, endpoints, env }: Typed, stdin: string): Child {
    const members = endpoints === undefined ? (this.session.endpoints ?? ['m1']) : endpoints
    const asked = members?.map((member) => this.cluster.addressOf(member)).join()
    return new Child(['etcdctl', ...args.map((word) => this.names.fill(word))], {
      cwd: this.cluster.folder,
      stdin,
      env: {
        ETCDCTL_API: '3',
        ...(asked === undefined ? {} : { ETCDCTL_ENDPOINTS: asked }),
        ...env,
      },
    })
  }

  private async run(step: Typed): Promise<Expected> {
    const { stdin = '', repeat, mostMs = MAX_MS } = step
    const child = this.start(step, repeat === undefined ? stdin : repeat.text.repeat(repeat.times))
    let isEndless = false
    const timer = setTimeout(() => {
      isEndless = true
      child.kill('SIGKILL')
    }, mostMs)
    const ended = await child.ended
    clearTimeout(timer)
    const said = this.said(ended, 0)
    return isEndless ? { ...said, exit: 'endless' } : said
  }

  private said({ code, signal, out, err }: Ended, from: number): Expected {
    const { names } = this
    const stdout = names.normal(out.slice(from))
    return { exit: signal ?? code ?? '', stdout, ...partLog(names.normal(err)) }
  }

  private async hear(open: Open, lines: number): Promise<Expected> {
    const isThere = (): boolean => open.child.out.slice(open.heard).split('\n').length > lines
    for (let waited = 0; !isThere() && waited < HEARING_MS; waited += 20) await pause(20)
    const stdout = this.names.normal(open.child.out.slice(open.heard))
    open.heard = open.child.out.length
    return { stdout }
  }

  private async finish({ child, heard }: Open, signal?: NodeJS.Signals): Promise<Expected> {
    if (signal !== undefined) child.kill(signal)
    return this.said(await child.ended, heard)
  }

  private post({ path, body, method = 'POST', headers = {}, lines }: Posted): Promise<Expected> {
    const [host, port] = this.cluster.addressOf('m1').split(':')
    return new Promise((resolve, reject) => {
      const length = { 'Content-Length': Buffer.byteLength(body) }
      const asked = request({ host, port, path, method, headers: { ...length, ...headers } })
      asked.on('error', reject)
      asked.on('response', (response) => {
        let text = ''
        const done = (isCut: boolean): void => {
          clearTimeout(timer)
          const { statusCode: status = 0, headers } = response
          const type = headers['content-type'] ?? ''
          const cut = isCut ? { isCut } : {}
          resolve({ status, type, body: this.names.normal(text), ...cut })
          asked.destroy()
        }
        const timer = setTimeout(() => done(true), SILENCE_MS)
        response.setEncoding('utf8')
        response.on('data', (piece: string) => {
          text += piece
          timer.refresh()
          if (lines !== undefined && text.split('\n').length > lines) done(false)
        })
        response.on('error', () => {})
        response.on('end', () => done(false))
      })
      asked.end(this.names.fill(body))
    })
  }
}
