// Slows the disk of a real host: strace attaches to its etcd, and delays system calls on etcd's files.
//
// A call that has begun keeps its delay when the fault ends, but strace releases its calls when it
// exits, and cannot be told to take no new ones. It does, however, look up the path of a descriptor
// at each call. So the host's directory has another name during the fault, and strace selects the
// files by that name. etcd does not notice, because its root is inside that directory.

import { posix } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Sandbox, SandboxProcess } from './sandbox.ts'
import type { SlowDiskFault } from './slow-disk-plan.ts'

const DATABASE = 'member/snap/db'

/**
 * A new member writes its WAL in `wal.tmp` first.
 *
 * Departure: the segments that follow the first 64 MB are not delayed.
 */
const WAL = ['wal', 'wal.tmp'].map((name) => `member/${name}/0000000000000000-0000000000000000.wal`)

/** The time for strace to report a call that has begun. */
const REPORT_MS = 50
const POLL_INTERVAL_MS = 5

/** One fault on one host. */
export class SlowDisk {
  private readonly sandbox: Sandbox
  private readonly host: number
  private readonly fault: SlowDiskFault
  private readonly tracers: SandboxProcess[] = []

  private constructor(sandbox: Sandbox, host: number, fault: SlowDiskFault) {
    this.sandbox = sandbox
    this.host = host
    this.fault = fault
  }

  static async begin(sandbox: Sandbox, host: number, fault: SlowDiskFault): Promise<SlowDisk> {
    await sandbox.renameHost(host, `${host}.slow`)
    return new SlowDisk(sandbox, host, fault)
  }

  /** @throws {SimError} CONFIRM_NO_SANDBOX if strace cannot attach to the process. */
  async attach(etcd: SandboxProcess, dataDir: string): Promise<void> {
    const { byUs, file } = this.fault
    const inDataDir = (path: string) => posix.resolve('/', dataDir, path)
    const synced = [...(file === 'wal' ? [] : [DATABASE]), ...(file === 'database' ? [] : WAL)]
    // A defragmentation ends with one rename of its copy to the database, while it holds all locks.
    // strace compares the argument, which is the path as etcd writes it.
    const [calls, paths] =
      file === 'defrag'
        ? ['/^rename', [posix.join(dataDir, DATABASE)]]
        : ['fdatasync', synced.map((path) => this.sandbox.rootOf(this.host) + inDataDir(path))]
    const tracer = await etcd.trace([
      ...paths.flatMap((path) => ['-P', path]),
      ...['-e', `trace=${calls}`, '-e', `inject=${calls}:delay_enter=${byUs}`],
    ])
    if (tracer !== undefined) this.tracers.push(tracer)
  }

  /** Ends the fault. `released` resolves once the calls that it has delayed have ended too. */
  async heal(): Promise<{ readonly released: Promise<unknown> }> {
    await this.sandbox.renameHost(this.host, `${this.host}`)
    return { released: Promise.all(this.tracers.map(detachWhenIdle)) }
  }
}

async function detachWhenIdle(tracer: SandboxProcess): Promise<void> {
  const count = (pattern: RegExp) => tracer.output.match(pattern)?.length ?? 0
  await sleep(REPORT_MS)
  const begun = count(/\b(fdatasync|rename\w*)\(/g)
  while (tracer.exit === undefined && count(/\(DELAYED\)/g) < begun) await sleep(POLL_INTERVAL_MS)
  await tracer.signal('SIGKILL')
  await tracer.ended
}
