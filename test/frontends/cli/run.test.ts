import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path/posix'
import { describe, expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim, IDLE_MACHINE, normalizeOutput, runCli, writeTempFile } from './run-cli.ts'

const good = writeTempFile('good.yaml', IDLE_MACHINE)
const bad = writeTempFile('bad.yaml', `${IDLE_MACHINE}expect: [{ by: 3s, leader: m1 }]\n`)
const odd = writeTempFile('odd.yaml', IDLE_MACHINE.replace('One machine', 'Odd <&"> #1'))

describe('reporters', () => {
  longTest('tap writes a test point per run', async () => {
    const { code, out } = await etcdsim('run', good, bad, '--reporter', 'tap')

    expect(code).toBe(1)
    expect(normalizeOutput(out)).toMatchInlineSnapshot(`
      "TAP version 13
      # etcdsim X, Node Y
      1..2
      ok 1 - good seed 1
      not ok 2 - bad seed 1
        ---
        severity: fail
        message: "No etcd is running."
        expected: "leader: \\"m1\\""
        actual: "leader: \\"none\\""
        at:
          file: "bad.yaml"
          line: 6
          column: 10
        source: "   5 | duration: 5s\\n   6 | expect: [{ by: 3s, leader: m1 }]\\n     |          ^"
        details:
          - "At 3.000s, no machine runs a member."
          - "Troubleshooting\\x3a docs/troubleshooting/README.md#etcd-never-starts-after-a-boot"
        fingerprint: "HASH"
        reproduce: "etcdsim run bad.yaml --seed 1"
        ...
      # 1 assertion, 0 invariants
      "
    `)
  })

  test('junit writes a test suite per scenario', async () => {
    const { code, out } = await etcdsim('run', odd, bad, '--reporter', 'junit')

    expect(code).toBe(1)
    expect(normalizeOutput(out)).toMatchInlineSnapshot(`
      "<?xml version="1.0" encoding="UTF-8"?>
      <testsuites name="etcdsim" tests="2" failures="1" errors="0" skipped="0" time="T">
        <testsuite name="odd" tests="1" failures="0" errors="0" skipped="0" time="T">
          <properties>
            <property name="etcdsim" value="X"/>
            <property name="node" value="X"/>
          </properties>
          <testcase classname="odd" name="seed 1" file="odd.yaml" time="T">
            <properties>
              <property name="fingerprint" value="HASH"/>
              <property name="trace-hash" value="HASH"/>
              <property name="assertions" value="0"/>
              <property name="operations" value="0"/>
              <property name="idle-invariants" value="INVARIANTS"/>
            </properties>
          </testcase>
        </testsuite>
        <testsuite name="bad" tests="1" failures="1" errors="0" skipped="0" time="T">
          <properties>
            <property name="etcdsim" value="X"/>
            <property name="node" value="X"/>
          </properties>
          <testcase classname="bad" name="seed 1" file="bad.yaml" time="T">
            <properties>
              <property name="fingerprint" value="HASH"/>
              <property name="trace-hash" value="HASH"/>
              <property name="assertions" value="1"/>
              <property name="operations" value="0"/>
              <property name="idle-invariants" value="INVARIANTS"/>
            </properties>
            <failure message="No etcd is running." type="failed">seed 1  5s  HASH
      No etcd is running.
        Expected: leader: &quot;m1&quot;
        Received: leader: &quot;none&quot;
        Source:   bad.yaml:6:10
           6 | expect: [{ by: 3s, leader: m1 }]
      At 3.000s, no machine runs a member.
      Troubleshooting: docs/troubleshooting/README.md#etcd-never-starts-after-a-boot
      Reproduce: etcdsim run bad.yaml --seed 1</failure>
          </testcase>
        </testsuite>
      </testsuites>
      "
    `)
  })

  test('github annotates the failing line', async () => {
    const { out } = await etcdsim('run', bad, '--reporter', 'github')

    expect(normalizeOutput(out)).toMatchInlineSnapshot(`
      "FAILED  bad                    seed 1  5s  HASH
        No etcd is running.
          Expected: leader: "m1"
          Received: leader: "none"
          Source:   bad.yaml:6:10
             6 | expect: [{ by: 3s, leader: m1 }]
        At 3.000s, no machine runs a member.
        Troubleshooting: docs/troubleshooting/README.md#etcd-never-starts-after-a-boot
        Reproduce: etcdsim run bad.yaml --seed 1
      ::error file=bad.yaml,line=6,col=10,title=bad%2C seed 1::No etcd is running.%0A  Expected: leader: "m1"%0A  Received: leader: "none"%0AAt 3.000s, no machine runs a member.%0ATroubleshooting: docs/troubleshooting/README.md#etcd-never-starts-after-a-boot%0AReproduce: etcdsim run bad.yaml --seed 1
      "
    `)
  })

  test('json writes one object for the job', async () => {
    const { out } = await etcdsim('run', good, '--seeds', '1..2', '--reporter', 'json')

    expect(JSON.parse(out)).toMatchObject({
      passed: 2,
      failed: 0,
      runs: [
        { name: 'good', seed: '1', verdict: 'passed', reasons: [] },
        { name: 'good', seed: '2', verdict: 'passed', reasons: [] },
      ],
    })
  })

  test('rejects an unknown reporter', async () => {
    const { code, err } = await etcdsim('run', good, '--reporter', 'xml')

    expect({ code, err }).toMatchInlineSnapshot(`
      {
        "code": 2,
        "err": "error: option '--reporter <NAME[=FILE]>' argument 'xml' is invalid. Expected one of pretty, tap, junit, github, json, ndjson, html, optionally with a file: junit=out/junit.xml. [CLI_BAD_COMMAND]
      Example: \`etcdsim run new-cluster\`. See \`etcdsim run --help\` for all options.
      ",
      }
    `)
  })
})

describe('reports', () => {
  const invalid = writeTempFile(
    'invalid.yaml',
    IDLE_MACHINE.replace('duration: 5s', 'duration: soon\nsteps: 3'),
  )

  test('runs the other files when one is invalid, and lists it in every report', async () => {
    const [junit, json] = [writeTempFile('junit.xml', ''), writeTempFile('run.json', '')]
    const files = ['--reporter', `junit=${junit}`, '--reporter', `json=${json}`]
    const { code, out, err } = await etcdsim('run', invalid, good, '--reporter', 'github', ...files)

    expect(code).toBe(2)
    expect(err).toContain('[SCENARIO_BAD_DURATION]')
    expect(normalizeOutput(out)).toMatchInlineSnapshot(`
      "ok      good                   seed 1  5s  HASH  0 assertions, 0 invariants
      ::error file=invalid.yaml,line=5,col=11,title=invalid.yaml::Invalid duration "soon". Use a number and a unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d. [SCENARIO_BAD_DURATION]
      ::error file=invalid.yaml,line=6,col=8,title=invalid.yaml::Expected a list, but found the number 3. Write \`steps: [{ at: 30s, stop: m1 }]\`. [SCENARIO_WRONG_TYPE]
      1 passed, 0 failed, 1 invalid file (etcdsim X, Node Y)
      "
    `)
    expect(normalizeOutput(readFileSync(junit, 'utf8'))).toMatchInlineSnapshot(`
      "<?xml version="1.0" encoding="UTF-8"?>
      <testsuites name="etcdsim" tests="2" failures="0" errors="1" skipped="0" time="T">
        <testsuite name="invalid.yaml" tests="1" failures="0" errors="1" skipped="0" time="T">
          <testcase classname="invalid.yaml" name="load" file="invalid.yaml">
            <error message="invalid.yaml:5:11: Invalid duration &quot;soon&quot;. Use a number and a unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d. [SCENARIO_BAD_DURATION]" type="invalid-file">invalid.yaml:5:11: Invalid duration &quot;soon&quot;. Use a number and a unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d. [SCENARIO_BAD_DURATION]
      invalid.yaml:6:8: Expected a list, but found the number 3. Write \`steps: [{ at: 30s, stop: m1 }]\`. [SCENARIO_WRONG_TYPE]</error>
          </testcase>
        </testsuite>
        <testsuite name="good" tests="1" failures="0" errors="0" skipped="0" time="T">
          <properties>
            <property name="etcdsim" value="X"/>
            <property name="node" value="X"/>
          </properties>
          <testcase classname="good" name="seed 1" file="good.yaml" time="T">
            <properties>
              <property name="fingerprint" value="HASH"/>
              <property name="trace-hash" value="HASH"/>
              <property name="assertions" value="0"/>
              <property name="operations" value="0"/>
              <property name="idle-invariants" value="INVARIANTS"/>
            </properties>
          </testcase>
        </testsuite>
      </testsuites>
      "
    `)
    expect(JSON.parse(readFileSync(json, 'utf8'))).toMatchObject({
      passed: 1,
      invalidFiles: [{ issues: [{ line: 5 }, { line: 6 }] }],
    })
  })

  test('rejects two reporters on stdout', async () => {
    const { code, err } = await etcdsim('run', good, '--reporter', 'github', '--reporter', 'junit')

    expect({ code, err }).toMatchInlineSnapshot(`
      {
        "code": 2,
        "err": "Only one reporter can write to standard output, but got github and junit. Send one to a file, as in \`--reporter junit=out/report\`. [CLI_REPORTER_CONFLICT]
      ",
      }
    `)
  })

  test('github annotates each line once, with workspace-relative paths, alternating between scenarios', async () => {
    const two = `${IDLE_MACHINE}expect:\n  - { by: 3s, leader: m1 }\n  - { by: 4s, leader: m1 }\n`
    const file = writeTempFile('two.yaml', two)
    const page = writeTempFile('page.md', '')
    const env = { GITHUB_WORKSPACE: dirname(dirname(file)), GITHUB_STEP_SUMMARY: page }
    const args = ['run', file, bad, '--seeds', '1..4', '--reporter', 'github']
    const { out } = await runCli(args, { env })
    const lines = out
      .match(/^::error .*?::/gm)
      ?.map((line) => line.replace(/etcdsim-cli-\w+/, 'REPO'))

    expect(lines).toMatchInlineSnapshot(`
      [
        "::error file=REPO/two.yaml,line=7,col=5,title=two%2C with 4 of 4 seeds%3A 1-4::",
        "::error file=REPO/bad.yaml,line=6,col=10,title=bad%2C with 4 of 4 seeds%3A 1-4::",
        "::error file=REPO/two.yaml,line=8,col=5,title=two%2C with 4 of 4 seeds%3A 1-4::",
      ]
    `)
    expect(normalizeOutput(readFileSync(page, 'utf8'))).toMatchInlineSnapshot(`
      "0 passed, 8 failed (etcdsim X, Node Y)

      12 assertions, 0 invariants

      | scenario | seeds | reason | reproduce |
      | --- | --- | --- | --- |
      | two | with 4 of 4 seeds: 1-4 | No etcd is running. Expected: leader: "m1" Received: leader: "none" | \`etcdsim run two.yaml --seed 1\` |
      | bad | with 4 of 4 seeds: 1-4 | No etcd is running. Expected: leader: "m1" Received: leader: "none" | \`etcdsim run bad.yaml --seed 1\` |
      | two | with 4 of 4 seeds: 1-4 | No etcd is running. Expected: leader: "m1" Received: leader: "none" | \`etcdsim run two.yaml --seed 1\` |

      "
    `)
  })

  test('lists all failing seeds', async () => {
    const { out } = await etcdsim('run', bad, '--seeds', '9007199254740980..9007199254740991')

    expect(out).toContain('failed with 12 of 12 seeds: 9007199254740980-9007199254740991')
  })
})

describe('selecting and limiting runs', () => {
  const listRuns = async (...args: readonly string[]): Promise<readonly string[]> => {
    const { out } = await etcdsim('run', ...args, '--reporter', 'ndjson')
    const reports = out.split('\n').slice(0, -1)
    return reports.map((line) => JSON.parse(line)).map(({ name, seed }) => `${name} ${seed}`)
  }

  longTest('splits runs evenly across shards, each exactly once', async () => {
    const files = [good, odd, bad]
    const parts = await Promise.all(
      [1, 2, 3, 4].map((part) => listRuns(...files, '--seeds', '1..3', '--shard', `${part}/4`)),
    )

    expect(parts.map(({ length }) => length)).toEqual([3, 2, 2, 2])
    expect(parts.flat().sort()).toEqual(
      await listRuns(...files.toReversed(), '--seeds', '1..3').then((all) => [...all].sort()),
    )
  })

  test('--bail and --max-time stop the job early and report it', async () => {
    const bailed = await etcdsim('run', bad, '--seeds', '1..9', '--bail', '2')
    const timed = await etcdsim('run', good, '--seeds', '1..9', '--max-time', '0s')

    // A job that ran nothing must not pass.
    expect([bailed.code, timed.code]).toEqual([1, 1])
    expect(bailed.out).toMatch(/stopped after 2 of 9 runs, so 7 did not run\.\n$/)
    expect(timed.out).toMatch(/stopped after 0 of 9 runs, so 9 did not run\.\n$/)
  })

  longTest('--max-time runs seeds in rounds across scenarios', async () => {
    const { out } = await etcdsim('run', good, odd, '--seeds', '1..60', '--max-time', '1h')

    expect(
      out.match(/(good|odd) .*(?= {2}\d+ of)/g)?.map((line) => line.replace(/ +/g, ' ')),
    ).toEqual([
      'good seeds 1..25',
      'odd seeds 1..25',
      'good seeds 26..50',
      'odd seeds 26..50',
      'good seeds 51..60',
      'odd seeds 51..60',
    ])
  })

  longTest('an interrupted job of one run exits with 1 too', async () => {
    const interrupted = () => Promise.resolve()

    expect(await runCli(['run', 'new-cluster'], { interrupted })).toMatchObject({ code: 1 })
  })

  test('an interrupted job reports its finished runs and exits with 1', async () => {
    const interrupted = () => Promise.resolve()
    const args = ['run', good, '--seeds', '1..9', '--reporter', 'junit']
    const { code, out } = await runCli(args, { interrupted })

    expect(code).toBe(1)
    expect(out).toMatch(
      /<error message="Incomplete: stopped after \d of 9 runs.*<\/testsuites>\n$/s,
    )
  })

  test('--failed reruns the failures of an earlier report', async () => {
    const report = writeTempFile('earlier.json', '')
    const repaired = writeTempFile('repaired.yaml', 'title: Nothing else\n')
    await etcdsim('run', good, bad, repaired, '--seeds', '1..2', '--reporter', `json=${report}`)
    writeTempFile('repaired.yaml', IDLE_MACHINE)

    expect(await listRuns('--failed', report)).toEqual(['repaired 1', 'bad 1', 'bad 2'])
  })

  test('ignores --seeds for a scenario with a fixed seed', async () => {
    const fixedSeed = writeTempFile('own.yaml', `${IDLE_MACHINE}fixed-seed: true\n`)
    const { out } = await etcdsim('run', fixedSeed, '--seeds', '5..9')

    expect(out).toMatch(/^ok {6}own .* seed 1 .*\(fixed-seed: true, so --seeds is ignored\)$/m)
  })
})

test('an expected failure succeeds when it fails and fails when it passes', async () => {
  const expected = writeTempFile(
    'known.yaml',
    `${IDLE_MACHINE}expected-failure: leader\nexpect: [{ by: 3s, leader: m1 }]\n`,
  )
  const fixed = writeTempFile('fixed.yaml', `${IDLE_MACHINE}expected-failure: leader\n`)
  const first = await etcdsim('run', expected, '--reporter', 'junit')
  const second = await etcdsim('run', fixed)

  expect([first.code, second.code]).toEqual([0, 1])
  expect(first.out).toMatch(/<skipped [^>]+>[^<]+it has `expected-failure: leader`/)
  expect(second.out).toContain(
    'The scenario passed, but is marked as an expected failure (leader).',
  )
})

describe('traces', () => {
  test('--trace-on failed writes traces of failed runs only', async () => {
    const traces = join(dirname(good), 'failed')
    await etcdsim('run', good, bad, '--trace', traces, '--trace-on', 'failed')

    expect(readdirSync(traces)).toEqual(['bad-1.ndjson'])
  })
})

test('prints warnings and still runs the scenario', async () => {
  const odd = `${IDLE_MACHINE}expect: [{ by: 1s, journal: "became.*leader" }]\nexpected-failure: journal\n`
  const { code, err } = await etcdsim('run', writeTempFile('pattern.yaml', odd))

  expect({ code, err: normalizeOutput(err).split('\n')[0] }).toMatchInlineSnapshot(`
    {
      "code": 0,
      "err": "warning: pattern.yaml:6:29: "became.*leader" is matched literally, not as a regular expression. For a regular expression, write \`journal: { matches: "became.*leader" }\`. [SCENARIO_PLAIN_PATTERN]",
    }
  `)
})

describe('directories', () => {
  test('are searched recursively, except for user-data', async () => {
    const folder = mkdtempSync(join(dirname(good), 'deep-'))
    for (const subdirectory of ['', 'inner', 'user-data']) {
      mkdirSync(join(folder, subdirectory), { recursive: true })
      writeFileSync(join(folder, subdirectory, 'a.yaml'), IDLE_MACHINE)
    }

    expect((await etcdsim('run', folder)).out).toContain('2 passed, 0 failed')
  })

  test('a missing "scenarios" directory does not fall back to the built-in scenarios', async () => {
    const before = process.cwd()
    process.chdir(dirname(good))
    const { code, err } = await etcdsim('run', 'scenarios').finally(() => process.chdir(before))

    expect({ code, err }).toMatchInlineSnapshot(`
      {
        "code": 2,
        "err": "The directory "scenarios" does not exist. Use --builtin to run the built-in scenarios. [CLI_NO_FOLDER]
      ",
      }
    `)
  })
})

describe('fuzz', () => {
  const reportOf = async (...args: readonly string[]) => {
    const { out } = await etcdsim(...args, '--seed', '3', '--reporter', 'ndjson')
    const { reproCommand, stats } = JSON.parse(out)
    return { reproCommand, fingerprint: stats.fingerprint }
  }

  longTest('gives the same run as the fuzz scenario in its reproduce command', async () => {
    const report = await reportOf('fuzz', '--etcd-version', '0.4', '--generate', 'bootstrap')

    expect(report.reproCommand).toBe('etcdsim run fuzz:0.4:bootstrap --seed 3')
    expect(await reportOf('run', 'fuzz:0.4:bootstrap')).toEqual(report)
  })

  test('rejects an unsupported etcd version', async () => {
    const { code, err } = await etcdsim('fuzz', '--etcd-version', '2.3')

    expect(code).toBe(2)
    expect(err).toContain('Allowed choices are 0.4, 3.4, 3.5, 3.6, 3.7.')
  })
})

test('--check-determinism passes for a deterministic scenario', async () => {
  const { code, out } = await etcdsim('run', good, '--check-determinism')

  expect({ code, out }).toEqual({ code: 0, out: expect.stringMatching(/^ok /) })
})

test('--etcd-version replaces the version, also in the reproduce command and for --failed', async () => {
  const file = writeTempFile(
    'version.yaml',
    `etcd-version: "3.5"
cluster: 1
steps: [{ at: 3s, curl: { url: "http://10.10.10.1:2379/version" }, as: version }]
expect: [{ at: 4s, response: version, body: { contains: 3.5.0 } }]
duration: 4s
`,
  )
  const json = writeTempFile('version.json', '')
  const other = await etcdsim('run', file, '--etcd-version', '3.6', '--reporter', `json=${json}`)

  expect(await etcdsim('run', file)).toMatchObject({ code: 0 })
  expect(other.out).toContain(`Reproduce: etcdsim run '${file}' --seed 1 --etcd-version 3.6\n`)
  expect(await etcdsim('run', '--failed', json)).toMatchObject({ code: 1, out: other.out })
})

describe('a trace of another schema', () => {
  const header = { kind: 'etcdsim-trace', schema: 1, version: '0.1.0', seed: '1', scenario: {} }
  const text = `${JSON.stringify(header)}\n{"kind":"intervention.applied"}\n`

  test('is rejected with a single error', async () => {
    const { code, err } = await etcdsim('walk', writeTempFile('good-1.ndjson', text))

    expect([code, err.match(/\[TRACE_\w+\]/g)]).toEqual([2, ['[TRACE_OTHER_SCHEMA]']])
  })
})

longTest('a JSON report does not execute the skipped cycles of a week for their hash', async () => {
  const text = 'cluster: 3\nsteps: [{ at: 20s, remove-member: m3 }]\nduration: 7d'

  const { out } = await etcdsim('run', writeTempFile('week.yaml', text), '--reporter', 'json')

  expect(JSON.parse(out).runs[0]).toMatchObject({ verdict: 'passed', stats: { traceHash: null } })
})
