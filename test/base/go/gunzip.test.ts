import { gzipSync } from 'node:zlib'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import { decodeContent } from '../../../src/base/go/decode-content.ts'
import { gunzip } from '../../../src/base/go/gunzip.ts'
import { toByteString } from '../../../src/base/text/bytes.ts'
import { decompressUserData } from '../../../src/machine/cloudinit/user-data.ts'

const compress = (bytes: Uint8Array): string => gzipSync(bytes).toString('latin1')

test('decompresses arbitrary gzipped bytes', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 3000 }), (bytes) => {
      const result = gunzip(compress(bytes))

      if (result.kind === 'corrupt') throw new Error(result.problem)
      expect(toByteString(result.bytes)).toBe(Buffer.from(bytes).toString('latin1'))
    }),
  )
})

test('decodes gzipped user-data as UTF-8', () => {
  expect(decompressUserData(compress(Buffer.from('#cloud-config\nhostname: hüpf\n')))).toEqual({
    text: '#cloud-config\nhostname: hüpf\n',
  })
})

test("reports Go's errors for truncated data and an invalid header", () => {
  const whole = compress(Buffer.from('a'.repeat(1000)))

  expect(decompressUserData(whole.slice(0, 15))).toEqual({ text: '', problem: 'unexpected EOF' })
  expect(decompressUserData(whole.slice(0, 5))).toEqual({ text: '', problem: 'unexpected EOF' })
  expect(decompressUserData('\x1f\x8b\x00garbage')).toEqual({
    text: '',
    problem: 'gzip: invalid header',
  })
})

test('decodes gzip+base64 file content and rejects invalid gzip', () => {
  const compressed = gzipSync('hello\n')

  expect(decodeContent(compressed.toString('base64'), 'gzip+base64')).toEqual({
    kind: 'decoded',
    content: 'hello\n',
  })
  expect(decodeContent('hello', 'gz')).toEqual({
    kind: 'failed',
    problem: 'Unable to decode gzip: "unexpected EOF"',
  })
})
