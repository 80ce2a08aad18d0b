import { expect, test } from 'vitest'
import { lintButane } from '../../../src/machine/lint/butane.ts'

test.each([
  ['groups: [{ name: docker }]', 'Expected a string, but found a map.'],
  [
    'ssh_authorized_keys: [{{ key }}]',
    'This is a template placeholder, which YAML reads as a map.',
  ],
])('names the expected type in %s', (field, message) => {
  const text = `variant: flatcar\nversion: 1.0.0\npasswd:\n  users:\n    - name: core\n      ${field}\n`

  expect(lintButane('a.bu', text)).toMatchObject([{ line: 6, message }])
})
