import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { findKnownMessage } from '../../../src/analysis/diagnosis/log-messages.ts'
import { etcdsim, writeTempFile } from '../../frontends/cli/run-cli.ts'
import { longTest } from '../../support/long-suite.ts'
import { INPUTS } from './inputs.ts'

test('every documented diagnosis has an input', () => {
  const page = readFileSync('docs/reference/diagnoses.md', 'utf8')
  const documented = [...page.matchAll(/^\| `(.*?)`/gm)].map(([, name]) => name)

  expect(new Set(INPUTS.map(([name]) => name))).toEqual(new Set(documented))
})

/** In the default suite: diagnoses that a more general one could hide. */
const SPECIFIC = ['no-config-file', 'not-in-srv-records', 'dns-failure', 'hostname-in-listen-url']

/** Their errors come from systemd or coreos-cloudinit, or are not understood. */
const NOT_IN_LOG =
  /^(unexplained|required-unit-failed|config-not-applied|exec-start-pre-failed|missing-|unknown-specifier|user-data-error|invalid-cloud-config)/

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
      const fatal = effects.filter((effect) => /^etcd .*\("/.test(effect) && !NOT_IN_LOG.test(name))
      expect(fatal.filter((effect) => findKnownMessage(effect) === undefined)).toEqual([])
    })
  }
})
