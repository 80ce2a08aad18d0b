// For each procedure that writes the data directory, a scenario in which a member runs through it.

import { Simulation } from '../../src/harness/engine/simulation.ts'
import { observeBaseline } from '../../src/harness/verdict/baseline.ts'
import { recoverAndDecide } from '../../src/harness/verdict/search-verdict.ts'
import { type ScenarioInput, scenario } from '../../src/index.ts'
import type { DiskStep } from '../../src/sim/host/disk-steps.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]
export type Release = '3.4' | '3.5' | '3.6' | '3.7'

export interface Procedure extends Pick<ScenarioInput, 'cluster' | 'limits'> {
  readonly machine: string
  /** The procedure runs within these seconds. */
  readonly window: readonly [number, number]
  readonly steps: readonly Step[]
}

const ALL = ['m1', 'm2', 'm3']
const peerUrl = (name: string) => `http://10.10.10.${name.slice(1)}:2380`

const writes = (at: number, repeat: number, to = 'm1'): Step => ({
  at: `${at}s`,
  etcdctl: { run: `put k ${at}`, to },
  repeat,
  every: '20ms',
  'allow-failure': true,
})

const restoreOn = (from: string, names: readonly string[], release: Release): Step => {
  const cluster = names.map((name) => `${name}=${peerUrl(name)}`).join()
  const run = `snapshot restore backup.db --data-dir=/new --name=${from} --initial-cluster=${cluster} --initial-advertise-peer-urls=${peerUrl(from)}`
  const command = release === '3.4' ? { etcdctl: { run, from } } : { etcdutl: { run, from } }
  return { at: '9s', ...command, 'allow-failure': true }
}

const restore = (names: readonly string[], release: Release): Procedure => ({
  cluster: names.length,
  machine: names.at(-1) ?? '',
  window: [9, 10],
  steps: [
    writes(6, 8),
    { at: '7s', etcdctl: { run: 'snapshot save backup.db', to: 'm1' } },
    ...names.map((name) => restoreOn(name, names, release)),
    { at: '13s', crash: [...names] },
    { at: '14s', boot: { machine: [...names], flags: ['--data-dir=/new'] } },
  ],
})

const flags = ['--snapshot-count=10']
const leadFromM1: Step = { at: '5.5s', etcdctl: 'move-leader $m1' }

export const listProcedures = (release: Release) =>
  ({
    'first start alone': { cluster: 1, machine: 'm1', window: [0, 5], steps: [] },
    'first start': { cluster: 3, machine: 'm3', window: [0, 5], steps: [] },
    join: {
      cluster: { size: 2, spares: 1 },
      machine: 'm3',
      window: [9, 15],
      steps: [{ at: '10s', join: 'm3' }],
    },
    'own snapshot': {
      cluster: { size: 3, flags },
      machine: 'm1',
      window: [6, 8],
      steps: [leadFromM1, writes(6, 8)],
    },
    'received snapshot': {
      cluster: { size: 3, flags },
      limits: { 'catch-up-entries': 1 },
      machine: 'm3',
      window: [9, 15],
      steps: [leadFromM1, { at: '6s', stop: 'm3', duration: '3s' }, writes(7, 15)],
    },
    'forced start': {
      cluster: 3,
      machine: 'm1',
      window: [9, 14],
      steps: [
        writes(6, 3),
        { at: '8s', crash: ALL },
        { at: '9s', boot: { machine: 'm1', flags: ['--force-new-cluster'] } },
      ],
    },
    'restore alone': restore(['m1'], release),
    restore: restore(ALL, release),
    defragmentation: {
      cluster: 3,
      machine: 'm1',
      window: [6, 8],
      steps: [
        writes(6, 8),
        { at: '6.1s', etcdctl: { run: 'defrag', to: 'm1' }, 'allow-failure': true },
      ],
    },
  }) satisfies Record<string, Procedure>

export const FAULTS = ['kill', 'kept', 'unsynced-lost', 'torn'] as const

/** Returns a step that stops the procedure at a point. The machine then returns by itself. */
export function stopAt(
  { machine, window }: Procedure,
  step: DiskStep,
  fault: (typeof FAULTS)[number],
): Step {
  const trigger = { at: `${window[0]}s`, when: { kind: 'disk.step', machine, step } } as const
  return fault === 'kill'
    ? { ...trigger, kill: machine }
    : { ...trigger, crash: { machine, disk: fault }, duration: '1s' }
}

/** Starts a procedure. More writes and another restart follow it, because damage can lie hidden until then. */
export function startProcedure(
  release: Release,
  procedure: Procedure,
  ...faults: Step[]
): Simulation {
  const { machine, window: _, steps, ...settings } = procedure
  return Simulation.start(
    scenario({
      ...settings,
      'etcd-version': release,
      steps: [...faults, ...steps, writes(30, 15), { at: '32s', crash: machine, duration: '1s' }],
      duration: '40s',
    }),
  )
}

/** Runs a procedure without a fault. Returns its points, and the verdict of a search for a fault at one. */
export function survey(release: Release, procedure: Procedure) {
  const correct = startProcedure(release, procedure)
  const points = new Set<DiskStep>()
  const [from, until] = procedure.window
  correct.on('disk.step', ({ t, machine, event }) => {
    if (machine === procedure.machine && t >= from * 1e6 && t < until * 1e6) points.add(event.step)
  })
  correct.runToEnd()
  const baseline = observeBaseline(correct, true)
  const decide = (point: DiskStep, fault: (typeof FAULTS)[number]) => {
    const run = startProcedure(release, procedure, stopAt(procedure, point, fault))
    const end = run.runToEnd()
    return { run, ...recoverAndDecide(run, baseline, { end }) }
  }
  return { points: [...points], baseline, decide }
}
