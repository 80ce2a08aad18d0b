import { expect, test } from 'vitest'
import { checkV2Linearizability } from '../../../src/analysis/linearizability/v2-checker.ts'
import { clientHistory } from '../../../src/analysis/linearizability/v2-history.ts'
import { builtinPath } from '../../../src/harness/files/package.ts'
import { Simulation, seconds } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'

test.each(['new-cluster', 'new-cluster-v2-discovery'])(
  "excludes the discovery service's requests in %s",
  (name) => {
    const run = Simulation.start(loadScenario(builtinPath(name)))
    run.runUntil(seconds(45))

    const history = clientHistory(run.trace)

    expect(history.operations.map(({ id }) => id)).toEqual(
      expect.arrayContaining(['write', 'read']),
    )
    expect(history.operations.some(({ url }) => url.includes('/_etcd/registry/'))).toBe(false)
    expect(checkV2Linearizability(history)).toMatchObject({ kind: 'linearizable' })
  },
)
