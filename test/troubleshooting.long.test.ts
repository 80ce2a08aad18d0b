// Generates docs/troubleshooting/README.md from what the diagnosis rules say about the scenarios next
// to it. `npm run test:long -- test/troubleshooting.long.test.ts --update` rewrites the page.
import { readdirSync } from 'node:fs'
import { expect, test } from 'vitest'
import { loadScenario, runScenario, type Scenario } from '../src/node.ts'

const FOLDER = 'docs/troubleshooting'

/** The diagnosis that each scenario must get, and the outcome of its fix. */
const EXPECTED: Readonly<Record<string, string>> = {
  'corrupt-wal': 'corrupt-wal: works',
  firewall: 'firewall: works',
  'grown-by-flag': 'initial-cluster-ignored: works',
  'holder-cut-off': 'renewal-failed: unverified',
  'joiner-list-differs': 'initial-cluster-mismatch: works',
  learner: 'learner-not-promoted: works',
  'lists-differ': 'bootstrap-mismatch: works',
  'lost-disk': 'lost-disk: works',
  'majority-lost': 'quorum-lost: works',
  'misspelt-flag': 'unknown-flag: works',
  'new-addresses': 'quorum-lost: works',
  'no-srv-records': 'no-srv-record: works',
  'not-added': 'member-not-added: works',
  'nothing-to-join': 'no-bootstrap-member: works',
  'other-data-dir': 'wrong-data-dir: works',
  'removed-flag': 'flag-of-another-version: works',
  'same-name': 'duplicate-name-in-initial-cluster: works',
  'tokens-differ': 'bootstrap-mismatch: works',
  'typo-on-joiner': 'peer-url-mismatch: works',
  'unknown-host-in-list': 'bootstrap-mismatch: works',
}

/** The message is the text that the scenario's first expectation looks for. */
const messageOf = ({ expect: [first] }: Scenario): string =>
  /(?:journal|contains): "?(.*?)"?(?: \}|,|$)/.exec(first?.text ?? '')?.[1] ?? ''

const INTRODUCTION = `# Troubleshooting

Find etcd's message below. Each cause has a scenario that reproduces it: \`etcdsim walk FILE --explain\` prints the
commands for the fix. This page is generated from the [diagnoses](../guide/diagnoses.md) of those scenarios.
`

test('the troubleshooting page is current', async () => {
  const sections = new Map<string, string[]>()
  const found: Record<string, string> = {}
  for (const file of readdirSync(FOLDER)
    .filter((name) => name.endsWith('.yaml'))
    .sort()) {
    const scenario = loadScenario(`${FOLDER}/${file}`)
    const run = runScenario(scenario)
    const diagnoses = run.verifyFixes()
    expect.soft(run.verdict, file).toEqual({ kind: 'passed' })
    found[file.replace('.yaml', '')] = diagnoses
      .map(
        ({ name, fix }) =>
          `${name}: ${fix?.kind === 'runbook' ? `${fix.runbook} ${fix.machine}` : fix?.kind}`,
      )
      .join(', ')
    const lines = [
      `### ${scenario.title}\n`,
      `- **How to tell:** ${scenario.narration.description}`,
      ...diagnoses.flatMap(({ cause, fix }) => [
        `- **Example:** ${cause}`,
        ...(fix === null
          ? []
          : [`- **Fix:** ${fix.text.replace(/"([^"]+)" \(docs(\S+)\)/, '[$1](..$2)')}`]),
      ]),
      `- **Scenario:** [${file}](${file})\n`,
    ]
    const message = messageOf(scenario)
    sections.set(message, [...(sections.get(message) ?? []), lines.join('\n')])
  }
  const page = [...sections.keys()]
    .sort()
    .flatMap((message) => [`## \`${message}\`\n`, ...(sections.get(message) ?? [])])

  expect.soft(found).toEqual(EXPECTED)
  await expect([INTRODUCTION, ...page].join('\n')).toMatchFileSnapshot(`../${FOLDER}/README.md`)
}, 300_000)
