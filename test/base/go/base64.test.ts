import { expect, test } from 'vitest'
import { decodeBase64 } from '../../../src/base/go/base64.ts'

test.each([
  ['', ''],
  ['Zm9v', 'foo'],
  ['Zm\r\n8=\n', 'fo'],
  ['/w=\n=', '\xff'],
])('decodes %j', (text, content) => {
  expect(decodeBase64(text)).toEqual({ kind: 'decoded', content })
})

test.each([
  ['!!!!', 0],
  ['====', 0],
  ['x===', 1],
  ['AA=A', 2],
  ['AA==A', 4],
  ['AAAAA', 4],
  ['AA=', 3],
  ['AA A', 2],
])('reports %j as corrupt at byte %i', (text, offset) => {
  const problem = `illegal base64 data at input byte ${offset}`

  expect(decodeBase64(text)).toEqual({ kind: 'failed', problem })
})
