import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { runScenario } from '../../../src/harness/run/run.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { LEGACY_SCENARIO, type LegacyNames } from '../../../src/harness/scenario/legacy-names.ts'
import { parseScenario, parseScenarioWithWarnings } from '../../../src/harness/scenario/parse.ts'
import { parseSteps } from '../../../src/harness/scenario/parse-steps.ts'
import { getRegistryNames } from '../../../src/harness/scenario/registry-names.ts'
import { loadScenario, loadScenarioWithWarnings } from '../../../src/load-scenario.ts'
import { EVENT_KINDS } from '../../../src/world/trace/event-schema.ts'
import { etcdsim, runCli, writeTempFile } from '../../frontends/cli/run-cli.ts'
import { withoutSourceInfo } from './round-trip.ts'
import { formatParseErrors, parse, withLines, withStep } from './scenario-texts.ts'

const FIXTURES = 'test/fixtures/legacy-scenarios'

const load = (name: string) => loadScenarioWithWarnings(`${FIXTURES}/${name}`, name)

function collectOldKeys({ keys = {}, children = {} }: LegacyNames): readonly string[] {
  return [...Object.keys(keys), ...Object.values(children).flatMap(collectOldKeys)]
}

describe('a file with deprecated names', () => {
  test('parses to the same scenario as one with the current names', () => {
    const current = load('all-keys.current.yaml')

    expect(current.warnings).toEqual([])
    expect(withoutSourceInfo(load('all-keys.yaml').scenario)).toEqual(
      withoutSourceInfo(current.scenario),
    )
  })

  test('gets one warning, and its steps file gets another', () => {
    const { warnings } = load('all-keys.yaml')

    expect(warnings.map(({ line, message }) => [line, message])).toEqual([
      [4, 'This file uses deprecated names.'],
      [52, 'The steps file "steps.ndjson" uses deprecated names.'],
    ])
    expect(warnings[0]?.hint).toContain('any-seed: false -> fixed-seed: true')
    expect(warnings[1]?.hint).toBe(
      'Rename them: slow -> delay, lasts -> duration, relay -> raw-request, via -> from.',
    )
  })

  test('keeps machine names, step names, keys and headers that equal a deprecated name', () => {
    const { machines, steps } = load('all-keys.yaml').scenario

    expect(machines.map(({ name }) => name)).toEqual(['slow', 'why'])
    expect(steps.flatMap(({ actions }) => actions)).toEqual(
      expect.arrayContaining([
        { kind: 'heal', id: 'cut' },
        { kind: 'disconnect', id: 'hang-up' },
        expect.objectContaining({ env: { via: 'a', lasts: 'b' } }),
        expect.objectContaining({ headers: [['via', 'proxy']] }),
      ]),
    )
  })

  test('still passes', () => {
    expect(runScenario(loadScenario(`${FIXTURES}/firewall.yaml`)).verdict.kind).toBe('passed')
  })

  test('has errors reported at their original location', () => {
    const text = withStep('{ at: 1s, do: { cut: { from: m1, to: m9 } }, lasts: soon }')

    expect(formatParseErrors(text)).toMatch(/^a\.yaml:10:42: .*"m9".*\na\.yaml:10:57: .*"soon"/)
  })

  test.each(['run', 'walk', 'trace', 'state'])(
    'causes one warning on the stderr of `etcdsim %s`',
    async (command) => {
      const text = withLines().replace('m.yaml', '"#cloud-config\\n"').replace('duration', 'ends')

      const { code, err } = await etcdsim(command, writeTempFile('old.yaml', text))

      expect(code).toBe(0)
      expect(err.match(/Rename them: ends -> duration\./g)).toHaveLength(1)
    },
  )

  test('is updated in place by --update, under the old key', async () => {
    const text = (exitCode: number) => `title: Old
edition: "3.4"
seed: 1
machines: [{ name: m1, private-ipv4: 10.0.0.1, bare: true }]
steps: [{ at: 1s, do: { etcdctl: { run: get /a, via: m1, timeout: 1s } }, as: get }]
expect: [{ at: 9s, response: get, exit: ${exitCode} }]
ends: 10s
`
    const file = writeTempFile('update.yaml', text(2))

    await runCli(['run', file, '--update'])

    expect(readFileSync(file, 'utf8')).toBe(text(1))
  })
})

describe('a key under both its old and its new name', () => {
  test('is an error', () => {
    expect(formatParseErrors(withLines('ends: 5s'))).toBe(
      'a.yaml:8:1: Both "duration" and its deprecated name "ends" are set. Remove "ends". [SCENARIO_OLD_AND_NEW_KEY]',
    )
  })

  test('is an error in a steps file', () => {
    const read = () => '{"at":"1s","do":{"stop":"m1"},"lasts":"1s","duration":"2s"}\n'

    expect(() => parseScenario(withLines('steps-file: a'), { file: 'a.yaml', read })).toThrow(
      'SCENARIO_OLD_AND_NEW_KEY',
    )
  })

  test.each([
    ['boots', 'boot-at'],
    ['boot-at', 'boots'],
  ])('is an override if %s is merged in and %s is explicit', (merged, explicit) => {
    const text = withLines()
      .replace('- { name: m1', '- &m1 { name: m1')
      .replace('boot-at', merged)
      .replace('bare: true', `<<: *m1, ${explicit}: 2s`)

    expect(parse(text).machines.map(({ bootAt }) => bootAt)).toEqual([0, 2_000_000])
  })
})

test('any-seed: true means fixed-seed: false', () => {
  const options = { file: 'a.yaml', read: () => '#cloud-config\n' }

  const parsed = parseScenarioWithWarnings(withLines('any-seed: true'), options)

  expect(parsed.scenario.fixedSeed).toBe(false)
  expect(parsed.warnings[0]?.hint).toBe('Rename them: any-seed: true -> fixed-seed: false.')
})

test('scenario({...}) and parseSteps reject deprecated names', () => {
  const machines = [{ name: 'm1', 'private-ipv4': '10.0.0.1', boots: '0s' }]
  const options = { file: 'body', usedNames: new Set<string>(), prefix: 'control' }

  expect(() =>
    scenario({ title: 'A', 'etcd-version': '3.4', seed: 1, machines, duration: '1s' }),
  ).toThrow('Unknown key "boots"')
  expect(() => parseSteps('copy-disk: m1', parse(withLines()), options)).toThrow(
    'Unknown key "copy-disk"',
  )
})

describe('the table of deprecated names', () => {
  test('has no key that the fixture does not use', () => {
    const fixture = readFileSync(`${FIXTURES}/all-keys.yaml`, 'utf8')
    const isUsed = (key: string) => new RegExp(`\\s${key.split(' ').at(-1)}[:.]`).test(fixture)

    expect([...new Set(collectOldKeys(LEGACY_SCENARIO))].filter((key) => !isUsed(key))).toEqual([])
  })

  const { invariants, diagnoses, bugs } = getRegistryNames()
  const assertions = LEGACY_SCENARIO.children?.expect?.children

  test.each([
    ['invariants', assertions?.holds, invariants],
    ['diagnoses', assertions?.diagnosis, diagnoses],
    ['bugs', LEGACY_SCENARIO.children?.bugs, bugs],
    ['event kinds', assertions?.event?.children?.kind, EVENT_KINDS],
  ])('maps only retired %s, and only to current ones', (_, names, current) => {
    const renames = Object.entries(names?.values ?? {})

    expect(renames).not.toEqual([])
    expect(
      renames.filter(([old, name]) => current.includes(old) || !current.includes(name)),
    ).toEqual([])
  })
})
