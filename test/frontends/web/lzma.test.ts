import { readFileSync } from 'node:fs'
import { buffer } from 'node:stream/consumers'
import lzma from 'lzma-native'
import { expect, test } from 'vitest'
import { unpackLzma } from '../../../src/frontends/web/lzma.ts'

test.each(['', 'a', 'ab'.repeat(5000), readFileSync('package-lock.json', 'utf8')])(
  'what was packed comes back',
  async (text) => {
    const stream = lzma.createStream('aloneEncoder', { preset: 9 })
    stream.end(text)
    const packed = await buffer(stream)
    packed.writeBigUInt64LE(BigInt(Buffer.byteLength(text)), 5)

    expect(Buffer.from(unpackLzma(packed)).equals(Buffer.from(text))).toBe(true)
  },
)
