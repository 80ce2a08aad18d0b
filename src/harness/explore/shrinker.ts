import { SimError } from '../../base/errors.ts'
import { ms, seconds } from '../../base/time.ts'
import { DEFAULT_NETWORK } from '../../world/runtime/config.ts'
import type { Scenario, ScenarioStep } from '../scenario/scenario.ts'
import { type PlaybackViolation, violationsOf, violationIn, runOut } from './failure.ts'
import {
  decisionsIn,
  hasPlainNetwork,
  isFounding,
  settingsOf,
  withSetting,
} from './scenario-size.ts'
import {
  decidedAt,
  drawnTogether,
  endedAt,
  plainer,
  rounder,
  slowed,
  withoutMachine,
} from './shrink-steps.ts'

/** What a search is told, and whom it tells. */
export interface SearchWish {
  /** Asked before each try: true ends the search, and the smallest story so far is the result. */
  readonly isOver?: () => boolean
  /** Told of every story that is taken in place of the last. */
  readonly onProgress?: (decisions: number, tries: number) => void
}

/**
 * Chance that is tried besides the story's own: often a deed matters only because it changed when the next
 * election began, and another seed does that without it.
 */
const OTHER_SEEDS: readonly string[] = ['1', '2', '3']

/** For what saves several decisions at once. */
const MANY_SEEDS = Array.from({ length: 20 }, (_, place) => `${place + 1}`)

/** Quick members miss their leader after a tenth of the usual time: without that setting all takes longer. */
const SLOWER = 10

/** Sizes of a log between two snapshots: the smaller, the fewer requests are needed. */
const SNAPSHOT_COUNTS = [1, 2, 5, 10, 20]

/** So many steps are few enough to leave out any neighbours. */
const FEW_STEPS = 20
const MAX_NEIGHBOURS = 4

/** A search for the smallest story that breaks a rule: it holds the best one so far. */
export class Search {
  best: Scenario
  violation: PlaybackViolation
  tries = 0
  private readonly wish: SearchWish
  private readonly tried = new Set<string>()
  private seeds: readonly string[] = []
  private isEnded = false
  private mayLackFounders = false
  private smallest: Scenario | undefined

  constructor(best: Scenario, violation: PlaybackViolation, wish: SearchWish) {
    this.best = best
    this.violation = violation
    this.wish = wish
  }

  /** Whether each part of the best story was left out once, and the rule was kept then. */
  get isMinimal(): boolean {
    return this.smallest === this.best
  }

  /** Takes away all that can be taken away, then chooses plainer words and times for the rest. */
  work(): void {
    this.onlyWhatMatters()
    this.seeds = OTHER_SEEDS
    this.fewerKinds()
    this.seeds = []
    this.reduce()
    this.seeds = OTHER_SEEDS
    this.reduce()
    this.mayLackFounders = this.isTelling
    this.reduce()
    this.seeds = []
    while (!this.isEnded) {
      this.plainerTimes()
      const plain = this.best
      this.reduce()
      if (this.best === plain) return
    }
  }

  /** Takes a story in place of the best one if it breaks the same rule, by its own chance or by another. */
  try(story: Scenario, seeds = this.seeds): boolean {
    return [story.seed, ...seeds].some((seed) => this.tryOnce({ ...story, seed }))
  }

  private tryOnce(story: Scenario): boolean {
    this.isEnded ||= this.wish.isOver?.() ?? false
    const text = JSON.stringify(story)
    if (this.isEnded || this.tried.has(text)) return false
    this.tried.add(text)
    this.tries += 1
    const violation = this.violationIn(story)
    if (violation === undefined) return false
    const isInvariant = violation.rule.kind === 'invariant'
    const ended = isInvariant ? { ...endedAt(story, violation.at), expect: [] } : story
    const twin = { ...ended, bugs: [] }
    if (story.bugs.length > 0 && violationsOf(runOut(twin, [])).length > 0) return false
    this.best = ended
    this.violation = violation
    this.wish.onProgress?.(decisionsIn(ended), this.tries)
    return true
  }

  /** Undefined also for a story that cannot be told any more, as it names what is gone. */
  private violationIn(story: Scenario): PlaybackViolation | undefined {
    try {
      return violationIn(story, this.violation.rule)
    } catch (error) {
      if (error instanceof SimError) return undefined
      throw error
    }
  }

  /**
   * False where a story fails as well when nothing happens in it: no twin without a bug tells the difference, and
   * the rule is an expectation.
   */
  private get isTelling(): boolean {
    return this.violation.rule.kind === 'invariant' || this.best.bugs.length > 0
  }

  /** Drops other expectations, and the time after the breach. */
  private onlyWhatMatters(): void {
    const { rule, at } = this.violation
    if (rule.kind === 'invariant') {
      this.try({ ...endedAt(this.best, at), expect: [] })
      return
    }
    const same = this.best.expect.filter(({ claims }) => claims[0]?.kind === rule.claim)
    // One of them is enough, but not any.
    for (const one of same) {
      if (this.try(endedAt({ ...this.best, expect: [one] }, decidedAt(one)))) break
    }
    this.judgeSooner()
  }

  /** Answers that no one key space can give do not become right later: they are judged as soon as they are there. */
  private judgeSooner(): void {
    const [expectation] = this.best.expect
    const [claim] = expectation?.claims ?? []
    if (expectation === undefined || claim?.kind !== 'linearizable' || !claim.isSo) return
    let [low, high] = [0, decidedAt(expectation)]
    while (high - low > ms(10)) {
      const middle = Math.round((low + high) / 2000) * 1000
      if (this.try(endedAt(this.best, middle))) high = middle
      else low = middle
    }
  }

  /** Machines, steps and settings, until none of them can be left out. */
  private reduce(): void {
    for (let before: Scenario | undefined; before !== this.best && !this.isEnded; ) {
      before = this.best
      this.fewerSteps()
      this.fewerMachines()
      this.fewerLateStarts()
      this.lessWaiting()
      this.fewerSettings()
    }
    if (!this.isEnded) this.smallest = this.best
  }

  private fewerMachines(): void {
    for (const { name } of [...this.best.machines].reverse()) {
      const others = this.best.machines.filter((machine) => machine.name !== name)
      // Runs of many steps take their time.
      const heirs = this.best.steps.length > FEW_STEPS ? others.slice(0, 1) : others
      heirs.some((heir) => this.try(withoutMachine(this.best, name, heir.name)))
    }
  }

  /** Leaves out all steps of one kind, the most frequent first: most rules have nothing to do with most of them. */
  private fewerKinds(): void {
    const kindOf = ({ does }: ScenarioStep) => does[0]?.kind ?? ''
    const counts = new Map<string, number>()
    for (const step of this.best.steps) {
      if (!this.isNeeded(step)) counts.set(kindOf(step), (counts.get(kindOf(step)) ?? 0) + 1)
    }
    for (const [kind] of [...counts].sort(([, one], [, other]) => other - one)) {
      const steps = this.best.steps.filter((step) => this.isNeeded(step) || kindOf(step) !== kind)
      if (steps.length < this.best.steps.length) this.try({ ...this.best, steps })
    }
  }

  /** Leaves out half of the steps, then quarters, and at last each by itself; of a few steps, any that are neighbours. */
  private fewerSteps(): void {
    let size = Math.ceil(this.best.steps.length / 2)
    for (;;) {
      const stride = this.best.steps.length <= FEW_STEPS && size <= MAX_NEIGHBOURS ? 1 : size
      for (let from = this.best.steps.length - size; from > -size; from -= stride) {
        const steps = this.best.steps.filter((step, position) => {
          return position < from || position >= from + size || this.isNeeded(step)
        })
        if (steps.length < this.best.steps.length) this.try({ ...this.best, steps })
      }
      if (size <= 1) return
      size = size <= MAX_NEIGHBOURS ? size - 1 : Math.max(MAX_NEIGHBOURS, Math.ceil(size / 2))
    }
  }

  private isNeeded(step: ScenarioStep): boolean {
    if (isFounding(step)) return !this.mayLackFounders
    if (this.isTelling) return false
    const claims = this.best.expect.flatMap((expectation) => expectation.claims)
    return claims.some((claim) => {
      return 'id' in claim && step.does.some((done) => 'id' in done && done.id === claim.id)
    })
  }

  /** Who starts late may as well start with the others. */
  private fewerLateStarts(): void {
    for (const step of this.best.steps) {
      if (isFounding(step) || step.does.some(({ kind }) => kind !== 'start')) continue
      const others = this.best.steps.filter((other) => other !== step)
      this.try({ ...this.best, steps: [{ ...step, at: 0 }, ...others] })
    }
  }

  private fewerSettings(): void {
    const all = settingsOf(this.best)
    const plain = all.reduce((story, setting) => withSetting(story, setting, null), this.best)
    if (all.length > 1 && this.try(plain)) return
    const isQuick = all.some((setting) => setting.startsWith('--election-timeout='))
    const isBold = this.seeds.length > 0 && this.isTelling
    if (isQuick && isBold && this.try(slowed(plain, SLOWER), MANY_SEEDS)) return
    if (!hasPlainNetwork(this.best)) this.try({ ...this.best, network: DEFAULT_NETWORK })
    for (const setting of all) {
      if (this.try(withSetting(this.best, setting, null))) continue
      const [name, value] = setting.split('=')
      if (name !== '--snapshot-count') continue
      SNAPSHOT_COUNTS.filter((count) => count < Number(value)).some((count) =>
        this.try(withSetting(this.best, setting, `${name}=${count}`)),
      )
    }
  }

  /** Less waiting, and ends and times that a person would choose. */
  private plainerTimes(): void {
    for (let position = 0; position < this.best.steps.length; position += 1) {
      this.plainerStep(position)
    }
    this.judgeSooner()
  }

  /** The later steps come sooner, and so does the end. */
  private lessWaiting(): void {
    if (!this.isTelling) return
    for (let position = 0; position < this.best.steps.length; position += 1) {
      this.waitLess(position)
    }
  }

  private waitLess(position: number): void {
    const at = this.best.steps[position]?.at ?? 0
    const gap = at - (this.best.steps[position - 1]?.at ?? 0)
    for (const left of position === 0 ? [0] : [seconds(1), seconds(2), seconds(5)]) {
      if (gap > left && this.try(drawnTogether(this.best, at, gap - left))) return
    }
  }

  private plainerStep(position: number): void {
    const put = (step: ScenarioStep): boolean =>
      this.try({ ...this.best, steps: this.best.steps.with(position, step) })
    const { steps, endsAt } = this.best
    const [before, step, after] = [steps[position - 1], steps[position], steps[position + 1]]
    if (step === undefined) return
    const [from, until] = [before?.at ?? 0, after?.at ?? endsAt]
    const times = rounder(step.at).filter((at) => at >= from && at <= until)
    times.some((at) => put({ ...step, at }))
    const [does, ...more] = this.best.steps[position]?.does ?? []
    if (does === undefined || more.length > 0) return
    plainer(does).some((other) => put({ at: this.best.steps[position]?.at ?? 0, does: [other] }))
  }
}
