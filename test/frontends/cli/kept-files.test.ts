// A file whose name etcdsim chooses replaces no other work, and `validate` has the limits of `run`.

import {
  appendFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  symlinkSync,
} from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { readPageScenario } from '../../../src/frontends/cli/playground-page.ts'
import { lintFile } from '../../../src/frontends/playground/play.ts'
import { loadScenario } from '../../../src/harness/files/load-scenario.ts'
import { serializeScenario } from '../../../src/harness/scenario/serialize/serialize.ts'
import { runScenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { LIBRARY, playValid, specOf } from '../playground/library.ts'
import { etcdsim, getTempFolder, IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const folder = getTempFolder()

test('a trace replaces only that of the same scenario', async () => {
  const traces = join(folder, 'traces')
  for (const region of ['eu', 'us']) mkdirSync(join(folder, region))

  for (const region of ['eu', 'us', 'eu', 'us'])
    await etcdsim('run', writeTempFile(`${region}/a.yaml`, IDLE_MACHINE), '--trace', traces)

  expect(readdirSync(traces).sort()).toEqual(['a-1-2.ndjson', 'a-1.ndjson'])
  expect(readFileSync(join(traces, 'a-1.ndjson'), 'utf8')).toMatch(/eu\W+a\.yaml/)
})

test('shrinking again keeps the notes in a shrunk file', async () => {
  const file = writeTempFile('b.yaml', `${IDLE_MACHINE}expect: [{ at: 1s, leader: m1 }]\n`)
  const shrunk = join(folder, 'out/b-1/shrunk.yaml')
  await etcdsim('run', file, '--output', join(folder, 'out'))
  appendFileSync(shrunk, '# My notes\n')

  const { err } = await etcdsim('run', file, '--output', join(folder, 'out'))

  expect(err).toContain('b-1-2/shrunk.yaml')
  expect(readFileSync(shrunk, 'utf8')).toContain('# My notes')
})

test.each([
  ['a Markdown fence', `\`\`\`yaml\n${IDLE_MACHINE}\`\`\`\n`, ':1:1: This line is a code fence'],
  ['bare CR', IDLE_MACHINE.replaceAll('\n', '\r'), ':1:1: The lines end in a carriage return'],
])('names %s as the cause', async (_, text, message) => {
  const file = writeTempFile('pasted.yaml', text)

  for (const command of ['run', 'validate']) {
    const { code, out, err } = await etcdsim(command, file)
    expect([code, out + err]).toEqual([2, expect.stringContaining(message)])
  }
})

test.skipIf(IS_WINDOWS)(
  'refuses a base that is reached through a link to its own folder',
  async () => {
    symlinkSync('.', join(folder, 'self'))
    const file = writeTempFile('loop.yaml', 'extends: self/loop.yaml\n')

    const { code, out } = await etcdsim('validate', file)

    expect([code, out]).toEqual([2, expect.stringContaining('the files extend each other')])
  },
)

test('refuses a chain of 31 bases', async () => {
  for (let index = 1; index <= 31; index += 1)
    writeTempFile(`chain-${index}.yaml`, `extends: chain-${index + 1}.yaml\n`)

  const { code, out } = await etcdsim('validate', join(folder, 'chain-1.yaml'))

  expect([code, out]).toEqual([2, expect.stringContaining('more than 30 bases')])
})

test.skipIf(IS_WINDOWS)('the paths in a linked base are relative to the base', () => {
  mkdirSync(join(folder, 'infra'))
  writeTempFile('node.yaml', '#cloud-config\nhostname: beside-the-link\n')
  writeTempFile('infra/node.yaml', '#cloud-config\nhostname: beside-the-base\n')
  writeTempFile('infra/root.yaml', 'duration: 1s\n')
  writeTempFile('infra/base.yaml', 'extends: root.yaml\ncluster: { size: 1, user-data: node.yaml }')
  symlinkSync('infra/base.yaml', join(folder, 'link.yaml'))
  const file = writeTempFile('linked.yaml', 'extends: link.yaml\n')

  const { name: scenarioName, title: _, ...files } = readPageScenario(file).custom

  expect(JSON.stringify(loadScenario(file).machines)).toContain('beside-the-base')
  expect(lintFile('scenario', specOf(files), LIBRARY).map(({ code }) => code)).not.toContain(
    'SCENARIO_MISSING_FILE',
  )
  expect(playValid({ scenarioName, ...files }).fingerprint).toBe(
    runScenario(loadScenario(file)).fingerprint,
  )
})

longTest('validate accepts a steps file that is larger than a scenario may be', async () => {
  const steps = writeTempFile('steps.ndjson', `{"at":"1s","crash":"m1"}${' '.repeat(5 << 20)}\n`)
  const file = writeTempFile('steps.yaml', `${IDLE_MACHINE}steps-file: steps.ndjson\n`)

  expect(statSync(steps).size).toBeGreaterThan(5 << 20)
  expect((await etcdsim('validate', file)).code).toBe(0)
})

longTest('validate refuses more machines than a run can have', async () => {
  const machines = Array.from(
    { length: 4200 },
    (_, at) => `  - { name: m${at}, private-ipv4: 10.0.${at >> 7}.${(at & 127) + 1} }\n`,
  )
  const file = writeTempFile('many.yaml', `duration: 1s\nmachines:\n${machines.join('')}`)

  const { code, err } = await etcdsim('validate', file)

  expect([code, err]).toEqual([2, expect.stringContaining('WORLD_TOO_MANY_MACHINES')])
})

test.skipIf(IS_WINDOWS)('a reference leads to the user-data above a linked folder', () => {
  mkdirSync(join(folder, 'real/cases'), { recursive: true })
  symlinkSync('real/cases', join(folder, 'cases'))
  writeTempFile('above.yaml', '#cloud-config\nhostname: above\n')
  const file = writeTempFile(
    'cases/c.yaml',
    'cluster: { size: 1, user-data: ../above.yaml }\nduration: 1s',
  )
  vi.stubEnv('ETCDSIM_ALLOW_READ', folder)
  onTestFinished(() => void vi.unstubAllEnvs())

  const saved = writeTempFile('saved.yaml', serializeScenario(loadScenario(file)).yaml)

  expect(JSON.stringify(loadScenario(saved).machines)).toContain('hostname: above')
})
