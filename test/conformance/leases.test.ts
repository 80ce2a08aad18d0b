// The expectations of these scenarios are what real etcd did. See the README beside them.

import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { loadScenario } from '../../src/harness/files/load-scenario.ts'
import { runScenario } from '../../src/index.ts'
import { sampleCases } from '../support/long-suite.ts'

const FOLDER = 'test/fixtures/leases'
const files = readdirSync(FOLDER).filter((file) => file.endsWith('.yaml'))

test.each(sampleCases(files))('%s has the outcome of real etcd', (file) => {
  const { verdict } = runScenario(loadScenario(`${FOLDER}/${file}`))

  expect(verdict).toMatchObject({ kind: 'passed' })
})
