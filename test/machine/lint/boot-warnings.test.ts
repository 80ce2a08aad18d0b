import { expect, test } from 'vitest'
import { findBootWarnings } from '../../../src/machine/lint/boot-warnings.ts'
import { lintUserData } from '../../../src/machine/lint/lint.ts'
import { describeWarning } from '../../../src/machine/lint/messages.ts'

const GOOD = `#cloud-config
coreos:
  etcd:
    discovery: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
    addr: $private_ipv4:4001
    peer-addr: 10.0.0.1:7001
  units:
    - name: etcd.service
      command: start
`

const warnings = (userData: string) =>
  findBootWarnings('ec2-metadata-service', userData).map(({ issueCode: code, line, variable }) => [
    code,
    line,
    variable,
  ])

test('warns only about possibly empty address variables in a correct cloud-config', () => {
  expect(warnings(GOOD)).toEqual([['CLOUD_CONFIG_EMPTY_ADDRESS', 5, 'private_ipv4']])
  expect(warnings(GOOD.replace('private', 'public'))).toEqual([
    ['CLOUD_CONFIG_EMPTY_ADDRESS', 5, 'public_ipv4'],
  ])
  expect(warnings(GOOD.replace('$private_ipv4', '10.0.0.1'))).toEqual([])
})

test('warns about an unknown key, with its line, in cloud-config and in Butane', () => {
  const butane = 'variant: flatcar\nversion: 1.0.0\nsystemd:\n  unit: []\n'

  expect(warnings(GOOD.replace('addr: $private_ipv4:4001', 'adr: 10.0.0.1:4001'))).toEqual([
    ['CLOUD_CONFIG_LOOPBACK_ADDRESS', 4, null],
    ['CLOUD_CONFIG_UNKNOWN_KEY', 5, null],
  ])
  expect(warnings(butane)).toEqual([['BUTANE_UNKNOWN_KEY', 4, null]])
})

test('the text of a warning is reproduced from the code and data of its event', () => {
  const text = GOOD.replace('addr: $private_ipv4:4001', 'adr: 10.0.0.1:4001')

  expect(findBootWarnings('ec2-metadata-service', text).map(describeWarning)).toEqual(
    lintUserData('user-data', text).map(({ message, hint }) => ({ message, hint })),
  )
})

test('a misspelled key comes with its correction as data', () => {
  expect(lintUserData('user-data', '#cloud-config\nhostnam: m1\n')).toMatchObject([
    {
      code: 'CLOUD_CONFIG_UNKNOWN_KEY',
      data: { key: 'hostnam', suggestion: 'hostname' },
    },
  ])
})
