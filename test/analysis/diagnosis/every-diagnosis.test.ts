import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { findKnownMessage } from '../../../scripts/docs/log-messages.ts'
import { openScenario } from '../../../src/frontends/cli/open-scenario.ts'
import { runScenario } from '../../../src/index.ts'
import { writeTempFile } from '../../frontends/cli/run-cli.ts'
import { describeLong, longTest } from '../../support/long-suite.ts'
import { INPUTS, type Input, MISTAKES } from './inputs.ts'

test('every documented diagnosis has an input', () => {
  const page = readFileSync('docs/reference/diagnoses.md', 'utf8')
  const documented = [...page.matchAll(/^\| `(.*?)`/gm)].map(([, name]) => name)

  expect(new Set(INPUTS.map(([name]) => name))).toEqual(new Set(documented))
})

/** In the default suite: diagnoses that a more general one could hide. */
const SPECIFIC = ['no-config-file', 'not-in-srv-records', 'dns-failure', 'hostname-in-listen-url']

/** Diagnoses whose effect quotes systemd, coreos-cloudinit, or a line of etcd that is not the error. */
const NOT_IN_LOG =
  /^(unexplained|force-new-cluster-split|required-unit-failed|config-not-applied|exec-start-pre-failed|missing-(program|environment-file)|unknown-specifier|user-data-error|invalid-cloud-config)/

async function explain(input: Input) {
  const path = typeof input === 'string' ? input : writeTempFile('input.yaml', input.text)
  return runScenario(await openScenario(path)).explain()
}

describe('a run reports', () => {
  for (const [name, input] of INPUTS) {
    const title = typeof input === 'string' ? `${name} for ${input}` : name
    ;(SPECIFIC.includes(name) ? test : longTest)(title, async () => {
      const findings = await explain(input)

      expect(findings.map((finding) => finding.name)).toContain(name)
      // The troubleshooting page lists every fatal message that a rule explains.
      const { effects = [] } = findings.find((finding) => finding.name === name) ?? {}
      const fatal = effects.filter(
        (effect) => /^etcd [^…]*\((?:\S+: )?"[^…]*$/.test(effect) && !NOT_IN_LOG.test(name),
      )
      expect(fatal.filter((effect) => findKnownMessage(effect) === undefined)).toEqual([])
    })
  }
})

describeLong('the cause is complete for', () => {
  test.each(MISTAKES)('%s', async (_, input, text) => {
    const texts = (await explain(input)).map(({ name, cause, effects, fix }) =>
      [name, cause, ...effects, fix?.text].join(' '),
    )

    expect(texts).toEqual([expect.stringMatching(text)])
  })
})
