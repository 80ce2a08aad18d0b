import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { readLibyaml } from '../../../src/base/go/yaml-parse.ts'
import { sourceText } from '../../../src/base/text/source.ts'
import { provision } from '../../../src/machine/cloudinit/apply-user-data.ts'
import { findAddresses, substitute } from '../../../src/machine/cloudinit/substitution.ts'
import { validateUserData } from '../../../src/machine/cloudinit/validate.ts'
import { explainCloudConfig } from '../../../src/machine/lint/parse-errors.ts'
import { loadUnit } from '../../../src/machine/systemd/unit.ts'
import { mutatedSeed as mutated, PIECES } from './arbitrary-document.ts'
import { MACHINE, SEED } from './seed.ts'

const arbitrary = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 300 }),
  fc
    .array(fc.constantFrom('a', 'b', 'coreos', 'units', 'x: y', ...PIECES), { maxLength: 40 })
    .map((parts) => `#cloud-config\n${parts.join('')}`),
)

const ADDRESSES = findAddresses({
  privateIpv4: '10.10.10.1',
  publicIpv4: null,
  environment: new Map(),
})

function provisionAll(userData: string) {
  const provisioned = provision({
    userData,
    datasource: 'local-file',
    privateIpv4: '10.10.10.1',
    publicIpv4: null,
    environment: new Map(),
    files: new Map(),
    logTime: '',
    validator: 'last',
  })
  const files = new Map(provisioned.files.map((file) => [file.path, file.content]))
  loadUnit('etcd.service', files, MACHINE)
  return provisioned
}

test('provisioning never throws, and what is rejected is explained', () => {
  fc.assert(
    fc.property(fc.oneof(mutated, arbitrary), (text) => {
      const provisioned = provisionAll(text)
      const issues = explainCloudConfig(sourceText('f.yaml', substitute(text, ADDRESSES)))
      const lines = text.split('\n').length

      if (provisioned.outcome === 'rejected') {
        expect(provisioned.mistake?.message).not.toBe('')
        expect(issues).toHaveLength(1)
      } else if (provisioned.exitCode === 0) {
        expect(issues.filter((mistake) => mistake.code !== 'TEXT_BINARY')).toEqual([])
      }
      for (const mistake of issues) {
        expect(mistake.line).toBeGreaterThanOrEqual(1)
        expect(mistake.line).toBeLessThanOrEqual(lines)
        expect(formatIssue(mistake)).not.toMatch(/undefined|null/)
      }
    }),
    { numRuns: 2000 },
  )
})

test('the validator reports every YAML error that a document is rejected for', () => {
  fc.assert(
    fc.property(mutated, (text) => {
      // The validator reads the document before the substitution.
      const substituted = substitute(text, ADDRESSES)
      const { outcome, mistake } = provisionAll(substituted)
      const result = validateUserData(substituted)

      const isYaml = outcome === 'rejected' && mistake?.message.startsWith('YAML error')
      const isReported =
        result.kind === 'report' &&
        result.lines.some(
          (line) => line.line === 0 && line.message.startsWith('incorrect type for ""'),
        )
      // The loader alone passes over what it has no place for, a lost alias for example.
      if (isReported && isYaml !== true) expect(readLibyaml(substituted).kind).toBe('document')
      else expect(isReported).toBe(isYaml === true)
    }),
    { numRuns: 500 },
  )
})

test('a document without mistakes stays as it is when comments are added', () => {
  const lines = SEED.split('\n')
  fc.assert(
    fc.property(fc.integer({ min: 1, max: lines.length - 1 }), fc.nat({ max: 8 }), (at, indent) => {
      const text = lines.toSpliced(at, 0, `${' '.repeat(indent)}# note`).join('\n')

      expect(provisionAll(text).files).toEqual(provisionAll(SEED).files)
    }),
  )
})
