// Law: once the faults have ended and the cluster is `healthy`, a write and a read through any member
// succeed. Conversely, a cluster in which they have long succeeded is healthy.
//
// The check is an experiment in a fork of the run, and shares no logic with the definition of `healthy`.
// docs/reference/verdict.md lists the same exceptions.

import { Random } from '../../src/base/random.ts'
import { ms, seconds } from '../../src/base/time.ts'
import { isHealthy } from '../../src/harness/engine/assertions/state.ts'
import { type EtcdVersion, SimError, Simulation, type Step, scenario } from '../../src/index.ts'

/** A reason for which the law allows `healthy` and the experiment to disagree. */
export type Exception =
  | 'a removal or move-leader is under way'
  | 'an election follows the heal on 0.4'
  | 'an intended machine has not joined'
  | 'a learner remains'
  | 'a second cluster runs'
  | 'a member of 0.4 keeps the log of another cluster'

/** A moment at which `healthy` and the experiment disagree. */
export interface Disagreement {
  readonly isHealthy: boolean
  readonly failed: readonly string[]
  readonly exception: Exception | undefined
  /** A scenario that leads there. */
  readonly scenario: object
}

const REQUEST_TIMEOUT_US = seconds(5)
/** The time that the cluster gets to become healthy. TCP's backoff lasts at most as long as the faults. */
const RECOVERY_US = seconds(90)
/** For how long requests must have succeeded, so that the cluster has to be healthy. */
const LONG_US = seconds(20)

const listMembers = (run: Simulation) => run.world.membership.current.members
const highestTerm = (run: Simulation) => Math.max(...run.members().map(({ view }) => view.term))

/** Returns the listed members, and every other running member that no step has removed. */
function listProbed(run: Simulation): readonly string[] {
  const removed = run.steps.flatMap(({ actions }) =>
    actions.flatMap((one) =>
      one.kind === 'remove-member' || one.kind === 'replace-member' ? one.machine : [],
    ),
  )
  const others = run
    .members()
    .filter(({ machine, view }) => view.role !== 'standby' && !removed.includes(machine))
  return [...new Set([...listMembers(run), ...others.map(({ machine }) => machine)])]
}

/** Writes and reads through each member. The reads get a fork of their own, since a write can repair a stream. */
function probe(run: Simulation) {
  const members = listProbed(run)
  const read = run.scenario.etcdVersion === '0.4' ? { quorum: true } : {}
  const results = (['put', 'get'] as const).map((operation) => {
    const fork = run.fork()
    const fields = operation === 'put' ? { value: 'x' } : read
    const requests = members.map((to) => ({
      [operation]: { key: '/probe', to, ...fields },
      as: `probe-${to}`,
      'allow-failure': true,
    }))
    fork.apply(requests as Step[])
    const listFailed = () => members.filter((to) => !fork.result(`probe-${to}`).ok)
    for (const waitUs of [ms(100), seconds(1), REQUEST_TIMEOUT_US + ms(100)])
      if (listFailed().length > 0) fork.runUntil(run.now + waitUs)
    return { failed: listFailed().map((to) => `${operation} through ${to}`), fork }
  })
  return {
    failed: results.flatMap(({ failed }) => failed),
    hasElection: results.some(({ fork }) => highestTerm(fork) > highestTerm(run)),
  }
}

/** Draws a fault that lasts until `stop-faults`, or a step whose effect ends by itself. */
function drawStep(run: Simulation, random: Random, spare: string): Step {
  const all = [...listMembers(run)]
  const leader = run.members().find(({ view }) => view.role === 'leader')?.machine
  const machine = leader !== undefined && random.chance(35) ? leader : random.pick(all)
  const rest = all.filter((one) => one !== machine)
  const peer = random.pick(rest.length > 0 ? rest : [spare])
  const link = random.pick([
    { from: machine, to: rest },
    { from: rest, to: machine },
    { from: machine, to: peer },
  ])
  const lasting: readonly Step[] = [
    { isolate: machine },
    { partition: [[machine], rest] },
    { partition: [[machine], [peer]] },
    { 'partition-oneway': link },
    { crash: machine },
    { crash: all },
    { stop: machine },
    { pause: machine },
    { 'slow-disk': { machine, by: `${random.scaled(50, 8000)}ms` } },
    { 'packet-loss': { ...link, rate: `${random.scaled(5, 90)}%` } },
    { delay: { ...link, by: `${random.scaled(20, 4000)}ms` } },
    { hold: link },
    { reorder: { ...link, rate: '50%', by: '200ms' } },
    { duplicate: { ...link, rate: '50%' } },
    { 'idle-drop': machine },
    { host: { host: machine, state: random.pick(['silent', 'refusing', 'hanging'] as const) } },
    { firewall: { to: machine, action: random.pick(['drop', 'reject'] as const) } },
    { 'clock-skew': { machine, by: `${random.scaled(1, 100)}s` } },
  ]
  const onlyV3: readonly Step[] = [
    { 'replace-member': machine, duration: '3s' },
    { etcdctl: `move-leader $${machine}` },
    { etcdctl: { run: 'defrag', to: machine } },
  ]
  const step = random.pick<Step>([
    ...lasting.map((fault): Step => ({ ...fault, duration: '50m' })),
    { reboot: machine },
    { kill: { machine, signal: random.pick(['SIGTERM', 'SIGKILL'] as const) } },
    { 'half-open': machine },
    { 'reset-connections': machine },
    { 'drop-message': { from: machine, to: peer } },
    { join: spare },
    ...(all.length > 2 ? [{ 'remove-member': machine }] : []),
    ...(run.scenario.etcdVersion === '0.4' ? [] : onlyV3),
  ])
  return { ...step, 'allow-failure': true }
}

/** Returns a run whose faults have just ended, and the scenario that repeats it. */
function generateRun(seed: number, version: EtcdVersion) {
  const random = new Random(`healthy ${version} ${seed}`)
  const size = random.pick([1, 3, 3, 3, 5])
  const flags = version !== '0.4' && random.chance(20) ? ['--snapshot-count=10'] : []
  const input = {
    'etcd-version': version,
    seed,
    cluster: { size, spares: 2, flags },
    'allow-etcd-failure': true,
    duration: '1h',
  } as const
  const run = Simulation.start(scenario(input))
  const steps: object[] = []
  const apply = (step: Step) => {
    try {
      run.apply(step)
      steps.push({ at: `${run.now / 1000}ms`, ...step })
    } catch (error) {
      // An earlier step can leave this one without a target.
      if (!(error instanceof SimError && error.issues[0]?.code === 'STEP_NO_EFFECT')) throw error
    }
  }
  // A cluster that has grown from one member starts again with the same ID if that member loses its disk.
  run.runUntil('4s')
  if (size === 1) apply({ join: 'm2' })
  run.runUntil('12s')
  if (size === 1 && random.chance(50))
    apply({ crash: { machine: 'm1', disk: 'wiped' }, duration: '1s' })
  apply({ put: { key: '/probe', value: '0' }, 'allow-failure': true })
  run.runUntil('13s')
  if (random.chance(30)) apply({ workload: { for: '30s', clients: 1, pause: '400ms' } })
  for (let count = random.pick([1, 1, 2, 3]); count > 0; count -= 1) {
    const step = drawStep(run, random, `m${Math.max(size, 2) + 1}`)
    apply(step)
    run.runUntil(
      run.now + ms('duration' in step ? random.scaled(300, 25_000) : random.scaled(2, 8000)),
    )
  }
  apply({ 'stop-faults': true })
  return { run, scenario: { ...input, steps } }
}

function excuseFailure(run: Simulation, hasElection: boolean): Exception | undefined {
  if (run.scenario.etcdVersion === '0.4' && hasElection)
    return 'an election follows the heal on 0.4'
  const isRemoving = run.world.pendingChanges.some(({ action }) => action.kind !== 'join')
  const isMoving = [...run.world.network.exchanges.all()].some(({ request }) =>
    /\/(MoveLeader|MemberRemove)$/.test(request.path),
  )
  return isRemoving || isMoving ? 'a removal or move-leader is under way' : undefined
}

function excuseUnhealthy(run: Simulation): Exception | undefined {
  const members = listMembers(run)
  const views = run.members().map(({ view }) => view)
  if (views.some(({ isLearner }) => isLearner)) return 'a learner remains'
  if (views.filter(({ role }) => role === 'leader').length > 1) return 'a second cluster runs'
  const origins = new Set(views.flatMap(({ clusterId }) => clusterId ?? []))
  if (run.scenario.etcdVersion === '0.4' && origins.size > 1)
    return 'a member of 0.4 keeps the log of another cluster'
  const isOutside = run.healthProblems()?.every(({ machine }) => !members.includes(machine))
  return isOutside ? 'an intended machine has not joined' : undefined
}

/** Tests the law on one generated run. `wasHealthy` is false if the run has not become healthy in time. */
export function checkHealthy(
  seed: number,
  version: EtcdVersion,
): { readonly wasHealthy: boolean; readonly disagreement?: Disagreement } {
  const { run, scenario } = generateRun(seed, version)
  run.runUntil(isHealthy, { by: run.now + RECOVERY_US })
  const { failed, hasElection } = probe(run)
  if (isHealthy(run)) {
    if (failed.length === 0) return { wasHealthy: true }
    const exception = excuseFailure(run, hasElection)
    return { wasHealthy: true, disagreement: { isHealthy: true, failed, exception, scenario } }
  }
  if (failed.length > 0) return { wasHealthy: false }
  run.runUntil(isHealthy, { by: run.now + LONG_US })
  if (isHealthy(run) || probe(run).failed.length > 0) return { wasHealthy: false }
  const exception = excuseUnhealthy(run)
  return { wasHealthy: false, disagreement: { isHealthy: false, failed, exception, scenario } }
}
