import { assert } from '../../base/assert.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { rawRequestProgram } from '../../etcd/client/raw-request.ts'
import { curl } from '../../etcd/client/request.ts'
import { discoveryService2014 } from '../../etcd/discovery/service/2014/program.ts'
import { discoveryService2019 } from '../../etcd/discovery/service/2019/program.ts'
import { etcdctl, etcdutl } from '../../etcd/etcdctl/program.ts'
import { createEtcdServer } from '../../etcd/server/program.ts'
import { createEtcd04 } from '../../etcd/v04/program.ts'
import { probeProgram } from '../../etcd/workload/probe.ts'
import { INIT_PROGRAM } from '../../machine/init/boot.ts'
import { STUB_PROGRAM } from '../../machine/init/stub-program.ts'
import type { Program } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type { WorldHooks } from '../bug-hooks.ts'
import type { AnyProgram } from './processes.ts'

/** Maps program names to implementations. */
export interface ProgramTable {
  /**
   * Returns the implementation for an etcd version, or undefined if the program is not simulated.
   */
  find(name: string, etcdVersion: EtcdVersion): ProgramEntry | undefined
  /** Like `find`, but returns a stub for a program that is not simulated. */
  findOrStub(name: string, etcdVersion: EtcdVersion): ProgramEntry
}

/** A program and its timer numbers, which start at 1 and follow declaration order. */
export interface ProgramEntry {
  readonly program: AnyProgram
  /** Distinguishes versions of one program, also in PRNG stream names: "etcd" and "etcd-3.4". */
  readonly key: string
  readonly timerNumbers: ReadonlyMap<string, number>
}

/** Builds the table of built-in programs, using the given hooks, plus any custom programs. */
export function createProgramTable(hooks: WorldHooks, extra: readonly AnyProgram[]): ProgramTable {
  const programs = [
    eraseProgramTypes(INIT_PROGRAM),
    eraseProgramTypes(createEtcd04(hooks)),
    eraseProgramTypes(createEtcdServer(hooks)),
    eraseProgramTypes(discoveryService2014),
    eraseProgramTypes(discoveryService2019),
    eraseProgramTypes(curl),
    eraseProgramTypes(rawRequestProgram),
    eraseProgramTypes(probeProgram),
    eraseProgramTypes(etcdctl),
    eraseProgramTypes(etcdutl),
    ...extra,
  ]
  const entries = new Map(
    programs
      .flatMap((program) =>
        (program.etcdVersions ?? [undefined]).map((version) => toEntry(program, version)),
      )
      .map((entry) => [entry.key, entry] as const),
  )
  const find = (name: string, etcdVersion: EtcdVersion) => {
    const entry = entries.get(`${name}-${etcdVersion}`) ?? entries.get(name)
    return entry?.program.name === name ? entry : undefined
  }
  const stub = toEntry(eraseProgramTypes(STUB_PROGRAM))
  return { find, findOrStub: (name, etcdVersion) => find(name, etcdVersion) ?? stub }
}

/**
 * Erases a program's state and option types so that all programs fit in one table. This is safe
 * because the world passes a program only the state that it created.
 */
export function eraseProgramTypes<S, O, H extends System>(program: Program<S, O, H>): AnyProgram {
  return program as unknown as AnyProgram
}

function toEntry(program: AnyProgram, etcdVersion?: EtcdVersion): ProgramEntry {
  assert(program.timers.length <= 100, `${program.name} has at most 100 timers`)
  const { name } = program
  return {
    program,
    key: etcdVersion === undefined ? name : `${name}-${etcdVersion}`,
    timerNumbers: new Map(program.timers.map((timer, index) => [timer, index + 1])),
  }
}
