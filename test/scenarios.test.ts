import { describe, expect, test } from 'vitest'
import { suggestNextCommands } from '../src/frontends/cli/walk/print.ts'
import { builtinPath, builtinScenarios } from '../src/harness/files/package.ts'
import { evaluateRun, type Run } from '../src/harness/run/run.ts'
import { renderWalkthrough } from '../src/harness/view/walk.ts'
import { runScenario, Simulation } from '../src/index.ts'
import { loadScenario } from '../src/node.ts'
import { FINGERPRINTS_FILE, omitExactTimes, readFingerprints } from './support/golden.ts'
import { longTest, sampleCases } from './support/long-suite.ts'

/** Extracts the parts of a run that must be equal between equivalent runs. */
function comparableParts(run: Run) {
  const { fingerprint, end, expectations, violations, registry } = run
  return { fingerprint, end, expectations, violations, registry, events: [...run.trace] }
}

const FIRST_LESSONS = [
  'new-cluster',
  'stale-token',
  'split-brain',
  'leader-partition',
  'ttl-expiry',
]
/** The most lines that one of the first lessons may take at a width of 80 columns. */
const MAX_LESSON_LINES = 100

/** `npm test` runs the scenarios of the two source documents, and one for current etcd. */
const SCENARIOS = sampleCases(builtinScenarios(), [
  'new-cluster',
  'stale-token',
  'split-brain',
  'add-a-member',
])
const FORKED_SCENARIOS = sampleCases(SCENARIOS)

const fingerprints = new Map<string, string>()

describe.each(SCENARIOS)('%s', (name) => {
  const scenario = loadScenario(builtinPath(name), name)
  let received = 0
  const run = runScenario(scenario, {
    listener: () => {
      received += 1
    },
  })
  fingerprints.set(name, run.fingerprint)

  // The golden walkthrough below names any known bug that the run hits.
  test('meets its expectations', () => {
    expect(run.verdict).toMatchObject({ kind: 'passed' })
  })

  test('matches its golden walkthrough, in which no row of the diagram is truncated', async () => {
    const transcript = renderWalkthrough(run, { width: 80, explain: true })
    const diagram = transcript.slice(0, transcript.indexOf('Events'))

    // An ellipsis directly after the time marks a collapsed bootstrap.
    expect(diagram.filter((line) => /^ +(\d+d )?[\d:]+\.\d{3}s? +[^ …].*…/.test(line))).toEqual([])
    await expect(omitExactTimes(`${transcript.join('\n')}\n`)).toMatchFileSnapshot(
      `golden/${name}.txt`,
    )
  })

  if (FIRST_LESSONS.includes(name))
    test('is short, gives no advice, ends with its takeaway and does not fix its seed', () => {
      const next = suggestNextCommands(run, 'etcdsim')
      const lines = renderWalkthrough(run, { width: 80, next })

      expect(run.warnings).toEqual([])
      expect(lines.length).toBeLessThanOrEqual(MAX_LESSON_LINES)
      expect(lines.filter((line) => /^ (cause|effect|fix) /.test(line))).toEqual([])
      expect(lines.filter((line) => /\(\d+( lines:)?$/.test(line))).toEqual([])
      expect(lines.slice(lines.lastIndexOf('')).join(' ').replace(/ +/g, ' ')).toBe(
        ` takeaway ${scenario.narration.takeaway}`,
      )
      // test/property/any-seed.test.ts runs such a scenario, narration included, with many seeds.
      expect(scenario.fixedSeed).toBe(false)
    })

  if (FORKED_SCENARIOS.includes(name))
    test('gives the same result without a listener and when forked halfway', () => {
      expect(received).toBe(run.trace.length)
      const original = Simulation.start(scenario)
      const start = original.runUntil(scenario.endsAt / 2)
      const fork = original.fork()

      for (const half of [fork, original]) {
        const rest = half.runUntil(scenario.endsAt)
        const end = { ...rest, events: start.events + rest.events }
        expect(comparableParts(evaluateRun(half, end))).toEqual(comparableParts(run))
      }
    })

  if (name === 'ttl-expiry')
    test('calls every successful registration "registered"', () => {
      expect(renderWalkthrough(run).filter((line) => /stored|─ registered/.test(line))).toEqual([
        expect.stringContaining('registered'),
        expect.stringContaining('registered'),
      ])
    })

  test('survives being sent to a worker process as JSON', () => {
    expect(JSON.parse(JSON.stringify(scenario))).toEqual(scenario)
  })

  test('provides the command that reproduces the run', () => {
    expect(run.reproCommand).toBe(`etcdsim run ${name} --seed ${scenario.seed}`)
  })
})

test('the built-in scenarios have their pinned fingerprints', async () => {
  const pinned = readFingerprints()
  // A scenario that this suite leaves out keeps its row.
  const rows = builtinScenarios().map(
    (name) => `${fingerprints.get(name) ?? pinned.get(name)}  ${name}\n`,
  )

  await expect(rows.join('')).toMatchFileSnapshot(FINGERPRINTS_FILE)
})

longTest.each(['1', '4242'])(
  'leader-partition sends carol to the old leader once with seed %s',
  (seed) => {
    const run = runScenario(loadScenario('scenarios/leader-partition.yaml'), { seed })

    const text = renderWalkthrough(run).join(' ')

    expect(text.match(/append (10-)?11\b/g)).toHaveLength(1)
  },
)

longTest('reboot-leader draws its election, including the pre-vote that is ignored', () => {
  const text = renderWalkthrough(runScenario(loadScenario('scenarios/reboot-leader.yaml'))).join(
    '\n',
  )
  const labels = text.match(/(pre-)?vote(\? \(ignored\)|\?| yes| no)(?= [─│]|$)/gm)

  expect(labels).toEqual(['pre-vote? (ignored)', 'pre-vote?', 'pre-vote yes', 'vote?', 'vote yes'])
  // Only the first paragraph shows heartbeats, and one for each follower.
  expect(
    text
      .match(/^ +\S+s .*heartbeat/gm)
      ?.map(Number.parseFloat)
      .map(Math.floor),
  ).toEqual([3, 3])
})

longTest('omits the takeaway after a run that it was not written for', () => {
  const scenario = loadScenario('scenarios/stale-token.yaml')
  const hasTakeaway = (run: Run) => renderWalkthrough(run).some((line) => /^ takeaway/.test(line))
  const steps = [
    ...scenario.narration.steps,
    { step: 8, text: '', when: { kind: 'machine.wiped' } },
  ]
  const harmlessBug = runScenario(scenario, { bugs: ['watch-skips-history'] })

  expect(hasTakeaway(runScenario(scenario))).toBe(true)
  expect([harmlessBug.verdict.kind, hasTakeaway(harmlessBug)]).toEqual(['passed', false])
  expect(
    hasTakeaway(runScenario({ ...scenario, narration: { ...scenario.narration, steps } })),
  ).toBe(false)
  expect(hasTakeaway(runScenario({ ...scenario, steps: [] }))).toBe(false)
})

test.each(['fuzz:3.6', 'new-cluster'])('loadScenario says what to use instead of %s', (name) => {
  expect(() => loadScenario(name)).toThrow(/Only the command line accepts.*etcdsim\/testing/)
})

longTest('a fixed-seed scenario that fails with another seed says so', () => {
  const { failures } = runScenario(loadScenario('scenarios/discovery/late-joiner.yaml'), {
    seed: '2',
  })

  expect(failures[0]?.hint).toMatch(/`fixed-seed: true`: it is written for seed \d+ only/)
})
