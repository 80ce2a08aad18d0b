import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { PlannedStep } from '../../world/runtime/config.ts'
import type { Claim, Expectation, Scenario, FuzzOptions } from '../scenario/scenario.ts'
import { planVisit } from './membership-workload.ts'
import { stormWord } from './names.ts'
import { FuzzRandom } from './prng-streams.ts'
import { healingTime, planStorm, type StormPlan } from './schedule.ts'
import { type Ground, groundOf04, groundOf34 } from './topology.ts'
import { lastWrite, planWork, requestOf } from './workload.ts'

/** Within this time after healing a write is answered and has reached everybody. */
const AGREED = seconds(11)
/**
 * The network of every thousandth storm never heals, so it has to fail: a sweep in which it passes does not notice
 * failures.
 */
const CANARY = 1000

/**
 * A storm: machines found a cluster, clients work, and faults strike; then all of them are over, and within a
 * computed time there must be a leader, every member must take a write, and all must hold all of these.
 *
 * @param seed Decides everything: machines, settings, the mix of faults, what clients ask, and chance itself.
 * @throws {SimError} PRNG_MISSING_SEED.
 */
export function stormOf(wish: FuzzOptions, seed: string): Scenario {
  const random = new FuzzRandom(`storm ${seed}`)
  const { edition, isBeyond } = wish
  const isCanary = /^\d+$/.test(seed) && Number(seed) % CANARY === 0
  const count = isCanary ? 3 : random.pick('machines', [1, 3, 3, 3, 3, 3, 5])
  const names = Array.from({ length: count }, (_, place) => `m${place + 1}`)
  const ground = edition === '3.4' ? groundOf34(random, names, seed) : groundOf04(names, seed)
  const port = edition === '3.4' ? 2379 : 4001
  const endpointOf = (name: string) => `http://10.10.10.${names.indexOf(name) + 1}:${port}`
  const { starting, isQuick } = ground
  // While a cluster of etcd 0.4 is founded, its own flaws can keep it from ever being one.
  const isEarly = edition === '0.4' && !isCanary && random.happens('early', 30)
  const from = isEarly ? seconds(1) : ground.founded
  const span = isQuick
    ? random.span('storm', seconds(2), seconds(10))
    : random.span('storm', seconds(5), seconds(25))
  const until = from + span
  const kinds = drawKinds(random, ground, isEarly)
  const place = { edition, machines: names, from, until, isBeyond, isQuick, kinds }
  const storm = planStorm(random, starting === undefined ? place : { ...place, starting })
  const healedAt = storm.calmAt + healingTime({ edition })
  const endpoints = names.map(endpointOf)
  const { guest } = ground
  const visit =
    guest === undefined ? [] : planVisit(random, { guest, from: from - seconds(1), until, endpoints })
  const workTime = { from: ground.founded - seconds(2), until: until + seconds(isQuick ? 1 : 3) }
  const work = planWork(random, { ...workTime, endpoints, edition })
  const left = names.filter((name) => !storm.lost.includes(name))
  const last = left.map((name): PlannedStep => {
    return { at: healedAt, does: requestOf(`last-${name}`, endpointOf(name), lastWrite(name)) }
  })
  const endsAt = healedAt + AGREED
  const hosts = guest === undefined ? names : [...names, guest.name]
  const apart = { kind: 'partition', groups: hosts.map((name) => [name]) } as const
  const trap = isCanary ? [{ at: healedAt - seconds(5), does: apart }] : []
  return {
    ...ground.base,
    name: stormWord(wish).replaceAll(':', '-'),
    file: stormWord(wish),
    steps: [...ground.steps, ...storm.steps, ...visit, ...work, ...trap, ...last]
      .sort((one, other) => one.at - other.at)
      .map(({ at, does }) => ({ at, does: [does] })),
    expect: isEarly ? [] : expectationsOf(left, { healedAt, endsAt, edition, lost: storm.lost }),
    endsAt,
    fails: isCanary ? 'it is a canary' : null,
    storm: wish,
  }
}

/** Kinds of faults that a storm has besides those of its mix: what is rare by chance alone. */
function drawKinds(random: FuzzRandom, { guest, base }: Ground, isEarly: boolean): readonly string[] {
  // Faults of links say nothing to a member that is alone.
  if (base.machines.length === 1) return ['power-loss', 'slow-disk']
  if (isEarly) return ['isolated']
  // Guests and losses together show who counts for the quorum.
  if (guest !== undefined && random.happens('guest and loss', 60)) return ['disk-loss']
  return random.happens('many elections', 25) ? ['second-vote'] : []
}

/** A scenario as another seed has it: only storms are not the same. */
export function withSeed(story: Scenario, seed: string | undefined): Scenario {
  if (story.storm === undefined || seed === undefined || seed === story.seed) return story
  return stormOf(story.storm, seed)
}

/** How a storm is to end. */
interface Outcome extends Pick<StormPlan, 'lost'> {
  readonly healedAt: Micros
  readonly endsAt: Micros
  readonly edition: EtcdVersion
}

/** What must hold when all faults are over. */
function expectationsOf(
  names: readonly string[],
  { healedAt, endsAt, edition, lost }: Outcome,
): readonly Expectation[] {
  const end = endsAt - ms(1)
  const answered = names.map((name): Expectation => {
    const id = `last-${name}`
    const claim: Claim = { kind: 'response', id, status: 201, bodyContains: null, failure: null }
    return claimed(end, [claim], `response: ${id}, status: 201`)
  })
  const held = names.map((on): Expectation => {
    const claims = names.map((name): Claim => {
      return { kind: 'store', on, key: `/last/${name}`, value: 'after' }
    })
    return claimed(end, claims, `store: the last writes, on: ${on}`)
  })
  const isLed = claimed(healedAt, [{ kind: 'leader', machine: 'any' }], 'leader: any')
  const isOne = claimed(end, [{ kind: 'linearizable', isSo: true }], 'linearizable: true')
  const panic = { kind: 'process.exited', program: 'etcd', code: 2 }
  // Who has lost its disk, and meets nobody who says so at its start, is told of entries that it should have.
  const others = { machine: { matches: `^(?!(${lost.join('|')})$)` } }
  const pattern = lost.length === 0 ? panic : { ...panic, ...others }
  const fuzzExemption = claimed(end, [{ kind: 'event', pattern, count: 0 }], 'panics: none')
  return [isLed, ...answered, ...held, ...(edition === '3.4' ? [isOne, fuzzExemption] : [])]
}

const claimed = (at: Micros, claims: readonly Claim[], text: string): Expectation => ({
  moment: { kind: 'at', at },
  claims,
  text: `at: ${formatDuration(at)}, ${text}`,
  place: null,
})
