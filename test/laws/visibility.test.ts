// Law: an assertion can forbid exactly the events that a listener sees, or else it is refused.
// A property is the exception: it does not see the audit's keys and lease.

import { describe, expect, test } from 'vitest'
import { INVARIANTS } from '../../src/analysis/invariants/registry.ts'
import type { Duration } from '../../src/base/text/duration.ts'
import { isAboutAuditData } from '../../src/etcd/api/audit-data.ts'
import { always, simulate, type World } from '../../src/frontends/testing/testing.ts'
import { type ScenarioInput, SimError } from '../../src/index.ts'
import type { EventKind } from '../../src/world/trace/emitter.ts'
import { EVENT_KINDS } from '../../src/world/trace/event-schema.ts'
import { sampleCases } from '../support/long-suite.ts'
import { ALL_EXAMPLES, selectExamples } from './examples.ts'

const CASES = sampleCases(ALL_EXAMPLES, selectExamples('steps.start', 'assertions.registry'))

const forbid = (kind: string) => ({ event: { kind }, count: 0 })

/** Runs an example from power-on, beside an application that makes one call. */
function runExample(
  input: ScenarioInput,
  hooks: { before?: (world: World) => void; after?: (world: World) => void },
  properties: ReturnType<typeof always>[] = [],
) {
  const steps = (input.steps ?? []).map((step) => ({ ...step, 'allow-failure': true }))
  const allowViolations = [...INVARIANTS, ...properties].map(({ name }) => name)
  const options = { from: 'power-on', properties, allowViolations } as const
  return simulate({ ...input, steps, 'allow-etcd-failure': true }, options, async (world) => {
    hooks.before?.(world)
    const call = async () => {
      await new Promise((resolve) => setTimeout(resolve, 4000))
      await fetch(`${world.url('m1')}/version`).catch(() => undefined)
    }
    world.start('operator', call, { allow: ['exit', 'no-etcd'] })
    await world.advance(input.duration as Duration)
    hooks.after?.(world)
  })
}

/** Returns false if the scenario rules the kind out. */
function listen(world: World, kind: string, listener: (event: object) => void): boolean {
  try {
    world.on(kind as EventKind, listener)
    return true
  } catch (error) {
    if (error instanceof SimError) return false
    throw error
  }
}

/** The kinds that the body of a test has forbidden in an earlier example. Each of them needs a run of its own. */
const triedInBody = new Set<string>()

describe.each(CASES)('$name', ({ input: example }) => {
  const input = { ...example, expect: [] }
  let kinds: readonly string[] = []
  const seen = new Set<string>()
  const seenOutsideAudit = new Set<string>()
  const listSeen = () => kinds.filter((kind) => seen.has(kind))

  test('a listener sees events', async () => {
    const before = (world: World) => {
      kinds = EVENT_KINDS.filter((kind) =>
        listen(world, kind, (event) => {
          seen.add(kind)
          if (!isAboutAuditData(event)) seenOutsideAudit.add(kind)
        }),
      )
    }
    await runExample(input, { before })
    expect(seen).toContain('process.started')
  })

  test('an expectation forbids the same kinds', async () => {
    let failed: readonly string[] = []
    const after = ({ simulation }: World) => {
      simulation.decideExpectations()
      failed = kinds.filter((_, index) => !simulation.expectations()[index]?.holds)
    }
    const expectations = kinds.map((kind) => ({ never: { event: { kind } } }))
    await expect(runExample({ ...input, expect: expectations }, { after })).rejects.toThrow()
    expect(failed).toEqual(listSeen())
  })

  test('a property forbids the same kinds, except those of an audit', async () => {
    let violated: readonly string[] = []
    const after = ({ simulation }: World) => {
      violated = simulation.violations().map(({ invariant }) => invariant)
    }
    await runExample(
      input,
      { after },
      kinds.map((kind) => always(kind, forbid(kind))),
    )
    expect(kinds.filter((kind) => violated.includes(kind))).toEqual(
      kinds.filter((kind) => seenOutsideAudit.has(kind)),
    )
  })

  test('a body forbids each of them', async () => {
    const untried = listSeen().filter((kind) => !triedInBody.has(kind))
    const onDemand = untried.filter((kind) => kind === 'disk.step')
    for (const kind of sampleCases(untried, onDemand)) {
      triedInBody.add(kind)
      const before = (world: World) => world.always(forbid(kind))
      await expect(runExample(input, { before }), kind).rejects.toThrow('Expected { event')
      const after = (world: World) => world.assert(forbid(kind))
      await expect(runExample(input, { after }), kind).rejects.toThrow(
        /Expected \{ event|recorded only on demand/,
      )
    }
  })
})
