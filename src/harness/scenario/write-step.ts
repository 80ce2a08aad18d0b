import { formatDuration } from '../../base/text/duration.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { ScenarioStep } from './scenario.ts'
import type { ScenarioInput } from './schema.ts'
import type { StepWriting } from './steps/define-step.ts'
import { isAsking, isFault, writeWord } from './steps/registry.ts'

/** A line of `steps` as a person writes it. */
export type StepInput = NonNullable<ScenarioInput['steps']>[number]

/** The way back from `resolveSteps`: lines that mean what the step does, in order. */
export function writeStep(writing: StepWriting, { at, does }: ScenarioStep): readonly StepInput[] {
  const time = formatDuration(at)
  const lines = does.map((done) => {
    const isPlain = done.kind === 'heal' && done.id === undefined
    return { do: isPlain ? 'heal' : writeWord(done, writing), ...writeRest(done) } as const
  })
  return (joined(does, lines) ?? lines).map((line) => ({ at: time, ...line }))
}

type Line = Omit<StepInput, 'at'>

/** The name of an answer or a fault, and how long a fault lasts. */
function writeRest(does: Action): Omit<Line, 'do'> {
  if (isAsking(does)) return { as: does.id }
  if (!isFault(does)) return {}
  const { id, lastsUs } = does
  return {
    ...(id === undefined ? {} : { as: id }),
    ...(lastsUs === undefined ? {} : { lasts: formatDuration(lastsUs) }),
  }
}

/** One line for several machines that undergo the same; undefined when they do not. */
function joined(
  does: readonly Action[],
  lines: readonly Line[],
): readonly Line[] | undefined {
  const [first] = lines
  if (first === undefined) return [{ do: { boot: [] } }]
  const machines = does.flatMap((done) => ('machine' in done ? done.machine : []))
  if (lines.length === 1 || machines.length < lines.length) return undefined
  const [word = ''] = Object.keys(first.do)
  // A line that says more than its machine's name differs from this.
  const saying = (machine: string): string => JSON.stringify({ ...first, do: { [word]: machine } })
  const areAlike = lines.every(
    (line, place) => JSON.stringify(line) === saying(machines[place] ?? ''),
  )
  return areAlike ? [{ ...first, do: { [word]: machines } }] : undefined
}
