// The law that no secret of user-data reaches an output, and that leaving it out changes no verdict.

import { mkdtempSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path/posix'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { stringify } from 'yaml'
import { EMBEDDED_ID, type EmbeddedContent } from '../../src/frontends/playground/embedded.ts'
import { execute } from '../../src/frontends/playground/execute.ts'
import { parseLink } from '../../src/frontends/playground/link.ts'
import { lintDocument } from '../../src/harness/scenario/lint-document.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { reduceUserData } from '../../src/harness/scenario/reduce/reduce.ts'
import { serializeScenario } from '../../src/harness/scenario/serialize/serialize.ts'
import { type Run, runScenario } from '../../src/index.ts'
import { etcdsim } from '../frontends/cli/run-cli.ts'
import { propertyRuns } from '../support/long-suite.ts'
import { FORMATS, findSecrets, recipes, writeUserData } from './secrets.ts'

/** Fails on purpose. */
const toScenario = (userData: string, isInStep = false): string =>
  stringify(
    {
      'etcd-version': '3.6',
      machines: [
        { name: 'm1', 'private-ipv4': '10.0.0.1', 'boot-at': '0s', 'user-data': userData },
      ],
      expect: [{ at: '4s', store: { a: 'b' }, on: 'm1' }],
      steps: isInStep ? [{ at: '3s', reboot: { machine: 'm1', 'user-data': userData } }] : [],
      duration: '5s',
    },
    { aliasDuplicateObjects: false, lineWidth: 0 },
  )

const load = (userData: string, isInStep = false) =>
  parseScenario(toScenario('node.conf', isInStep), { file: 'a.yaml', read: () => userData })

/** What is skipped is named with its secrets, so only the places are compared. */
const verdictOf = ({ failures, warnings, trace }: Run) => ({
  failures: failures.map(({ kind, name, at }) => [kind, name, at]),
  warnings: warnings.map(({ kind, message }) => [kind, /^\S+:\d+/.exec(message)?.[0]]),
  events: [...trace].map(({ t, event }) => `${t} ${event.kind}`),
})

const readEmbedded = (html: string): EmbeddedContent =>
  JSON.parse(new RegExp(`id="${EMBEDDED_ID}">(.*?)</script>`).exec(html)?.[1] ?? '')

describe.each(FORMATS)('user-data as %s', (format) => {
  test('gives the library no secret, and the verdict and issues of the original', () => {
    const property = fc.property(recipes(format), (recipe) => {
      const original = writeUserData(recipe)
      const reduced = reduceUserData(original)
      const scenario = load(original)
      const run = runScenario(scenario)
      const machines = scenario.machines.map((machine) => ({ ...machine, userData: original }))
      const { yaml, files } = serializeScenario(load(original, true))
      const issues = lintDocument('node.conf', original)
      const outputs = JSON.stringify([[...run.trace], run.report(), run.warnings, issues])
      const listIssues = (text: string) => lintDocument('', text).map((one) => [one.code, one.line])

      expect(
        [reduced, yaml, ...files.values(), outputs].flatMap((one) => findSecrets(one)),
      ).toEqual([])
      expect(reduceUserData(reduced)).toBe(reduced)
      expect(verdictOf(run)).toEqual(verdictOf(runScenario({ ...scenario, machines })))
      expect([...run.trace].some(({ event }) => event.kind === 'etcd.started')).toBe(
        format !== 'script',
      )
      expect(listIssues(reduced)).toEqual(listIssues(original))
      expect(runScenario(load(writeUserData(recipe, 'other'), true)).fingerprint).toBe(
        runScenario(load(original, true)).fingerprint,
      )
    })
    fc.assert(property, { numRuns: propertyRuns(100) })
  })

  test('gives no command a secret, and each output replays the run', async () => {
    const property = fc.asyncProperty(recipes(format), fc.boolean(), async (recipe, isInline) => {
      const [input, output] = ['in', 'out'].map((name) => mkdtempSync(join(tmpdir(), name))) as [
        string,
        string,
      ]
      const [file, config] = [join(input, 'a.yaml'), join(input, 'node.conf')]
      const at = (name: string) => join(output, name)
      const original = writeUserData(recipe)
      writeFileSync(config, original, 'latin1')
      writeFileSync(file, toScenario(isInline && format !== 'gzip' ? original : 'node.conf', true))
      const reporters = ['html', 'json', 'junit', 'tap', 'github'].map(
        (name) => `--reporter=${name}=${at(name)}`,
      )
      const trace = at('a-1.ndjson')
      const printed = []
      for (const args of [
        [
          'run',
          file,
          '--shrink',
          '--output',
          output,
          '--trace',
          output,
          '--resume',
          at('resume'),
          '--reporter=pretty',
          ...reporters,
        ],
        ['validate', file, config],
        ['validate', '--as-upstream', config],
        ['walk', file, '--cast', at('cast')],
        ['inspect', 'journal', file],
        ['playground', file, '--save', at('page')],
        ['playground', trace, '--save', at('trace-page')],
      ])
        printed.push(await etcdsim(...args))
      const written = readdirSync(output, { recursive: true, encoding: 'utf8' })
        .filter((name) => statSync(at(name)).isFile())
        .map((name) => readFileSync(at(name), 'latin1'))
      const { fingerprint } = runScenario(load(original, true))
      const { scenarios, report } = readEmbedded(readFileSync(at('html'), 'utf8'))
      const link = parseLink(report?.results[0]?.failures[0]?.link ?? '')?.run
      const library = { scenarios: {}, files: {}, version: '' }
      const { replay } = JSON.parse(readFileSync(trace, 'utf8').replace(/\n.*/s, '')).scenario
      const included: string[] = [replay.files, scenarios[0]?.edits].flatMap(Object.values)
      const shrunk = at('a-1/shrunk.yaml')

      expect(printed.filter(({ err }) => err.includes('error: '))).toEqual([])
      expect(
        [JSON.stringify(printed), ...written, ...included].flatMap((one) => findSecrets(one)),
      ).toEqual([])
      expect(printed[0]?.out).toContain(fingerprint)
      expect(
        link && execute({ edits: {}, ...scenarios[0], ...link }, library).run.fingerprint,
      ).toBe(fingerprint)
      expect(
        runScenario(
          parseScenario(replay.yaml, { file: 'a.yaml', read: (name) => replay.files[name] }),
        ).fingerprint,
      ).toBe(fingerprint)
      // A script starts no etcd, so there is no failure of a cluster to shrink.
      if (format === 'script') return
      const withOriginal = parseScenario(readFileSync(shrunk, 'utf8'), {
        file: 'a.yaml',
        read: () => original,
      })
      expect(await etcdsim('run', shrunk)).toMatchObject({
        code: 1,
        out: expect.stringContaining(runScenario(withOriginal).fingerprint),
      })
    })
    await fc.assert(property, { numRuns: propertyRuns(10), endOnFailure: true })
  })
})
