// Users' text in what other programs read: a shell, Perl's TAP parser and GitHub's Markdown.

import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { escapeOutput } from '../../../src/base/text/escape.ts'
import { shellQuote } from '../../../src/base/text/shell-quote.ts'
import { formatReproCommand } from '../../../src/harness/run/run.ts'
import { loadScenario } from '../../../src/node.ts'
import { IS_WINDOWS } from '../../support/platform.ts'
import { etcdsim, IDLE_MACHINE, runCli, writeTempFile } from './run-cli.ts'

const failing = writeTempFile('bad.yaml', `${IDLE_MACHINE}expect: [{ at: 1s, leader: m1 }]\n`)
const PIECES = [...'\u001b\n\t\r\u202e\u0085\'"`$\\%-! é障', '##[', '::', '[31m', '%s', '\\n']

test.skipIf(IS_WINDOWS)('a shell reads a printed argument as it was', () => {
  const word = fc.array(fc.constantFrom(...PIECES), { maxLength: 5 }).map((parts) => parts.join(''))
  const args = fc.sample(word, { numRuns: 500, seed: 1 })

  const command = escapeOutput(`printf '%s\\0' ${args.map(shellQuote).join(' ')}`)

  expect(execFileSync('sh', ['-c', command], { encoding: 'utf8' }).split('\0')).toEqual([
    ...args,
    '',
  ])
})

test('a printed command does not have a file as an option', () => {
  const scenario = { ...loadScenario(failing), file: '-dash.yaml' }

  expect(formatReproCommand(scenario, '1', [])).toBe('etcdsim run ./-dash.yaml --seed 1')
})

test.each([failing, 'new-cluster', 'two-worlds'])(
  'walk passes no colour code of a seed to the terminal: %s',
  async (name) => {
    const { out, err } = await etcdsim('walk', name, '--seed', 'a\u001b[31mb')

    expect(out).toContain('seed a')
    expect(out + err).not.toContain('\u001b')
  },
)

test("GitHub's summary keeps a backtick of a command, and has no control character", async () => {
  const summary = writeTempFile('summary.md', '')

  await runCli(['run', failing, '--seed', 'a`b\n\u0007c', '--reporter', 'github'], {
    env: { GITHUB_STEP_SUMMARY: summary },
  })

  expect(readFileSync(summary, 'utf8')).toContain(`--seed "$(printf 'a\`b\\012\\007c')" \`\` |`)
  expect(readFileSync(summary, 'utf8')).not.toContain('\u0007')
})

const hasTapParser = spawnSync('perl', ['-MTAP::Parser', '-MJSON::PP', '-e1']).status === 0

const READ_TAP = `
  my $parser = TAP::Parser->new({ tap => join('', <STDIN>) });
  my @details;
  while (my $line = $parser->next) { push @details, $line->data if $line->is_yaml }
  print JSON::PP->new->encode({ details => \\@details, errors => [$parser->parse_errors] });`

test.runIf(hasTapParser)('the parser of `prove` reads the details of a failure', async () => {
  const steps = 'steps: [{ at: 3s, crash: m1 }]\nexpect: [{ at: 4s, leader: m1 }]'
  const file = writeTempFile('tap.yaml', `cluster: 1\n${steps}\nduration: 5s`)
  const { out } = await etcdsim(
    'fuzz',
    file,
    '--runs',
    '1',
    '--shrink-time',
    '0s',
    '--reporter',
    'tap',
  )
  const [, yaml = ''] = /^ {2}---\n(.*?)^ {2}\.\.\.$/ms.exec(out) ?? []

  const json = execFileSync('perl', ['-MTAP::Parser', '-MJSON::PP', '-e', READ_TAP], { input: out })

  const { details, errors } = JSON.parse(`${json}`)
  expect(errors).toEqual([])
  expect(details[0]).toEqual(parse(yaml, { schema: 'failsafe' }))
  expect(details[0].details.join()).toContain(': ')
})
