import { seconds } from '../../../src/base/time.ts'
import { createEtcdServer } from '../../../src/etcd/server/program.ts'
import type { DomainEvent } from '../../../src/sim/host/event.ts'
import { CORRECT_HOOKS } from '../../../src/world/bug-hooks.ts'
import { DEFAULT_NETWORK, type WorldConfig } from '../../../src/world/config.ts'
import { eraseProgramTypes } from '../../../src/world/processes/programs.ts'
import type { TraceEvent, TraceRecord, WorldSink } from '../../../src/world/trace-record.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import type { Run } from './compare-run.ts'
import {
  buildSteps,
  MACHINE,
  MEMBER_PROGRAM,
  MEMBER_SOURCE,
  REGISTRY_PROGRAM,
  STARTS_AT,
} from './environment.ts'
import type { Vector } from './vector.ts'

/** How long the recorded processes were left running. */
const RECORDED_US = seconds(4)
const TIMESTAMP = /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{6} /

/** Runs the recorded command line in a simulation and returns the output and exit code. */
export function runEtcdServer(vector: Vector): Run {
  const output = new OutputCollector()
  const real = createEtcdServer(CORRECT_HOOKS)
  const files = new Map(Object.entries(vector.input.files ?? {}))
  const member: typeof real = {
    ...real,
    start: (system, options) => real.start(system, { ...options, files }),
  }
  const world = SimulatedWorld.create(toWorldConfig(vector), output, {
    programs: [eraseProgramTypes(member), eraseProgramTypes({ ...real, ...REGISTRY })],
  })
  world.runUntil(STARTS_AT + RECORDED_US, { maxEvents: 1_000_000 })
  return output
}

/** The registry runs under another program name, so that its log is separate from the member's. */
const REGISTRY = { name: REGISTRY_PROGRAM }

/** Collects the output and exit code of the process under test. */
class OutputCollector implements WorldSink, Run {
  readonly lines: string[] = []
  exitCode: number | null = null

  emit(record: TraceRecord<DomainEvent>): void {
    if (record.t < STARTS_AT) return
    const event = record.event as TraceEvent
    if (event.kind === 'journal.line' && event.source === MEMBER_SOURCE) {
      this.lines.push(event.text.replace(TIMESTAMP, ''))
    }
    if (event.kind === 'process.exited' && event.program === MEMBER_PROGRAM) {
      this.exitCode = event.code
    }
  }
}

function toWorldConfig(vector: Vector): WorldConfig {
  return {
    etcdVersion: '3.4',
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
        bootAt: null,
        bare: true,
        userData: null,
        userDataFile: null,
      },
    ],
    steps: buildSteps(vector),
    bugs: [],
  }
}
