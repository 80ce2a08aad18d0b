import { type Micros, ms, NEVER, seconds } from '../../base/time.ts'
import type { Action, Fault } from '../../world/runtime/action.ts'
import { crashAfterVote } from './crash-after-vote.ts'
import type { FaultContext, FaultGenerator, GeneratedFault } from './fault-generator.ts'
import type { FuzzRandom } from './prng-streams.ts'

/** systemd restarts a unit after 10 s, and the member then needs time to catch up. */
const RESTART_US = seconds(13)
const BOOT_US = seconds(5)
/** Time for connections to recover after a long period of packet loss. */
const RECONNECT_US = seconds(3)

/** Creates a generator for a fault that kills etcd on the target machine. */
const killing =
  (
    recoveryUs: Micros,
    make: (random: FuzzRandom, context: FaultContext) => Action,
  ): FaultGenerator =>
  (random, context) => {
    const machine = context.killTarget
    if (context.budget < 1) return undefined
    return {
      action: make(random, { ...context, machine }),
      affected: 1,
      recoveryUs,
      killed: machine,
    }
  }

const harmless = (action: Fault): GeneratedFault => ({ action, affected: 0, recoveryUs: 0 })

/** Creates a generator for a fault that makes the target machine unavailable. */
const disabling =
  (
    recoveryUs: Micros,
    make: (random: FuzzRandom, context: FaultContext) => Action,
  ): FaultGenerator =>
  (random, context) =>
    context.budget < 1 ? undefined : { action: make(random, context), affected: 1, recoveryUs }

/** Picks a link to or from the target machine. The other end may be `*`. */
function pickLink(
  random: FuzzRandom,
  { machine, machines }: FaultContext,
): { from: string; to: string } {
  const other = random.pick('other end', ['*', '*', ...machines.filter((name) => name !== machine)])
  return random.happens('direction', 50)
    ? { from: machine, to: other }
    : { from: other, to: machine }
}

const drawRate = (random: FuzzRandom): number => random.between('rate', 1, 40) * 10_000

/** All fault generators, by name. Their order affects the schedule that a seed produces. */
export const FAULT_GENERATORS: ReadonlyMap<string, FaultGenerator> = new Map<
  string,
  FaultGenerator
>([
  ['partition', partition],
  ['bridge', bridge],
  [
    'isolated',
    disabling(RECONNECT_US, (_, { machine, machines, durationUs }) => {
      const others = machines.filter((name) => name !== machine)
      return { kind: 'partition', groups: [[machine], others], durationUs }
    }),
  ],
  [
    'inbound-partition',
    disabling(RECONNECT_US, (_, { machine, durationUs }) => ({
      kind: 'partition-oneway',
      from: '*',
      to: machine,
      durationUs,
    })),
  ],
  [
    'outbound-partition',
    disabling(RECONNECT_US, (_, { machine, durationUs }) => ({
      kind: 'partition-oneway',
      from: machine,
      to: '*',
      durationUs,
    })),
  ],
  [
    'host',
    disabling(RECONNECT_US, (random, { machine: host, durationUs }) => {
      const state = random.pick('host state', ['silent', 'refusing', 'hanging'] as const)
      return { kind: 'host', host, state, durationUs }
    }),
  ],
  [
    'pause',
    disabling(RECONNECT_US, (_, { machine, durationUs }) => ({
      kind: 'pause',
      machine,
      durationUs,
    })),
  ],
  [
    'stop',
    killing(BOOT_US, (_, { machine, durationUs }) => ({ kind: 'stop', machine, durationUs })),
  ],
  [
    'power-loss',
    killing(BOOT_US, (random, { machine, durationUs }) => {
      const disk = random.pick('disk', ['kept', 'unsynced-lost', 'unsynced-lost', 'torn'] as const)
      return { kind: 'crash', machine, disk, durationUs }
    }),
  ],
  ['disk-loss', loseDisk],
  [
    'kill',
    killing(RESTART_US, (random, { machine }) => {
      const signal = random.pick('signal', ['SIGKILL', 'SIGKILL', 'SIGTERM'] as const)
      return { kind: 'kill', machine, program: 'etcd', signal }
    }),
  ],
  [
    'packet-loss',
    (random, context) =>
      linkFault(random, context, { kind: 'packet-loss', perMillion: drawRate(random) }),
  ],
  [
    'duplicate',
    (random, context) =>
      linkFault(random, context, { kind: 'duplicate', perMillion: drawRate(random) }),
  ],
  [
    'reorder',
    (random, context) => {
      const byUs = random.duration('detour', ms(2), ms(400))
      return linkFault(random, context, { kind: 'reorder', perMillion: drawRate(random), byUs })
    },
  ],
  [
    'slow-link',
    (random, context) =>
      linkFault(random, context, { kind: 'delay', byUs: random.duration('delay', ms(2), ms(600)) }),
  ],
  ['block', (random, context) => linkFault(random, context, { kind: 'block' })],
  [
    'slow-disk',
    (random, { machine, durationUs }) => {
      const byUs = random.duration('sync', ms(5), ms(800))
      return harmless({ kind: 'slow-disk', machine, byUs, durationUs })
    },
  ],
  ['full-disk', fillDisk],
  ['crash-after-vote', crashAfterVote],
  ['clock-step', clockSkew(0)],
  ['clock-drift', clockSkew(50_000)],
])

function linkFault(
  random: FuzzRandom,
  context: FaultContext,
  fault: Extract<
    Fault,
    { kind: 'packet-loss' | 'duplicate' | 'reorder' | 'delay' | 'block' }
  > extends infer F
    ? F extends Fault
      ? Omit<F, 'from' | 'to'>
      : never
    : never,
): GeneratedFault {
  const { kind, ...rest } = fault
  // The cast is safe: adding `from` and `to` completes a link fault.
  return harmless({
    kind,
    ...pickLink(random, context),
    ...rest,
    durationUs: context.durationUs,
  } as Fault)
}

function clockSkew(maxPpm: number): FaultGenerator {
  return (random, { machine, durationUs }) => {
    const driftPpm = random.between('drift', -maxPpm, maxPpm)
    const byUs = maxPpm === 0 ? random.between('clock', -8000, 8000) * 1000 : 0
    return harmless({ kind: 'clock-skew', machine, byUs, driftPpm, durationUs })
  }
}

/** Fills a disk temporarily, then restarts etcd, which may have exited because of it. */
function fillDisk(_: FuzzRandom, context: FaultContext): GeneratedFault | undefined {
  const { etcdVersion, killTarget: machine, budget, durationUs, startAction } = context
  if (etcdVersion === '0.4' || budget < 1) return undefined
  const action = { kind: 'full-disk', machine, durationUs } as const
  const kill = { kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' } as const
  // Where etcd is restarted explicitly, the schedule already kills it first.
  const followUps = startAction === undefined ? [{ afterUs: durationUs, action: kill }] : []
  return { action, followUps, affected: 1, recoveryUs: RESTART_US, killed: machine }
}

/**
 * Reboots a machine with an empty disk. Its member cannot rejoin, having lost its HardState and
 * log.
 */
function loseDisk(
  random: FuzzRandom,
  { machines, budget, durationUs }: FaultContext,
): GeneratedFault | undefined {
  if (budget < 1 || machines.length < 3) return undefined
  const lost = random.pick('loser', machines)
  const action = { kind: 'crash', machine: lost, disk: 'wiped', durationUs } as const
  return { action, affected: 1, recoveryUs: NEVER, killed: lost, isLost: true }
}

/** Splits the cluster into two or three groups. */
function partition(
  random: FuzzRandom,
  { machines, budget, durationUs }: FaultContext,
): GeneratedFault | undefined {
  const max = Math.min(budget, machines.length - 1)
  if (max < 1) return undefined
  const order = random.shuffle('sides', machines)
  const affected = random.between('minority', 1, max)
  const [minority, majority] = [order.slice(0, affected), order.slice(affected)]
  const isThree = affected > 1 && random.happens('three sides', 30)
  const groups = isThree
    ? [minority.slice(0, 1), minority.slice(1), majority]
    : [minority, majority]
  return { action: { kind: 'partition', groups, durationUs }, affected, recoveryUs: RECONNECT_US }
}

/** Partitions the cluster into two sides, with one machine that can reach both. */
function bridge(
  random: FuzzRandom,
  { machines, budget, durationUs }: FaultContext,
): GeneratedFault | undefined {
  if (budget < 1 || machines.length < 3) return undefined
  const [, ...rest] = random.shuffle('sides', machines)
  const middle = Math.ceil(rest.length / 2)
  const groups = [rest.slice(0, middle), rest.slice(middle)]
  return {
    action: { kind: 'partition', groups, durationUs },
    affected: 1,
    recoveryUs: RECONNECT_US,
  }
}
