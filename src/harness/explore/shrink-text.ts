// Shrinks a hand-written scenario by deleting parts of its text. What remains keeps its spelling,
// roles, aliases and comments. Generated scenarios have no such text; see shrink.ts.

import { unlessInvalid } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/duration.ts'
import type { YamlPath } from '../../base/text/yaml.ts'
import { appendYaml, findYamlNode, removeYaml, setYaml } from '../../base/text/yaml-edit.ts'
import { seconds } from '../../base/time.ts'
import { type FailureFacts, signatureOf } from '../run/failure.ts'
import { findLastChange } from '../run/failure-events.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Step } from '../scenario/schema.ts'
import { formatFields } from '../scenario/serialize/assertions.ts'
import { attempt, type Extensions, extensionsOf, findMainFailure } from './failure.ts'
import { withoutFaults } from './shrink-steps.ts'
import type { ShrinkerOptions } from './shrinker.ts'

/** The text of a scenario, and the function that parses it with its files. */
export interface ScenarioText {
  readonly text: string
  /** @throws {SimError} if the text is invalid. */
  readonly parse: (text: string) => Scenario
}

export interface ShrunkText {
  readonly text: string
  /** The number of items of `steps`, before and after. */
  readonly steps: { readonly before: number; readonly after: number }
  readonly tries: number
  /** False if `shouldStop` ended the search while more might have been removed. */
  readonly isMinimal: boolean
}

/**
 * Adds the overrides of the command line to a scenario's text, so that the text alone reproduces
 * the run.
 * @param run The scenario as it ran, with its seed, version and bugs.
 * @param addedSteps The faults that `fuzz FILE` added. If they are given, the expectations of `run`
 * also replace those in the text.
 */
export function includeOverrides(
  { text, parse }: ScenarioText,
  run: Scenario,
  addedSteps?: readonly Step[],
): string {
  const own = parse(text)
  let result = removeYaml(text, ['expected-failure'])
  const set = (key: string, value: string): void => {
    result = setYaml(result, [key], value)
  }
  if (addedSteps !== undefined) {
    result = removeYaml(removeYaml(result, ['expect']), ['narration'])
    for (const step of addedSteps) result = appendYaml(result, 'steps', `{ ${formatFields(step)} }`)
    for (const { text: fields } of run.expect)
      result = appendYaml(result, 'expect', `{ ${fields} }`)
    set('duration', formatDuration(run.endsAt))
  }
  if (run.etcdVersion !== own.etcdVersion) set('etcd-version', JSON.stringify(run.etcdVersion))
  if (run.seed !== own.seed) set('seed', JSON.stringify(run.seed))
  if (run.bugs.length > own.bugs.length) set('bugs', `[${run.bugs.join(', ')}]`)
  return result
}

/**
 * Deletes as much of a scenario's text as possible, and lowers its size and duration. The result
 * has the same main failure, and no failure that the original lacks. If the original fails in that
 * way only with its faults or injected bugs, so does the result. Returns undefined if the text is
 * invalid or nothing fails.
 */
export function shrinkText(
  source: ScenarioText,
  options: ShrinkerOptions = {},
): ShrunkText | undefined {
  const scenario = unlessInvalid(() => source.parse(source.text))
  const extensions = extensionsOf(options)
  const failures = scenario === undefined ? [] : listFailures(scenario, extensions)
  const facts = findMainFailure(failures.map(({ facts }) => facts))
  const target = failures.find((failure) => failure.facts === facts)
  if (scenario === undefined || target === undefined) return undefined
  const hasTarget = (found: readonly KeyedFailure[]) => found.some(({ key }) => key === target.key)
  const controls = [
    (one: Scenario) => listFailures(withoutFaults(one), extensions),
    (one: Scenario) => listFailures({ ...one, bugs: [] }, { ...extensions, bugs: [] }),
  ].filter((control) => !hasTarget(control(scenario)))
  // Also preserve the first failure of etcd. Without it, the same assertion could fail for another
  // reason.
  const required = [target, ...failures.filter(({ facts }) => facts.kind === 'system').slice(0, 1)]
  const isAccepted = (candidate: Scenario): boolean => {
    const found = listFailures(candidate, extensions)
    return (
      required.every((known) => found.some(({ key }) => key === known.key)) &&
      found.every(({ key }) => failures.some((known) => known.key === key)) &&
      !controls.some((control) => hasTarget(control(candidate)))
    )
  }
  return new TextShrinker(source, isAccepted, options).run(target.facts)
}

interface KeyedFailure {
  readonly facts: FailureFacts
  /** Equal for failures that happen in the same way, even if steps have been renumbered. */
  readonly key: string
}

function listFailures(scenario: Scenario, extensions: Extensions): readonly KeyedFailure[] {
  const { failures, run } = attempt(scenario, extensions)
  return failures.map((facts) => {
    const { kind, received = '', expectation, hint = '', at } = facts
    // A key that has expired and one that was never written give the same value, so the last
    // change of an asserted value is part of the failure. So is the hint of an expectation that
    // had nothing to check.
    const detail =
      expectation === undefined
        ? received.replace(/\d+/g, '')
        : `${expectation.text} ${hint} ${findLastChange(expectation.assertions, at, run)}`
    const signature = signatureOf(facts)
    return {
      facts,
      key: `${kind === 'step' ? signature.replace(/step-\d+/, '') : signature} ${detail}`,
    }
  })
}

/** The top-level keys whose defaults would change a run without making it any simpler. */
const KEPT_KEYS = ['etcd-version', 'seed', 'bugs', 'cluster', 'duration']
const LISTS: readonly YamlPath[] = [['expect'], ['steps'], ['machines'], ['cluster', 'flags']]
const CLUSTER_SIZES = [1, 3, 5]
/** The margins to try between the failure and the end of the shrunk run, in seconds. */
const MARGINS = [0, 1, 5, 15]

class TextShrinker {
  private best: string
  private isStopped = false
  private readonly tried = new Set<string>()
  private readonly source: ScenarioText
  private readonly isAccepted: (candidate: Scenario) => boolean
  private readonly options: ShrinkerOptions

  constructor(
    source: ScenarioText,
    isAccepted: (candidate: Scenario) => boolean,
    options: ShrinkerOptions,
  ) {
    this.best = source.text
    this.source = source
    this.isAccepted = isAccepted
    this.options = options
  }

  run(failure: FailureFacts): ShrunkText {
    const before = this.lengthOf(['steps'])
    for (let previous = ''; previous !== this.best; ) {
      previous = this.best
      this.removeKeys([], (key) => !KEPT_KEYS.includes(key))
      for (const path of LISTS) this.removeItems(path)
      this.shortenRun(failure)
      this.reduceCluster()
      for (let index = 0; index < this.lengthOf(['steps']); index += 1) {
        this.simplifyStep(['steps', index], failure)
      }
    }
    const steps = { before, after: this.lengthOf(['steps']) }
    return { text: this.best, steps, tries: this.tried.size, isMinimal: !this.isStopped }
  }

  private try(text: string): boolean {
    if (text === this.best || this.tried.has(text)) return false
    this.isStopped ||= this.options.shouldStop?.() ?? false
    if (this.isStopped) return false
    this.tried.add(text)
    const scenario = unlessInvalid(() => this.source.parse(text))
    if (scenario === undefined || !this.isAccepted(scenario)) return false
    this.best = text
    this.options.onProgress?.(this.lengthOf(['steps']), this.tried.size)
    return true
  }

  private lengthOf(path: YamlPath): number {
    const node = findYamlNode(this.best, path)
    return node?.kind === 'list' ? node.items.length : 0
  }

  private keysOf(path: YamlPath): readonly string[] {
    const node = findYamlNode(this.best, path)
    return node?.kind === 'map' ? node.entries.map(({ key }) => key) : []
  }

  private removeKeys(path: YamlPath, isRemovable: (key: string) => boolean): void {
    for (const key of this.keysOf(path).filter(isRemovable))
      this.try(removeYaml(this.best, [...path, key]))
  }

  /**
   * Tries removing halves of a list, then quarters, down to pairs, such as a fault and its `heal`,
   * and single items. One item always remains.
   */
  private removeItems(path: YamlPath): void {
    for (let size = this.lengthOf(path); size > 1 && !this.isStopped; ) {
      size = Math.ceil(size / 2)
      for (let from = this.lengthOf(path) - size; from >= 0; from -= size > 2 ? size : 1) {
        if (size < this.lengthOf(path)) this.try(removeYaml(this.best, [...path, from], size))
      }
    }
  }

  private shortenRun({ at }: FailureFacts): void {
    const { endsAt } = this.source.parse(this.best)
    MARGINS.map((margin) => seconds(Math.ceil(at / seconds(1)) + margin))
      .filter((end) => end < endsAt)
      .some((end) => this.try(setYaml(this.best, ['duration'], formatDuration(end))))
  }

  private reduceCluster(): void {
    this.removeKeys(['cluster'], (key) => key !== 'size')
    for (const path of [['cluster'], ['cluster', 'size']]) {
      const node = findYamlNode(this.best, path)
      if (node?.kind !== 'scalar') continue
      CLUSTER_SIZES.filter((size) => size < Number(node.value)).some((size) =>
        this.try(setYaml(this.best, path, `${size}`)),
      )
    }
  }

  /**
   * Removes a step's optional keys and items of its lists. A fault that never ends fails many
   * assertions by itself, so `duration` is removed only if the failure is an invariant violation.
   */
  private simplifyStep(path: YamlPath, { kind }: FailureFacts): void {
    const optional = ['as', 'allow-failure', ...(kind === 'invariant' ? ['duration'] : [])]
    this.removeKeys(path, (key) => optional.includes(key))
    for (const key of this.keysOf(path)) this.removeItems([...path, key])
  }
}
