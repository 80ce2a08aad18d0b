import { seconds } from '../../../base/time.ts'
import { putRequest } from '../../../etcd/client/v2-requests.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { Simulation } from '../simulation.ts'

/** A question that is asked until it is answered as a healthy cluster would. */
export interface Probe {
  /** What is the matter as long as it is not. */
  readonly what: string
  /** Looks for an answer to what was asked so far, and asks again. */
  readonly succeeds: (fork: Simulation, answers: Answers) => boolean
}

interface Answer {
  readonly status: number
  readonly body: string
}

/** What the clients of a run were answered since it was forked. */
export class Answers {
  private readonly byId = new Map<string, Answer>()
  private readonly trace: Simulation['trace']
  private next: number

  constructor({ trace }: Simulation) {
    this.trace = trace
    this.next = trace.length + 1
  }

  /** The last answer to requests of this name; undefined while there is none. */
  to(id: string): Answer | undefined {
    for (const { event } of this.trace.from(this.next)) {
      if (event.kind === 'client.responded') this.byId.set(event.id, event)
      if (event.kind === 'etcdctl.exited') {
        // Who is on the list already needs no second place.
        const isDone = event.code === 0 || event.output.includes('already exist')
        this.byId.set(event.id, { status: isDone ? 200 : 500, body: event.output })
      }
    }
    this.next = this.trace.length + 1
    return this.byId.get(id)
  }
}

/** A write through a machine: whoever answers it is a member again, and has a leader. */
export function writeThrough(machine: string): Probe {
  const id = `cure:${machine}`
  let asked = 0
  return {
    what: `a write through ${machine} gets no answer`,
    succeeds(fork, answers) {
      const status = answers.to(id)?.status
      if (status === 200 || status === 201) return true
      const members = fork.members()
      const own = members.findLast((member) => member.machine === machine)?.view
      const leader = members.find(({ view }) => view.role === 'leader')?.view
      // Without the v2 API nothing can be written: then it must have caught up.
      if (status === 404) return own !== undefined && own.commitIndex === leader?.commitIndex
      if (own === undefined || own.leader === '') return false
      const advertised = own.members.find(({ name }) => name === own.name)?.clientUrl ?? ''
      if (!advertised.startsWith('http')) return false
      // What it gives out may be an address that it had once: every second question goes to its own.
      const ip = fork.machines().find(({ name }) => name === machine)?.ip ?? ''
      const endpoint = asked % 2 === 0 ? advertised : advertised.replace(/\/\/[^/:]+/, `//${ip}`)
      asked += 1
      const request = putRequest({ endpoint, key: '/cure', value: '1', timeoutUs: seconds(5) })
      fork.apply({ kind: 'request', id, via: machine, ...request })
      return false
    },
  }
}

/** The cure itself has put a machine on the list. */
export const added = (machine: string): Probe => ({
  what: `${machine} is refused as before`,
  succeeds: (_, answers) => answers.to(`cure:add-${machine}`)?.status === 200,
})

type Asking = Extract<Action, { readonly kind: 'request' | 'member' | 'etcdctl' }>

const ASKING: ReadonlySet<Action['kind']> = new Set(['request', 'member', 'etcdctl'])

/** The very request that was refused, once more. @param before How the refusal began; null when there was no answer. */
export function askAgain(
  { scenario, actions }: Simulation,
  id: string,
  before: string | null,
): Probe {
  const step = [
    ...scenario.steps.flatMap(({ does }) => does),
    ...actions.map((one) => one.does),
  ].find((does): does is Asking => ASKING.has(does.kind) && 'id' in does && does.id === id)
  return {
    what: `"${id}" is refused as before`,
    succeeds(fork, answers) {
      const answer = answers.to(`cure:again-${id}`)
      if (answer !== undefined && answer.status < 500) {
        const isSame = before === '' ? answer.body === '' : answer.body.startsWith(before ?? '\0')
        if (!isSame) return true
      }
      if (step !== undefined) fork.apply({ ...step, id: `cure:again-${id}` })
      return false
    },
  }
}
