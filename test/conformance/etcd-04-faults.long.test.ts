// The expectations of these scenarios are what real etcd 0.4.9 did. See the README beside them.

import { readdirSync } from 'node:fs'
import { basename } from 'node:path'
import { expect, test } from 'vitest'
import { isKnownDeparture } from '../../scripts/docs/departures.ts'
import { loadScenario } from '../../src/harness/files/load-scenario.ts'
import { runScenario } from '../../src/index.ts'

const FOLDER = 'test/fixtures/etcd-0.4-faults'

test.each(readdirSync(`${FOLDER}/agrees`))('%s has the outcome of real etcd', (file) => {
  const { verdict } = runScenario(loadScenario(`${FOLDER}/agrees/${file}`))

  expect(verdict).toMatchObject({ kind: 'passed' })
})

test.each(readdirSync(`${FOLDER}/differs`))('%s is a known departure', (file) => {
  const { failures } = runScenario(loadScenario(`${FOLDER}/differs/${file}`))

  expect(failures.map(({ kind }) => kind)).toContain('expectation')
  expect(isKnownDeparture(basename(file, '.yaml'), '0.4')).toBe(true)
})
