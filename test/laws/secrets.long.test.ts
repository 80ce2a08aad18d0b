// Changing a value of user-data that etcd never sees changes no verdict, and that value is in no output.
//
// The exception: a typing error can turn a value into a name, a key, a path or a program, or into a
// part of one of etcd's settings. Messages quote those.

import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import fc from 'fast-check'
import { afterEach, beforeEach, describe, expect, test } from 'vitest'
import { stringify } from 'yaml'
import { SimError } from '../../src/base/errors.ts'
import { seconds } from '../../src/base/time.ts'
import { EMBEDDED_ID, type EmbeddedContent } from '../../src/frontends/playground/embedded.ts'
import { execute } from '../../src/frontends/playground/execute.ts'
import { parseLink } from '../../src/frontends/playground/link.ts'
import { exportRun } from '../../src/frontends/playground/save.ts'
import { check, simulate, type World } from '../../src/frontends/testing/testing.ts'
import { lintDocument } from '../../src/harness/scenario/lint-document.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { serializeTrace } from '../../src/harness/view/trace.ts'
import { type Run, runScenario } from '../../src/index.ts'
import { relocateToLoopback } from '../../src/interop/serve/loopback-addresses.ts'
import { serializeSession } from '../../src/interop/serve/recording.ts'
import { Session } from '../../src/interop/serve/session.ts'
import { loadScenario } from '../../src/node.ts'
import { etcdsim } from '../frontends/cli/run-cli.ts'
import { propertyRuns } from '../support/long-suite.ts'
import {
  FORMATS,
  findSecrets,
  MARK,
  mistype,
  PROXY,
  recipes,
  typingErrors,
  writeUserData,
} from './secrets.ts'

/** Fails on purpose. */
const toScenario = (userData: string, isInStep = true) => ({
  'etcd-version': '3.6',
  machines: [{ name: 'm1', 'private-ipv4': '10.0.0.1', 'boot-at': '0s', 'user-data': userData }],
  expect: [{ at: '4s', store: { a: 'b' }, on: 'm1' }],
  steps: isInStep ? [{ at: '3s', reboot: { machine: 'm1', 'user-data': userData } }] : [],
  duration: '5s',
})

const toYaml = (value: object) => stringify(value, { aliasDuplicateObjects: false, lineWidth: 0 })

const load = (userData: string, isInStep = true) =>
  parseScenario(toYaml(toScenario('node.conf', isInStep)), { file: 'a.yaml', read: () => userData })

/** An item of `allow-skipped` has a digest of its command's arguments. */
const verdictOf = ({ failures, warnings, verdict }: Run) =>
  [verdict.kind, ...[...failures, ...warnings].map(({ message }) => message)].map((text) =>
    text.replace(/\([\da-f]{4}\)/g, ''),
  )

const listOutputs = (run: Run) => [
  ...serializeTrace(run, { version: '' }),
  JSON.stringify([run.report(), run.warnings, run.failures]),
]

/** A code frame of user-data is only for a terminal. */
const listIssues = (text: string) =>
  JSON.stringify(lintDocument('node.conf', text).map(({ excerpt: _, ...issue }) => issue))

const readEmbedded = (file: string): EmbeddedContent =>
  JSON.parse(
    new RegExp(`id="${EMBEDDED_ID}">(.*?)</script>`).exec(readFileSync(file, 'utf8'))?.[1] ?? '',
  )

const LIBRARY = { scenarios: {}, files: {}, version: '' }

/** Returns what the page shows after it has followed a link. */
function openPage(file: string, fragment?: string | null) {
  const { scenarios, start } = readEmbedded(file)
  const { run = { scenarioName: '', steps: [] } } = parseLink(fragment ?? start) ?? {}
  const files = scenarios.find(({ name }) => name === run.scenarioName)
  const spec = { edits: {}, ...files, ...run }
  return { spec, ...execute(spec, LIBRARY) }
}

const readAll = (folder: string): string[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => statSync(join(folder, name)).isFile())
    .map((name) => readFileSync(join(folder, name), 'latin1'))

const findAll = (outputs: readonly string[]) => outputs.flatMap((one) => findSecrets(one))

const home = process.cwd()
beforeEach(() => process.chdir(mkdtempSync(join(tmpdir(), 'secrets-'))))
afterEach(() => {
  const folder = process.cwd()
  process.chdir(home)
  rmSync(folder, { recursive: true })
})

/** A secret that has lost the space after a program, or the `?` after the path of a URL. */
const JOINED = new RegExp(String.raw`(/bin/\w+[^\s\w]*|/a[^?]{0,2}X-Amz-Signature=)${MARK}`, 'g')

describe.each(FORMATS)('user-data as %s', (format) => {
  const cases = fc.tuple(recipes(format), fc.boolean()).map(([recipe, isInline]) => {
    const text = writeUserData(recipe)
    return { text, value: isInline && format !== 'gzip' ? text : 'node.conf' }
  })
  const writeProject = ({ text, value }: { text: string; value: string }): void => {
    for (const folder of ['out', '.etcdsim']) rmSync(folder, { recursive: true, force: true })
    writeFileSync('node.conf', text, 'latin1')
    writeFileSync('a.yaml', toYaml(toScenario(value)))
  }

  test('has the same verdict and events with other secrets, and a run has none of them', () => {
    const property = fc.property(recipes(format), (recipe) => {
      const [text, other] = [writeUserData(recipe), writeUserData(recipe, 'jar')]
      const run = runScenario(load(text))

      expect(findAll([...listOutputs(run), listIssues(text)])).toEqual([])
      expect(verdictOf(runScenario(load(other)))).toEqual(verdictOf(run))
      expect([...run.trace].some(({ event }) => event.kind === 'etcd.started')).toBe(
        format !== 'script',
      )
      // The fingerprint covers the text that a step sets.
      expect(runScenario(load(other, false)).fingerprint).toBe(
        runScenario(load(text, false)).fingerprint,
      )
    })
    fc.assert(property, { numRuns: propertyRuns(100) })
  })

  test('gives no command and no page a secret, and each output replays the run', async () => {
    const property = fc.asyncProperty(cases, async (given) => {
      writeProject(given)
      const reporters = ['html', 'json', 'junit', 'tap', 'github'].map(
        (name) => `--reporter=${name}=out/${name}`,
      )
      const printed = []
      for (const command of [
        `run a.yaml --shrink --output out --trace out --resume out/resume --reporter=pretty ${reporters.join(' ')}`,
        'fuzz a.yaml --runs 2 --output out/fuzz',
        'validate a.yaml node.conf',
        'walk a.yaml --cast out/cast',
        'walk out/a-1.ndjson',
        'inspect journal a.yaml',
        'playground a.yaml --save out/page',
        'playground out/a-1.ndjson --save out/trace-page',
        'playground out/a-1.ndjson --save full-page --with-user-data',
      ])
        printed.push(await etcdsim(...command.split(' ')))
      const mistaken = await etcdsim('run', 'node.conf')
      const { fingerprint } = runScenario(load(given.text))
      const link = readEmbedded('out/html').report?.results[0]?.failures[0]?.link
      const pages = [openPage('out/html', link), openPage('out/page'), openPage('out/trace-page')]
      const full = openPage('full-page')
      const changed = exportRun({ ...full.spec, seed: '2' }, LIBRARY, 'ndjson').text

      expect(printed.filter(({ err }) => err.includes('error: '))).toEqual([])
      expect(mistaken.code).toBe(2)
      expect(findAll([JSON.stringify([printed, mistaken]), changed, ...readAll('out')])).toEqual([])
      expect(printed[0]?.out).toContain(fingerprint)
      expect(pages.map(({ run }) => run.fingerprint)).toEqual(pages.map(() => fingerprint))
      expect(full.simulation && full.run.fingerprint).toBe(fingerprint)
      // A script starts no etcd, so there is no failure of a cluster to shrink.
      if (format !== 'script') expect((await etcdsim('run', 'out/a-1/shrunk.yaml')).code).toBe(1)
    })
    await fc.assert(property, { numRuns: propertyRuns(20), endOnFailure: true })
  })

  test('gives the errors and files of a failed test no secret', async () => {
    const property = fc.asyncProperty(cases, async (given) => {
      writeProject(given)
      const scenario = toScenario(given.value)
      const reboot = { machine: 'm1', 'user-data': `${given.text}\n` }
      const options = { faults: [{ at: '1s', reboot }], from: 'power-on' } as const
      const body = async (world: World) => {
        await world.apply({ reboot })
        await world.advance('2s')
        throw new Error('The test fails.')
      }
      const errors = [
        await check(scenario, { runs: 1, seed: 1 }).then(() => undefined, String),
        await simulate(scenario, options, body).then(() => undefined, String),
        await check(fc.constant(loadScenario('a.yaml')), { runs: 1, seed: 1 }, body).then(
          () => undefined,
          String,
        ),
        await check(
          fc.constant(loadScenario('a.yaml')),
          { runs: 1, seed: 1, hosts: ['m1'] },
          body,
        ).then(() => undefined, String),
      ]

      expect(errors).toEqual([
        expect.stringContaining('Rerun'),
        expect.stringContaining('The test fails.'),
        expect.stringContaining('`examples`: { cluster:'),
        expect.stringContaining('generated this invalid value'),
      ])
      expect(findAll([errors.join(), ...readAll('.etcdsim')])).toEqual([])
    })
    await fc.assert(property, { numRuns: propertyRuns(10), endOnFailure: true })
  })

  test('gives a recording on loopback addresses no secret, and it replays the session', () => {
    const property = fc.property(cases, (given) => {
      writeProject(given)
      const onError = (error: Error) => expect.unreachable(error.message)
      const served = relocateToLoopback(loadScenario('a.yaml'))
      const session = new Session(served, { isRecording: true, onError })
      session.run.runUntil(seconds(5))
      const { yaml, files } = serializeSession(session)
      writeFileSync('session.yaml', yaml)

      expect(findAll([yaml, ...files.values()])).toEqual([])
      expect(runScenario(loadScenario('session.yaml')).fingerprint).toBe(session.run.fingerprint)
    })
    fc.assert(property, { numRuns: propertyRuns(10) })
  })

  test.skipIf(format === 'gzip')('gives no secret away after a typing error', () => {
    const property = fc.property(recipes(format), typingErrors, (recipe, error) => {
      const original = writeUserData(recipe)
      const text = mistype(original, error)
      const inline = mistype(toYaml(toScenario(original)), error)
      const parseInline = () => parseScenario(inline, { file: 'a.yaml', read: () => undefined })
      const outputs = [() => load(text), parseInline].flatMap((parse) => {
        try {
          return listOutputs(runScenario(parse()))
        } catch (thrown) {
          if (!(thrown instanceof SimError)) throw thrown
          return JSON.stringify(thrown.issues)
        }
      })
      // etcd sees these, and a typing error can move a secret out of the user part of the URL.
      const isInSetting = [text, inline].some(
        (one) => one.includes('discovery-proxy') && !one.includes(`discovery-proxy ${PROXY}`),
      )
      const isJoined = [text, inline].some((one) => one.search(JOINED) >= 0)
      const shown = [...outputs, listIssues(text)].map((one) =>
        isJoined ? one.replace(JOINED, '') : one,
      )

      expect(original).not.toMatch(JOINED)
      expect(isInSetting ? [] : findAll(shown)).toEqual([])
    })
    fc.assert(property, { numRuns: propertyRuns(1000), endOnFailure: true })
  })
})
