// planted.long.test.ts bundles this file once per defect.

import { readFileSync } from 'node:fs'
import { reduceBackgroundWork } from '../../src/harness/files/v8-flags.ts'
import { decideScenario, searchScenario } from './decide.ts'

reduceBackgroundWork()
const { path, baseline } = JSON.parse(readFileSync(0, 'utf8'))
process.stdout.write(
  JSON.stringify(baseline ? decideScenario(path, baseline) : searchScenario(path)),
)
