import { saySpan } from '../../base/text/format-time.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Situation, Start } from './facts.ts'
import type { Finding, Suspect } from './finding.ts'
import { type Cure, type Flags, inTurn, startAgain, stopEtcd } from './fix.ts'
import { quorumOf } from './quorum.ts'
import { isRunning, type Symptom, sayAt } from './symptom.ts'

type Restless = Extract<Symptom, { readonly kind: 'unsteady' | 'slow' }>

const restless = (symptoms: readonly Symptom[]): readonly Restless[] =>
  symptoms.filter((one): one is Restless => one.kind === 'unsteady' || one.kind === 'slow')

const runningIn = ({ starts }: Situation, lineage: string): readonly Start[] =>
  starts.filter((start) => start.lineage === lineage && start.end === null)

/** Heartbeats as slow as they have to be, and elections after ten of them. */
function pace({ edition }: Situation, leastUs: Micros): readonly [string, Flags] {
  const heartbeat = Math.min(5_000, Math.ceil(leastUs / ms(50)) * 50)
  const prefix = edition === '0.4' ? 'peer-' : ''
  const flags = {
    [`${prefix}heartbeat-interval`]: `${heartbeat}`,
    [`${prefix}election-timeout`]: `${heartbeat * 10}`,
  }
  const written = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)
  return [written.join(' and '), flags]
}

/** Starts all members again with other flags: a leader takes its time to hand over before it ends. */
const withOtherPace = (members: readonly Start[], flags: Flags): Cure => ({
  kind: 'now',
  // Elections take as many times longer, and some of them end without a leader.
  patienceUs: seconds(150),
  moves: [
    ...members.map((start) => ({ afterUs: 0, does: stopEtcd(start) })),
    ...members.map((start) => ({ afterUs: seconds(8), does: startAgain(start, flags) })),
  ],
})

/** The disk that a step has slowed. */
const slowedDisk = ({ faults }: Situation) =>
  faults.flatMap(({ does, at, seq }) =>
    does.kind === 'slow-disk' ? [{ machine: does.machine, byUs: does.byUs, at, seq }] : [],
  )[0]

/** Every write waits for a disk that is slower than the heartbeat. */
export const slowDisk: Suspect = (situation, symptoms) =>
  restless(symptoms).flatMap((symptom): readonly Finding[] => {
    const { lineage } = symptom
    const fault = slowedDisk(situation)
    const { machine, at, seq } = fault ?? symptom
    const syncUs = situation.syncUs + (fault?.byUs ?? 0)
    const members = runningIn(situation, lineage)
    const heartbeatUs = members[0]?.config.heartbeatUs ?? 0
    const isWarned = symptom.kind === 'slow' && situation.overloaded.has(machine)
    const since = fault === undefined ? '' : `Since ${sayAt(at)} `
    if (syncUs < 5 * heartbeatUs && !isWarned) return []
    const [written, flags] = pace(situation, Math.max(syncUs, 5 * heartbeatUs))
    const span = syncUs > heartbeatUs ? ` (up to ${saySpan(syncUs)})` : ''
    const own = members.find((start) => start.machine === machine)
    const isSpare =
      symptom.kind === 'slow' &&
      symptom.call !== undefined &&
      quorumOf(situation, lineage).needed < members.length
    const advice: Pick<Finding, 'remedy' | 'cures'> =
      own !== undefined && isSpare
        ? {
            remedy: `Give ${machine} a fast disk that it shares with nobody. Until then, stop its etcd: the others go on without it.`,
            cures: [inTurn([[stopEtcd(own)]])],
          }
        : {
            remedy: `Give etcd a fast disk that it shares with nobody. Until then, start every member with ${written}.`,
            cures: [withOtherPace(members, flags)],
          }
    return [
      {
        name: 'slow-disk',
        machine,
        at,
        seq,
        sentence: `${since}${since === '' ? 'The' : 'the'} disk of ${machine} ${since === '' ? 'needs' : 'has needed'} longer for a write${span} than the leader has between two heartbeats (${saySpan(heartbeatUs)}).`,
        explains: restless(symptoms).filter((one) => one.lineage === lineage),
        ...advice,
      },
    ]
  })

/** Messages take so long that a leader is given up before it is heard. */
export const slowNetwork: Suspect = (situation, symptoms) =>
  restless(symptoms).flatMap((symptom): readonly Finding[] => {
    const { lineage } = symptom
    const members = runningIn(situation, lineage)
    const pairs = members.flatMap((one, place) =>
      members
        .slice(place + 1)
        .map((other) => ({ one, other, us: roundTrip(situation, one, other) })),
    )
    const [slowest] = pairs.sort((a, b) => b.us - a.us)
    if (slowest === undefined) return []
    // A leader that is heard late, but steadily, only makes writes slow.
    const { config } = slowest.one
    const leastUs = symptom.kind === 'slow' ? config.electionUs / 2 : config.heartbeatUs
    if (slowest.us < leastUs) return []
    const { one, other, us } = slowest
    const { heartbeatUs, electionUs } = one.config
    const [written, flags] = pace(situation, us)
    const fault = situation.faults.find(({ does }) => does.kind === 'slow')
    return [
      {
        name: 'slow-network',
        machine: one.machine,
        also: [other.machine],
        at: fault?.at ?? one.at,
        seq: fault?.seq ?? one.seq,
        sentence: `A message from ${one.machine} to ${other.machine} and back takes up to ${saySpan(us)}; heartbeats come every ${saySpan(heartbeatUs)}, and a leader that is not heard for ${saySpan(electionUs)} is given up.`,
        remedy: `Start every member with ${written}.`,
        explains: restless(symptoms).filter((one) => one.lineage === lineage),
        cures: [withOtherPace(members, flags)],
      },
    ]
  })

function roundTrip({ latencyUs, faults }: Situation, one: Start, other: Start): Micros {
  const [a, b] = [one.machine, other.machine]
  const slowed = faults.reduce((sum, { does }) => {
    if (does.kind !== 'slow') return sum
    const isOn = (from: string, to: string): boolean =>
      (does.from === '*' || does.from === from) && (does.to === '*' || does.to === to)
    return sum + (isOn(a, b) ? does.byUs : 0) + (isOn(b, a) ? does.byUs : 0)
  }, 0)
  return latencyUs(a, b) + latencyUs(b, a) + slowed
}

/** So many lost packets are noticed by a cluster: each is sent again a fifth of a second later. */
const MANY_LOST_PPM = 50_000

/** A link that loses packets makes heartbeats late. */
export const lossyNetwork: Suspect = (situation, symptoms) => {
  const hurt = restless(symptoms)
  return situation.faults.flatMap(({ does, at, seq }): readonly Finding[] => {
    if (does.kind !== 'lose' || does.perMillion < MANY_LOST_PPM || hurt.length === 0) return []
    const where =
      does.from === '*' && does.to === '*'
        ? 'between all machines'
        : `from ${does.from} to ${does.to}`
    return [
      {
        name: 'lossy-network',
        machine: does.from === '*' ? (hurt[0]?.machine ?? '') : does.from,
        at,
        seq,
        sentence: `${does.perMillion / 10_000} % of all packets ${where.replaceAll('*', 'everybody')} have been lost since ${sayAt(at)}: heartbeats come late, and leaders are given up.`,
        remedy: 'Mend the network: look at cables, cards and the load of the hosts in between.',
        explains: hurt,
        cures: [{ kind: 'now', moves: [{ afterUs: 0, does: { kind: 'heal' } }] }],
      },
    ]
  })
}

/** Lifetimes are counted by the leader's wall clock. */
export const wrongClock: Suspect = (situation, symptoms) => {
  const early = symptoms.filter(({ kind }) => kind === 'short-lived')
  const wrong = [...situation.skews]
    .filter(([machine, { byUs }]) => Math.abs(byUs) >= seconds(1) && isRunning(situation, machine))
    .sort(([, a], [, b]) => Math.abs(b.byUs) - Math.abs(a.byUs))
  const [first] = wrong
  if (early.length === 0 || first === undefined) return []
  const [machine, { at, seq, byUs }] = first
  return [
    {
      name: 'wrong-clock',
      machine,
      at,
      seq,
      sentence: `The clock of ${machine} has been ${saySpan(Math.abs(byUs))} ${byUs > 0 ? 'ahead' : 'behind'} since ${sayAt(at)}, and the leader's clock says when a key's time is over.`,
      remedy: `Let all machines ask one time server ("timedatectl set-ntp true"), and write the keys again.`,
      explains: early,
      cures: [],
    },
  ]
}
