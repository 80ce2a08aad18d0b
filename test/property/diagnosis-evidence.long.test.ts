// Checks every diagnosis of generated runs against their traces, with no code of the diagnosis.
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatTime } from '../../src/analysis/diagnosis/text.ts'
import { ETCD_VERSIONS, type EtcdVersion, hasV3Api } from '../../src/base/version.ts'
import {
  type Diagnosis,
  type Run,
  runScenario,
  type ScenarioInput,
  scenario,
  type TraceRecord,
} from '../../src/index.ts'
import { generateFuzzScenario } from '../../src/search/generated.ts'
import { propertyRuns } from '../support/long-suite.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]

/** Returns the machines of a diagnosis and those in its text, which abbreviates `m1 to m3`. */
function namedMachines({ machines, cause, effects }: Diagnosis): readonly string[] {
  const text = [cause, ...effects]
    .join(' ')
    .replace(/m(\d+) to m(\d+)/g, (_, from, to) =>
      Array.from({ length: to - from + 1 }, (_, index) => `m${Number(from) + index}`).join(' '),
    )
  return [...machines, ...(text.match(/[\w-]+/g) ?? [])]
}

/** Whether an event happened on a machine or is about one. A request or a fault may be about any. */
function concerns({ machine, event }: TraceRecord, machines: readonly string[]): boolean {
  if (machines.includes(machine ?? '')) return true
  if (/^(?:client|etcdctl)\./.test(event.kind)) return true
  const words = JSON.stringify(event).match(/[\w*-]+/g) ?? []
  const addresses = machines.map((name) => `//10.10.10.${name.slice(1)}:`)
  return (
    words.some((word) => word === '*' || machines.includes(word)) ||
    addresses.some((address) => JSON.stringify(event).includes(address))
  )
}

function checkEvidence(run: Run, diagnosis: Diagnosis): void {
  const { cause, effects, evidence } = diagnosis
  const trace = new Map([...run.trace].map((record) => [record.seq, record]))
  const cited = evidence.flatMap((seq) => trace.get(seq) ?? [])
  const named = namedMachines(diagnosis)
  // An invariant is about the whole cluster, wherever its violation shows.
  const violations = run.violations.map(({ seq }) => seq)
  const strangers = cited.filter(
    (record) => !violations.includes(record.seq) && !concerns(record, named),
  )

  expect(
    cited.map(({ seq }) => seq),
    cause,
  ).toEqual(evidence)
  expect(strangers, cause).toEqual([])
  if (cause.includes('letting the run continue')) return
  expect(cited, cause).not.toEqual([])
  const timesIn = (text: string) =>
    [...text.matchAll(/\b(?:at|since) ([\d.]+ s)\b/g)].map(([, time = '']) => time)
  expect(
    cited.map(({ t }) => formatTime(t)),
    cause,
  ).toEqual(expect.arrayContaining(timesIn(cause)))
  for (const time of timesIn(effects.join(' ')))
    expect(Number.parseFloat(time), cause).toBeLessThanOrEqual(run.end.at / 1e6 + 0.05)
}

/** Returns the machines whose data directories a reader would give up by following the advice. */
function findGivenUp({ fix }: Diagnosis, all: readonly string[]): readonly string[] {
  if (fix === null) return []
  if (fix.kind === 'advice') {
    if (/aside\b(?! on purpose)|empty data dir|new discovery|bootstrap a/i.test(fix.text))
      expect(fix.discards, fix.text).toBeDefined()
    return fix.discards ?? []
  }
  if (fix.runbook === 'restore-snapshot') return all
  const isSurvivor = fix.runbook === 'recover-from-quorum-loss'
  return all.filter((machine) => (machine === fix.machine) !== isSurvivor)
}

/** Returns the acknowledged keys that are on some of these disks, and cannot have reached another. */
function findOnlyCopies(
  run: Run,
  machines: readonly string[],
  all: readonly string[],
): readonly string[] {
  const records = [...run.trace]
  const onDisk = (machine: string) => {
    const own = records.filter((record) => record.machine === machine)
    return own.slice(
      own.findLastIndex(({ event }) => event.kind === 'machine.crashed' && event.disk === 'wiped') +
        1,
    )
  }
  const acknowledged = records.flatMap(({ event }) =>
    (event.kind === 'etcdctl.exited' && event.output.startsWith('OK')) ||
    (event.kind === 'client.responded' && event.status < 300)
      ? event.id
      : [],
  )
  return acknowledged.filter((key) => {
    const sentAt =
      records.find(
        ({ event }) =>
          (event.kind === 'etcdctl.started' || event.kind === 'client.requested') &&
          event.id === key,
      )?.t ?? 0
    const has = (machine: string) =>
      onDisk(machine).some(
        ({ event }) =>
          (event.kind === 'kv.changed' || event.kind === 'store.changed') &&
          event.key === `/${key}`,
      )
    const mayHave = (machine: string) =>
      onDisk(machine).some(
        ({ t, event }) => t >= sentAt && /^raft\.(?:appended|snapshot-restored)/.test(event.kind),
      )
    return machines.some(has) && !all.some((other) => !machines.includes(other) && mayHave(other))
  })
}

/** Faults and operator errors, most of which nothing undoes. */
function disruption(etcdVersion: EtcdVersion, all: readonly string[]) {
  const machine = fc.constantFrom(...all)
  const majority = fc.subarray([...all], {
    minLength: (all.length + 1) / 2,
    maxLength: all.length - 1,
  })
  return fc.tuple(machine, machine, majority).chain(([one, other, most]) => {
    const withV3: readonly Omit<Step, 'at'>[] = [
      { reboot: { machine: one, flags: ['--force-new-cluster'] } },
      { etcdctl: { run: `member remove $${one}`, to: other }, 'allow-failure': true },
    ]
    return fc.constantFrom<Omit<Step, 'at'>>(
      { crash: one },
      { pause: one },
      { isolate: one },
      { crash: one, duration: '2s' },
      { crash: { machine: one, disk: 'wiped' } },
      { crash: { machine: one, disk: 'wiped' }, duration: '1s' },
      { crash: { machine: most, disk: 'wiped' }, duration: '1s' },
      { reboot: { machine: one, flags: ['--data-dir=/other'] } },
      ...(hasV3Api(etcdVersion) ? withV3 : []),
    )
  })
}

/** A cluster, and rounds of a write to one member followed by a disruption. */
const disruptedCluster = fc
  .tuple(fc.constantFrom(...ETCD_VERSIONS), fc.constantFrom(3, 5))
  .chain(([etcdVersion, size]) => {
    const all = Array.from({ length: size }, (_, index) => `m${index + 1}`)
    const round = fc.tuple(fc.constantFrom(...all), disruption(etcdVersion, all))
    return fc
      .array(round, { minLength: 1, maxLength: 3 })
      .map((rounds) => ({ etcdVersion, all, rounds }))
  })

test('a diagnosis of lasting faults cites its events, and says which writes its advice discards', () => {
  fc.assert(
    fc.property(disruptedCluster, fc.nat(99), ({ etcdVersion, all, rounds }, seed) => {
      const steps = rounds.flatMap(([to, fault], index): Step[] => [
        {
          at: `${7 + 6 * index}s`,
          put: { key: `/k${index}`, to, timeout: '1s' },
          as: `k${index}`,
          'allow-failure': true,
        },
        { at: `${9 + 6 * index}s`, ...fault },
      ])
      const duration = `${12 + 6 * rounds.length}s` as const
      const run = runScenario(
        scenario({
          'etcd-version': etcdVersion,
          cluster: all.length,
          seed: `${seed}`,
          steps,
          duration,
        }),
      )

      for (const diagnosis of run.explain()) {
        checkEvidence(run, diagnosis)
        if (findOnlyCopies(run, findGivenUp(diagnosis, all), all).length > 0)
          expect(diagnosis.fix?.text).toMatch(/would discard the write of/)
      }
    }),
    { numRuns: propertyRuns(110) },
  )
})

test('a diagnosis of a fuzz run cites its events', () => {
  fc.assert(
    fc.property(fc.constantFrom(...ETCD_VERSIONS), fc.nat(), (etcdVersion, seed) => {
      const run = runScenario(generateFuzzScenario({ etcdVersion }, `${seed}`))

      for (const diagnosis of run.diagnoses ?? []) checkEvidence(run, diagnosis)
    }),
    { numRuns: propertyRuns(60) },
  )
})
