import { seconds } from '../../../base/time.ts'
import { putRequest } from '../../../etcd/client/v2-requests.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { Simulation } from '../simulation.ts'

/** A health check that is repeated until it succeeds. */
export interface Probe {
  /** The message to report if the probe never succeeds. */
  readonly failureMessage: string
  /** Checks the responses so far. If none shows success, may send the request again. */
  readonly succeeds: (fork: Simulation, responses: ResponseLog) => boolean
}

interface ProbeResponse {
  readonly status: number
  readonly body: string
}

/** Collects the responses that clients have received since a simulation was forked. */
export class ResponseLog {
  private readonly byId = new Map<string, ProbeResponse>()
  private readonly trace: Simulation['trace']
  private next: number

  constructor({ trace }: Simulation) {
    this.trace = trace
    this.next = trace.length + 1
  }

  /** Returns the latest response to a request with this ID, or undefined if there is none yet. */
  to(id: string): ProbeResponse | undefined {
    for (const { event } of this.trace.from(this.next)) {
      if (event.kind === 'client.responded') this.byId.set(event.id, event)
      if (event.kind === 'etcdctl.exited') {
        // `member add` counts as successful if the member already exists.
        const isDone = event.code === 0 || event.output.includes('already exist')
        this.byId.set(event.id, { status: isDone ? 200 : 500, body: event.output })
      }
    }
    this.next = this.trace.length + 1
    return this.byId.get(id)
  }
}

/** Probes a machine with a write. Success shows that it is a member and has a leader. */
export function writeProbe(machine: string): Probe {
  const id = `fix:${machine}`
  let attempts = 0
  return {
    failureMessage: `a write through ${machine} does not succeed`,
    succeeds(fork, responses) {
      const status = responses.to(id)?.status
      if (status === 200 || status === 201) return true
      const members = fork.members()
      const own = members.findLast((member) => member.machine === machine)?.view
      const leader = members.find(({ view }) => view.role === 'leader')?.view
      // The v2 API is disabled, so check instead that the member has the leader's commit index.
      if (status === 404) return own !== undefined && own.commitIndex === leader?.commitIndex
      if (own === undefined || own.leader === '') return false
      const advertised = own.members.find(({ name }) => name === own.name)?.clientUrl ?? ''
      if (!advertised.startsWith('http')) return false
      // The advertised URL may be outdated, so every second request uses the machine's current IP
      // address.
      const ip = fork.machines().find(({ name }) => name === machine)?.ip ?? ''
      const endpoint = attempts % 2 === 0 ? advertised : advertised.replace(/\/\/[^/:]+/, `//${ip}`)
      attempts += 1
      const request = putRequest({ endpoint, key: '/fix-probe', value: '1', timeoutUs: seconds(5) })
      fork.apply({ kind: 'request', id, from: machine, ...request })
      return false
    },
  }
}

/** Checks that the fix's own `member add` succeeded. */
export const memberAddedProbe = (machine: string): Probe => ({
  failureMessage: `adding ${machine} is still rejected`,
  succeeds: (_, responses) => responses.to(`fix:add-${machine}`)?.status === 200,
})

type RequestAction = Extract<Action, { readonly kind: 'request' | 'member' | 'etcdctl' }>

const REQUEST_ACTIONS: ReadonlySet<Action['kind']> = new Set(['request', 'member', 'etcdctl'])

/**
 * Probes by repeating the request that failed.
 *
 * @param before - The start of the original error response, or null if there was no response.
 */
export function retryProbe(
  { scenario, actions }: Simulation,
  id: string,
  before: string | null,
): Probe {
  const step = [
    ...scenario.steps.flatMap(({ actions }) => actions),
    ...actions.map((candidate) => candidate.action),
  ].find(
    (action): action is RequestAction =>
      REQUEST_ACTIONS.has(action.kind) && 'id' in action && action.id === id,
  )
  return {
    failureMessage: `"${id}" still fails`,
    succeeds(fork, responses) {
      const response = responses.to(`fix:again-${id}`)
      if (response !== undefined && response.status < 500) {
        const isSame =
          before === '' ? response.body === '' : response.body.startsWith(before ?? '\0')
        if (!isSame) return true
      }
      if (step !== undefined) fork.apply({ ...step, id: `fix:again-${id}` })
      return false
    },
  }
}
