import { decodeUtf8, encodeUtf8 } from '../../../src/base/text/utf8.ts'
import { type Micros, ms } from '../../../src/base/time.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { withCommandFirst } from '../../../src/etcd/etcdctl/command-line.ts'
import { createEtcdServer } from '../../../src/etcd/server/program.ts'
import { Simulation } from '../../../src/harness/engine/simulation.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { Method } from '../../../src/sim/network/http.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import { CORRECT_HOOKS } from '../../../src/world/bug-hooks.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'

/** An etcd process, with everything it has printed. */
export interface LabProcess {
  readonly lines: string[]
  /** The exit code or the name of the signal; `running` until it ends. */
  exit: number | string
}

export type Answer = { readonly status: number; readonly text: string } | { readonly error: string }

export interface LabRequest {
  readonly method: Method
  readonly url: string
  readonly body?: string
  readonly contentType?: string
  readonly timeoutUs: Micros
}

/** The name under which a second etcd runs on a machine, apart from the process under test. */
export const REGISTRY_PROGRAM = 'registry'

/** Returns the address that a machine has in the recordings: `m2` is 127.0.1.2, `d` is 127.0.1.9. */
export const addressOf = (machine: string): string =>
  `127.0.1.${machine === 'd' ? 9 : machine.slice(1)}`

/** The contents of the name server during a recording of SRV discovery. */
export interface RecordedDns {
  /** Host names by machine. */
  readonly names: Readonly<Record<string, readonly string[]>>
  readonly srv: readonly { readonly name: string; readonly target: string; readonly port: number }[]
}

/** Bare machines that are driven one step at a time. The clock advances only while the test waits. */
export class Lab {
  private readonly etcdVersion: EtcdVersion
  private readonly run: Simulation
  private readonly processes = new Map<string, LabProcess>()
  private readonly answers = new Map<string, Answer>()
  private readonly finishedTools = new Set<string>()
  private calls = 0

  /** @param files - Text files that every etcd process can read. */
  constructor(
    etcdVersion: EtcdVersion,
    machines: readonly string[],
    files: ReadonlyMap<string, string> = new Map(),
    dns: RecordedDns = { names: {}, srv: [] },
  ) {
    this.etcdVersion = etcdVersion
    const real = createEtcdServer(CORRECT_HOOKS)
    const etcd: typeof real = {
      ...real,
      start: (system, options) => real.start(system, { ...options, files }),
    }
    const srv: Record<string, string[]> = {}
    for (const { name, target, port } of dns.srv)
      srv[name] = [...(srv[name] ?? []), `${target}:${port}`]
    const definition = scenario({
      'etcd-version': etcdVersion,
      machines: machines.map((name) => ({
        name,
        'private-ipv4': addressOf(name),
        names: [...(dns.names[name] ?? [])],
        bare: true,
      })),
      network: { srv },
      duration: '1h',
    })
    const programs = [etcd, { ...real, name: REGISTRY_PROGRAM }].map((program) =>
      eraseProgramTypes(program),
    )
    this.run = Simulation.start(definition, { keepSteps: false, retainEvents: 1, programs })
    this.listen()
  }

  private listen(): void {
    const { run, processes, answers } = this
    run.on('journal.line', ({ machine, event }) => {
      if (event.source === 'etcd') processes.get(machine ?? '')?.lines.push(event.text)
    })
    run.on('process.exited', ({ machine, event }) => {
      const process = processes.get(machine ?? '')
      if (event.program === 'etcd' && process !== undefined)
        process.exit = event.code ?? event.signal ?? ''
    })
    run.on('client.responded', ({ event }) =>
      answers.set(event.id, { status: event.status, text: decodeUtf8(event.body) }),
    )
    run.on('client.failed', ({ event: { id, failure } }) => {
      answers.set(id, {
        error: failure === 'refused' || failure === 'reset' ? failure : 'no answer',
      })
    })
    run.on('etcdctl.exited', ({ event }) => this.finishedTools.add(event.id))
  }

  get now(): Micros {
    return this.run.now
  }

  apply(action: Action): void {
    this.run.applyAction(action)
  }

  start(options: Omit<Extract<Action, { kind: 'start' }>, 'kind' | 'program'>): LabProcess {
    const process = { lines: [], exit: 'running' }
    this.processes.set(options.machine, process)
    this.apply({ kind: 'start', program: 'etcd', ...options })
    return process
  }

  /** Returns the process that was last started on a machine. */
  processOn(machine: string): LabProcess {
    const process = this.processes.get(machine)
    if (process === undefined) throw new Error(`nothing was started on ${machine}`)
    return process
  }

  wait(us: Micros): void {
    this.run.runUntil(this.now + us)
  }

  /** Runs until a condition holds or the time is up, and returns whether it holds. */
  until(holds: () => boolean, withinUs: Micros): boolean {
    if (!holds()) this.run.runUntil(holds, { by: this.now + withinUs })
    return holds()
  }

  /** Repeats an attempt every 50 ms until it succeeds or the time is up. */
  poll(attempt: () => boolean, withinUs: Micros): boolean {
    const deadline = this.now + withinUs
    while (!attempt()) {
      if (this.now >= deadline) return false
      this.wait(ms(50))
    }
    return true
  }

  request(
    { body = '', contentType = 'application/json', ...request }: LabRequest,
    from = 'operator',
  ): Answer {
    const id = this.nextId()
    const headers = [['Content-Type', contentType]] as const
    this.apply({
      kind: 'request',
      id,
      from,
      headers,
      body: encodeUtf8(body),
      redirects: 0,
      ...request,
    })
    this.until(() => this.answers.has(id), request.timeoutUs + ms(1))
    return this.answers.get(id) ?? { error: 'no answer' }
  }

  /** Sets the version of a machine's tools, unless that would restart its etcd. */
  installTools(machine: string, etcdVersion: EtcdVersion): void {
    if (this.processes.get(machine)?.exit === 'running') return
    this.apply({ kind: 'upgrade', machine, etcdVersion })
  }

  runTool(from: string, program: string, args: readonly string[], withinUs: Micros): void {
    const id = this.nextId()
    const tool = program === 'etcdutl' ? ({ tool: program } as const) : {}
    const endpoints = [`http://${addressOf(from)}:2379`]
    this.apply({
      kind: 'etcdctl',
      ...tool,
      id,
      from,
      args: withCommandFirst(args, this.etcdVersion, tool.tool),
      input: '',
      endpoints,
      limitUs: null,
    })
    this.until(() => this.finishedTools.has(id), withinUs)
  }

  private nextId(): string {
    this.calls += 1
    return `call-${this.calls}`
  }
}
