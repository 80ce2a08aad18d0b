import { type Micros, ms, NEVER, seconds } from '../../base/time.ts'
import type { Fault, Action } from '../../world/runtime/action.ts'
import { secondVote } from './crash-after-vote.ts'
import type { Strike, Strikes, Target } from './fault-generator.ts'
import type { FuzzRandom } from './prng-streams.ts'

/** A unit that has ended is started again after ten seconds; then it has to catch up. */
const RESTARTED = seconds(13)
const BOOTED = seconds(5)
/** Connections that were silent for long take their time to notice. */
const CONNECTED = seconds(3)

/** Ends the processes of the one machine. */
const ending =
  (afterUs: Micros, make: (random: FuzzRandom, target: Target) => Action): Strikes =>
  (random, target) => {
    const machine = target.toEnd
    if (target.room < 1) return undefined
    return { does: make(random, { ...target, machine }), hits: 1, afterUs, ended: machine }
  }

const harmless = (does: Fault): Strike => ({ does, hits: 0, afterUs: 0 })

/** Hits the one machine. */
const one =
  (afterUs: Micros, make: (random: FuzzRandom, target: Target) => Action): Strikes =>
  (random, target) =>
    target.room < 1 ? undefined : { does: make(random, target), hits: 1, afterUs }

/** Disturbs a link from the machine, or all of them, or one back to it. */
function linkOf(random: FuzzRandom, { machine, machines }: Target): { from: string; to: string } {
  const other = random.pick('other end', ['*', '*', ...machines.filter((name) => name !== machine)])
  return random.happens('direction', 50) ? { from: machine, to: other } : { from: other, to: machine }
}

const rate = (random: FuzzRandom): number => random.between('rate', 1, 40) * 10_000

/** Every kind of fault that storms are made of, by name. A new one is one more line. */
export const STRIKES: ReadonlyMap<string, Strikes> = new Map<string, Strikes>([
  ['partition', partition],
  ['bridge', bridge],
  [
    'isolated',
    one(CONNECTED, (_, { machine, machines, lastsUs }) => {
      const others = machines.filter((name) => name !== machine)
      return { kind: 'partition', groups: [[machine], others], lastsUs }
    }),
  ],
  [
    'deaf',
    one(CONNECTED, (_, { machine, lastsUs }) => ({ kind: 'cut', from: '*', to: machine, lastsUs })),
  ],
  [
    'mute',
    one(CONNECTED, (_, { machine, lastsUs }) => ({ kind: 'cut', from: machine, to: '*', lastsUs })),
  ],
  [
    'host',
    one(CONNECTED, (random, { machine: host, lastsUs }) => {
      const state = random.pick('host state', ['silent', 'refusing', 'hanging'] as const)
      return { kind: 'host', host, state, lastsUs }
    }),
  ],
  ['pause', one(CONNECTED, (_, { machine, lastsUs }) => ({ kind: 'pause', machine, lastsUs }))],
  ['stop', ending(BOOTED, (_, { machine, lastsUs }) => ({ kind: 'stop', machine, lastsUs }))],
  [
    'power-loss',
    ending(BOOTED, (random, { machine, lastsUs }) => {
      const disk = random.pick('disk', ['kept', 'unsynced-lost', 'unsynced-lost', 'torn'] as const)
      return { kind: 'crash', machine, disk, lastsUs }
    }),
  ],
  ['disk-loss', loseDisk],
  [
    'kill',
    ending(RESTARTED, (random, { machine }) => {
      const signal = random.pick('signal', ['SIGKILL', 'SIGKILL', 'SIGTERM'] as const)
      return { kind: 'kill', machine, program: 'etcd', signal }
    }),
  ],
  ['lose', (random, on) => disturbed(random, on, { kind: 'lose', perMillion: rate(random) })],
  ['duplicate', (random, on) => disturbed(random, on, { kind: 'duplicate', perMillion: rate(random) })],
  [
    'reorder',
    (random, on) => {
      const byUs = random.span('detour', ms(2), ms(400))
      return disturbed(random, on, { kind: 'reorder', perMillion: rate(random), byUs })
    },
  ],
  [
    'slow-link',
    (random, on) => disturbed(random, on, { kind: 'slow', byUs: random.span('delay', ms(2), ms(600)) }),
  ],
  ['block', (random, on) => disturbed(random, on, { kind: 'block' })],
  [
    'slow-disk',
    (random, { machine, lastsUs }) => {
      const byUs = random.span('sync', ms(5), ms(800))
      return harmless({ kind: 'slow-disk', machine, byUs, lastsUs })
    },
  ],
  ['full-disk', fillDisk],
  ['second-vote', secondVote],
  ['clock-step', skewed(0)],
  ['clock-drift', skewed(50_000)],
])

function disturbed(
  random: FuzzRandom,
  target: Target,
  fault: Extract<
    Fault,
    { kind: 'lose' | 'duplicate' | 'reorder' | 'slow' | 'block' }
  > extends infer F
    ? F extends Fault
      ? Omit<F, 'from' | 'to'>
      : never
    : never,
): Strike {
  const { kind, ...rest } = fault
  // A fault of a link with its ends is a fault.
  return harmless({ kind, ...linkOf(random, target), ...rest, lastsUs: target.lastsUs } as Fault)
}

function skewed(mostPpm: number): Strikes {
  return (random, { machine, lastsUs }) => {
    const driftPpm = random.between('drift', -mostPpm, mostPpm)
    const byUs = mostPpm === 0 ? random.between('clock', -8000, 8000) * 1000 : 0
    return harmless({ kind: 'skew', machine, byUs, driftPpm, lastsUs })
  }
}

/** A disk has no room for some time; then etcd, which may have ended by that, is started anew. */
function fillDisk(_: FuzzRandom, target: Target): Strike | undefined {
  const { edition, toEnd: machine, room, lastsUs, starting } = target
  if (edition === '0.4' || room < 1) return undefined
  const does = { kind: 'full-disk', machine, lastsUs } as const
  const anew = { kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' } as const
  // Where it is started by name, its last process is ended first.
  const later = starting === undefined ? [{ afterUs: lastsUs, does: anew }] : []
  return { does, later, hits: 1, afterUs: RESTARTED, ended: machine }
}

/** A machine comes back with an empty disk: etcd refuses to go on there, for it cannot keep its promises. */
function loseDisk(random: FuzzRandom, { machines, room, lastsUs }: Target): Strike | undefined {
  if (room < 1 || machines.length < 3) return undefined
  const lost = random.pick('loser', machines)
  const does = { kind: 'crash', machine: lost, disk: 'wiped', lastsUs } as const
  return { does, hits: 1, afterUs: NEVER, ended: lost, isLost: true }
}

/** Two or three groups; the largest is the rest. */
function partition(random: FuzzRandom, { machines, room, lastsUs }: Target): Strike | undefined {
  const most = Math.min(room, machines.length - 1)
  if (most < 1) return undefined
  const order = random.shuffle('sides', machines)
  const hits = random.between('minority', 1, most)
  const [few, many] = [order.slice(0, hits), order.slice(hits)]
  const isThree = hits > 1 && random.happens('three sides', 30)
  const groups = isThree ? [few.slice(0, 1), few.slice(1), many] : [few, many]
  return { does: { kind: 'partition', groups, lastsUs }, hits, afterUs: CONNECTED }
}

/** One machine sees both sides, and these do not see each other. */
function bridge(random: FuzzRandom, { machines, room, lastsUs }: Target): Strike | undefined {
  if (room < 1 || machines.length < 3) return undefined
  const [, ...rest] = random.shuffle('sides', machines)
  const middle = Math.ceil(rest.length / 2)
  const groups = [rest.slice(0, middle), rest.slice(middle)]
  return { does: { kind: 'partition', groups, lastsUs }, hits: 1, afterUs: CONNECTED }
}
