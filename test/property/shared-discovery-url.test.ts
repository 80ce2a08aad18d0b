import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms, seconds } from '../../src/base/time.ts'
import { Simulation } from '../../src/harness/engine/simulation.ts'
import { scenario } from '../../src/harness/scenario/build.ts'
import type { Action } from '../../src/world/actions/action.ts'
import type { TraceRecord } from '../../src/world/trace-record.ts'
import { TOKEN, USER_DATA } from '../support/coreos-example.ts'
import { propertyRuns } from '../support/long-suite.ts'

// Up to twelve machines share one discovery URL under random reboots, disk wipes and partitions.

const DURATION_US = seconds(75)
const MAX_MACHINES = 12
const NAMES = Array.from({ length: MAX_MACHINES }, (_, index) => `m${index + 1}`)

interface Fault {
  readonly at: number
  readonly machineIndex: number
  readonly kind: 'boot' | 'reboot' | 'wipe' | 'partition' | 'heal'
}

const faultSchedule = fc.record({
  seed: fc.nat().map(String),
  // Use few distinct boot times, so that machines often race to bootstrap.
  boots: fc.array(
    fc.nat({ max: 8 }).map((step) => step * 700),
    { minLength: 1, maxLength: MAX_MACHINES },
  ),
  faults: fc.array(
    fc.record({
      at: fc.nat({ max: 60 }),
      machineIndex: fc.nat({ max: MAX_MACHINES - 1 }),
      kind: fc.constantFrom('boot', 'reboot', 'wipe', 'partition', 'heal'),
    }) satisfies fc.Arbitrary<Fault>,
    { maxLength: 20 },
  ),
})

function createScenario(seed: string, boots: readonly number[]) {
  return scenario({
    title: 'Machines with one URL',
    'etcd-version': '0.4',
    seed,
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: boots.map((boot, index) => ({
      name: `m${index + 1}`,
      'private-ipv4': `10.10.10.${index + 1}`,
      'boot-at': `${boot}ms`,
      'user-data': USER_DATA,
    })),
    duration: '75s',
  })
}

/** Expands a fault into actions. A wipe crashes the machine, erases its disk and boots it again. */
function toActions({ machineIndex, kind }: Fault, count: number): readonly Action[] {
  const machine = `m${(machineIndex % count) + 1}`
  switch (kind) {
    case 'boot':
    case 'reboot':
      return [{ kind, machine }]
    case 'wipe':
      return [
        { kind: 'crash', machine, disk: 'kept' },
        { kind: 'wipe', machine },
        { kind: 'boot', machine },
      ]
    case 'partition':
      return [
        {
          kind: 'partition',
          groups: [[machine], NAMES.slice(0, count).filter((name) => name !== machine)],
        },
      ]
    case 'heal':
      return [{ kind: 'heal' }]
  }
}

function runSchedule({
  seed,
  boots,
  faults,
}: typeof faultSchedule extends fc.Arbitrary<infer T> ? T : never) {
  const run = Simulation.start(createScenario(seed, boots))
  for (const fault of faults) {
    for (const action of toActions(fault, boots.length))
      run.schedule(ms(2000 + fault.at * 1000), action)
  }
  run.runUntil(DURATION_US)
  return { run, events: [...run.trace] }
}

/** The discovery failures and exit code of one etcd process. */
interface EtcdProcess {
  readonly machine: string
  readonly reasons: string[]
  exitCode: number | null
}

function collectProcesses(events: readonly TraceRecord[]): readonly EtcdProcess[] {
  const processes: EtcdProcess[] = []
  const latestByMachine = new Map<string, EtcdProcess>()
  for (const { machine, event } of events) {
    if (machine === null || machine === 'discovery') continue
    if (event.kind === 'process.started' && event.program === 'etcd') {
      const etcd: EtcdProcess = { machine, reasons: [], exitCode: null }
      processes.push(etcd)
      latestByMachine.set(machine, etcd)
    }
    const etcd = latestByMachine.get(machine)
    if (etcd === undefined) continue
    if (event.kind === 'discovery.failed') etcd.reasons.push(event.reason)
    if (event.kind === 'process.exited' && event.program === 'etcd') etcd.exitCode = event.code
  }
  return processes
}

/**
 * Text that a real etcd could not log: root causes, scenario machine names and synthetic cluster
 * IDs.
 */
const FORBIDDEN = /stale|reused|partition|split|dead|wiped|\bm\d+\b|@/

function findLeakedLines(events: readonly TraceRecord[]): readonly string[] {
  const published = new Set(['10.10.10.200'])
  const leaked: string[] = []
  for (const { machine, event } of events) {
    if (event.kind === 'discovery.registered')
      published.add(event.peerUrl.replace(/^.*\/|:\d+$/g, ''))
    if (event.kind !== 'journal.line' || event.source !== 'etcd' || machine === 'discovery')
      continue
    const own = machine?.replace('m', '10.10.10.') ?? ''
    const addresses = event.text.match(/\b\d+\.\d+\.\d+\.\d+\b/g) ?? []
    const isKnown = addresses.every((address) => address === own || published.has(address))
    if (FORBIDDEN.test(event.text) || !isKnown) leaked.push(`${machine}: ${event.text}`)
  }
  return leaked
}

test('a discovery URL yields one cluster, each failed start has one reason, and journals leak no simulator state', () => {
  fc.assert(
    fc.property(faultSchedule, (faults) => {
      const { run, events } = runSchedule(faults)

      const violated = run.violations().map((violation) => violation.invariant)
      expect(violated.filter((name) => name.includes('per-token'))).toEqual([])
      for (const { exitCode, reasons } of collectProcesses(events)) {
        expect(reasons.length).toBeLessThanOrEqual(1)
        if (exitCode === 1) expect(reasons).toHaveLength(1)
      }
      expect(findLeakedLines(events)).toEqual([])
    }),
    { numRuns: propertyRuns(25) },
  )
})
