// This folder states the promises of the CoreOS and Flatcar guides to cluster discovery as properties.
// Each test generates clusters and faults, and checks one promise on every protocol that makes it:
//
//   0.4  The machine that creates the key `_state` under the token bootstraps, and the others join it.
//   v2   The first `size` machines that register under the token bootstrap together (etcd 3.4 to 3.6).
//   v3   Like v2, with a registry in the v3 store of another etcd cluster (etcd 3.6 and later).
//
// `check` injects faults while a test's body runs, until the body applies `stop-faults`. In a body,
// `world.machines` are the machines that have booted, and `world.members` the committed member list. A
// function of the cluster gets `members`, the running etcd processes, each with what it believes.
//
// Where a guide promises too much, the property has the missing precondition, and a test that begins
// with "but" shows the exception. docs/claims.md lists both. The tests use only the public API, so you
// can copy this folder into a project that has etcdsim, fast-check and Vitest.

import fc from 'fast-check'

export const PROTOCOLS = ['0.4', 'v2', 'v3'] as const

export type Protocol = (typeof PROTOCOLS)[number]

const VERSIONS = { '0.4': ['0.4'], v2: ['3.4', '3.5', '3.6'], v3: ['3.6', '3.7'] } as const
const BOOTSTRAPS = { '0.4': 'discovery', v2: 'discovery-v2', v3: 'discovery-v3' } as const

/** The number of runs and the seed of every search. */
export const SEARCH = {
  runs: Number(process.env.ETCDSIM_PROTOCOL_RUNS ?? 5),
  seed: Number(process.env.ETCDSIM_PROPERTY_SEED ?? 1),
}

/** A search that fails also shrinks its counterexample, which takes longer than Vitest allows by default. */
export const NO_TIMEOUT = { timeout: 0 }

/**
 * Generates clusters of `min` to `max` machines, m1, m2 and so on, that share a discovery token. They
 * boot at once or in a random order. One spare machine has the same token, and stays off.
 */
export function clusters(protocol: Protocol, { min, max }: { min: number; max: number }) {
  return fc.record({
    'etcd-version': fc.constantFrom(...VERSIONS[protocol]),
    cluster: fc.record({
      size: fc.integer({ min, max }),
      spares: fc.constant(1),
      bootstrap: fc.constant(BOOTSTRAPS[protocol]),
      'boot-at': fc.constantFrom('0s..5s', '0s'),
    }),
  })
}
