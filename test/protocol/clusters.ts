// This folder states the promises of the CoreOS and Flatcar guides to cluster discovery as properties.
// Each test generates clusters and faults, and checks one promise on every protocol that makes it:
//
//   0.4  The machine that creates the key `_state` under the token bootstraps, and the others join it.
//   v2   The first `size` machines that register under the token bootstrap together (etcd 3.4 to 3.6).
//   v3   Like v2, with a registry in the v3 store of another etcd cluster (etcd 3.6 and later).
//
// key-ttls.test.ts and leases.test.ts add the promises of a user's key with a TTL. See expiry.ts.
//
// `check` injects faults while a test's body runs, until the body applies `stop-faults`. In a body,
// `world.machines` are the machines that have booted, and `world.members` the committed member list. A
// function of the cluster gets `members`, the running etcd processes, each with what it believes.
//
// A few random runs would miss the hard situations, such as a race for the last place. So each is a row
// of `test.each` or part of a generator, and the test fails if it has not occurred: by an assertion, or
// by `sometimes`, which the run without faults satisfies with any seed.
//
// Where a guide promises too much, the property has the missing precondition, and a test that begins
// with "but" shows the exception. docs/claims.md lists both. The tests use only the public API, so you
// can copy this folder into a project that has etcdsim, fast-check and Vitest.

import { createHash } from 'node:crypto'
import { simulate, type World } from 'etcdsim/testing'
import * as fc from 'fast-check'
import { expect } from 'vitest'

export const PROTOCOLS = ['0.4', 'v2', 'v3'] as const

export type Protocol = (typeof PROTOCOLS)[number]

export const VERSIONS = { '0.4': ['0.4'], v2: ['3.4', '3.5', '3.6'], v3: ['3.6', '3.7'] } as const
const BOOTSTRAPS = { '0.4': 'discovery', v2: 'discovery-v2', v3: 'discovery-v3' } as const

/** The protocols whose tokens have a size, with each of their services. A `registry` is a plain etcd. */
export const SIZED_SERVICES = [
  ['v2', 'public-2014'],
  ['v2', 'public-2019'],
  ['v2', 'registry'],
  ['v3', 'registry'],
] as const

export const SERVICES = [['0.4', 'public-2014'], ...SIZED_SERVICES] as const

export type Service = (typeof SERVICES)[number][1]

/** A search that fails also shrinks its counterexample, which takes longer than Vitest allows by default. */
export const NO_TIMEOUT = { timeout: 0 }

/**
 * Returns the number of runs and the seed of the current test. Each test has a seed of its own.
 * @param weight Multiplies the runs, for a property that depends more on chance.
 */
export function search(weight = 1) {
  const { ETCDSIM_PROTOCOL_RUNS: runs = 2, ETCDSIM_PROPERTY_SEED: seed = 1 } = process.env
  const hash = createHash('sha256').update(`${seed} ${expect.getState().currentTestName}`)
  return { runs: weight * Number(runs), seed: hash.digest().readUInt32BE() >>> 1 }
}

/** Runs a body that injects its own faults in generated clusters. Unlike `check`, it repeats no run. */
export function forAll(
  scenarios: fc.Arbitrary<Parameters<typeof simulate>[0]>,
  body: (world: World) => Promise<void>,
) {
  const { runs, seed } = search()
  // fast-check prefers small values in its first runs, and there are only a few runs.
  const cases = fc.noBias(fc.tuple(scenarios, fc.noShrink(fc.nat())))
  const property = fc.asyncProperty(cases, ([scenario, seed]) => simulate(scenario, { seed }, body))
  return fc.assert(property, { numRuns: runs, seed })
}

interface ClusterOptions {
  readonly min: number
  readonly max: number
  /** The number of further machines that have the same token, and stay off. */
  readonly spares?: number
  readonly flags?: string[]
  readonly versions?: readonly string[]
  readonly service?: Service
  /** More keys of the scenario's `discovery`. */
  readonly discovery?: { size?: number; members?: number; tokens?: string[] }
}

/**
 * Generates clusters of `min` to `max` machines, m1, m2 and so on, that share a discovery token. They
 * boot at once or in a random order.
 */
export function clusters(protocol: Protocol, options: ClusterOptions) {
  const { min, max, spares = 1, flags = [], versions = VERSIONS[protocol], service } = options
  return fc.record({
    'etcd-version': fc.constantFrom(...versions),
    cluster: fc.record({
      size: fc.integer({ min, max }),
      spares: fc.constant(spares),
      flags: fc.constant(flags),
      bootstrap: fc.constant(BOOTSTRAPS[protocol]),
      'boot-at': fc.constantFrom('0s..5s', '0s'),
    }),
    // Only v2 has a choice of services.
    discovery: fc.constant({
      ...options.discovery,
      ...(protocol === 'v2' && service && { service }),
    }),
  })
}

/** A machine that can neither join nor bootstrap exits, which would otherwise fail a run. */
export const withExits = <T>(scenario: T) => ({ ...scenario, 'allow-etcd-failure': true })

/** Starts the body before the machines boot, instead of once the cluster is up. */
export const fromPowerOn = <T>(scenario: T) => ({ ...scenario, from: 'power-on' as const })
