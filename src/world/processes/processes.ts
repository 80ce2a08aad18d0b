import type { EtcdVersion } from '../../base/version.ts'
import type { ProcessId, Program, Signal } from '../../sim/host/program.ts'

/** The request of a step that a client process sends. */
export interface ClientRequest {
  readonly id: string
  /** False for a command that keeps running, such as `lock`. Only such a command pauses with its machine. */
  readonly isFinite: boolean
}

/** A simulated process. The world owns this record, and the program owns `state`. */
export interface Process {
  readonly id: ProcessId
  /** Host number of its machine. */
  readonly machine: number
  /** The process to notify on exit, or 0 for none. */
  readonly parent: ProcessId
  readonly program: string
  /** Selects the implementation of the program and its version profile. */
  readonly etcdVersion: EtcdVersion
  /** The syslog identifier of its journal lines. */
  readonly source: string
  readonly pid: number
  /** The options passed to the program's `start`. */
  readonly options: unknown
  /** Set if the process runs a request of a step, which has to end in time whatever happens to the machine. */
  readonly request?: ClientRequest | undefined
  /**
   * True if the process is started again as soon as it exits. An `upgrade` action sets this on a
   * process that has no parent (systemd) to restart it.
   */
  restartsOnExit: boolean
  /** A `halted` process has stopped at a disk step. Its fault ends it before the next event. */
  status: 'starting' | 'running' | 'halted' | 'ended'
  /** True once the program has called `notifyReady`. */
  isReady: boolean
  /** The data directory of an etcd, once it has parsed its settings. Otherwise null. */
  dataDir: string | null
  /** The entry of its Raft log that an etcd is applying, or has applied last. Otherwise 0. */
  appliedIndex: number
  appliedTerm: number
  /** Undefined before the program starts and after it exits. */
  state: unknown
  code: number | null
  signal: 'SIGTERM' | 'SIGINT' | 'SIGKILL' | null
}

/** A program with its state and option types erased. */
export type AnyProgram = Program<unknown, unknown, never>

export function cloneProcess(process: Process, program: AnyProgram): Process {
  const state = process.status === 'running' ? program.clone(process.state) : undefined
  return { ...process, state }
}

/** Receives what the trace omits about processes. It must not affect the run. */
export interface ProcessObserver {
  /** @param options What the program is started with: `StartOptions` for etcd. */
  onStart(process: Process, machine: string, options: unknown): void
  onSignal(process: Process, signal: Signal): void
}
