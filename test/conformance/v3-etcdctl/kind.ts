// Conformance driver that runs the real `etcdctl` (v3 API) against `etcdsim serve`.
//
// A recording (session.ts) is a sequence of etcdctl commands and JSON gateway requests, with the
// output they produced against three members of etcd 3.4.23. play.ts repeats them against a
// simulated cluster (cluster.ts). normal-form.ts replaces IDs, addresses, sizes and durations with
// placeholders before the comparison.

import { spawnSync } from 'node:child_process'
import type { ConformanceKind } from '../kind.ts'
import { Cluster } from './cluster.ts'
import { playSession } from './play.ts'
import type { Session } from './session.ts'

const isEtcdctlInstalled = (): boolean =>
  spawnSync('etcdctl', ['version'], { env: { ...process.env, ETCDCTL_API: '3' } }).error ===
  undefined

/** The most recently started cluster. It is reused for sessions with the same flags. */
let served: { readonly flags: string; readonly cluster: Cluster } | undefined

async function clusterWith(flags: readonly string[]): Promise<Cluster> {
  if (served?.flags !== flags.join(' ')) {
    await served?.cluster.end()
    served = undefined
    served = { flags: flags.join(' '), cluster: await Cluster.serve(flags) }
  }
  await served.cluster.reset()
  return served.cluster
}

export const v3Etcdctl = {
  extension: '.json',
  skipReason: () =>
    isEtcdctlInstalled()
      ? undefined
      : 'etcdctl is not installed. On Debian: apt-get install etcd-client.',
  async play(text: string): Promise<string | undefined> {
    const session = JSON.parse(text) as Session
    const cluster = await clusterWith(session.flags ?? [])
    const differences: string[] = []
    for await (const difference of playSession(session, cluster)) differences.push(difference)
    return differences.length === 0 ? undefined : differences.join('\n  ')
  },
  async close(): Promise<void> {
    await served?.cluster.end()
    served = undefined
  },
} satisfies ConformanceKind
