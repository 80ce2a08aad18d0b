import { appendFileSync, readFileSync, writeFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { etcdsim, writeTempFile } from './run-cli.ts'

let files = 0
const createFile = (extension: string, text = '') =>
  writeTempFile(`resume-${++files}.${extension}`, text)

const scenarioText = (leader: string) =>
  `cluster: 1\nexpect: [{ at: 5s, leader: ${leader} }]\nduration: 5s\n`

const run = (scenario: string, part: string, ...options: string[]) =>
  etcdsim('run', scenario, '--resume', part, ...options)

const listSeeds = (part: string) =>
  readFileSync(part, 'utf8')
    .trimEnd()
    .split('\n')
    .flatMap((line) => JSON.parse(line).seed ?? [])

describe('--resume', () => {
  test('runs only the seeds that the file does not have yet, also after a partial line', async () => {
    const [scenario, part] = [createFile('yaml', scenarioText('m1')), createFile('ndjson')]
    await run(scenario, part, '--seeds', '1..2')
    appendFileSync(part, '{"name":"resu')

    expect(await run(scenario, part, '--seeds', '1..3')).toMatchObject({ code: 0 })
    expect(listSeeds(part)).toEqual(['1', '2', '3'])
  })

  test('runs a changed scenario again, and the merged report has only the new result', async () => {
    const [scenario, part] = [createFile('yaml', scenarioText('m1')), createFile('ndjson')]
    for (const [leader, code] of [
      ['m1', 0],
      ['none', 1],
      ['m1', 0],
    ] as const) {
      writeFileSync(scenario, scenarioText(leader))

      expect(await run(scenario, part)).toMatchObject({ code })
      expect(await etcdsim('merge-reports', part)).toMatchObject({
        code,
        out: expect.stringContaining('of 1 as expected'),
      })
    }
  })

  test('runs a scenario again if a file that it includes has changed', async () => {
    const steps = createFile('ndjson', '{"at":"4s","etcdctl":"put a 1"}\n')
    const scenario = createFile('yaml', `${scenarioText('m1')}steps-file: ${steps}\n`)
    const part = createFile('ndjson')
    expect(await run(scenario, part)).toMatchObject({ code: 0 })

    writeFileSync(steps, '{"at":"4s","crash":"m1"}\n')

    expect(await run(scenario, part)).toMatchObject({ code: 1 })
  })

  test('does not use a result for --check-determinism that was recorded without it', async () => {
    const [scenario, part] = [createFile('yaml', scenarioText('m1')), createFile('ndjson')]
    await run(scenario, part)
    await run(scenario, part, '--check-determinism')

    expect(listSeeds(part)).toEqual(['1', '1'])
  })

  test('leaves a file of another kind unchanged', async () => {
    const notes = createFile('txt', 'first\nsecond')

    const { code, err } = await run(createFile('yaml', scenarioText('m1')), notes)

    expect({ code, text: readFileSync(notes, 'utf8') }).toEqual({ code: 2, text: 'first\nsecond' })
    expect(err).toContain('CLI_NOT_A_RESUME_FILE')
  })
})

describe('merge-reports', () => {
  async function runShards(...shards: string[]) {
    const scenario = createFile('yaml', scenarioText('m1'))
    const parts = shards.map(() => createFile('ndjson'))
    for (const [index, shard] of shards.entries())
      await run(scenario, parts[index] ?? '', '--seeds', '1..6', '--shard', shard)
    return { scenario, parts }
  }

  test('passes when all shards are complete', async () => {
    const { parts } = await runShards('1/3', '2/3', '3/3')

    expect(await etcdsim('merge-reports', ...parts)).toMatchObject({
      code: 0,
      out: expect.stringContaining('6 passed, 0 failed'),
    })
  })

  test('fails when a shard is missing, even if another is there twice', async () => {
    const { parts } = await runShards('1/3', '3/3', '3/3')

    expect(await etcdsim('merge-reports', ...parts)).toMatchObject({
      code: 1,
      out: expect.stringContaining('4 of 6 runs have a result. Missing shards of 3: 2.'),
    })
    expect(await etcdsim('merge-reports', ...parts, '--allow-incomplete')).toMatchObject({
      code: 0,
    })
  })

  test('fails when a shard was cut short', async () => {
    const { parts } = await runShards('1/2', '2/2')
    const [first = ''] = parts
    writeFileSync(first, readFileSync(first, 'utf8').replace(/.*\n$/, ''))

    expect(await etcdsim('merge-reports', ...parts)).toMatchObject({
      code: 1,
      out: expect.stringContaining('5 of 6 runs'),
    })
  })

  test('fails when the shards ran different versions of a scenario', async () => {
    const { scenario, parts } = await runShards('1/2')
    const second = createFile('ndjson')
    writeFileSync(scenario, scenarioText('any'))
    await run(scenario, second, '--seeds', '1..6', '--shard', '2/2')

    expect(await etcdsim('merge-reports', ...parts, second)).toMatchObject({ code: 1 })
  })

  test('fails when a scenario of the job was invalid', async () => {
    const part = createFile('ndjson')
    await run(createFile('yaml', scenarioText('m1')), part, createFile('yaml', 'nonsense: 1'))

    expect(await etcdsim('merge-reports', part)).toMatchObject({
      code: 1,
      out: expect.stringContaining('is not a valid scenario'),
    })
  })

  test('rejects a named file without results', async () => {
    const { parts } = await runShards('1/1')

    expect(await etcdsim('merge-reports', ...parts, createFile('ndjson'))).toMatchObject({
      code: 2,
    })
  })
})
