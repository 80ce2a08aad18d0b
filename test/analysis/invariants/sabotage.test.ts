import { describe, expect, test } from 'vitest'
import { Checker } from '../../../src/analysis/invariants/checker.ts'
import type { Violation } from '../../../src/analysis/invariants/invariant.ts'
import { INVARIANT_NAMES } from '../../../src/analysis/invariants/registry.ts'
import { seconds } from '../../../src/base/time.ts'
import { compile } from '../../../src/harness/engine/compile.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import type { InjectedBug } from '../../../src/world/bug-hooks.ts'
import { FanOut } from '../../../src/world/trace/fan-out.ts'
import { TraceStore } from '../../../src/world/trace/trace-store.ts'
import { SimulatedWorld } from '../../../src/world/world.ts'
import { TOKEN, USER_DATA } from '../../support/coreos-example.ts'
import { longTest } from '../../support/long-suite.ts'

const MACHINES = ['m1', 'm2', 'm3'] as const

const threeMachines = (seed: string) =>
  scenario({
    title: 'Three machines',
    'etcd-version': '0.4',
    seed,
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: MACHINES.map((name, index) => ({
      name,
      'private-ipv4': `10.10.10.${index + 1}`,
      'boot-at': `${index * 2}s`,
      'user-data': USER_DATA,
    })),
    duration: '60s',
  })

/** A world with an injected bug, together with its checker and trace. */
class BuggyWorld {
  private readonly checker = new Checker()
  private readonly trace = new TraceStore()
  private readonly world: SimulatedWorld

  constructor(hooks?: InjectedBug['hooks'], seed = '1') {
    const bugs = hooks ? [{ name: 'sabotage', hooks }] : []
    const sink = new FanOut([this.trace, this.checker], {})
    const worldConfig = { ...compile(threeMachines(seed), {}), bugs: bugs.map(({ name }) => name) }
    this.world = SimulatedWorld.create(worldConfig, sink, { bugs })
  }

  at(second: number, ...actions: readonly Action[]): this {
    for (const action of actions) this.world.schedule(seconds(second), action)
    return this
  }

  /** Runs for a minute and returns the first violation of an invariant. */
  firstOf(invariant: string): Violation | undefined {
    this.world.runUntil(seconds(60))
    return this.checker.violations.find((violation) => violation.invariant === invariant)
  }

  /** Formats the causes of a violation as "machine kind". */
  causesOf(violation: Violation | undefined): readonly string[] {
    return (violation?.causes ?? []).map((seq) => {
      const recorded = this.trace.at(seq)
      return `${recorded?.machine} ${recorded?.event.kind}`
    })
  }
}

const isolateAll: Action = { kind: 'partition', groups: [['m1'], ['m2'], ['m3'], ['discovery']] }

function put(machine: string, value: string): Action {
  return {
    kind: 'request',
    id: `put ${value}`,
    from: machine,
    method: 'PUT',
    url: `http://10.10.10.${machine.slice(1)}:4001/v2/keys/colour`,
    headers: [['Content-Type', 'application/x-www-form-urlencoded']],
    body: `value=${value}`,
    redirects: 0,
    timeoutUs: seconds(20),
  }
}

describe('an injected bug violates', () => {
  longTest('election-safety when a candidate wins with only its own vote', () => {
    const world = new BuggyWorld({ goraft: { winsElection: () => true } }).at(20, isolateAll)

    const violation = world.firstOf('election-safety')

    expect(violation?.message).toMatch(
      /^m[23] and m[23] both became leader in term 1 of cluster m1@/,
    )
    expect(new Set(world.causesOf(violation))).toEqual(
      new Set(['m2 raft.became-leader', 'm3 raft.became-leader']),
    )
  })

  longTest('log-matching when two leaders of one term accept writes', () => {
    const world = new BuggyWorld({ goraft: { winsElection: () => true } })
      .at(20, isolateAll)
      .at(25, put('m2', 'red'), put('m3', 'blue'))

    const violation = world.firstOf('log-matching')

    expect(violation?.message).toMatch(
      /^The logs of m\d and m\d both have an entry with index \d+ and term 1, but/,
    )
    expect(world.causesOf(violation)).toEqual([
      expect.stringMatching(/^m[23] raft\.became-leader$/),
      expect.stringMatching(/^m[23] raft\.became-leader$/),
    ])
  })

  longTest(
    'committed-entries-durable when a stale log wins an election and followers skip the consistency check',
    () => {
      const hooks: InjectedBug['hooks'] = {
        goraft: {
          mayGrantVote: () => true,
          logMatches: ({ prevLogIndex, lastIndex }) => prevLogIndex <= lastIndex,
        },
      }
      const world = new BuggyWorld(hooks)
        .at(20, { kind: 'partition', groups: [['m3'], ['m1', 'm2']] })
        .at(25, put('m1', 'green'))
        .at(28, { kind: 'crash', machine: 'm1', disk: 'kept' }, { kind: 'heal' })

      const violation = world.firstOf('committed-entries-durable')

      expect(violation?.message).toMatch(
        /^m2 truncated its log from index \d+, although its commit index is/,
      )
      expect(world.causesOf(violation)).toContain('m2 raft.truncated')
    },
  )

  longTest('ttl-never-early when members use their local clocks', () => {
    const world = new BuggyWorld({ expiry: { dueBy: ({ localUs }) => localUs } })
      .at(20, { kind: 'clock-skew', machine: 'm2', byUs: seconds(8), driftPpm: 0 })
      .at(25, put('m1', 'green&ttl=10'))

    const violation = world.firstOf('ttl-never-early')

    expect(violation?.message).toMatch(
      /^On m2, key \/colour expired \d+ us before its TTL elapsed\.$/,
    )
    expect(world.causesOf(violation)).toEqual(['m2 store.expired'])
  })

  test.each([
    ['one-bootstrap-per-token', ['m1 discovery.state-created', 'm2 cluster.created']],
    ['one-cluster-per-token', ['m1 cluster.created', 'm2 cluster.created']],
  ])('%s when any member may bootstrap', (name, causes) => {
    const world = new BuggyWorld({ discovery: { mayBootstrap: () => true } })
      .at(1, { kind: 'partition', groups: [['m1'], ['m2']] })
      .at(30, { kind: 'heal' })

    const violation = world.firstOf(name)

    expect(violation?.message).toContain(TOKEN)
    expect(world.causesOf(violation)).toEqual(expect.arrayContaining(causes))
  })
})

longTest.each(['1', '2', '3', '4', '5'])(
  'the same faults violate nothing without an injected bug (seed %s)',
  (seed) => {
    const healthy = new BuggyWorld(undefined, seed)
      .at(20, isolateAll)
      .at(25, put('m1', 'green'), put('m2', 'red'), put('m3', 'blue'))
      .at(26, { kind: 'clock-skew', machine: 'm2', byUs: seconds(8), driftPpm: 0 })
      .at(27, put('m1', 'yellow&ttl=10'))
      .at(40, { kind: 'heal' })

    const violated = INVARIANT_NAMES.filter((name) => healthy.firstOf(name) !== undefined)

    expect(violated).toEqual([])
  },
)
