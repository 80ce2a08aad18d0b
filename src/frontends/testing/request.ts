import { throwIssue } from '../../base/errors.ts'
import { minutes } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { parseSteps } from '../../harness/scenario/parse-steps.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import type { Headers } from './app-context.ts'
import type { FaultPlan } from './fault-plan.ts'

/** What a step of a story can do, by its word. */
type Words = Exclude<NonNullable<ScenarioInput['steps']>[number]['do'], string>
/** Words that ask something of etcd. */
type Asking = 'put' | 'get' | 'delete' | 'watch' | 'curl' | 'member'

/** A question in the words of stories: `{ get: { key: '/a', via: 'm1' } }`. */
export type AskStep = {
  [W in Asking]: { readonly [K in W]: NonNullable<Words[K]> }
}[Asking]

/** A command on keys of version 3: `{ etcdctl: 'get /a' }`, or `{ etcdctl: { run: 'get /a', via: 'm2' } }`. */
export interface EtcdctlStep {
  readonly etcdctl: NonNullable<Words['etcdctl']>
}

/** What a client heard. */
export interface Answer {
  /** 0 when there was no answer. */
  readonly status: number
  readonly headers: Headers
  readonly body: string
  /** Why there was none, such as `refused`. */
  readonly failure?: string
}

/** What a command of etcdctl came to. */
export interface Printed {
  /** Its exit code; null when it still runs after five minutes, as a watch does, or its machine has died. */
  readonly code: number | null
  /** All that it has printed, errors included. */
  readonly output: string
}

const LONGEST_ANSWER = minutes(5)

/** Whom a question is put to. */
interface Asked {
  readonly run: Simulation
  readonly faults: FaultPlan
  /** Names of earlier questions. */
  readonly asked: Set<string>
}

/** Asks in the words of stories; time passes until there is an answer. */
export function ask(world: Asked, step: AskStep | EtcdctlStep): Answer | Printed {
  const { run, faults, asked } = world
  const options = { file: 'ask', taken: asked, prefix: 'ask' }
  const does = parseSteps(JSON.stringify(step), run.scenario, options)
  const question = does.find((one) => 'id' in one)
  const id = question !== undefined && 'id' in question ? question.id : undefined
  if (id === undefined) return refuseToAsk(step)
  asked.add(id)
  const heard = 'etcdctl' in step ? hearCommand(run, id) : hearRequest(run, id)
  const missed = run.notFound.length
  for (const one of does) run.plan(run.now, one)
  const isLost = () => run.notFound.length > missed
  faults.advance(run.now + LONGEST_ANSWER, () => heard.isOver() || isLost())
  return heard.end(isLost() ? 'nobody-to-ask' : 'client-died')
}

/** What is heard of a question so far. */
interface Hearing {
  readonly isOver: () => boolean
  /** Stops listening. @param failure Said when there was no answer. */
  readonly end: (failure: string) => Answer | Printed
}

interface Named<E> {
  readonly event: E & { readonly id: string }
}

function hearRequest(run: Simulation, id: string): Hearing {
  let answer: Answer | undefined
  const hear = ({ event }: Named<Answer>): void => {
    const { status, headers, body } = event
    if (event.id === id) answer = { status, headers, body }
  }
  const miss = ({ event }: Named<{ readonly failure: string }>): void => {
    if (event.id === id) answer = unanswered(event.failure)
  }
  run.on('client.responded', hear).on('client.failed', miss)
  return {
    isOver: () => answer !== undefined,
    end(failure) {
      run.off('client.responded', hear).off('client.failed', miss)
      return answer ?? unanswered(failure)
    },
  }
}

function hearCommand(run: Simulation, id: string): Hearing {
  let printed: Printed = { code: null, output: '' }
  const print = ({ event }: Named<{ readonly text: string }>): void => {
    if (event.id === id) printed = { code: null, output: printed.output + event.text }
  }
  const close = ({ event }: Named<{ readonly code: number; readonly output: string }>): void => {
    if (event.id === id) printed = { code: event.code, output: event.output }
  }
  run.on('etcdctl.output', print).on('etcdctl.exited', close)
  return {
    isOver: () => printed.code !== null,
    end() {
      run.off('etcdctl.output', print).off('etcdctl.exited', close)
      return printed
    },
  }
}

const unanswered = (failure: string): Answer => ({ status: 0, headers: [], body: '', failure })

function refuseToAsk(step: AskStep | EtcdctlStep): never {
  return throwIssue({
    code: 'TESTING_NO_QUESTION',
    message: `${JSON.stringify(step)} asks for nothing.`,
    hint: 'Use world.run.apply() for what is done to the world, such as { kind: "heal" }.',
  })
}
