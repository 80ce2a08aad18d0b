import fc from 'fast-check'
import { expect, test } from 'vitest'
import { createLogLine } from '../../../../src/etcd/server/logger.ts'
import { flagsOf } from '../../../../src/etcd/server/options/flag-table.ts'
import { parseEtcdFlags } from '../../../../src/etcd/server/options/flags.ts'

const settingsOf = (...args: readonly string[]) => {
  const parsed = parseEtcdFlags(args, flagsOf('3.4'))
  return parsed.kind === 'flags' ? Object.fromEntries(parsed.settings) : parsed
}

const parseError = (...args: readonly string[]) => {
  const parsed = parseEtcdFlags(args, flagsOf('3.4'))
  return parsed.kind === 'failed' ? parsed.reason : undefined
}

test('accepts one or two dashes, and a value after = or in the next argument', () => {
  const expected = { name: 'a', 'enable-v2': 'true' }

  expect(settingsOf('--name=a', '--enable-v2')).toEqual(expected)
  expect(settingsOf('-name', 'a', '-enable-v2=T')).toEqual(expected)
})

test('takes the next argument as the value even if it looks like a flag', () => {
  expect(settingsOf('--name', '--debug')).toEqual({ name: '--debug' })
})

test('stops parsing at "--", "-" or the first non-flag argument', () => {
  const positionals = (...args: readonly string[]) => {
    const parsed = parseEtcdFlags(args, flagsOf('3.4'))
    return parsed.kind === 'flags' ? parsed.positionals : undefined
  }

  expect(positionals('--debug', '--', 'x', '--name=a')).toEqual(['x', '--name=a'])
  expect(positionals('--debug', '-')).toEqual(['-'])
  expect(positionals('--debug', 'false')).toEqual(['false'])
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
])('rejects %j with the error message from Go', (args, message) => {
  expect(parseError(...args)).toBe(message)
})

test('an empty value or an already listed URL leaves a URL list unchanged', () => {
  const list = '--listen-client-urls=http://127.0.0.1:2, http://127.0.0.1:1'
  const both = { 'listen-client-urls': 'http://127.0.0.1:1,http://127.0.0.1:2' }

  expect(settingsOf(list, '--listen-client-urls=')).toEqual(both)
  expect(settingsOf(list, '--listen-client-urls=http://127.0.0.1:1')).toEqual(both)
})

test('accepts an obsolete flag with a warning', () => {
  expect(parseEtcdFlags(['--snapshot=anything'], flagsOf('3.4')).lines).toEqual([
    createLogLine('W', 'pkg/flags', 'flag "-snapshot" is no longer supported - ignoring.'),
  ])
})

test('parses binary, octal and hex integers', () => {
  fc.assert(
    fc.property(fc.integer({ min: 0, max: 2 ** 31 }), fc.constantFrom(2, 8, 16), (count, base) => {
      const prefix = { 2: '0b', 8: '0', 16: '0x' }[base] ?? ''
      const text = `${prefix}${count.toString(base)}`

      expect(settingsOf(`--max-wals=${text}`)).toEqual({ 'max-wals': String(count) })
    }),
  )
})

test('rejects a long invalid duration without backtracking', () => {
  const valid = '111s'.repeat(50)

  expect(parseError(`--grpc-keepalive-interval=${valid}`)).toBeUndefined()
  expect(parseError(`--grpc-keepalive-interval=${valid}X`)).toContain('invalid value')
})
