import { expect, test } from 'vitest'
import {
  hostOf,
  isIpAddress,
  isLocalAddress,
  isLoopbackAddress,
  pathOf,
  portOf,
} from '../../src/base/address.ts'

test.each([
  ['https://etcd-0.example.com:2380/members', 'etcd-0.example.com', '2380'],
  ['http://10.0.0.1/a:1', '10.0.0.1', ''],
  ['10.0.0.1:7001', '10.0.0.1', '7001'],
  ['http://[fd00::1]:2380', '[fd00::1]', '2380'],
  ['fd00::1', 'fd00::1', ''],
  ['http://:2380', '', '2380'],
])('splits %s into its host and port', (address, host, port) => {
  expect([hostOf(address), portOf(address)]).toEqual([host, port])
})

test.each([
  ['10.0.0.255', true],
  ['fd00::1', true],
  ['[::ffff:10.0.0.1]', true],
  ['10.0.0.256', false],
  ['10.0.0', false],
  ['010.0.0.1', false],
  ['1::2::3', false],
  ['cafe', false],
])('isIpAddress(%s) is %s', (host, expected) => {
  expect(isIpAddress(host)).toBe(expected)
})

test.each([
  ['http://localhost:2379', true, true],
  ['127.0.1.1:2380', true, true],
  ['http://[::1]:2379', true, true],
  ['::1', true, true],
  ['http://0.0.0.0:2379', false, true],
  ['[::]:2379', false, true],
  ['127.example.com', false, false],
  ['localhost.example.com', false, false],
  ['http://:2380', false, false],
])('%s: loopback is %s, and local is %s', (address, isLoopback, isLocal) => {
  expect([isLoopbackAddress(address), isLocalAddress(address)]).toEqual([isLoopback, isLocal])
})

test.each([
  ['http://[fd00::1]:2379/v2/keys/a?wait=true', '/v2/keys/a?wait=true'],
  ['https://m1:2379', ''],
  ['/version', '/version'],
])('the path of %s is "%s"', (url, path) => {
  expect(pathOf(url)).toBe(path)
})
