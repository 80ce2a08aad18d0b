import fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { parseGoYaml } from '../../../src/base/go/yaml-parse.ts'
import { createSourceText } from '../../../src/base/text/source.ts'
import { provision } from '../../../src/machine/cloudinit/apply-user-data.ts'
import {
  resolveAddresses,
  substituteAddresses,
} from '../../../src/machine/cloudinit/substitution.ts'
import { validateUserData } from '../../../src/machine/cloudinit/validate.ts'
import { explainCloudConfig } from '../../../src/machine/lint/parse-errors.ts'
import { loadUnit } from '../../../src/machine/systemd/unit.ts'
import { longTest, propertyRuns } from '../../support/long-suite.ts'
import { mutatedCloudConfig as mutated, YAML_FRAGMENTS } from './arbitrary-document.ts'
import { EXAMPLE_CLOUD_CONFIG, MACHINE } from './example-config.ts'

const arbitrary = fc.oneof(
  fc.string({ unit: 'binary', maxLength: 300 }),
  fc
    .array(fc.constantFrom('a', 'b', 'coreos', 'units', 'x: y', ...YAML_FRAGMENTS), {
      maxLength: 40,
    })
    .map((parts) => `#cloud-config\n${parts.join('')}`),
)

const ADDRESSES = resolveAddresses({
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

longTest('provisioning never throws, and the linter explains every rejection', () => {
  fc.assert(
    fc.property(fc.oneof(mutated, arbitrary), (text) => {
      const provisioned = provisionAll(text)
      const issues = explainCloudConfig(
        createSourceText('f.yaml', substituteAddresses(text, ADDRESSES)),
      )
      const lines = text.split('\n').length

      if (provisioned.outcome === 'rejected') {
        expect(provisioned.rejection?.message).not.toBe('')
        expect(issues).toHaveLength(1)
      } else if (provisioned.exitCode === 0) {
        expect(issues.filter((issue) => issue.code !== 'TEXT_BINARY')).toEqual([])
      }
      for (const issue of issues) {
        expect(issue.line).toBeGreaterThanOrEqual(1)
        expect(issue.line).toBeLessThanOrEqual(lines)
        expect(formatIssue(issue)).not.toMatch(/undefined|null/)
      }
    }),
    { numRuns: propertyRuns(2000) },
  )
})

test('the validator reports every YAML error that causes a rejection', () => {
  fc.assert(
    fc.property(mutated, (text) => {
      // The validator sees the document before substitution, so substitute first to compare like
      // with like.
      const substituted = substituteAddresses(text, ADDRESSES)
      const { outcome, rejection } = provisionAll(substituted)
      const result = validateUserData(substituted)

      const isYaml = outcome === 'rejected' && rejection?.message.startsWith('YAML error')
      const isReported =
        result.kind === 'report' &&
        result.lines.some(
          (line) => line.line === 0 && line.message.startsWith('incorrect type for ""'),
        )
      // Unlike the validator, the loader skips values outside the schema, such as an undefined
      // alias.
      if (isReported && isYaml !== true) expect(parseGoYaml(substituted).kind).toBe('document')
      else expect(isReported).toBe(isYaml === true)
    }),
    { numRuns: propertyRuns(500) },
  )
})

longTest('adding comments to a valid cloud-config does not change the files written', () => {
  const lines = EXAMPLE_CLOUD_CONFIG.split('\n')
  fc.assert(
    fc.property(fc.integer({ min: 1, max: lines.length - 1 }), fc.nat({ max: 8 }), (at, indent) => {
      const text = lines.toSpliced(at, 0, `${' '.repeat(indent)}# note`).join('\n')

      expect(provisionAll(text).files).toEqual(provisionAll(EXAMPLE_CLOUD_CONFIG).files)
    }),
  )
})
