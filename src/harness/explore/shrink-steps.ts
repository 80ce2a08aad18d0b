import { formatDuration } from '../../base/text/duration.ts'
import type { Action } from '../../world/runtime/action.ts'
import { addressOf } from '../../world/runtime/config.ts'
import type { Trace } from '../../world/trace/trace-store.ts'
import type { Expectation, Moment, Scenario, ScenarioStep } from '../scenario/scenario.ts'

/** The same story with names in place of roles: whoever was the leader then is struck. */
export function settled(story: Scenario, trace: Trace): Scenario {
  if (!story.steps.some(({ does }) => does.some(({ kind }) => kind === 'find'))) return story
  const steps: ScenarioStep[] = []
  for (const { t, event } of trace) {
    if (event.kind !== 'action.applied' || event.does.kind === 'find') continue
    steps.push({ at: t, does: [event.does] })
  }
  return { ...story, steps }
}

/**
 * A story without one of its machines, as if there had never been one of that name.
 *
 * @param heir The machine that is asked in its place.
 */
export function withoutMachine(story: Scenario, name: string, heir: string): Scenario {
  const { discovery, machines } = story
  const size = discovery?.size
  const hostOf = (wanted: string): string => {
    const machine = machines.find((one) => one.name === wanted)
    return machine === undefined ? '' : `//${addressOf(machine)}:`
  }
  const ask = (url: string): string => url.replace(hostOf(name), hostOf(heir))
  return {
    ...story,
    ...(discovery === null || size === undefined
      ? {}
      : { discovery: { ...discovery, size: Math.min(size, machines.length - 1) } }),
    machines: machines.filter((machine) => machine.name !== name),
    steps: story.steps.flatMap(({ at, does }) => {
      const left = does
        .flatMap((done) => withoutName(done, name))
        .map((done) => redirected(done, ask))
      return left.length === 0 ? [] : [{ at, does: left }]
    }),
    expect: story.expect.filter(({ claims }) => {
      return !claims.some((claim) => 'on' in claim && claim.on === name)
    }),
  }
}

function redirected(does: Action, ask: (url: string) => string): Action {
  if (does.kind === 'request') return { ...does, url: ask(does.url) }
  return does.kind === 'member' ? { ...does, endpoint: ask(does.endpoint) } : does
}

/** What is left of an intervention; nothing when it was about this machine. */
function withoutName(does: Action, name: string): readonly Action[] {
  if (does.kind === 'partition') {
    const groups = does.groups
      .map((group) => group.filter((one) => one !== name))
      .filter((group) => group.length > 0)
    return groups.length < 2 ? [] : [{ ...does, groups }]
  }
  if (does.kind === 'start' && does.machine !== name) {
    return [{ ...does, args: does.args.map((word) => withoutFounder(word, name)) }]
  }
  const isAbout = Object.values(does).includes(name)
  return isAbout ? [] : [does]
}

/** `--initial-cluster=m1=...,m2=...` without one of them. */
function withoutFounder(word: string, name: string): string {
  const prefix = '--initial-cluster='
  if (!word.startsWith(prefix)) return word
  const founders = word.slice(prefix.length).split(',')
  return `${prefix}${founders.filter((founder) => !founder.startsWith(`${name}=`)).join(',')}`
}

/** A story in which everything from one time on happens earlier, also what is expected. */
export function drawnTogether(story: Scenario, from: number, byUs: number): Scenario {
  const earlier = (at: number): number => (at < from ? at : at - byUs)
  return {
    ...story,
    steps: story.steps.map((step) => ({ ...step, at: earlier(step.at) })),
    expect: story.expect.map((expectation) => atTime(expectation, earlier)),
    endsAt: earlier(story.endsAt),
  }
}

/** A story that ends, and is judged, at an earlier time. */
export function endedAt(story: Scenario, at: number): Scenario {
  return {
    ...story,
    steps: story.steps.filter((step) => step.at <= at),
    expect: story.expect.map((expectation) => atTime(expectation, (time) => Math.min(time, at))),
    endsAt: at + 1000,
  }
}

/** A story in which everything takes so many times as long. */
export function slowed(story: Scenario, factor: number): Scenario {
  const longer = (at: number): number => at * factor
  return {
    ...story,
    steps: story.steps.map(({ at, does }) => ({
      at: longer(at),
      does: does.map((done) => ({
        ...done,
        ...('lastsUs' in done && done.lastsUs !== undefined
          ? { lastsUs: longer(done.lastsUs) }
          : {}),
        ...('byUs' in done ? { byUs: longer(done.byUs) } : {}),
      })),
    })),
    expect: story.expect.map((expectation) => atTime(expectation, longer)),
    endsAt: longer(story.endsAt),
  }
}

/** When an expectation is decided at the latest. */
export const decidedAt = ({ moment }: Expectation): number =>
  moment.kind === 'at' ? moment.at : moment.until

function atTime(expectation: Expectation, change: (at: number) => number): Expectation {
  const { text } = expectation
  const before = decidedAt(expectation)
  const moment = movedTo(expectation.moment, change)
  const said = text.replace(formatDuration(before), formatDuration(change(before)))
  return { ...expectation, moment, text: said }
}

function movedTo(moment: Moment, change: (at: number) => number): Moment {
  switch (moment.kind) {
    case 'at':
      return { ...moment, at: change(moment.at) }
    case 'by':
      return { ...moment, until: change(moment.until) }
    case 'always':
    case 'never':
      return { ...moment, from: change(moment.from), until: change(moment.until) }
  }
}

const ROUND = [1_000_000, 500_000, 100_000, 50_000, 10_000, 1000]

/** A whole number of microseconds, and rounder ones near it; the roundest first. */
export const rounder = (timeUs: number): readonly number[] =>
  ROUND.filter((unit) => timeUs % unit !== 0).map((unit) => Math.round(timeUs / unit) * unit)

/** Ways to say less about a deed, the plainest first: no end, nothing about a disk, a round time. */
export function plainer(does: Action): readonly Action[] {
  const variants: Action[] = []
  if ('lastsUs' in does && does.lastsUs !== undefined) {
    const { lastsUs, ...endless } = does
    variants.push(endless)
    for (const round of rounder(lastsUs)) if (round > 0) variants.push({ ...does, lastsUs: round })
  }
  if (does.kind === 'crash' && does.disk !== 'kept') variants.push({ ...does, disk: 'kept' })
  return variants
}
