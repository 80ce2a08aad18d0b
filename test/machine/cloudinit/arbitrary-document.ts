import fc from 'fast-check'
import { EXAMPLE_CLOUD_CONFIG } from './example-config.ts'

/** Fragments that are significant in YAML. */
export const YAML_FRAGMENTS = [
  ' ',
  '  ',
  '\t',
  '\n',
  ':',
  ': ',
  '-',
  '- ',
  '"',
  "'",
  '[',
  ']',
  '{',
  '}',
  '#',
  '&a',
  '*a',
  '|',
  '>',
  '%',
  '@',
  '!',
  '?',
  ',',
  '$private_ipv4',
  '\\',
  '\r',
  '<<: ',
  '\u00a0',
  '---',
  '...',
  '~',
  '<<: *a',
]

const edit = fc.record({
  at: fc.nat({ max: EXAMPLE_CLOUD_CONFIG.length }),
  cut: fc.nat({ max: 4 }),
  put: fc.constantFrom('', ...YAML_FRAGMENTS),
})

/** The example cloud-config with a few random deletions and insertions. */
export const mutatedCloudConfig = fc
  .array(edit, { minLength: 1, maxLength: 4 })
  .map((edits) =>
    edits.reduce(
      (text, { at, cut, put }) => text.slice(0, at) + put + text.slice(at + cut),
      EXAMPLE_CLOUD_CONFIG,
    ),
  )
