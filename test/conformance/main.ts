import { butane } from './butane/kind.ts'
import { cloudConfig } from './cloud-config/kind.ts'
import { etcd04 } from './etcd-04/kind.ts'
import { etcdFlags } from './etcd-flags/kind.ts'
import { etcdRelease } from './etcd-releases/kind.ts'
import { etcdV2 } from './etcd-v2/kind.ts'
import { type ConformanceKind, listRecordings, printAllDifferences, runKind } from './kind.ts'
import { raftConfChange } from './raft/confchange/kind.ts'
import { raftInteraction } from './raft/interaction/kind.ts'
import { raftQuorum } from './raft/quorum/kind.ts'
import { raft34 } from './raft/schedule/kind.ts'
import { v2KeysHttp } from './v2-keys/http-kind.ts'
import { v2Keys } from './v2-keys/kind.ts'
import { v3Etcdctl } from './v3-etcdctl/kind.ts'
import { v3Keys } from './v3-keys/kind.ts'

/**
 * Entry point of `npm run conformance -- KIND DIR [--all]`. Prints one line per recording, or one
 * per difference with `--all`.
 */
const KINDS: ReadonlyMap<string, ConformanceKind> = new Map([
  ['etcd-0.4', etcd04],
  ['etcd-v2', etcdV2],
  ['etcd-3.5', etcdRelease('3.5')],
  ['etcd-3.6', etcdRelease('3.6')],
  ['cloud-config', cloudConfig],
  ['v2-keys', v2Keys],
  ['v2-keys-http', v2KeysHttp],
  ['v3-keys', v3Keys],
  ['v3-etcdctl', v3Etcdctl],
  ['etcd-flags', etcdFlags],
  ['butane', butane],
  ['raft-interaction', raftInteraction],
  ['raft-quorum', raftQuorum],
  ['raft-confchange', raftConfChange],
  ['raft-3.4', raft34],
])

async function main(args: readonly string[]): Promise<number> {
  const [kindName = '', folder = '', ...options] = args
  const kind = KINDS.get(kindName)
  if (kind === undefined || folder === '') {
    console.error(`usage: npm run conformance -- ${[...KINDS.keys()].join('|')} DIR [--all]`)
    return 2
  }
  const files = listRecordings(kind, folder)
  if (files.length === 0) {
    console.error(
      `${folder}: no ${kind.extension} files found. Pass a folder that contains recordings.`,
    )
    return 2
  }
  const missing = kind.skipReason?.()
  if (missing !== undefined) {
    console.log(`Skipped: ${missing}`)
    return 0
  }
  if (options.includes('--all')) {
    await printAllDifferences(kind, files, (line) => console.log(line))
    return 0
  }
  const outcome = await runKind(kind, files, (line) => console.log(line))
  await kind.close?.()
  return outcome.failed === 0 ? 0 : 1
}

process.exitCode = await main(process.argv.slice(2))
