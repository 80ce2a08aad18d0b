import type { Server } from 'node:http'
import type { Issue } from '../../base/errors.ts'
import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import { captureTime } from '../../harness/run/view/state.ts'
import { namesDefinedBy, parseSteps } from '../../harness/scenario/parse-steps.ts'
import { advanceInSlices, advanceTargetTime, parseAdvanceRequest } from './control/advance.ts'
import { parseJsonFields } from './control/body.ts'
import { type ControlResponse, errorResponse, jsonResponse } from './control/response.ts'
import { SerialQueue } from './control/serial-queue.ts'
import {
  type ControlRequest,
  createLocalServer,
  type Route,
  type ServerLimits,
} from './control/server.ts'
import { buildStateResponse } from './control/state.ts'
import { parseTraceQuery, streamTrace } from './control/trace.ts'
import type { Session } from './session.ts'
import type { Speed } from './speed.ts'

/** The operations of a gateway that the control API uses. */
export interface ControlTarget {
  readonly session: Session
  readonly speed: Speed
  /** Ports (`address:port`) that could not be opened because another process uses them. */
  readonly portsInUse: ReadonlySet<string>
  /**
   * Advances virtual time. Resolves when all due events have run and their responses have been
   * sent. Called only at manual speed.
   */
  advance(toUs: SimTime): Promise<void>
  /**
   * Restarts the scenario or restores a fork, and aborts all external requests. Returns false if
   * the fork does not exist.
   */
  reset(forkId?: number): Promise<boolean>
  /** Runs the actions scheduled by `session.apply`: immediately at manual speed, otherwise soon. */
  kick(): void
}

const LIMITS: ServerLimits = { requestMs: 30_000 }

/**
 * Creates the HTTP server of the control API. `GET /_sim/` lists its routes. It accepts only
 * loopback connections, and should listen on 127.0.0.1.
 *
 * Requests that change the simulation run in arrival order. A reset aborts the advances queued
 * before it, which respond with 409.
 */
export function createControlServer(gateway: ControlTarget, limits: ServerLimits = LIMITS): Server {
  return createLocalServer(new ControlApi(gateway).routes(), limits)
}

/** A fork of a simulation with 30 machines takes about 0.5 MB. */
const MAX_FORKS = 1000

/**
 * The request names used so far in steps sent to the control API. Saved and restored with each
 * fork.
 */
type RequestNames = ReadonlySet<string>

class ControlApi {
  private readonly gateway: ControlTarget
  private readonly queue = new SerialQueue()
  private names: RequestNames = new Set()
  private readonly forks = new Map<number, RequestNames>()
  /** Number of resets requested. An advance is aborted when this changes. */
  private resets = 0

  constructor(gateway: ControlTarget) {
    this.gateway = gateway
  }

  routes(): readonly Route[] {
    const { session } = this.gateway
    return [
      { method: 'GET', path: '/_sim/', handle: handleHelp },
      {
        method: 'GET',
        path: '/_sim/state',
        handle: () => jsonResponse(buildStateResponse(session.run, this.gateway)),
      },
      { method: 'GET', path: '/_sim/trace', handle: ({ query }) => this.trace(query) },
      { method: 'POST', path: '/_sim/advance', handle: (request) => this.advance(request) },
      { method: 'POST', path: '/_sim/faults', handle: ({ body }) => this.applySteps(body) },
      { method: 'POST', path: '/_sim/fork', handle: () => this.queue.enqueue(() => this.fork()) },
      { method: 'POST', path: '/_sim/reset', handle: ({ body }) => this.reset(body) },
    ]
  }

  private trace(query: URLSearchParams): ControlResponse {
    const { session } = this.gateway
    const body = streamTrace(() => session.run, parseTraceQuery(query))
    return { status: 200, type: 'application/x-ndjson', body }
  }

  private async advance({ body, isDisconnected }: ControlRequest): Promise<ControlResponse> {
    if (this.gateway.speed.kind !== 'manual') return errorResponse(409, [SPEED_NOT_MANUAL])
    const advanceRequest = parseAdvanceRequest(body)
    const { resets } = this
    return this.queue.enqueue(async () => {
      const { session } = this.gateway
      const isReached =
        resets === this.resets &&
        (await advanceInSlices(session.run.now, advanceTargetTime(advanceRequest, session.run), {
          advanceTo: (to) => this.gateway.advance(to),
          shouldContinue: () => resets === this.resets && !isDisconnected(),
        }))
      return isReached
        ? jsonResponse(captureTime(session.run))
        : errorResponse(409, [ADVANCE_ABORTED])
    })
  }

  private applySteps(body: string): Promise<ControlResponse> {
    return this.queue.enqueue(() => {
      const { session } = this.gateway
      const options = { file: 'body', usedNames: this.names, prefix: 'control' }
      const actions = parseSteps(body, session.scenario, options)
      const newNames = actions.flatMap(namesDefinedBy)
      for (const name of newNames) validateRequestName(name)
      // Try the steps on a fork first, so that either all of them are applied or none.
      const dryRun = actions.length > 1 ? session.run.fork() : undefined
      for (const step of actions) dryRun?.schedule(dryRun.now, step)
      for (const step of actions) session.apply(step)
      if (newNames.length > 0) this.names = new Set([...this.names, ...newNames])
      this.gateway.kick()
      return jsonResponse({ ...captureTime(session.run), steps: actions })
    })
  }

  private fork(): ControlResponse {
    if (this.forks.size >= MAX_FORKS) {
      throwIssue({
        code: 'CONTROL_TOO_MANY_FORKS',
        message: `The limit of ${MAX_FORKS} forks has been reached.`,
        hint: 'Reuse an existing fork: POST /_sim/reset with {"to": 1} can be repeated any number of times.',
      })
    }
    const forkId = this.gateway.session.fork()
    this.forks.set(forkId, this.names)
    return jsonResponse({ fork: forkId })
  }

  private async reset(body: string): Promise<ControlResponse> {
    const { to } = parseJsonFields(body, ['to'], '{"to": 1}')
    const forkId = to === undefined ? undefined : this.parseForkId(to)
    this.resets += 1
    return this.queue.enqueue(async () => {
      if (!(await this.gateway.reset(forkId))) return this.throwUnknownFork(to)
      this.names = (forkId === undefined ? undefined : this.forks.get(forkId)) ?? new Set()
      return jsonResponse(captureTime(this.gateway.session.run))
    })
  }

  private parseForkId(to: unknown): number {
    return typeof to === 'number' && this.forks.has(to) ? to : this.throwUnknownFork(to)
  }

  private throwUnknownFork(to: unknown): never {
    const { size } = this.forks
    const validIds = size > 1 ? `a number from 1 to ${size}` : '1'
    return throwIssue({
      code: 'CONTROL_UNKNOWN_FORK',
      message: `Unknown fork ${JSON.stringify(to).slice(0, 60)}.`,
      hint: `${size === 0 ? 'Create' : `Use ${validIds}, or create`} a fork with POST /_sim/fork.`,
    })
  }
}

/** Rejects names of the form `outside-N`, which route responses to external clients. */
function validateRequestName(name: string): void {
  if (!/^outside-\d+$/.test(name)) return
  throwIssue({
    code: 'CONTROL_RESERVED_NAME',
    message: `The name "${name}" is reserved for external requests.`,
    hint: 'Give the step another name, such as `as: first-read`, or omit "as".',
  })
}

const SPEED_NOT_MANUAL: Issue = {
  severity: 'error',
  code: 'CONTROL_SPEED_NOT_MANUAL',
  message: 'Time can be advanced only at manual speed.',
  hint: 'Wait for it to pass, or restart the server with `--speed manual`.',
}

const ADVANCE_ABORTED: Issue = {
  severity: 'error',
  code: 'CONTROL_ADVANCE_ABORTED',
  message: 'The simulation was reset before the advance completed.',
  hint: 'Send the request again.',
}

/** Handles `GET /_sim/`: lists the routes as curl commands. */
function handleHelp({ origin }: ControlRequest): ControlResponse {
  const body = `This is the control API of an etcdsim simulation.

Show machines, members, ports, the discovery registry, invariant violations and diagnoses:
  curl ${origin}/_sim/state

Stream the trace, one event per line (from, only and follow are optional):
  curl -N '${origin}/_sim/trace?from=1&only=raft.*,client.responded&follow'

Apply a scenario step or a list of steps, in JSON or YAML:
  curl -d '{"partition": [["m1"], ["m2", "m3"]]}' ${origin}/_sim/faults
  curl -d heal ${origin}/_sim/faults
  curl --data-binary @steps.yaml ${origin}/_sim/faults

Advance virtual time (requires --speed manual):
  curl -d '{"ms": 1000}' ${origin}/_sim/advance
  curl -d '{"until": "2014-08-10T00:01:00Z"}' ${origin}/_sim/advance

Fork the simulation, restore a fork, or restart the scenario:
  curl -X POST ${origin}/_sim/fork
  curl -d '{"to": 1}' ${origin}/_sim/reset
  curl -X POST ${origin}/_sim/reset
`
  return { status: 200, type: 'text/plain', body }
}
