import { expect, test } from 'vitest'
import { parseGoYaml } from '../../../src/base/go/yaml-parse.ts'
import { decodeYamlDocument } from '../../../src/base/go/yaml-value.ts'
import { parseCloudConfig } from '../../../src/machine/cloudinit/cloud-config.ts'
import { translateButane } from '../../../src/machine/ignition/butane.ts'
import { longTest } from '../../support/long-suite.ts'

const lines = (count: number, line: (index: number) => string): string =>
  Array.from({ length: count }, (_, index) => `${line(index)}\n`).join('')

test('accepts unindented lines in brackets and quotes, and keeps their positions', () => {
  expect(parseGoYaml('a: [\n"x\ny", 😀, z\n]\n')).toMatchObject({
    root: {
      entries: [
        {
          value: {
            items: [
              { text: 'x y', at: { index: 5, line: 1, column: 0 } },
              { text: '😀' },
              { text: 'z', at: { index: 16, line: 2, column: 7 } },
            ],
          },
        },
      ],
    },
  })
})

test.each([
  ['a: [http://b]\n', 'colon-in-flow'],
  ['a: *.service\n', 'invalid-anchor'],
  ['a: "b"\n\t\nc: d\n', 'unexpected-character'],
  ['\ta: b\n', 'unexpected-character'],
  ['a: b\n\t\nc: d\n', 'tab-after-scalar'],
])('rejects %j as go-yaml v1 does', (text, code) => {
  expect(parseGoYaml(text)).toMatchObject({ kind: 'failed', code })
})

test.each(['[', '{a: ', '- ', '? '])('rejects deeply nested %j', (opener) => {
  expect(parseGoYaml(opener.repeat(50_000))).toMatchObject({ code: 'too-deep' })
})

longTest('fails quickly on an unclosed quote that spans 100,000 lines', () => {
  expect(parseGoYaml(`a: "${'x\n'.repeat(100_000)}`).kind).toBe('failed')
})

longTest.each([
  ['bomb', 40, (n: number) => `- &a${n + 1} {<<: [*a${n}, *a${n}]}`],
  ['chain', 10_000, (n: number) => `- &a${n + 1} {<<: *a${n}}`],
])('rejects an alias %s', (_, count, line) => {
  const text = `#cloud-config\nx:\n- &a0 {}\n${lines(count, line)}<<: *a${count}\n`
  const document = parseGoYaml(text)

  expect(document.kind === 'document' && decodeYamlDocument(document).kind).toBe('failed')
  expect(parseCloudConfig(text).kind).toBe('failed')
  expect(JSON.stringify(translateButane(text))).toContain('excessive aliasing')
})
