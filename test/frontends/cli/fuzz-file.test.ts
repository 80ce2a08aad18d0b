import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path/posix'
import { expect, test } from 'vitest'
import { longTest } from '../../support/long-suite.ts'
import { etcdsim, writeTempFile } from './run-cli.ts'

const folder = dirname(writeTempFile('fuzz-file', ''))

/** Runs a command line in which no argument has a space. */
/** Splits a command line at its spaces, except those in the path of the temporary directory. */
const run = (line: string) =>
  etcdsim(
    ...line
      .replaceAll(tmpdir(), '$TMPDIR')
      .split(' ')
      .map((word) => word.replace('$TMPDIR', tmpdir)),
  )
const everyStep = (options: string) => run(`fuzz new-cluster --every-step ${options}`)
const CRASHES = '--kind crash --to 1200ms'

test('lists the faults that leave the bootstrap stuck, and prints a command for one', async () => {
  const { code, out } = await everyStep(CRASHES)
  const [, head = '', command = ''] =
    /^(xfail .*)\n(?:.*\n)*? {2}Reproduce: etcdsim (.*)/m.exec(out) ?? []

  expect(head).toMatch(/seed 1, fault \d+ {2}crash m1 after http\.\w+ on m1 at /)
  expect(out).toMatch(/^stuck \(token-state-without-cluster\) with \d+ faults?: \d/m)
  expect(out).toContain('not a proof')
  expect(code).toBe(0)
  const again = await run(command)
  expect(again.out).toContain(`${head}\n`)
  expect(again.out).toMatch(/^xfail .* 1 of 1 as expected/s)
})

test('counts the faults that had an effect, and fails if none had', async () => {
  const file = writeTempFile('single.yaml', 'cluster: 1\nduration: 5s\n')

  expect(await run(`fuzz ${file} --kind pause`)).toMatchObject({
    code: 0,
    out: expect.stringContaining('1 of 1 generated fault had an effect'),
  })
  expect(await run(`fuzz ${file} --every-step --kind partition-oneway`)).toMatchObject({
    code: 1,
    out: expect.stringMatching(/^0 of \d+ generated faults had an effect/m),
    err: expect.stringContaining('none of its faults had an effect'),
  })
})

test.each([
  ['--seeds 1..2', /^FAILED {2}idle +2 runs, inconclusive\n0 of 2 /],
  ['--seeds 1..26 --max-time 1h', /^FAILED {2}idle +26 runs, inconclusive\n.*, inconclusive /],
  ['--seed 2', /^FAILED {2}idle +1 run, inconclusive\n0 of 1 /],
  ['--seed 2 --reporter tap', /^Bail out! The search failed/m],
  ['--seed 2 --reporter junit', /<error message="The search failed/],
  ['--seed 2 --reporter json', /"problems": \[\s+"The search failed/],
  ['--seed 2 --reporter github', /^::error::The search failed/m],
])('the report of a search without an effective fault says so, with %s', async (options, text) => {
  const file = writeTempFile('idle.yaml', 'cluster: 1\nduration: 5s\n')

  const { code, out } = await run(`fuzz ${file} --kind partition-oneway ${options}`)

  expect([code, out]).toEqual([1, expect.stringMatching(text)])
})

test('merge-reports does not call a search without an effective fault ok', async () => {
  const file = writeTempFile('idle.yaml', 'cluster: 1\nduration: 5s\n')
  const part = join(folder, 'idle.ndjson')
  await run(`fuzz ${file} --kind partition-oneway --seeds 1..2 --resume ${part}`)

  const { code, out } = await run(`merge-reports ${part} --reporter junit=${part}.xml`)

  expect([code, out]).toEqual([1, expect.stringMatching(/^FAILED .*2 runs, inconclusive\n/)])
  expect(readFileSync(`${part}.xml`, 'utf8')).toContain('<error message="The search failed')
})

longTest('shards try every fault once, and merge-reports writes them as JUnit', async () => {
  const [parts, whole, merged] = ['parts', 'whole.xml', 'merged.xml'].map((name) =>
    join(folder, name),
  )
  const merge = () => run(`merge-reports ${parts} --reporter junit=${merged}`)
  await everyStep(`${CRASHES} --reporter junit=${whole}`)

  await everyStep(`${CRASHES} --shard 1/2 --resume ${parts}/1.ndjson`)
  expect(await merge()).toMatchObject({ code: 1, out: expect.stringContaining('INCOMPLETE') })
  expect(readFileSync(`${merged}`, 'utf8')).toMatch(
    /<error message="INCOMPLETE.*Missing shards of 2: 2/,
  )
  await everyStep(`${CRASHES} --shard 2/2 --resume ${parts}/2.ndjson`)
  expect(await merge()).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^\d+ of \d+ generated faults had an effect/m),
  })
  expect(readFileSync(`${merged}`, 'utf8')).toBe(readFileSync(`${whole}`, 'utf8'))
  expect(readFileSync(`${merged}`, 'utf8')).toContain('name="seed 1, fault 2"')
})

longTest(
  'exits with 1, prints the fault and shrinks the run if it creates a second cluster',
  async () => {
    const { code, out, err } = await everyStep(
      `--kind crash --from 4s --to 7s --shard 1/16 --bug assume-dead-means-new --output ${folder} --shrink-time 2s`,
    )
    const shrunk = await run(`run ${folder}/new-cluster-1/shrunk.yaml`)

    expect(out).toMatch(/^FAILED .* crash m\d .*\n {2}second-cluster: /m)
    expect(out).toMatch(/- \{ at: .*, crash: m\d/)
    expect(code).toBe(1)
    expect(err).toContain('Shrinking the failure for up to 2s.')
    expect(shrunk.out).toContain('Invariant one-bootstrap-per-token was violated')
  },
)

longTest('--faults 2 reports the second fault of a stuck run', async () => {
  const { out } = await everyStep('--faults 2 --kind pause crash --to 6s --shard 1/999')

  expect(out).toMatch(/fault 1 {2}pause m1 after .*, then crash m\d after /)
})

longTest('without --every-step, each seed draws one fault', async () => {
  const json = join(folder, 'drawn.json')
  const { code } = await run(`fuzz new-cluster --seeds 1..2 --reporter json=${json}`)
  const [first, second] = JSON.parse(readFileSync(json, 'utf8')).runs

  expect(code).toBe(0)
  expect(first.injected).toMatch(/^\S+ .*m\d.* after /)
  expect(second.injected).not.toBe(first.injected)
  expect(second.reproCommand).toBe('etcdsim fuzz new-cluster --seed 2')
  // `run` would repeat the seeds without their faults, and pass.
  expect(await run(`run --failed ${json}`)).toMatchObject({ code: 2 })
})

test.each([
  ['fuzz new-cluster --every-step --to 1ms', 'No member takes a step'],
  ['fuzz new-cluster --every-step --from 5s --to 1s', 'before it starts'],
  ['fuzz --every-step', 'accepts --every-step only with a scenario'],
  ['fuzz new-cluster --check-determinism', 'accepts --check-determinism only without a scenario'],
])('%s is an error, not a pass', async (line, message) => {
  expect(await run(line)).toEqual({ code: 2, out: '', err: expect.stringContaining(message) })
})

test('a shard without faults claims nothing', async () => {
  const { out } = await everyStep('--to 2s --shard 999/999')

  expect(out).toMatch(/^0 passed, 0 failed \(etcdsim .*\)\n$/)
})

longTest('no single fault gives the three-machine timeline a second cluster', async () => {
  expect(await everyStep('--shard 1/7')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^ok .* [1-9]\d+ of \d+ as expected/m),
  })
})

test('prints the warnings about the scenario as it is written', async () => {
  const file = writeTempFile(
    'unwritten.yaml',
    'cluster: 1\nexpect: [{ at: 5s, store: { /a: null }, on: m1 }]\nduration: 5s',
  )

  expect((await run(`fuzz ${file} --kind pause`)).out).toMatch(/warning.*unwritten: .*\/a/i)
})
