import fc from 'fast-check'
import { expect, test } from 'vitest'
import { readFlags } from '../../../../src/etcd/server/options/flags.ts'

const settingsOf = (...args: readonly string[]) => {
  const reading = readFlags(args)
  return reading.kind === 'flags' ? Object.fromEntries(reading.settings) : reading
}

const whyOf = (...args: readonly string[]) => {
  const reading = readFlags(args)
  return reading.kind === 'failed' ? reading.why : undefined
}

test('one dash or two, a value behind = or in the next word: all the same', () => {
  const expected = { name: 'a', 'enable-v2': 'true' }

  expect(settingsOf('--name=a', '--enable-v2')).toEqual(expected)
  expect(settingsOf('-name', 'a', '-enable-v2=T')).toEqual(expected)
})

test('the next word is a value even if it looks like a flag', () => {
  expect(settingsOf('--name', '--debug')).toEqual({ name: '--debug' })
})

test('flags end at two dashes, at one, and at the first word without any', () => {
  const words = (...args: readonly string[]) => {
    const reading = readFlags(args)
    return reading.kind === 'flags' ? reading.words : undefined
  }

  expect(words('--debug', '--', 'x', '--name=a')).toEqual(['x', '--name=a'])
  expect(words('--debug', '-')).toEqual(['-'])
  expect(words('--debug', 'false')).toEqual(['false'])
})

test.each([
  [['--name'], 'flag needs an argument: -name'],
  [['---name=a'], 'bad flag syntax: ---name=a'],
  [['--=a'], 'bad flag syntax: --=a'],
  [['--debug=maybe'], 'invalid boolean value "maybe" for -debug: parse error'],
  [['--election-timeout=-1'], 'invalid value "-1" for flag -election-timeout: parse error'],
  [
    ['--max-wals=18446744073709551616'],
    'invalid value "18446744073709551616" for flag -max-wals: value out of range',
  ],
  [
    ['--grpc-keepalive-timeout=5'],
    'invalid value "5" for flag -grpc-keepalive-timeout: parse error',
  ],
])('%j is refused in the words of Go', (args, why) => {
  expect(whyOf(...args)).toBe(why)
})

test('an exception adds no URL, and a URL that is set already takes none away', () => {
  const list = '--listen-client-urls=http://127.0.0.1:2, http://127.0.0.1:1'
  const both = { 'listen-client-urls': 'http://127.0.0.1:1,http://127.0.0.1:2' }

  expect(settingsOf(list, '--listen-client-urls=')).toEqual(both)
  expect(settingsOf(list, '--listen-client-urls=http://127.0.0.1:1')).toEqual(both)
})

test('a flag of older releases is taken with a warning', () => {
  expect(readFlags(['--snapshot=anything']).lines).toEqual([
    {
      level: 'W',
      package: 'pkg/flags',
      text: 'flag "-snapshot" is no longer supported - ignoring.',
    },
  ])
})

test('a number means the same in every base', () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 31 }), fc.constantFrom(2, 8, 16), (count, base) => {
      const prefix = { 2: '0b', 8: '0', 16: '0x' }[base] ?? ''
      const text = `${prefix}${count.toString(base)}`

      expect(settingsOf(`--max-wals=${text}`)).toEqual({ 'max-wals': String(count) })
    }),
  )
})
