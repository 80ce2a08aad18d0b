// Arranges the results of an HTML report as a table, with a row for each scenario and a column for
// each version of etcd.

import { compareStrings } from '../../../base/sorted.ts'
import type { Micros } from '../../../base/time.ts'
import type { ReportedBound, ReportedScenario } from '../embedded.ts'

export interface Series extends ReportedBound {
  readonly result: ReportedScenario
  readonly median: Micros
  readonly max: Micros
  /** The tightest margin of any run. */
  readonly margin: number
}

export interface Row {
  readonly file: string
  readonly results: readonly ReportedScenario[]
  readonly hasFailed: boolean
  /** For each bound, its series in each version that has one. The tightest bound comes first. */
  readonly bounds: readonly (readonly [Series, ...Series[]])[]
}

const byVersion = (a: ReportedScenario, b: ReportedScenario): number =>
  compareStrings(a.etcdVersion ?? 'own', b.etcdVersion ?? 'own')

/** Returns the columns. Undefined stands for the version that a scenario has by itself. */
export const listVersions = (results: readonly ReportedScenario[]) => [
  ...new Set(results.toSorted(byVersion).map(({ etcdVersion }) => etcdVersion)),
]

const tightestOf = (series: readonly Series[] = []): number =>
  Math.min(...series.map(({ margin }) => margin), Number.MAX_VALUE)

/** Returns the rows: first those with a failure, and then those that are closest to one. */
export function listRows(all: readonly ReportedScenario[]): readonly Row[] {
  return groupBy(all, ({ file }) => file)
    .map((own): Row => {
      const results = own.toSorted(byVersion)
      const series = results.flatMap((result) => result.bounds.map((one) => toSeries(result, one)))
      return {
        file: own[0].file,
        results,
        hasFailed: results.some(({ failed }) => failed > 0),
        bounds: groupBy(series, ({ name }) => name).sort((a, b) => tightestOf(a) - tightestOf(b)),
      }
    })
    .sort(
      (a, b) =>
        Number(b.hasFailed) - Number(a.hasFailed) ||
        tightestOf(a.bounds[0]) - tightestOf(b.bounds[0]),
    )
}

function toSeries(result: ReportedScenario, bound: ReportedBound): Series {
  const sorted = bound.values.map(([, value]) => value).sort((a, b) => a - b)
  return {
    ...bound,
    result,
    median: sorted[sorted.length >> 1] ?? 0,
    max: sorted.at(-1) ?? 0,
    margin: bound.values.reduce((least, [, , margin]) => Math.min(least, margin), Infinity),
  }
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): [T, ...T[]][] {
  const groups = new Map<string, [T, ...T[]]>()
  for (const item of items)
    if (!groups.get(keyOf(item))?.push(item)) groups.set(keyOf(item), [item])
  return [...groups.values()]
}
