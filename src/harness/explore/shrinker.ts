import { SimError, unlessInvalid } from '../../base/errors.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import { ms, seconds } from '../../base/time.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
import { DEFAULT_NETWORK } from '../../world/config.ts'
import type { FailureFacts } from '../run/failure.ts'
import { isRecoveryAssertion } from '../run/known-bugs/explain.ts'
import { parseScenario } from '../scenario/parse.ts'
import type { Scenario, ScenarioStep } from '../scenario/scenario.ts'
import { serializeScenario } from '../scenario/serialize/serialize.ts'
import { deadlineOf } from '../scenario/timing.ts'
import { attempt, type Extensions, extensionsOf, reproduceFailure } from './failure.ts'
import {
  hasDefaultNetwork,
  isBootstrapStep,
  listOptionalFlags,
  replaceFlag,
  scenarioSize,
} from './scenario-size.ts'
import {
  roundedTimes,
  scaleTime,
  shiftEarlier,
  simplerVariants,
  truncateAt,
  withoutFaults,
  withoutMachine,
} from './shrink-steps.ts'

export interface ShrinkerOptions extends Extensions {
  /** Called before each attempt. Returning true stops the search with the best scenario so far. */
  readonly shouldStop?: () => boolean
  /** Called whenever a smaller failing scenario is found. */
  readonly onProgress?: (size: number, tries: number) => void
}

/**
 * Seeds to try besides the scenario's own. An action often matters only because it shifted the
 * timing of an election, and another seed can give that timing without it.
 */
const OTHER_SEEDS: readonly string[] = ['1', '2', '3']

/** Seeds for transformations that remove several parts at once, which justify more attempts. */
const MANY_SEEDS = Array.from({ length: 20 }, (_, index) => `${index + 1}`)

/**
 * The default election timeout is ten times the fast one, so removing that flag needs a slower
 * scenario.
 */
const SLOWDOWN_FACTOR = 10

/**
 * Values of `--snapshot-count` to try. A smaller count needs fewer requests to trigger a snapshot.
 */
const SNAPSHOT_COUNTS = [1, 2, 5, 10, 20]

/** Up to this many steps, every window of adjacent steps is tried for removal. */
const FEW_STEPS = 20
const MAX_NEIGHBOURS = 4

/**
 * Returns false if the scenario could not be loaded after saving it, for example because an
 * expectation names a removed step.
 */
function isValid(scenario: Scenario): boolean {
  const { yaml, files } = serializeScenario(scenario)
  const readBytes = (path: string) => files.get(path)
  const read = (path: string) => (files.has(path) ? decodeUtf8(readBytes(path) ?? '') : undefined)
  const options = { file: 'shrunk.yaml', read, readBytes }
  return unlessInvalid(() => parseScenario(yaml, options)) !== undefined
}

/** Searches greedily for the smallest scenario that fails a given check. */
export class Shrinker {
  best: Scenario
  failure: FailureFacts
  tries = 0
  private readonly options: ShrinkerOptions
  private readonly extensions: Extensions
  /**
   * True if the original scenario fails only with its faults. A shrunk scenario must then also pass
   * without its faults.
   */
  private readonly needsFaults: boolean
  private readonly tried = new Set<string>()
  private seeds: readonly string[] = []
  private isStopped = false
  private canRemoveBootstrap = false
  private smallest: Scenario | undefined

  constructor(best: Scenario, failure: FailureFacts, options: ShrinkerOptions) {
    this.best = best
    this.failure = failure
    this.options = options
    this.extensions = extensionsOf(options)
    this.needsFaults = !this.isFailureMeaningful && !this.failsWithoutFaults(best)
  }

  /** Whether removing each part of the best scenario was tried and made the failure disappear. */
  get isMinimal(): boolean {
    return this.smallest === this.best
  }

  /** Removes as much as possible, then simplifies the remaining actions and times. */
  run(): void {
    this.trimToFailure()
    this.seeds = OTHER_SEEDS
    this.removeStepKinds()
    this.seeds = []
    this.reduce()
    this.seeds = OTHER_SEEDS
    this.reduce()
    this.canRemoveBootstrap = this.isFailureMeaningful
    this.reduce()
    this.seeds = []
    while (!this.isStopped) {
      this.simplifySteps()
      const plain = this.best
      this.reduce()
      if (this.best === plain) return
    }
  }

  /** Accepts a candidate if it fails the same check with its own seed or one of `seeds`. */
  try(scenario: Scenario, seeds = this.seeds): boolean {
    return [scenario.seed, ...seeds].some((seed) => this.tryOnce({ ...scenario, seed }))
  }

  private tryOnce(scenario: Scenario): boolean {
    this.isStopped ||= this.options.shouldStop?.() ?? false
    const text = JSON.stringify(scenario)
    if (this.isStopped || this.tried.has(text)) return false
    this.tried.add(text)
    this.tries += 1
    const failure = this.reproduce(scenario)
    if (failure === undefined) return false
    const isInvariant = failure.kind === 'invariant'
    const trimmed = isInvariant ? { ...truncateAt(scenario, failure.at), expect: [] } : scenario
    if (this.hasBugs && this.failsWithoutBugs(trimmed)) return false
    if (!isValid(trimmed) || (this.needsFaults && this.failsWithoutFaults(trimmed))) return false
    this.best = trimmed
    this.failure = failure
    this.options.onProgress?.(scenarioSize(trimmed), this.tries)
    return true
  }

  private get hasBugs(): boolean {
    return this.best.bugs.length + (this.extensions.bugs ?? []).length > 0
  }

  private failsWithoutBugs(scenario: Scenario): boolean {
    return attempt({ ...scenario, bugs: [] }, { ...this.extensions, bugs: [] }).failures.length > 0
  }

  /**
   * Returns true if a candidate fails even with its faults removed. That happens when shrinking
   * causes a different problem, such as removing so many machines that there is never a quorum.
   */
  private failsWithoutFaults(scenario: Scenario): boolean {
    return this.reproduce(withoutFaults(scenario)) !== undefined
  }

  /**
   * Also returns undefined if the candidate is invalid, e.g. because it refers to a removed
   * machine, or if a custom bug makes it throw, which is a different failure.
   */
  private reproduce(scenario: Scenario): FailureFacts | undefined {
    try {
      return reproduceFailure(scenario, this.failure, this.extensions)
    } catch (thrown) {
      if (thrown instanceof SimError || this.extensions.bugs?.length) return undefined
      throw thrown
    }
  }

  /**
   * Whether a failure is meaningful regardless of which steps remain. An expectation can also fail
   * trivially in an empty scenario, and only a control run without the injected bugs rules that
   * out.
   */
  private get isFailureMeaningful(): boolean {
    return this.failure.kind === 'invariant' || this.hasBugs
  }

  /** Removes the other expectations and the time after the failure. */
  private trimToFailure(): void {
    const { kind, name, at } = this.failure
    if (kind === 'invariant') {
      this.try({ ...truncateAt(this.best, at), expect: [] })
      return
    }
    if (kind !== 'expectation') {
      this.try({ ...this.best, expect: [] })
      return
    }
    const same = this.best.expect.filter(({ text }) => text === name)
    // One expectation is enough, but it must be one that fails.
    for (const expectation of same) {
      const alone = { ...this.best, expect: [expectation] }
      if (this.try(truncateAt(alone, deadlineOf(expectation.timing))) || this.try(alone)) break
    }
    this.bisectEndTime()
  }

  /**
   * A history that is not linearizable stays that way, so bisect for the earliest time that fails.
   */
  private bisectEndTime(): void {
    const [expectation] = this.best.expect
    const [assertion] = expectation?.assertions ?? []
    if (expectation === undefined || assertion?.kind !== 'linearizable' || !assertion.expected)
      return
    let [low, high] = [0, deadlineOf(expectation.timing)]
    while (high - low > ms(10)) {
      const middle = Math.round((low + high) / 2000) * 1000
      if (this.try(truncateAt(this.best, middle))) high = middle
      else low = middle
    }
  }

  /** Removes steps, machines and flags until none of them can be removed. */
  private reduce(): void {
    for (let before: Scenario | undefined; before !== this.best && !this.isStopped; ) {
      before = this.best
      this.removeSteps()
      this.removeMachines()
      this.moveLateStarts()
      this.shortenGaps()
      this.removeFlags()
    }
    if (!this.isStopped) this.smallest = this.best
  }

  private removeMachines(): void {
    for (const { name } of [...this.best.machines].reverse()) {
      const others = this.best.machines.filter((machine) => machine.name !== name)
      // Long scenarios are slow to run, so try only one substitute.
      const substitutes = this.best.steps.length > FEW_STEPS ? others.slice(0, 1) : others
      substitutes.some((substitute) => this.try(withoutMachine(this.best, name, substitute.name)))
    }
  }

  /**
   * Tries removing all steps of one kind, most frequent first. Most kinds are irrelevant to a
   * failure.
   */
  private removeStepKinds(): void {
    const kindOf = ({ actions }: ScenarioStep) => actions[0]?.kind ?? ''
    const counts = new Map<string, number>()
    for (const step of this.best.steps) {
      if (!this.isNeeded(step)) counts.set(kindOf(step), (counts.get(kindOf(step)) ?? 0) + 1)
    }
    for (const [kind] of [...counts].sort(([, a], [, b]) => b - a)) {
      const steps = this.best.steps.filter((step) => this.isNeeded(step) || kindOf(step) !== kind)
      if (steps.length < this.best.steps.length) this.try({ ...this.best, steps })
    }
  }

  /** Tries removing halves of the steps, then quarters, down to single steps. */
  private removeSteps(): void {
    let size = Math.ceil(this.best.steps.length / 2)
    for (;;) {
      const stride = this.best.steps.length <= FEW_STEPS && size <= MAX_NEIGHBOURS ? 1 : size
      for (let from = this.best.steps.length - size; from > -size; from -= stride) {
        const steps = this.best.steps.filter((step, index) => {
          return index < from || index >= from + size || this.isNeeded(step)
        })
        if (steps.length < this.best.steps.length) this.try({ ...this.best, steps })
      }
      if (size <= 1) return
      size = size <= MAX_NEIGHBOURS ? size - 1 : Math.max(MAX_NEIGHBOURS, Math.ceil(size / 2))
    }
  }

  private isNeeded(step: ScenarioStep): boolean {
    if (isBootstrapStep(step)) return !this.canRemoveBootstrap
    const kinds = step.actions.map((action) => withoutTrigger(action).kind)
    // Keep the workload and `respawn` steps if recovery is expected. Without the workload's audit,
    // or with a member that stays down, that expectation would fail trivially.
    if (kinds.includes('workload') || (kinds.includes('respawn') && !this.isFailureMeaningful)) {
      return this.best.expect.some(({ assertions }) => assertions.some(isRecoveryAssertion))
    }
    const assertions = this.best.expect.flatMap((expectation) => expectation.assertions)
    return assertions.some((assertion) => {
      return (
        'id' in assertion &&
        step.actions.some((action) => 'id' in action && action.id === assertion.id)
      )
    })
  }

  /** Tries moving late `start` steps to time 0. */
  private moveLateStarts(): void {
    for (const step of this.best.steps) {
      if (isBootstrapStep(step) || step.actions.some(({ kind }) => kind !== 'start')) continue
      const others = this.best.steps.filter((other) => other !== step)
      this.try({ ...this.best, steps: [{ ...step, at: 0 }, ...others] })
    }
  }

  private removeFlags(): void {
    const all = listOptionalFlags(this.best)
    const plain = all.reduce((scenario, setting) => replaceFlag(scenario, setting, null), this.best)
    if (all.length > 1 && this.try(plain)) return
    const hasFastElections = all.some((setting) => setting.startsWith('--election-timeout='))
    const canTryManySeeds = this.seeds.length > 0 && this.isFailureMeaningful
    if (
      hasFastElections &&
      canTryManySeeds &&
      this.try(scaleTime(plain, SLOWDOWN_FACTOR), MANY_SEEDS)
    )
      return
    for (const name of Object.keys(this.best.limits ?? {})) {
      const limits = Object.entries(this.best.limits ?? {}).filter(([key]) => key !== name)
      this.try({ ...this.best, limits: Object.fromEntries(limits) })
    }
    if (!hasDefaultNetwork(this.best)) this.try({ ...this.best, network: DEFAULT_NETWORK })
    for (const setting of all) {
      if (this.try(replaceFlag(this.best, setting, null))) continue
      const [name, value] = setting.split('=')
      if (name !== '--snapshot-count') continue
      SNAPSHOT_COUNTS.filter((count) => count < Number(value)).some((count) =>
        this.try(replaceFlag(this.best, setting, `${name}=${count}`)),
      )
    }
  }

  /** Rounds times and simplifies actions. */
  private simplifySteps(): void {
    for (let index = 0; index < this.best.steps.length; index += 1) {
      this.simplifyStep(index)
    }
    this.bisectEndTime()
  }

  /** Shortens the gaps between steps. */
  private shortenGaps(): void {
    if (!this.isFailureMeaningful) return
    for (let index = 0; index < this.best.steps.length; index += 1) {
      this.shortenGap(index)
    }
  }

  private shortenGap(index: number): void {
    const at = this.best.steps[index]?.at ?? 0
    const gap = at - (this.best.steps[index - 1]?.at ?? 0)
    for (const left of index === 0 ? [0] : [seconds(1), seconds(2), seconds(5)]) {
      if (gap > left && this.try(shiftEarlier(this.best, at, gap - left))) return
    }
  }

  private simplifyStep(index: number): void {
    const put = (step: ScenarioStep): boolean =>
      this.try({ ...this.best, steps: this.best.steps.with(index, step) })
    const { steps, endsAt } = this.best
    const [before, step, after] = [steps[index - 1], steps[index], steps[index + 1]]
    if (step === undefined) return
    const [from, until] = [before?.at ?? 0, after?.at ?? endsAt]
    const times = roundedTimes(step.at).filter((at) => at >= from && at <= until)
    times.some((at) => put({ ...step, at }))
    const [action, ...more] = this.best.steps[index]?.actions ?? []
    if (action === undefined || more.length > 0) return
    simplerVariants(action).some((other) =>
      put({ ...step, at: this.best.steps[index]?.at ?? 0, actions: [other] }),
    )
  }
}
