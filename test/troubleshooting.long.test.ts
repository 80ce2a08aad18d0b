// Checks docs/troubleshooting/README.md, which is written by hand, against the scenarios beside it.
//
// A scenario's first expectation is the problem, and its last one the result of the fix.
import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { loadScenarioWithWarnings } from '../src/harness/files/load-scenario.ts'
import { type EtcdVersion, type Run, runScenario, SimError, scenario } from '../src/index.ts'

const FOLDER = 'docs/troubleshooting'
const PAGE = readFileSync(`${FOLDER}/README.md`, 'utf8')
const FILES = readdirSync(FOLDER).filter((file) => file !== 'README.md')
const VERSIONS: readonly EtcdVersion[] = ['3.4', '3.5', '3.6', '3.7', '0.4']

const findLinks = (text: string): string[] => text.match(/(?<=\]\()[\w-]+\.yaml(?=\))/g) ?? []

/** The entries of the page. `messages` are the code spans of a heading that starts with one. */
const ENTRIES = PAGE.split(/^### /m)
  .slice(1)
  .map((text) => {
    const heading = text.slice(0, text.indexOf('\n'))
    const messages = heading.startsWith('`') ? heading.slice(1, -1).split('` or `') : []
    return { heading, messages, files: findLinks(text) }
  })

const MESSAGES = ENTRIES.flatMap(({ messages }) => messages)

/** Returns the message to whose entry a report links for this line: the longest that it has. */
const findMessage = (line: string): string | undefined =>
  MESSAGES.filter((message) => line.includes(message)).sort((a, b) => b.length - a.length)[0]

/** Returns the messages of the page that a run has in a journal or in a response. */
function collectMessages({ trace }: Run): Set<string> {
  const texts = [...trace.unrepeated()].flatMap(({ event }) => {
    if (event.kind === 'journal.line' || event.kind === 'etcdctl.output') return [event.text]
    if (event.kind === 'etcdctl.exited') return [event.output]
    return event.kind === 'client.responded' ? [event.body] : []
  })
  return new Set(texts.flatMap((text) => findMessage(text) ?? []))
}

const runs = new Map<string, Run>()

/** Runs a scenario once. Warnings fail it, unless a comment in it says why they must not. */
function runFile(file: string): Run {
  const path = `${FOLDER}/${file}`
  const strict = !readFileSync(path, 'utf8').includes('# Not strict: ')
  const run =
    runs.get(file) ?? runScenario(loadScenarioWithWarnings(path, file).scenario, { strict })
  runs.set(file, run)
  return run
}

/** Returns true if the scenario produces the message on some version that can run it. */
function producesOnAnyVersion(file: string, message: string): boolean {
  return VERSIONS.some((version) => {
    try {
      const loaded = loadScenarioWithWarnings(`${FOLDER}/${file}`, file, version)
      return collectMessages(runScenario(loaded.scenario)).has(message)
    } catch (error) {
      if (error instanceof SimError) return false
      throw error
    }
  })
}

test('the page links to exactly the scenarios of the folder', () => {
  expect(new Set(findLinks(PAGE))).toEqual(new Set(FILES))
})

test('headings are unique, and one that starts with a message has only messages', () => {
  const headings = ENTRIES.flatMap(({ heading, messages }) =>
    messages.length > 0 ? messages : [heading],
  )

  expect(headings).toEqual([...new Set(headings)])
  for (const { heading } of ENTRIES) expect(heading).toMatch(/^(`[^`]+`( or `[^`]+`)*|[^`].*)$/)
})

test.each(VERSIONS)('a healthy cluster of etcd %s logs no message of the page', (version) => {
  const run = runScenario(scenario({ 'etcd-version': version, cluster: 3, duration: '20s' }))

  expect(collectMessages(run)).toEqual(new Set())
})

describe.each(FILES)('%s', (file) => {
  test('passes', () => {
    expect(runFile(file).failures).toEqual([])
  })

  test('ends healthy, with a key that is older than the problem unless data is lost', () => {
    const { scenario, expectations, trace } = runFile(file)
    const { timing, assertions = [] } = scenario.expect.at(-1) ?? {}
    const keys = assertions.flatMap((one) => (one.kind === 'store' && one.value ? [one.key] : []))
    const problemAt = expectations[0]?.at ?? Number.POSITIVE_INFINITY
    const before = [...trace.unrepeated()]
      .filter(({ t, machine }) => t < problemAt && machine !== 'discovery')
      .map(({ event }) => event)
    const hadCluster = before.some(({ kind }) => kind === 'raft.became-leader')
    const written = before.flatMap((event) =>
      event.kind === 'kv.changed' || event.kind === 'store.changed' ? [event.key] : [],
    )
    const losesData = PAGE.split(/\n\n|\n- /).some(
      (cause) => findLinks(cause).includes(file) && cause.includes('**Data loss:**'),
    )

    expect(problemAt).toBeLessThan(scenario.endsAt)
    expect(timing).toMatchObject({ kind: 'at', at: scenario.endsAt })
    expect(assertions).toContainEqual({ kind: 'healthy', expected: true })
    expect(keys).not.toEqual([])
    if (hadCluster && !losesData) expect(written).toContain(keys[0])
  })
})

describe.each(ENTRIES.filter(({ messages }) => messages.length > 0))('$heading', (entry) => {
  const { files, messages } = entry

  test('each scenario produces a message that leads to this entry', () => {
    const isSilent = (file: string) =>
      messages.every((message) => !collectMessages(runFile(file)).has(message))

    expect(files.filter(isSilent)).toEqual([])
  })

  test('each wording occurs in a scenario, on some version', () => {
    const occurs = (message: string) =>
      files.some((file) => collectMessages(runFile(file)).has(message)) ||
      files.some((file) => producesOnAnyVersion(file, message))

    expect(messages.filter((message) => !occurs(message))).toEqual([])
  })
})
