import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { etcdsim, fileOf, LONELY, session, steady } from './session.ts'

const good = fileOf('good.yaml', LONELY)
const bad = fileOf('bad.yaml', `${LONELY}expect: [{ by: 3s, leader: m1 }]\n`)
const odd = fileOf('odd.yaml', LONELY.replace('One machine', 'Odd <&"> #1'))

describe('reporters', () => {
  test('tap', async () => {
    const { code, out } = await etcdsim('run', good, bad, '--reporter', 'tap')

    expect(code).toBe(1)
    expect(steady(out)).toMatchInlineSnapshot(`
      "TAP version 14
      # etcdsim X, Node Y
      1..2
      ok 1 - good seed 1
      not ok 2 - bad seed 1
        ---
        severity: fail
        message: "bad.yaml:6:10: Expected { by: 3s, leader: m1 }, but no etcd runs."
        reasons:
          - "bad.yaml:6:10: Expected { by: 3s, leader: m1 }, but no etcd runs."
        fingerprint: "83ef3ed53c7796ae"
        repeat: "etcdsim run bad.yaml --seed 1"
        ...
      "
    `)
  })

  test('junit', async () => {
    const { code, out } = await etcdsim('run', odd, bad, '--reporter', 'junit')

    expect(code).toBe(1)
    expect(steady(out)).toMatchInlineSnapshot(`
      "<?xml version="1.0" encoding="UTF-8"?>
      <testsuites name="etcdsim" tests="2" failures="1" errors="0" skipped="0" time="T">
        <testsuite name="odd" tests="1" failures="0" errors="0" skipped="0" time="T">
          <properties>
            <property name="etcdsim" value="X"/>
            <property name="node" value="X"/>
          </properties>
          <testcase classname="odd" name="seed 1" file="odd.yaml" time="T">
            <properties>
              <property name="fingerprint" value="83ef3ed53c7796ae"/>
              <property name="history" value="538716dd6428acfd"/>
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
              <property name="fingerprint" value="83ef3ed53c7796ae"/>
              <property name="history" value="538716dd6428acfd"/>
            </properties>
            <failure message="bad.yaml:6:10: Expected { by: 3s, leader: m1 }, but no etcd runs." type="failed">seed 1  5s  2 events  83ef3ed53c7796ae
      bad.yaml:6:10: Expected { by: 3s, leader: m1 }, but no etcd runs.
      Repeat it: etcdsim run bad.yaml --seed 1</failure>
          </testcase>
        </testsuite>
      </testsuites>
      "
    `)
  })

  test('github', async () => {
    const { out } = await etcdsim('run', bad, '--reporter', 'github')

    expect(steady(out)).toMatchInlineSnapshot(`
      "etcdsim X, Node Y
      FAILED  bad                    seed 1  5s  2 events  83ef3ed53c7796ae
        bad.yaml:6:10: Expected { by: 3s, leader: m1 }, but no etcd runs.
        Repeat it: etcdsim run bad.yaml --seed 1
      ::error file=bad.yaml,line=6,col=10,title=bad%2C seed 1::Expected { by: 3s, leader: m1 }, but no etcd runs.%0ARepeat it: etcdsim run bad.yaml --seed 1
      0 passed, 1 failed
      "
    `)
  })

  test('json', async () => {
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

  test('an unknown one is refused', async () => {
    const { code, err } = await etcdsim('run', good, '--reporter', 'xml')

    expect({ code, err }).toMatchInlineSnapshot(`
      {
        "code": 2,
        "err": "error: option '--reporter <NAME[=FILE]>' argument 'xml' is invalid. Write one of pretty, tap, junit, github, json, ndjson, with a file if wanted: junit=out/junit.xml. [CLI_BAD_COMMAND]
      Write it as in \`etcdsim run scenarios\`; \`etcdsim run --help\` tells all.
      ",
      }
    `)
  })
})

describe('reports', () => {
  const broken = fileOf('broken.yaml', LONELY.replace('ends: 5s', 'ends: soon\nsteps: 3'))

  test('a broken file keeps no other from being run, and stands in every report', async () => {
    const [junit, json] = [fileOf('junit.xml', ''), fileOf('run.json', '')]
    const files = ['--reporter', `junit=${junit}`, '--reporter', `json=${json}`]
    const { code, out, err } = await etcdsim('run', broken, good, '--reporter', 'github', ...files)

    expect(code).toBe(2)
    expect(err).toContain('[SCENARIO_BAD_DURATION]')
    expect(steady(out)).toMatchInlineSnapshot(`
      "etcdsim X, Node Y
      ok      good                   seed 1  5s  2 events  83ef3ed53c7796ae
      ::error file=broken.yaml,line=5,col=7,title=broken.yaml::"soon" is not a span of time. Write a number and its unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d. [SCENARIO_BAD_DURATION]
      ::error file=broken.yaml,line=6,col=8,title=broken.yaml::Found the number 3 where a list is expected. Write \`steps: [{ at: 30s, do: { stop: m1 } }]\`. [SCENARIO_WRONG_TYPE]
      1 passed, 0 failed, 1 file with mistakes
      "
    `)
    expect(steady(readFileSync(junit, 'utf8'))).toMatchInlineSnapshot(`
      "<?xml version="1.0" encoding="UTF-8"?>
      <testsuites name="etcdsim" tests="2" failures="0" errors="1" skipped="0" time="T">
        <testsuite name="broken.yaml" tests="1" failures="0" errors="1" skipped="0" time="T">
          <testcase classname="broken.yaml" name="can be read" file="broken.yaml">
            <error message="broken.yaml:5:7: &quot;soon&quot; is not a span of time. Write a number and its unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d. [SCENARIO_BAD_DURATION]" type="mistake">broken.yaml:5:7: &quot;soon&quot; is not a span of time. Write a number and its unit (us, ms, s, m, h, d), such as 50ms, 1.5s or 7d. [SCENARIO_BAD_DURATION]
      broken.yaml:6:8: Found the number 3 where a list is expected. Write \`steps: [{ at: 30s, do: { stop: m1 } }]\`. [SCENARIO_WRONG_TYPE]</error>
          </testcase>
        </testsuite>
        <testsuite name="good" tests="1" failures="0" errors="0" skipped="0" time="T">
          <properties>
            <property name="etcdsim" value="X"/>
            <property name="node" value="X"/>
          </properties>
          <testcase classname="good" name="seed 1" file="good.yaml" time="T">
            <properties>
              <property name="fingerprint" value="83ef3ed53c7796ae"/>
              <property name="history" value="538716dd6428acfd"/>
            </properties>
          </testcase>
        </testsuite>
      </testsuites>
      "
    `)
    expect(JSON.parse(readFileSync(json, 'utf8'))).toMatchObject({
      passed: 1,
      broken: [{ issues: [{ line: 5 }, { line: 6 }] }],
    })
  })

  test('two cannot both have standard output', async () => {
    const { code, err } = await etcdsim('run', good, '--reporter', 'github', '--reporter', 'junit')

    expect({ code, err }).toMatchInlineSnapshot(`
      {
        "code": 2,
        "err": "Two reports want standard output: github and junit. Give one of them a file, such as \`--reporter junit=out/report\`. [CLI_TWO_REPORTS]
      ",
      }
    `)
  })

  test('GitHub hears of each line once, from the root of the repository, and of each scenario first', async () => {
    const two = `${LONELY}expect:\n  - { by: 3s, leader: m1 }\n  - { by: 4s, leader: m1 }\n`
    const file = fileOf('two.yaml', two)
    const page = fileOf('page.md', '')
    const env = { GITHUB_WORKSPACE: dirname(dirname(file)), GITHUB_STEP_SUMMARY: page }
    const words = ['run', file, bad, '--seeds', '1..4', '--reporter', 'github']
    const { out } = await session(words, { env })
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
    expect(steady(readFileSync(page, 'utf8'))).toMatchInlineSnapshot(`
      "0 passed, 8 failed (etcdsim X, Node Y)

      | scenario | seeds | reason | repeat it |
      | --- | --- | --- | --- |
      | two | with 4 of 4 seeds: 1-4 | Expected { by: 3s, leader: m1 }, but no etcd runs. | \`etcdsim run two.yaml --seed 1\` |
      | bad | with 4 of 4 seeds: 1-4 | Expected { by: 3s, leader: m1 }, but no etcd runs. | \`etcdsim run bad.yaml --seed 1\` |
      | two | with 4 of 4 seeds: 1-4 | Expected { by: 4s, leader: m1 }, but no etcd runs. | \`etcdsim run two.yaml --seed 1\` |

      "
    `)
  })

  test('failing seeds are named, all of them', async () => {
    const { out } = await etcdsim('run', bad, '--seeds', '9007199254740980..9007199254740991')

    expect(out).toContain('failed with 12 of 12 seeds: 9007199254740980-9007199254740991')
  })
})

describe('a part of the runs', () => {
  const runsIn = async (...words: readonly string[]): Promise<readonly string[]> => {
    const { out } = await etcdsim('run', ...words, '--reporter', 'ndjson')
    const reports = out.split('\n').slice(0, -1)
    return reports.map((line) => JSON.parse(line)).map(({ name, seed }) => `${name} ${seed}`)
  }

  test('all shards together have each run once, and equally many', async () => {
    const files = [good, odd, bad]
    const parts = await Promise.all(
      [1, 2, 3, 4].map((part) => runsIn(...files, '--seeds', '1..3', '--shard', `${part}/4`)),
    )

    expect(parts.map(({ length }) => length)).toEqual([3, 2, 2, 2])
    expect(parts.flat().sort()).toEqual(
      await runsIn(...files.toReversed(), '--seeds', '1..3').then((all) => [...all].sort()),
    )
  })

  test('--bail ends after so many failures, --for after a time, and both say so', async () => {
    const bailed = await etcdsim('run', bad, '--seeds', '1..9', '--bail', '2')
    const timed = await etcdsim('run', good, '--seeds', '1..9', '--for', '0s')

    // Who has run nothing has tested nothing.
    expect([bailed.code, timed.code]).toEqual([1, 1])
    expect(bailed.out).toMatch(/stopped after 2 of 9 runs\n$/)
    expect(timed.out).toMatch(/stopped after 0 of 9 runs\n$/)
  })

  test('with --for, every story has had some seeds before one has had all', async () => {
    const { out } = await etcdsim('run', good, odd, '--seeds', '1..60', '--for', '1h')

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

  test('who is stopped from outside tells what is finished, and is not green', async () => {
    const interrupted = () => Promise.resolve()
    const words = ['run', good, '--seeds', '1..9', '--reporter', 'junit']
    const { code, out } = await session(words, { interrupted })

    expect(code).toBe(1)
    expect(out).toMatch(/<\/testsuites>\n<!-- stopped after \d of 9 runs -->\n$/)
  })

  test('--failed runs again what an earlier report has as failed', async () => {
    const report = fileOf('earlier.json', '')
    const mended = fileOf('mended.yaml', 'title: Nothing else\n')
    await etcdsim('run', good, bad, mended, '--seeds', '1..2', '--reporter', `json=${report}`)
    fileOf('mended.yaml', LONELY)

    expect(await runsIn('--failed', report)).toEqual(['mended 1', 'bad 1', 'bad 2'])
  })

  test('a story that is true of its own seed only runs once', async () => {
    const own = fileOf('own.yaml', `${LONELY}any-seed: false\n`)
    const { out } = await etcdsim('run', own, '--seeds', '5..9')

    expect(out).toMatch(/^ok {6}own .* seed 1 .*\(any-seed: false, so its own seed only\)$/m)
  })
})

test('what is known to fail is no failure, and red when it passes', async () => {
  const known = fileOf(
    'known.yaml',
    `${LONELY}fails: issue 123\nexpect: [{ by: 3s, leader: m1 }]\n`,
  )
  const fixed = fileOf('fixed.yaml', `${LONELY}fails: issue 123\n`)
  const one = await etcdsim('run', known, '--reporter', 'junit')
  const other = await etcdsim('run', fixed)

  expect([one.code, other.code]).toEqual([0, 1])
  expect(one.out).toContain('<skipped message="Known to fail: issue 123.">')
  expect(other.out).toContain('It passes, and the file says that it fails (issue 123).')
})

describe('traces', () => {
  test('of an earlier version tell what has changed since', async () => {
    const traces = join(dirname(good), 'before')
    await etcdsim('run', good, bad, '--trace', traces)
    const path = join(traces, 'bad-1.ndjson')
    writeFileSync(path, readFileSync(path, 'utf8').replace('"boot":1', '"boot":2'))
    const { code, out } = await etcdsim('run', good, odd, bad, '--against', traces)

    expect(code).toBe(1)
    expect(steady(out).replace(/\d+\.\d+\.\d+/g, 'X')).toMatchInlineSnapshot(`
      "etcdsim X, Node Y
      ok      good                   seed 1  5s  2 events  83ef3ed53c7796ae
      ok      odd                    seed 1  5s  2 events  83ef3ed53c7796ae
      new      odd  seed 1   there is no trace of it
      FAILED  bad                    seed 1  5s  2 events  83ef3ed53c7796ae
        bad.yaml:6:10: Expected { by: 3s, leader: m1 }, but no etcd runs.
        Repeat it: etcdsim run bad.yaml --seed 1
      changed  bad  seed 1   at 0s: m1 machine.powered-on with boot 1, where X had 2
      2 stories compared with etcdsim X: 1 tell the same, 1 another. 2 passed, 1 failed
      "
    `)
  })

  test('are kept of failures only, if wanted', async () => {
    const traces = join(dirname(good), 'failed')
    await etcdsim('run', good, bad, '--trace', traces, '--trace-of', 'failed')

    expect(readdirSync(traces)).toEqual(['bad-1.ndjson'])
  })
})

test('what is hardly meant is told, and runs', async () => {
  const odd = `${LONELY}expect: [{ never: { journal: "became.*leader" } }]\n`
  const { code, err } = await etcdsim('run', fileOf('pattern.yaml', odd))

  expect({ code, err: steady(err).split('\n')[0] }).toMatchInlineSnapshot(`
    {
      "code": 0,
      "err": "warning: pattern.yaml:6:30: "became.*leader" is looked for as it stands, with its dots and stars. Write \`journal: { matches: "became.*leader" }\` for a pattern. [SCENARIO_PLAIN_PATTERN]",
    }
  `)
})

describe('folders', () => {
  test('have those in them, too, but for user-data', async () => {
    const folder = mkdtempSync(join(dirname(good), 'deep-'))
    for (const below of ['', 'inner', 'user-data']) {
      mkdirSync(join(folder, below), { recursive: true })
      writeFileSync(join(folder, below, 'a.yaml'), LONELY)
    }

    expect((await etcdsim('run', folder)).out).toContain('2 passed, 0 failed')
  })

  test('that are missing are not replaced by the stories of the package', async () => {
    const before = process.cwd()
    process.chdir(dirname(good))
    const { code, err } = await etcdsim('run', 'scenarios').finally(() => process.chdir(before))

    expect({ code, err }).toMatchInlineSnapshot(`
      {
        "code": 2,
        "err": "There is no folder "scenarios" here. The stories that come with etcdsim are run by --packaged. [CLI_NO_FOLDER]
      ",
      }
    `)
  })
})

describe('several processes', () => {
  test('give the same text as one', async () => {
    const words = ['run', bad, '--seeds', '1..4']
    const again = [process.execPath, '--import', 'tsx', resolve('src/frontends/cli/main.ts')]
    const alone = await session(words)
    const together = await session([...words, '--jobs', '2'], { again })

    expect(together).toEqual(alone)
    expect(together.out).toContain('0 passed, 4 failed')
  }, 60_000)

  test('one that dies is a failure of each run it has not told', async () => {
    const dying = [process.execPath, '-e', 'process.kill(process.pid, "SIGKILL")', '--']
    const { code, out } = await session(['run', good, '--jobs', '2'], { again: dying })

    expect({ code, out: steady(out) }).toMatchInlineSnapshot(`
      {
        "code": 1,
        "out": "etcdsim X, Node Y
      FAILED  good                   seed 1
        The process that should have run this was ended by SIGKILL before it had told how it went.
        Repeat it: etcdsim run good.yaml --seed 1
      0 passed, 1 failed
      ",
      }
    `)
  })

  test('one that cannot be started is told, too', async () => {
    const { out } = await session(['run', good, '--jobs', '2'], { again: ['/nowhere/node'] })

    expect(out).toContain('could not be started (spawn /nowhere/node ENOENT)')
  })
})

test('--twice tells of a scenario that repeats nothing more', async () => {
  const { code, out } = await etcdsim('run', good, '--twice')

  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining('1 passed, 0 failed') })
})

test('schema prints a JSON Schema with every word of a scenario', async () => {
  const { code, out } = await etcdsim('schema')
  const schema = JSON.parse(out)

  expect(code).toBe(0)
  expect(Object.keys(schema.properties)).toContain('machines')
  expect(schema.required).toEqual(['title', 'edition', 'seed', 'machines', 'ends'])
})

test('a folder without traces is refused before any run, by one process and by several', async () => {
  const words = ['run', good, bad, '--against', dirname(dirname(good))]
  const one = await session(words)
  const several = await session([...words, '--jobs', '2'], { again: ['/nowhere/node'] })

  expect(one).toMatchObject({ code: 2, out: '' })
  expect(one.err).toContain('[CLI_NO_TRACES]')
  expect(several).toEqual(one)
})
