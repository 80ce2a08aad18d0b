import fc from 'fast-check'
import { checkV2Linearizability } from '../../../src/analysis/linearizability/v2-checker.ts'
import { clientHistory } from '../../../src/analysis/linearizability/v2-history.ts'
import { assert, present } from '../../../src/base/assert.ts'
import { ms, seconds } from '../../../src/base/time.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import type { Headers } from '../../../src/sim/network/http.ts'
import { countedFrom, operation, troublesOn } from '../../../test/property/etcd-34-events.ts'
import { bareCluster, clientUrl } from './cluster.ts'

const CLUSTER = bareCluster(5)
const TROUBLES = 27
/** Elected, published and agreed on the cluster's version. */
const FOUNDED = seconds(12)
const TROUBLE_LASTS = ms(1500)
/** From the beginning of one trouble to that of the next. */
const TURN = ms(2500)
const ENDS = seconds(90)
/** From one request of a client to the next. */
const PAUSE = ms(500)
const REQUESTS = Math.ceil((TROUBLES * TURN) / PAUSE)
const FORM: Headers = [['Content-Type', 'application/x-www-form-urlencoded']]

const machine = fc.constantFrom(...CLUSTER.names)
const exactly = (count: number) => ({ minLength: count, maxLength: count })

const storm = fc.record({
  troubles: fc.array(fc.oneof(...troublesOn(CLUSTER.names)), exactly(TROUBLES)),
  requests: fc.array(fc.record({ at: machine, asks: operation }), exactly(REQUESTS)),
})

/** What happens to five members in ninety seconds, as a test of a property makes it up. */
export type Storm = typeof storm extends fc.Arbitrary<infer T> ? T : never

/** So many storms, the same every time. */
export const stormsOf = (count: number): readonly Storm[] =>
  fc.sample(storm, { seed: 1, numRuns: count })

/**
 * Ninety seconds of five members from their start on: every 2.5 s a trouble, 27 of them, each over after
 * 1.5 s; every half a second a request, to any member. All invariants are checked, and whether one key
 * space could have given all answers.
 */
export function livesThrough({ troubles, requests }: Storm, seed: string): void {
  const run = Simulation.start(CLUSTER.scenario, { seed })
  run.runUntil(FOUNDED)
  planRequests(run, requests)
  for (const { at, does } of troubles) {
    const next = run.now + TURN
    run.apply(does)
    run.runUntil(run.now + TROUBLE_LASTS)
    mend(run, at)
    run.runUntil(next)
  }
  run.runUntil(ENDS)

  assert(run.violations().length === 0, 'no storm breaks an invariant')
  const { kind } = checkV2Linearizability(clientHistory(run.trace))
  assert(kind === 'linearizable', 'all answers could come from one key space')
}

function planRequests(run: Simulation, requests: Storm['requests']): void {
  const first = present(run.members()[0], 'a cluster has members')
  for (const [turn, { at, asks }] of requests.entries()) {
    const { method, path, body } = countedFrom(first.view.storeIndex, asks)
    const headers = body === '' ? [] : FORM
    const what = { method, url: `${clientUrl(at)}${path}`, headers, body } as const
    const limits = { redirects: 0, timeoutUs: seconds(10) }
    const id = `r${turn}`
    run.plan(run.now + turn * PAUSE, { kind: 'request', id, via: 'operator', ...what, ...limits })
  }
}

/** Ends what has befallen a machine, and starts every member that has ended. */
function mend(run: Simulation, machine: string): void {
  run.apply({ kind: 'heal' })
  run.apply({ kind: 'resume', machine })
  run.apply({ kind: 'boot', machine })
  for (const { name, programs } of run.machines()) {
    if (!programs.includes('etcd')) run.apply(CLUSTER.starting(name))
  }
}
