import { assert } from '../../base/assert.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { memberCommand } from '../../etcd/client/member.ts'
import { relay } from '../../etcd/client/raw-request.ts'
import { curl } from '../../etcd/client/request.ts'
import { discoveryFront } from '../../etcd/discovery/service-2014.ts'
import { discoveryFront2019 } from '../../etcd/discovery/service-2019.ts'
import { etcdctl } from '../../etcd/etcdctl/program.ts'
import { createEtcd34 } from '../../etcd/server/program.ts'
import { createEtcd04 } from '../../etcd/v04/program.ts'
import { INIT } from '../../machine/init/boot.ts'
import { STAND_IN } from '../../machine/init/stub-program.ts'
import type { Program } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import type { WorldRules } from './bug-hooks.ts'
import type { AnyProgram } from './processes.ts'

/** Which code a program name runs. */
export interface ProgramTable {
  /** What a name runs on hosts of an edition; undefined for a name that no simulated program has. */
  find(name: string, edition: EtcdVersion): ProgramRow | undefined
  /** The same, or what stands in for a program that is not simulated. */
  rowOf(name: string, edition: EtcdVersion): ProgramRow
}

/** A program with its timer names numbered from 1, in the order in which it declares them. */
export interface ProgramRow {
  readonly program: AnyProgram
  /** Tells programs of one name apart, also in the streams of chance: "etcd" and "etcd-3.4". */
  readonly key: string
  readonly numbers: ReadonlyMap<string, number>
}

/** The programs of both editions under these rules, besides those a test brings along. */
export function programTable(rules: WorldRules, extra: readonly AnyProgram[]): ProgramTable {
  const programs = [
    erase(INIT),
    erase(createEtcd04(rules)),
    erase(createEtcd34(rules)),
    erase(discoveryFront),
    erase(discoveryFront2019),
    erase(curl),
    erase(relay),
    erase(memberCommand),
    erase(etcdctl),
    ...extra,
  ]
  const rows = new Map(programs.map(rowOf).map((row) => [row.key, row] as const))
  const find = (name: string, edition: EtcdVersion) => {
    // Departure: an etcd 3.4 that has the API of etcd 2 plays etcd 2.
    if (name === 'etcd2') return rows.get('etcd-3.4')
    const row = rows.get(`${name}-${edition}`) ?? rows.get(name)
    return row?.program.name === name ? row : undefined
  }
  const standIn = rowOf(erase(STAND_IN))
  return { find, rowOf: (name, edition) => find(name, edition) ?? standIn }
}

/**
 * Hides the types of a program's state and options, so that all fit one table. The world gives each
 * program only what that program made itself.
 */
export function erase<S, O, H extends System>(program: Program<S, O, H>): AnyProgram {
  return program as unknown as AnyProgram
}

function rowOf(program: AnyProgram): ProgramRow {
  assert(program.timers.length <= 100, `${program.name} has at most 100 timers`)
  const { name, edition } = program
  return {
    program,
    key: edition === undefined ? name : `${name}-${edition}`,
    numbers: new Map(program.timers.map((timer, position) => [timer, position + 1])),
  }
}
