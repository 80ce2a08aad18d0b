// Law: wherever a caption rests, the picture agrees with the world.
//
// The check runs the scenario a second time, without any observer, and stops it at each caption. Each
// entry of `FACTS` then states one fact twice: as the page draws it, and as the world has it.
//
// These are the exceptions, and docs/reference/playground.md lists the same ones:
// - A caption that rests between two steps of one microsecond is checked after the last of them.
// - Without the Raft view's recording, there are no clusters, members, quorum, logs, values or leases.
//   A view-only trace has no world to compare with.
// - Of the faults of the network, only partitions are drawn. The quorum takes the others into account.
// - The registry is that of the scenario's own token. While its service is down or has no leader, it
//   is the last one that the service had.
// - A member list is the committed one, and so is the role of a learner. A member that lags behind may
//   not know of them yet.
// - A stopped member whose disk has been restored is drawn without a log.

import type { Frame } from '../../src/analysis/render/playback/frames.ts'
import { findPartitionBetween } from '../../src/analysis/render/playback/partitions.ts'
import { entryAt, hasLog } from '../../src/analysis/render/playback/raft-logs.ts'
import { membersAt } from '../../src/analysis/render/playback/raft-state.ts'
import { Random } from '../../src/base/random.ts'
import { encodeUtf8 } from '../../src/base/text/utf8.ts'
import { seconds } from '../../src/base/time.ts'
import {
  appendStep,
  SERVICE_LOSES_DATA,
  type UntimedStep,
} from '../../src/frontends/playground/added-step.ts'
import { buildScenario } from '../../src/frontends/playground/build-scenario.ts'
import type { PlaygroundRun } from '../../src/frontends/playground/play.ts'
import { clustersAt, describeQuorum, violationsAt } from '../../src/frontends/playground/quorum.ts'
import type { RunSpec } from '../../src/frontends/playground/run-spec.ts'
import { Simulation } from '../../src/index.ts'
import type { RunningMember } from '../../src/world/view.ts'
import { clusterVoters, formMajority, raftVoters } from '../../src/world/voters.ts'
import { LIBRARY, playValid, specOf } from '../frontends/playground/library.ts'

/** A frame of the page, and the world at the same time. */
interface Moment {
  readonly run: PlaygroundRun
  readonly frame: Frame
  readonly simulation: Simulation
  readonly names: readonly string[]
  /** The members whose Raft has started and has not stopped, including paused ones. */
  readonly members: readonly RunningMember[]
}

/** What a statement is about, what the picture says, and what the world says. */
type Statement = readonly [subject: string, drawn: unknown, actual: unknown]
type Fact = (moment: Moment) => readonly Statement[]

const RAFT_ROLES = ['follower', 'leader', 'candidate', 'pre-candidate', 'snapshotting']

const isPaused = ({ simulation }: Moment, name: string) => simulation.world.machine(name)?.paused
const listActive = (moment: Moment) =>
  moment.members.filter(({ machine }) => !isPaused(moment, machine))

/** Whether a machine has a Raft log, in memory or on its disk. */
const hasData = ({ members, simulation }: Moment, name: string) =>
  members.some(({ machine }) => machine === name) ||
  simulation.world
    .files()
    .some(({ machine, path }) => machine === name && /\/(log|wal(\/.*)?)$/.test(path))

function roleOf({ members, simulation }: Moment, name: string): string {
  const { role, isLearner } = members.find(({ machine }) => machine === name)?.view ?? {}
  if (role === 'follower' || role === 'snapshotting') return isLearner ? 'learner' : 'follower'
  const other = simulation.members().find(({ machine }) => machine === name)?.view.role
  return role ?? (other === 'proxy' || other === 'standby' ? other : 'none')
}

/** Limits a fact to the frames that the Raft view's recording covers. */
const ifRecorded =
  (fact: Fact): Fact =>
  (moment) =>
    moment.frame.t <= (moment.run.playback.raft?.until ?? -1) ? fact(moment) : []

/** Pairs each running member with its recorded state. */
function listObserved({ run, frame, members }: Moment) {
  const states = membersAt(run.playback.raft, frame)
  return members.map((member) => ({ ...member, drawn: states.get(member.machine) }))
}

const FACTS = {
  power: ({ frame, simulation }) =>
    simulation.world.machines().map(({ name, power, paused }) => {
      const { phase } = frame.actors[name] ?? {}
      const drawn = phase === 'powered-off' || phase === 'paused' ? phase : 'on'
      return [name, drawn, power === 'off' ? 'powered-off' : paused ? 'paused' : 'on']
    }),

  role: (moment) =>
    moment.names
      .filter((name) => !isPaused(moment, name))
      .map((name) => {
        const { phase = '', term = null } = moment.frame.actors[name] ?? {}
        const hasRole = term !== null || phase === 'proxy' || phase === 'standby'
        const { members, voters } = moment.simulation.world.membership.current
        const role = roleOf(moment, name)
        // A member's own list may not have its addition or its promotion yet.
        const committed = voters.includes(name)
          ? 'follower'
          : members.includes(name)
            ? 'learner'
            : phase
        const isLagging =
          ['follower', 'learner'].includes(role) &&
          ['follower', 'learner'].includes(phase) &&
          phase === committed
        return [name, hasRole ? phase : 'none', isLagging ? phase : role]
      }),

  term: (moment) =>
    listActive(moment).map(({ machine, view }) => [
      machine,
      moment.frame.actors[machine]?.term ?? view.term,
      view.term,
    ]),

  links: ({ frame, names, simulation: { world } }) => {
    const numberOf = (name: string) => world.network.hosts.findIndex((host) => host.name === name)
    return names.flatMap((from) =>
      names.map(
        (to): Statement => [
          `from ${from} to ${to} is cut`,
          findPartitionBetween(frame.partitions, from, to) !== undefined,
          world.network.links[numberOf(from)]?.[numberOf(to)]?.cut === true,
        ],
      ),
    )
  },

  registry: ({ run, frame, simulation }) => {
    if (run.service === null) return []
    const { world } = simulation
    const isOff = world
      .serviceOutages()
      .some(({ host, state }) => host === 'discovery' && state === 'powered off')
    const power: Statement = ['has no power', frame.service === 'off', isOff]
    const token = simulation.registry()
    const hasLeader = world.serviceMembers().some(({ view }) => view.role === 'leader')
    if (token === undefined || !hasLeader) return [power]
    const { _state: state, ...rows } = frame.registry
    const urls = Object.values(rows).flatMap(({ value, isExpired }) =>
      isExpired ? [] : value.replace(/^[^=]*=|,.*/g, ''),
    )
    return [
      power,
      ['_state', state !== undefined, token.hasState],
      ['addresses', urls.sort(), token.entries.map(({ url }) => url).sort()],
    ]
  },

  logs: ifRecorded((moment) =>
    [...membersAt(moment.run.playback.raft, moment.frame)]
      .filter(([, state]) => hasLog(state))
      .map(([name]) => [`${name} has a log`, true, hasData(moment, name)]),
  ),

  cluster: ifRecorded((moment) => {
    const { run, frame, names } = moment
    const clusters = clustersAt(run.playback, frame)
    const areTogether = (a: string, b: string) =>
      clusters.some(({ withLog }) => withLog.includes(a) && withLog.includes(b))
    const active = listActive(moment)
    const pairs = active.flatMap((a) =>
      active.flatMap((b): Statement[] => {
        const subject = `${a.machine} is with ${b.machine}`
        const drawn = areTogether(a.machine, b.machine)
        if (a.view.id && b.view.id) return [[subject, drawn, a.view.clusterId === b.view.clusterId]]
        // The messages of etcd 0.4 have no cluster ID, so a member is in the cluster of its leader.
        const follows =
          b.view.role === 'leader' && a.view.leader === b.view.name && a.view.term === b.view.term
        const isListed = b.view.members.some(({ name }) => name === a.view.name)
        return follows && isListed && a.view.commitIndex > 0 ? [[subject, drawn, true]] : []
      }),
    )
    const isSplit = violationsAt(run.playback, frame).some(
      ({ invariant, t }) => invariant === 'one-cluster-per-token' && t + seconds(0.1) < frame.t,
    )
    const living = clusters.filter(({ withLog }) =>
      names.some((name) => withLog.includes(name) && hasData(moment, name)),
    )
    return isSplit ? [...pairs, ['banner of a split brain', true, living.length > 1]] : pairs
  }),

  members: ifRecorded((moment) => {
    const { membership } = moment.simulation.world
    const clusters = clustersAt(moment.run.playback, moment.frame)
    const states = membersAt(moment.run.playback.raft, moment.frame)
    return listActive(moment).flatMap(({ machine, view }): Statement[] => {
      const cluster = clusters.find(({ withLog }) => withLog.includes(machine))
      const isAhead = (name: string) => {
        const { commitIndex = 0, term = 0 } = states.get(name) ?? {}
        return commitIndex > view.appliedIndex || term > view.term
      }
      if (
        view.role !== 'leader' ||
        view.members.length === 0 ||
        !cluster ||
        cluster.withLog.some(isAhead)
      )
        return []
      // A new leader may still have to apply changes that were committed before its term.
      if (entryAt(states.get(machine), view.appliedIndex)?.term !== view.term) return []
      const elsewhere = clusters.flatMap((other) => (other === cluster ? [] : other.withLog))
      const listed = view.members.map((entry) => membership.machineOf(entry))
      const voters = raftVoters(view, membership)
      const { voters: own = [] } = states.get(machine) ?? {}
      return [
        [
          `of ${machine}`,
          cluster.members,
          moment.names.filter((name) => listed.includes(name) && !elsewhere.includes(name)),
        ],
        [`number of voters of ${machine}`, cluster.voterCount, voters.count],
        [
          `voters in the Raft view of ${machine}`,
          moment.names.filter((name) => own.includes(name)),
          moment.names.filter((name) => voters.listMachines().includes(name)),
        ],
      ]
    })
  }),

  quorum: ifRecorded((moment) => {
    const { run, frame, names } = moment
    const { connectivity, membership } = moment.simulation.world
    const active = listActive(moment)
    const main = names.filter((name) => !frame.isolatedGroups.flat().includes(name))
    return [main, ...frame.isolatedGroups].flatMap((group): Statement[] => {
      const drawn = describeQuorum(run.playback, frame, group)
      if (drawn === undefined) return []
      const side = active.filter(({ machine }) => drawn.voters.includes(machine))
      if (side.some(({ view }) => view.members.length === 0)) return []
      const heardBy = ({ machine }: RunningMember) =>
        active.filter((other) => connectivity.canHear(machine, other.machine))
      // While a change of members spreads, the voters of the cluster and of a member's Raft differ.
      const byCluster = side.some((one) =>
        formMajority(heardBy(one), clusterVoters(membership.current)),
      )
      const byRaft = side.some((one) =>
        formMajority(heardBy(one), raftVoters(one.view, membership)),
      )
      return byCluster === byRaft ? [[`of ${drawn.voters}`, drawn.hasQuorum, byRaft]] : []
    })
  }),

  values: ifRecorded((moment) => {
    const parts = moment.run.playback.stops.flatMap(({ show }) => show ?? [])
    const keys = new Set(
      parts.flatMap((part) => (typeof part === 'object' && 'value' in part ? part.value : [])),
    )
    return listObserved(moment).flatMap(({ machine, view, drawn }) =>
      [...keys].map((key): Statement => {
        const [value, bytes] = [drawn?.values[key], encodeUtf8(key)]
        return [
          `${key} on ${machine}`,
          value && encodeUtf8(value),
          view.getV3?.(bytes) ?? view.getV2(bytes),
        ]
      }),
    )
  }),

  leases: ifRecorded((moment) =>
    listObserved(moment).flatMap(({ machine, view, drawn }): Statement[] => {
      if (drawn === undefined || drawn.leaseCount > drawn.leases.length) return []
      const running = view
        .ttls?.()
        .filter(({ kind, deadlineUs }) => kind === 'lease' && Number.isFinite(deadlineUs))
      const leased = view.storedState?.().keys.filter(({ isLeased }) => isLeased) ?? []
      return [
        [
          `that count down on ${machine}`,
          drawn.leases.filter(({ expiresAt }) => expiresAt !== null).length,
          running?.length ?? 0,
        ],
        [
          `of the keys on ${machine}`,
          drawn.leases
            .flatMap(({ id, keys }) => keys.map((key) => `${encodeUtf8(key)} ${id}`))
            .sort(),
          leased.map(({ key }) => `${key} ${view.leaseOf?.(key)}`).sort(),
        ],
      ]
    }),
  ),
} satisfies Record<string, Fact>

export type FactName = keyof typeof FACTS

/** Whether a step, or the end of a fault, follows a frame within its microsecond. */
const precedesFault = ({ trace }: Simulation, frame: Frame): boolean =>
  [...trace.unrepeated()].some(
    ({ t, seq, event }) =>
      t === frame.t &&
      seq > frame.seq &&
      (event.kind === 'action.applied' || event.kind === 'fault.healed'),
  )

/** Returns the times at which a caption rests. */
const listRests = ({ playback: { stops, frames } }: PlaygroundRun) =>
  stops.flatMap(({ last }) => frames[last]?.t ?? [])

/**
 * Tests the law on one run, and returns a sentence for each false statement of its pictures.
 *
 * @param times Default: those at which a caption rests.
 */
export function findFalseStatements(
  spec: RunSpec,
  run = playSpec(spec),
  times = listRests(run),
): readonly string[] {
  const simulation = Simulation.start(buildScenario(spec, LIBRARY))
  const names = run.machines.map(({ name }) => name)
  const { frames, stops } = run.playback
  const resting = stops.flatMap(({ last }) => frames[last] ?? [])
  const lastFrames = new Map(frames.map((frame) => [frame.t, frame]))
  return [...new Set(times)].flatMap((t) => {
    simulation.runUntil(t)
    const rest = resting.findLast((one) => one.t === t)
    const frame = rest && !precedesFault(simulation, rest) ? rest : lastFrames.get(t)
    if (frame === undefined) return []
    const members = simulation
      .members()
      .filter(({ view }) => RAFT_ROLES.includes(view.role) && !view.isRaftStopped)
    return Object.entries<Fact>(FACTS).flatMap(([name, fact]) =>
      fact({ run, frame, simulation, names, members }).flatMap(([subject, ...both]) => {
        const [drawn, actual] = both.map((one) => JSON.stringify(one))
        return drawn === actual
          ? []
          : `${name}: ${subject} at ${frame.t / seconds(1)}s is drawn as ${drawn}, but is ${actual}`
      }),
    )
  })
}

/** Plays a run as the page does, which compares a changed lesson with its original. */
export const playSpec = (spec: RunSpec): PlaygroundRun =>
  playValid(
    spec,
    spec.steps.length > 0 && spec.scenarioName in LIBRARY.scenarios
      ? { ...spec, steps: [] }
      : undefined,
  )

/** Returns a lesson, and the lesson with each of its what-ifs. */
export function listLessonRuns(scenarioName: string): readonly RunSpec[] {
  const spec = specOf({ scenarioName })
  const whatIfs = buildScenario(spec, LIBRARY).narration.steps.flatMap(
    ({ whatIfs = [] }) => whatIfs,
  )
  return [
    spec,
    ...whatIfs.map((whatIf) => ({ ...spec, steps: [whatIf.do as RunSpec['steps'][number]] })),
  ]
}

const VERSIONS = ['0.4', '3.6', '0.4', '3.4', '3.5', '3.7']

/** Returns a run of the generator that `etcdsim fuzz` uses. */
export const generateRun = (seed: number): RunSpec =>
  specOf({ scenarioName: `fuzz:${VERSIONS[seed % VERSIONS.length]}`, seed: String(seed) })

const SANDBOXES = [
  'sandbox',
  'sandbox:3.6:3',
  'sandbox:3.6:5',
  'sandbox:3.6:3:discovery',
  'sandbox:3.4:3:discovery',
]

/** Returns a sandbox in which a user has taken a few actions. */
export function generateSession(seed: number): RunSpec {
  const random = new Random(`sandbox ${seed}`)
  const spec = specOf({ scenarioName: SANDBOXES[seed % SANDBOXES.length] ?? '' })
  const { machines, token } = buildScenario(spec, LIBRARY)
  const names = machines.map(({ name }) => name)
  let { steps } = spec
  for (let count = 0; count < 5; count += 1) {
    const name = random.pick(names)
    const step = random.pick<UntimedStep>([
      { crash: name },
      { boot: name },
      { join: name },
      { isolate: name, as: 'network' },
      { heal: true },
      { put: { key: 'color', value: `${count}`, from: name } },
      { 'remove-member': name },
      ...(token === null ? [] : [SERVICE_LOSES_DATA]),
    ])
    steps = appendStep(steps, seconds(15 + 4 * count), step)
  }
  return { ...spec, steps }
}
