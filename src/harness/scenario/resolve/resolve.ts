import type { Clause } from '../../../analysis/render/narration.ts'
import { parseRfc3339 } from '../../../base/date.ts'
import { formatDuration, parseDuration } from '../../../base/text/duration.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { bytesFromText, textFromBytes } from '../../../sim/network/http.ts'
import type { Action } from '../../../world/runtime/action.ts'
import {
  DEFAULT_NETWORK,
  type MachineConfig,
  type NetworkConfig,
} from '../../../world/runtime/config.ts'
import { type Path, problem, type ScenarioIssue } from '../issues.ts'
import { programsOf } from '../programs.ts'
import type { Place, Scenario, ScenarioStep } from '../scenario.ts'
import { type ClauseShape, type ScenarioShape, type StepShape, stepSchema } from '../schema.ts'
import { firewallRuleOf } from '../steps/firewall-rule.ts'
import { isFault } from '../steps/registry.ts'
import { isEtcdVersion } from '../version-traits.ts'
import { patternAt } from './assertions.ts'
import {
  checkHost,
  durationAt,
  type KnownNames,
  type Resolving,
  type Role,
  rangeAt,
} from './context.ts'
import { resolveDiscovery } from './discovery.ts'
import { resolveExpectations } from './expectations.ts'
import { resolveMachines } from './machines.ts'
import { resolveSteps } from './steps.ts'

/** 2014-08-10T00:00:00Z, the day of the documents. */
const DEFAULT_START = '2014-08-10T00:00:00Z'

/** What a scenario's words are given their meaning with. */
export interface ResolveOptions {
  readonly file: string | null
  readonly read: (path: string) => string | undefined
  readonly readBytes?: (path: string) => string | undefined
  readonly placeOf: (path: Path) => Place | null
  readonly known: KnownNames
}

/** A scenario whose shape is right in its meaning, and what is wrong with it. */
export function resolveScenario(
  shape: ScenarioShape,
  options: ResolveOptions,
): {
  readonly scenario: Scenario
  readonly problems: readonly ScenarioIssue[]
  readonly warnings: readonly ScenarioIssue[]
} {
  const problems: ScenarioIssue[] = []
  const warnings: ScenarioIssue[] = []
  const { known, placeOf, read } = options
  const readBytes = options.readBytes ?? ((path) => bytesIn(read(path)))
  const edition = editionOf(shape)
  const nothing = { machines: new Map(), discovery: null }
  const found = { problems, warnings, roles: null }
  const early: Resolving = { ...found, edition, ...nothing, known, placeOf, read, readBytes }
  const { service, token } = resolveDiscovery(early, shape.discovery)
  const machines = resolveMachines(early, shape.machines, service)
  const into: Resolving = { ...early, machines, discovery: service }
  checkHead(into, shape)
  const endsAt = durationAt(into, ['ends'], shape.ends)
  if (parseDuration(shape.ends) === 0) problems.push(problem('SCENARIO_NO_TIME', ['ends'], {}))
  const roles = { met: new Set<Role>(), named: new Set<string>() }
  const steps = resolveSteps({ ...into, roles }, [
    ...(shape.steps ?? []),
    ...stepsBeside(into, shape['more-steps']),
  ])
  checkEnds(into, endsAt, { steps: steps.map(({ step }) => step), machines })
  const responses = steps.flatMap(({ response }) => (response === null ? [] : [response]))
  const does = steps.flatMap(({ step }) => step.does)
  warnOfDark(into, does)
  const programs = programsOf([...machines.values()], does)
  const scenario: Scenario = {
    name: options.file === null ? shape.title : nameOf(options.file),
    file: options.file,
    title: shape.title,
    source: shape.source ?? null,
    edition,
    seed: shape.seed,
    anySeed: shape['any-seed'] ?? true,
    fails: shape.fails ?? null,
    startUs: startOf(into, shape.start ?? DEFAULT_START),
    network: networkOf(into, shape.network),
    discovery: service,
    token,
    machines: [...machines.values()],
    steps: byTime(steps.map(({ step }) => step)),
    bugs: bugsOf(into, shape.bugs ?? []),
    expect: resolveExpectations(into, shape.expect ?? [], { endsAt, responses, programs }),
    story: storyOf(into, shape),
    endsAt,
  }
  return { scenario, problems, warnings }
}

/** Warns of machines that nothing switches on. */
function warnOfDark({ machines, warnings }: Resolving, does: readonly Action[]): void {
  const booted = new Set(
    does.flatMap((done) =>
      (done.kind === 'boot' || done.kind === 'reboot' || isFault(done)) && 'machine' in done
        ? [done.machine]
        : [],
    ),
  )
  for (const [position, { name, bare, bootsAt }] of [...machines.values()].entries()) {
    if (bare || bootsAt !== null || booted.has(name)) continue
    warnings.push({
      ...problem('SCENARIO_NEVER_ON', ['machines', position], { name }),
      severity: 'warning',
    })
  }
}

const bytesIn = (text: string | undefined): string | undefined =>
  text === undefined ? undefined : bytesFromText(text)

/** The file's name without folder and ending. */
function nameOf(file: string): string {
  const base = file.slice(Math.max(file.lastIndexOf('/'), file.lastIndexOf('\\')) + 1)
  return base.replace(/\.ya?ml$/, '')
}

/** What is no edition is read as the first one, so that the rest can be checked. */
function editionOf(shape: ScenarioShape): EtcdVersion {
  const text = String(shape.edition)
  return isEtcdVersion(text) ? text : '0.4'
}

function checkHead(into: Resolving, shape: ScenarioShape): void {
  const text = String(shape.edition)
  if (!isEtcdVersion(text)) into.problems.push(problem('SCENARIO_BAD_EDITION', ['edition'], { text }))
  if (shape.seed === '') into.problems.push(problem('SCENARIO_EMPTY_SEED', ['seed'], {}))
}

function startOf(into: Resolving, text: string): number {
  const start = parseRfc3339(text)
  if (start !== undefined && start >= 0 && /^(19|20)/.test(text)) return start
  into.problems.push(problem('SCENARIO_BAD_START', ['start'], { text }))
  return 0
}

function networkOf(into: Resolving, shape: ScenarioShape['network']): NetworkConfig {
  const base = DEFAULT_NETWORK
  if (shape === undefined) return base
  const path: Path = ['network']
  const links = (shape.links ?? []).map((link, position) => {
    const at = [...path, 'links', position]
    checkHost(into, [...at, 'from'], link.from)
    checkHost(into, [...at, 'to'], link.to)
    const latency = rangeAt(into, [...at, 'latency'], link.latency, base.latency)
    return { from: link.from, to: link.to, latency }
  })
  const range = (
    key: Exclude<keyof typeof shape, 'links' | 'firewall'>,
    otherwise: NetworkConfig['latency'],
  ) => rangeAt(into, [...path, key], shape[key], otherwise)
  return {
    latency: range('latency', base.latency),
    betweenRegions: range('between-regions', base.betweenRegions),
    loopback: range('loopback', base.loopback),
    serviceTime: range('service-time', base.serviceTime),
    startTime: range('start-time', base.startTime),
    bootTime: range('boot-time', base.bootTime),
    syncTime: range('sync-time', base.syncTime),
    links,
    firewall: (shape.firewall ?? []).map((rule, position) =>
      firewallRuleOf(into, [...path, 'firewall', position], rule),
    ),
  }
}

function bugsOf(into: Resolving, names: readonly string[]): readonly string[] {
  const known = into.known.bugs
  for (const [position, name] of names.entries()) {
    if (known.includes(name)) continue
    into.problems.push(problem('SCENARIO_UNKNOWN_BUG', ['bugs', position], { name, known }))
  }
  return names
}

/** Steps of one time keep the order of the file. */
function byTime(steps: readonly ScenarioStep[]): readonly ScenarioStep[] {
  return steps
    .map((step, position) => ({ step, position }))
    .sort((a, b) => a.step.at - b.step.at || a.position - b.position)
    .map(({ step }) => step)
}

function storyOf(into: Resolving, shape: ScenarioShape): Scenario['story'] {
  const steps = (shape.story ?? []).map(({ step, say, when, clauses, known }, position) => ({
    step,
    say,
    when: patternAt(into, ['story', position, 'when'], when),
    ...(clauses === undefined
      ? {}
      : { clauses: clausesOf(into, ['story', position, 'clauses'], { say, clauses }) }),
    ...(known === undefined ? {} : { known }),
  }))
  const { title, source = '', why = '', remember = '' } = shape
  return { title, source, why, remember, steps }
}

function clausesOf(
  into: Resolving,
  path: Path,
  { say, clauses }: { readonly say: string; readonly clauses: readonly ClauseShape[] },
): readonly Clause[] {
  let from = 0
  return clauses.map(({ text, when }, position) => {
    const begin = say.indexOf(text, from)
    if (begin < 0) {
      into.problems.push(problem('SCENARIO_CLAUSE_NOT_SAID', [...path, position, 'text'], { text }))
    } else from = begin + text.length
    return { text, when: patternAt(into, [...path, position, 'when'], when) }
  })
}

interface Timed {
  readonly steps: readonly ScenarioStep[]
  readonly machines: ReadonlyMap<string, MachineConfig>
}

/** Reports everything that would happen after the end. */
function checkEnds(into: Resolving, endsAt: number, timed: Timed): void {
  const late = (path: Path, at: number): void => {
    if (at <= endsAt) return
    const data = { ends: formatDuration(endsAt), at: formatDuration(at) }
    into.problems.push(problem('SCENARIO_ENDS_EARLY', path, data))
  }
  // An end that could not be read is a mistake of its own.
  if (endsAt === 0) return
  for (const [position, machine] of [...timed.machines.values()].entries()) {
    const path: Path = ['machines', position]
    late([...path, 'boots'], machine.bootsAt ?? 0)
    for (const [place, source] of (machine.datasources ?? []).entries()) {
      late([...path, 'datasources', place, 'available'], source.availableAt ?? 0)
      late([...path, 'datasources', place, 'recovers'], source.recoversAt ?? 0)
    }
  }
  for (const [position, step] of timed.steps.entries()) late(['steps', position, 'at'], step.at)
}

/**
 * The steps of a file beside the scenario, one in JSON on each line: a recorded session has more of them
 * than YAML is read in good time. Of what is wrong, the first line is told.
 */
function stepsBeside(into: Resolving, file: string | undefined): readonly StepShape[] {
  if (file === undefined) return []
  const path: Path = ['more-steps']
  const bytes = into.readBytes(file)
  if (bytes === undefined) {
    into.problems.push(problem('SCENARIO_MISSING_FILE', path, { path: file }))
    return []
  }
  const steps: StepShape[] = []
  for (const [position, line] of textFromBytes(bytes).split('\n').entries()) {
    if (line === '') continue
    const step = stepSchema.safeParse(parsedLine(line))
    if (!step.success) {
      const data = { path: file, line: position + 1 }
      into.problems.push(problem('SCENARIO_BAD_STEP_LINE', path, data))
      return steps
    }
    steps.push(step.data)
  }
  return steps
}

/** Undefined for what is no JSON. */
function parsedLine(line: string): unknown {
  try {
    return JSON.parse(line)
  } catch {
    return undefined
  }
}
