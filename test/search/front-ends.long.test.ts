// Gives one case to every front end of the search: a cluster, and options that allow a single fault.

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { check, type SearchResult } from '../../src/frontends/testing/testing.ts'
import { scenario } from '../../src/index.ts'
import { documentFromScenario } from '../../src/search/document.ts'
import { runGeneratedBaseline } from '../../src/search/generated.ts'
import { createCases } from '../../src/search/scenario-cases.ts'
import { etcdsim } from '../frontends/cli/run-cli.ts'
import { nameExemptions } from './subjects.ts'

const [home, folder] = [process.cwd(), mkdtempSync(join(tmpdir(), 'etcdsim-front-ends-'))]
beforeAll(() => process.chdir(folder))
afterAll(() => {
  process.chdir(home)
  rmSync(folder, { recursive: true })
})

const COMMAND = `
  for (const url of process.env.ETCD_ENDPOINTS.split(',')) {
    await fetch(url + '/version', { signal: AbortSignal.timeout(300) }).catch(() => {})
    await new Promise((resolve) => setTimeout(resolve, 100))
  }`

const nameFailure = (report: string) => /[\w-]+(?= was violated)/.exec(report)?.[0] ?? report

const fromLibrary = (result: Promise<SearchResult>) =>
  result.then(
    (passed) => nameExemptions(passed) || 'passed',
    ({ message }) => nameFailure(message),
  )

async function fromCommand(args: string, ...rest: string[]): Promise<string> {
  const { code, out, err } = await etcdsim(...args.split(' '), ...rest)
  if (code !== 0) return nameFailure(out + err)
  return out.includes('a step has left without its data') ? 'wiped' : 'passed'
}

test.each([
  { kind: 'kill', bugs: [], verdict: 'passed' },
  { kind: 'wipe', bugs: [], verdict: 'wiped' },
  // systemd restarts etcd only after the body or the command has ended.
  { kind: 'kill', bugs: ['term-reset-on-restart'], verdict: 'raft-promises-kept' },
] as const)(
  '$kind with the bugs $bugs gives $verdict',
  { timeout: 120_000 },
  async ({ kind, bugs, verdict }) => {
    const cluster = { cluster: 3, bugs: [...bugs] }
    const timed = { ...cluster, duration: '16s' }
    const faults = { kinds: [kind], max: 1, within: '0s' } as const
    const options = { seed: 1, runs: 1, shrinkTime: '0s', faults } as const
    const args = `--seed 1 --shrink-time 0s --kind ${kind} --max-faults 1`
    writeFileSync('case.yaml', JSON.stringify(timed))
    const baseline = runGeneratedBaseline(documentFromScenario(scenario(timed)), {})
    const generated = createCases(baseline, '1', {
      faults: { ...faults, after: '15s', within: '15s' },
    }).run()

    expect([
      nameExemptions(generated) || (generated.run.failures[0]?.name ?? 'passed'),
      await fromCommand(`fuzz case.yaml ${args} --after 15s --within 15s`),
      await fromLibrary(check(cluster, options)),
      await fromLibrary(check(cluster, options, (world) => world.advance('1s'))),
      await fromCommand(
        `exec --scenario case.yaml ${args} --within 0s --`,
        process.execPath,
        '--input-type=module',
        '-e',
        COMMAND,
      ),
    ]).toEqual(Array(5).fill(verdict))
  },
)
