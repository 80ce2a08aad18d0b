import { readFileSync } from 'node:fs'
import { dirname } from 'node:path/posix'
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

  test('github appends to a summary that quotes a scenario', async () => {
    const before = '```yaml\ncluster: 3\n```\n'
    const page = writeTempFile('quoting.md', before)
    const env = { GITHUB_STEP_SUMMARY: page }
    const { code } = await runCli(['run', good, '--reporter', 'github'], { env })

    expect(code).toBe(0)
    expect(readFileSync(page, 'utf8')).toContain(`${before}1 passed`)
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
