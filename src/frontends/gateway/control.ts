import type { Server } from 'node:http'
import type { Issue } from '../../base/errors.ts'
import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import { momentOf } from '../../harness/run/view/state.ts'
import { namesGiven, parseSteps } from '../../harness/scenario/parse-steps.ts'
import { passInStretches, readAdvance, targetOf } from './control/advance.ts'
import { readFields } from './control/body.ts'
import { type Answer, json, refusal } from './control/response.ts'
import { Line } from './control/serial-queue.ts'
import { type Asked, localServer, type Route, type ServerLimits } from './control/server.ts'
import { viewState } from './control/state.ts'
import { readTraceQuery, tellTrace } from './control/trace.ts'
import type { Pace } from './pace.ts'
import type { Session } from './session.ts'

/** What the control port may do. */
export interface ControlFace {
  readonly session: Session
  readonly pace: Pace
  /** Ports that cannot be reached from outside, as `address:port`: another program has them. */
  readonly taken: ReadonlySet<string>
  /**
   * Lets virtual time pass; resolves when everything due has been applied and answers have left.
   * Called only when the pace is manual.
   */
  advance(toUs: SimTime): Promise<void>
  /** Begins anew or goes back to a copy; open outside requests are cut off. False: no such copy. */
  reset(copy?: number): Promise<boolean>
  /**
   * After a step was planned by session.act: makes it happen soon (at once when the pace is manual).
   */
  kick(): void
}

const LIMITS: ServerLimits = { requestMs: 30_000 }

/**
 * The server that steers a served world: `GET /_sim/` lists what it takes. Let it listen on 127.0.0.1;
 * it answers nobody from elsewhere in any case.
 *
 * Whatever changes the world is done in the order in which it was asked for. Only a reset does not wait:
 * it ends the advances before it, which answer 409.
 */
export function controlServer(gateway: ControlFace, limits: ServerLimits = LIMITS): Server {
  return localServer(new Control(gateway).routes(), limits)
}

/** A copy of thirty machines takes half a megabyte. */
const MAX_COPIES = 1000

/** Names of responses that were given from here: a copy of the world has its own. */
type Names = ReadonlySet<string>

class Control {
  private readonly gateway: ControlFace
  private readonly line = new Line()
  private names: Names = new Set()
  private readonly copies = new Map<number, Names>()
  /** How many resets were asked for: whoever began before the last one gives up. */
  private resets = 0

  constructor(gateway: ControlFace) {
    this.gateway = gateway
  }

  routes(): readonly Route[] {
    const { session } = this.gateway
    return [
      { method: 'GET', path: '/_sim/', answer: guide },
      {
        method: 'GET',
        path: '/_sim/state',
        answer: () => json(viewState(session.run, this.gateway)),
      },
      { method: 'GET', path: '/_sim/trace', answer: ({ query }) => this.trace(query) },
      { method: 'POST', path: '/_sim/advance', answer: (asked) => this.advance(asked) },
      { method: 'POST', path: '/_sim/faults', answer: ({ body }) => this.act(body) },
      { method: 'POST', path: '/_sim/fork', answer: () => this.line.enter(() => this.fork()) },
      { method: 'POST', path: '/_sim/reset', answer: ({ body }) => this.reset(body) },
    ]
  }

  private trace(query: URLSearchParams): Answer {
    const { session } = this.gateway
    const body = tellTrace(() => session.run, readTraceQuery(query))
    return { status: 200, type: 'application/x-ndjson', body }
  }

  private async advance({ body, isGone }: Asked): Promise<Answer> {
    if (this.gateway.pace.kind !== 'manual') return refusal(409, [OWN_PACE])
    const order = readAdvance(body)
    const { resets } = this
    return this.line.enter(async () => {
      const { session } = this.gateway
      const isReached =
        resets === this.resets &&
        (await passInStretches(session.run.now, targetOf(order, session.run), {
          pass: (to) => this.gateway.advance(to),
          mayGoOn: () => resets === this.resets && !isGone(),
        }))
      return isReached ? json(momentOf(session.run)) : refusal(409, [CUT_SHORT])
    })
  }

  private act(body: string): Promise<Answer> {
    return this.line.enter(() => {
      const { session } = this.gateway
      const options = { file: 'body', taken: this.names, prefix: 'control' }
      const does = parseSteps(body, session.scenario, options)
      const given = does.flatMap(namesGiven)
      for (const name of given) checkName(name)
      // All or nothing: what the world refuses, a copy of it refuses as well.
      const trial = does.length > 1 ? session.run.fork() : undefined
      for (const step of does) trial?.plan(trial.now, step)
      for (const step of does) session.act(step)
      if (given.length > 0) this.names = new Set([...this.names, ...given])
      this.gateway.kick()
      return json({ ...momentOf(session.run), steps: does })
    })
  }

  private fork(): Answer {
    if (this.copies.size >= MAX_COPIES) {
      throwIssue({
        code: 'CONTROL_TOO_MANY_COPIES',
        message: `There are ${MAX_COPIES} copies of the world already.`,
        hint: 'Go back to one of them, such as {"to": 1}: that uses none up.',
      })
    }
    const copy = this.gateway.session.fork()
    this.copies.set(copy, this.names)
    return json({ copy })
  }

  private async reset(body: string): Promise<Answer> {
    const { to } = readFields(body, ['to'], '{"to": 1}')
    const copy = to === undefined ? undefined : this.copyOf(to)
    this.resets += 1
    return this.line.enter(async () => {
      if (!(await this.gateway.reset(copy))) return this.refuseCopy(to)
      this.names = (copy === undefined ? undefined : this.copies.get(copy)) ?? new Set()
      return json(momentOf(this.gateway.session.run))
    })
  }

  private copyOf(to: unknown): number {
    return typeof to === 'number' && this.copies.has(to) ? to : this.refuseCopy(to)
  }

  private refuseCopy(to: unknown): never {
    const { size } = this.copies
    const known = size > 1 ? `a number from 1 to ${size}` : '1'
    return throwIssue({
      code: 'CONTROL_UNKNOWN_COPY',
      message: `There is no copy ${JSON.stringify(to).slice(0, 60)} of the world.`,
      hint: `${size === 0 ? 'Make' : `Use ${known}, or make`} one by POST /_sim/fork.`,
    })
  }
}

/** Answers find their way to the clients outside by such names. */
function checkName(name: string): void {
  if (!/^outside-\d+$/.test(name)) return
  throwIssue({
    code: 'CONTROL_NAME_TAKEN',
    message: `"${name}" is a name for requests from outside.`,
    hint: 'Give the step another name, such as `as: first-read`, or leave "as" out.',
  })
}

const OWN_PACE: Issue = {
  severity: 'error',
  code: 'CONTROL_OWN_PACE',
  message: 'Time passes by itself in this world.',
  hint: 'Wait, or serve it anew with `--pace manual`.',
}

const CUT_SHORT: Issue = {
  severity: 'error',
  code: 'CONTROL_CUT_SHORT',
  message: 'The world was reset before this time had passed.',
  hint: 'Send it again, for the world as it is now.',
}

/** What can be asked, as commands to copy. */
function guide({ origin }: Asked): Answer {
  const body = `This port steers a world that etcdsim simulates.

Machines, members, ports, registry, broken invariants and diagnoses:
  curl ${origin}/_sim/state

Events, one a line; from, only and follow may be left out:
  curl -N '${origin}/_sim/trace?from=1&only=raft.*,client.responded&follow'

Do a step of the scenario language, or a list of them, in JSON or YAML:
  curl -d '{"partition": [["m1"], ["m2", "m3"]]}' ${origin}/_sim/faults
  curl -d heal ${origin}/_sim/faults
  curl --data-binary @steps.yaml ${origin}/_sim/faults

Let time pass, where it does not by itself (--pace manual):
  curl -d '{"ms": 1000}' ${origin}/_sim/advance
  curl -d '{"until": "2014-08-10T00:01:00Z"}' ${origin}/_sim/advance

Keep a copy of the world, go back to it, or begin anew:
  curl -X POST ${origin}/_sim/fork
  curl -d '{"to": 1}' ${origin}/_sim/reset
  curl -X POST ${origin}/_sim/reset
`
  return { status: 200, type: 'text/plain', body }
}
