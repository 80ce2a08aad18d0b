import { expect, test } from 'vitest'
import { builtinPath, builtinScenarios } from '../../../../src/harness/files/package.ts'
import { loadScenario } from '../../../../src/node.ts'
import { BUG_NAMES } from '../../../../src/world/bugs/registry.ts'
import { longTest, sampleCases } from '../../../support/long-suite.ts'
import { etcdsim, runCli } from '../run-cli.ts'

const namesIn = (out: string): readonly string[] => out.match(/(?<=^ {2})\S+/gm) ?? []
const BUG_SCENARIOS = BUG_NAMES.map((name) => `bugs/${name}`)

longTest(
  'has one line, with the version, for each built-in scenario and injected bug',
  async () => {
    const { code, out } = await etcdsim('list')
    const names = namesIn(out)

    expect(code).toBe(0)
    expect(out).toMatch(/^ {2}two-worlds +0.4 {2}4\. Two worlds/m)
    expect(names.toSorted()).toEqual([...builtinScenarios(), 'two-worlds', ...BUG_SCENARIOS].sort())
    for (const name of sampleCases(names.filter((one) => one !== 'two-worlds'))) {
      const { etcdVersion } = loadScenario(builtinPath(name))
      expect(out).toMatch(new RegExp(`^ {2}${name} +${etcdVersion} {2}\\S`, 'm'))
    }
  },
)

longTest('filters by text, whatever its case, and fits the lines into a terminal', async () => {
  const { out } = await runCli(['list', 'BUGS/'], { isTerminal: true, columns: 80 })

  expect(namesIn(out)).toEqual(BUG_SCENARIOS)
  expect(out.split('\n').filter((line) => line.length > 80)).toEqual([])
})

longTest('numbers the lessons of the course', async () => {
  const { out } = await etcdsim('list', 'the course')

  expect(out).toMatch(
    /^The course, part 1.*\n {2}new-cluster +0\.4 {2}1\. .*\n {2}stale-token +0\.4 {2}2\. /,
  )
})

test('says so if nothing matches', async () => {
  expect(await etcdsim('list', 'zookeeper')).toEqual({
    code: 1,
    out: '',
    err: 'Nothing matches "zookeeper". `etcdsim list` lists everything.\n',
  })
})
