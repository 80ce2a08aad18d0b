import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { findKnownMessage } from '../../../src/analysis/diagnosis/log-messages.ts'
import { etcdsim, writeTempFile } from '../../frontends/cli/run-cli.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'
import { INPUTS } from './inputs.ts'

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

describe('diagnose reports', () => {
  for (const [name, input] of INPUTS) {
    const title = typeof input === 'string' ? `${name} for ${input}` : name
    ;(SPECIFIC.includes(name) ? test : longTest)(title, async () => {
      const path = typeof input === 'string' ? input : writeTempFile(`${name}.yaml`, input.text)

      const { out, err } = await etcdsim('diagnose', path, '--json')

      expect(err).toBe('')
      const findings: { name: string; effects: string[] }[] = JSON.parse(out).findings
      expect(
        findings.map((finding) => finding.name),
        out,
      ).toContain(name)
      // The troubleshooting page lists every fatal message that a rule explains.
      const { effects = [] } = findings.find((finding) => finding.name === name) ?? {}
      const fatal = effects.filter(
        (effect) => /^etcd [^…]*\((?:\S+: )?"[^…]*$/.test(effect) && !NOT_IN_LOG.test(name),
      )
      expect(fatal.filter((effect) => findKnownMessage(effect) === undefined)).toEqual([])
    })
  }
})

describe('the cause is complete for', () => {
  test.each(
    sampleCases([
      [
        'replacement-with-old-token.yaml',
        null,
        /m3 was added .* became a proxy.*without the discovery URL/,
      ],
      ['learner-blocks-join.yaml', null, /as a learner.*too many learner members.*member add m5/],
      ['config-two-mistakes.yml', 4, /db1 and db3 are swapped.*spaces/],
      ['srv-client-port.yaml', null, /not-in-srv-records/],
      ['invalid-address.env', 4, /10\.0\.0\.256 is not a valid IP address/],
    ]),
  )('%s', async (file, line, text) => {
    const { code, out } = await etcdsim('diagnose', `test/fixtures/deployments/${file}`, '--json')

    const { findings } = JSON.parse(out)
    expect(findings).toMatchObject([{ line }])
    expect(JSON.stringify(findings)).toMatch(text)
    expect(code).toBe(1)
  })
})
