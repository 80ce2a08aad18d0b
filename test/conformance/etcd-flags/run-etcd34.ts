import { seconds } from '../../../src/base/time.ts'
import { createEtcd34 } from '../../../src/etcd/server/program.ts'
import { REAL_RULES } from '../../../src/world/runtime/bug-hooks.ts'
import { type WorldConfig, DEFAULT_NETWORK } from '../../../src/world/runtime/config.ts'
import { erase } from '../../../src/world/runtime/programs.ts'
import type { StampedEvent, WorldSink } from '../../../src/world/runtime/trace-record.ts'
import { World } from '../../../src/world/runtime/world.ts'
import type { TraceEvent } from '../../../src/world/trace/event.ts'
import type { Run } from './compare-run.ts'
import {
  MACHINE,
  MEMBER_PROGRAM,
  MEMBER_SOURCE,
  REGISTRY_PROGRAM,
  STARTS_AT,
  stepsOf,
} from './environment.ts'
import type { Vector } from './vector.ts'

/** How long the recorded processes were left running. */
const RECORDED_US = seconds(4)
const STAMP = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} /

/** Plays a start in a world. */
export function runEtcd34(vector: Vector): Run {
  const printed = new Printed()
  const real = createEtcd34(REAL_RULES)
  const files = new Map(Object.entries(vector.input.files ?? {}))
  const member: typeof real = {
    ...real,
    start: (system, options) => real.start(system, { ...options, files }),
  }
  const world = World.create(toWorldConfig(vector), printed, {
    programs: [erase(member), erase({ ...real, ...REGISTRY })],
  })
  world.runUntil(STARTS_AT + RECORDED_US, { maxEvents: 1_000_000 })
  return printed
}

/** A name and a journal of its own: what it prints is not what the recorded process printed. */
const REGISTRY = { name: REGISTRY_PROGRAM, file: REGISTRY_PROGRAM }

/** What the recorded process prints, and how it ends. */
class Printed implements WorldSink, Run {
  readonly lines: string[] = []
  exitCode: number | null = null

  emit(stamped: StampedEvent): void {
    if (stamped.t < STARTS_AT) return
    const event = stamped.event as TraceEvent
    if (event.kind === 'journal.line' && event.source === MEMBER_SOURCE) {
      this.lines.push(event.text.replace(STAMP, ''))
    }
    if (event.kind === 'process.exited' && event.program === MEMBER_PROGRAM) {
      this.exitCode = event.code
    }
  }

  routine(): void {}

  packet(): void {}
}

function toWorldConfig(vector: Vector): WorldConfig {
  return {
    edition: '3.4',
    seed: vector.name,
    startUs: 0,
    network: { ...DEFAULT_NETWORK, startTime: { from: 0, to: 0 } },
    discovery: null,
    machines: [
      {
        name: MACHINE,
        machineId: '0'.repeat(32),
        privateIpv4: '10.0.0.1',
        publicIpv4: null,
        bootsAt: null,
        bare: true,
        userData: null,
        userDataFile: null,
      },
    ],
    steps: stepsOf(vector),
    bugs: [],
  }
}
