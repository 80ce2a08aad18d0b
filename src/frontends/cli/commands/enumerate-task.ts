// Splits the search of `etcdsim enumerate` into one shard for each job, and combines the results.

import type { Enumeration } from '../../../harness/explore/enumerate.ts'
import {
  enumerateScenario,
  type ScenarioEnumerationOptions,
} from '../../../harness/explore/enumerate-scenario.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import type { Shard } from '../run/plan.ts'
import type { TaskKind, TaskPool } from '../worker-pool.ts'

export interface EnumerateSettings {
  readonly scenario: Scenario
  readonly options: Omit<ScenarioEnumerationOptions, 'shard' | 'onProgress' | 'shouldStop'>
  /**
   * The real time, as a `Date.now()` value, after which no run starts. Null without a time limit.
   */
  readonly deadline: number | null
}

export type Progress = Pick<Enumeration, 'runs' | 'singleFaults' | 'singleFaultsTried'>

/** Each task searches one shard. */
export const ENUMERATE_TASKS: TaskKind<EnumerateSettings, Shard, Enumeration, Progress> = {
  name: 'enumerate',
  createHandler:
    ({ scenario, options, deadline }) =>
    (shard, onProgress) =>
      enumerateScenario(scenario, {
        ...options,
        shard,
        shouldStop: () => deadline !== null && Date.now() > deadline,
        onProgress: ({ runs, singleFaults, singleFaultsTried }) =>
          onProgress({ runs, singleFaults, singleFaultsTried }),
      }),
}

/** Searches a shard as `jobs` smaller shards, and returns the combined result. */
export async function enumerateInPool(
  pool: TaskPool<Shard, Enumeration, Progress>,
  { index, total }: Shard,
  jobs: number,
  onProgress: (progress: Progress) => void,
): Promise<Enumeration> {
  const latest = new Map<number, Progress>()
  const results = await Promise.all(
    Array.from({ length: jobs }, (_, job) =>
      pool.run({ index: index + job * total, total: jobs * total }, (progress) => {
        latest.set(job, progress)
        if (latest.size === jobs) onProgress(addUp([...latest.values()]))
      }),
    ),
  )
  // If the scenario fails without any fault, every shard reports that failure. Keep one copy.
  const failsWithoutFaults = results.find(({ findings }) => findings[0]?.faults.length === 0)
  return {
    ...addUp(results),
    steps: results[0]?.steps ?? 0,
    isComplete: results.every(({ isComplete }) => isComplete),
    findings: failsWithoutFaults?.findings ?? results.flatMap(({ findings }) => findings),
  }
}

function addUp(parts: readonly Progress[]): Progress {
  const sum = (field: keyof Progress) => parts.reduce((total, part) => total + part[field], 0)
  return {
    runs: sum('runs'),
    singleFaults: sum('singleFaults'),
    singleFaultsTried: sum('singleFaultsTried'),
  }
}
