import type { BootstrapEvidence } from '../../etcd/discovery/bug-hooks.ts'
import type { InjectedBug, WorldHooks } from '../runtime/bug-hooks.ts'

/**
 * Allows a machine to bootstrap when no registered peer responds or none is registered. This is
 * unsafe: from inside a partition, unreachable peers look exactly like dead ones.
 */
export function mayBootstrapWhenUnreachable(evidence: BootstrapEvidence): boolean {
  return evidence.stateCreated || evidence.peersResponding === 0
}

/** Treats unreachable peers as dead, which can create a second cluster under one token. */
export const ASSUME_DEAD_MEANS_NEW: InjectedBug = {
  name: 'assume-dead-means-new',
  replaces: 'discovery.mayBootstrap',
  inject,
  description:
    'A machine that cannot reach any registered peer assumes that all are dead and bootstraps a ' +
    'new cluster. If they are only partitioned away, the result is a split brain.',
}

function inject(hooks: WorldHooks): WorldHooks {
  return { ...hooks, discovery: { ...hooks.discovery, mayBootstrap: mayBootstrapWhenUnreachable } }
}
