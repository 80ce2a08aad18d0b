import { readdirSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, test } from 'vitest'

const SRC = resolve(import.meta.dirname, '../src')

/** Everything that can influence a run. Front ends and the loops of `search` may use real time. */
const DETERMINISTIC_FOLDERS = [
  'base',
  'sim',
  'etcd',
  'machine',
  'world',
  'analysis',
  'harness/scenario',
  'search/clusters',
  'search/faults',
  'search/strategies',
  'harness/engine',
  'harness/verdict',
  'harness/report',
  'harness/run',
  'harness/view',
]

/** base/date.ts uses `Date` as a `Calendar`, which reads no clock if it has an argument. Its methods without `UTC` depend on the time zone. */
const NONDETERMINISTIC_API =
  /\b(Math\.(random|log|exp|pow|sin|cos)|Date\.(now|parse)|new Date|new Calendar(?!\([^)])|performance\.|setTimeout|setInterval|setImmediate|process\.(env|hrtime|cpuUsage)|[gs]et(FullYear|Month|Date|Day|Hours|Minutes|TimezoneOffset)\(|localeCompare|toLocale\w+|Intl\.|structuredClone)/
const ASYNCHRONY = /\b(async|await) /
/** The step runner awaits a front end, which advances the time. It is not part of simulated state. */
const MAY_AWAIT = 'step-runner.ts'
/** The default `clone` of a user's invariant copies only that invariant's state, which no program reads. */
const DEFAULT_CLONE = ': structuredClone(inner)'
const COMMENT = /^\s*(\*|\/\/|\/\*)/

test.each(DETERMINISTIC_FOLDERS)('%s uses no real clock, randomness or environment', (folder) => {
  const files = readdirSync(join(SRC, folder), { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.endsWith('.ts'),
  )
  const offending = files.flatMap((file) =>
    readFileSync(join(SRC, folder, file), 'utf8')
      .replace(DEFAULT_CLONE, '')
      .split('\n')
      .flatMap((line, index) =>
        !COMMENT.test(line) &&
        (NONDETERMINISTIC_API.test(line) || (file !== MAY_AWAIT && ASYNCHRONY.test(line)))
          ? [`${file}:${index + 1}`]
          : [],
      ),
  )

  expect(files).not.toEqual([])
  expect(offending).toEqual([])
})
