import { describe, expect, test } from 'vitest'
import { minutes } from '../../../src/base/time.ts'
import {
  shouldCollectToken,
  toClientResponse,
} from '../../../src/etcd/discovery/service/2019/response.ts'
import { parseTokenSize, routeService2019 } from '../../../src/etcd/discovery/service/2019/route.ts'
import { getHeader } from '../../../src/sim/network/http.ts'
import { createService } from './service-world.ts'

const TOKEN = '6a28e078895c5ec737174db2419bb2f3'
const URL = `http://10.10.10.200/${TOKEN}`
const SIZE = `/${TOKEN}/_config/size`

describe('routes', () => {
  test.each([
    ['GET', '/', 'home'],
    ['PUT', '/new', 'new'],
    ['GET', '/health', 'health'],
    ['GET', '/robots.txt', 'robots'],
    ['GET', `/${TOKEN}`, 'read'],
    ['GET', `/${TOKEN}/`, 'read'],
    ['PUT', `/${TOKEN}/a1`, 'set'],
    ['DELETE', `/${TOKEN}/a1`, 'delete'],
    ['DELETE', `/${TOKEN}`, 'wrong-method'],
    ['GET', SIZE, 'read'],
    ['PUT', SIZE, 'wrong-method'],
    ['GET', `/${TOKEN}/a/b`, 'not-found'],
    ['GET', `/${TOKEN.toUpperCase()}`, 'not-found'],
    ['GET', `/${TOKEN.slice(1)}`, 'not-found'],
  ] as const)('%s %s: %s', (method, path, kind) => {
    expect(routeService2019(method, path).kind).toBe(kind)
  })

  test('treats any non-empty wait parameter as a watch that starts at waitIndex', () => {
    const wait = { kind: 'wait', key: `/${TOKEN}`, isRecursive: true }

    expect(routeService2019('GET', `/${TOKEN}?recursive=true&wait=no&waitIndex=7`)).toEqual({
      ...wait,
      index: 7,
    })
    expect(routeService2019('GET', `/${TOKEN}?recursive=1&wait=true`)).toEqual({
      ...wait,
      index: 1,
    })
    expect(routeService2019('GET', `/${TOKEN}?wait=&recursive=true`).kind).toBe('read')
  })
})

test('the size defaults to 3 and may be any int64', () => {
  expect(['', '1', '0', '-7', '+5', '007'].map(parseTokenSize)).toEqual(
    ['3', '1', '0', '-7', '5', '7'].map((size) => ({ kind: 'size', size })),
  )
  expect(['abc', '3 ', '9223372036854775808'].map(parseTokenSize)).toEqual([
    { kind: 'invalid', error: 'strconv.Atoi: parsing "abc": invalid syntax' },
    { kind: 'invalid', error: 'strconv.Atoi: parsing "3 ": invalid syntax' },
    { kind: 'invalid', error: 'strconv.Atoi: parsing "9223372036854775808": value out of range' },
  ])
})

test('strips the registry prefix from keys at every depth', () => {
  const key = `/_etcd/registry/${TOKEN}`
  const body = JSON.stringify({
    action: 'get',
    node: { key, dir: true, nodes: [{ key: `${key}/a1`, value: 'm1=http://a' }] },
  })
  const head = { status: 201, headers: [['X-Etcd-Index', '7']] } as const

  expect(toClientResponse('GET', head, body)).toEqual({
    status: 200,
    headers: [
      ['Content-Type', 'application/json'],
      ['X-Etcd-Index', '7'],
    ],
    body: body.replaceAll('/_etcd/registry', ''),
  })
  expect(toClientResponse('PUT', { status: 403, headers: [] }, '{}')).toMatchObject({
    status: 400,
    body: 'unable to PUT token\n',
  })
})

test('garbage-collects tokens that are between 7 and 77 days old', () => {
  expect([167.9, 168, 1847.9, 1848].map(shouldCollectToken)).toEqual([false, true, true, false])
})

describe('the 2019 discovery service', () => {
  const setUp = () => createService({ kind: 'public-2019' }, { tokens: [TOKEN], size: 2 })

  test('reads, sets and deletes keys under a token, returning 200 for every success', () => {
    const { send } = setUp()
    const entry = `{"key":"/${TOKEN}/a1","value":"m1=http://a"`

    expect(send('GET', `${URL}/_config/size`)).toMatchObject({
      status: 200,
      body: expect.stringContaining(`{"key":"/${TOKEN}/_config/size","value":"2"`),
    })
    for (const action of [1, 2]) {
      const { status, body, headers } = send(
        'PUT',
        `${URL}/a1?prevExist=false`,
        'value=m1%3Dhttp%3A%2F%2Fa',
      )

      expect([action, status]).toEqual([action, 200])
      expect(body).toContain(`{"action":"set","node":${entry}`)
      expect(getHeader(headers, 'X-Etcd-Index')).toMatch(/^\d+$/)
    }
    expect(send('GET', `${URL}/`).body).toContain(`"nodes":[${entry}`)
    expect(send('DELETE', `${URL}/a1`).body).toContain('"action":"delete"')
    expect(send('GET', `${URL}/a1`)).toMatchObject({ status: 400, body: 'unable to GET token\n' })
    expect(send('GET', `http://10.10.10.200/${TOKEN.replace('6', '7')}`).status).toBe(400)
  })

  test('creates tokens of any size and rejects a non-numeric size', () => {
    const { send } = setUp()
    const created = send('GET', 'http://10.10.10.200/new?size=5')

    expect(created.body).toMatch(/^https:\/\/discovery\.etcd\.io\/[0-9a-f]{32}$/)
    const size = `http://10.10.10.200/${created.body.slice(-32)}/_config/size`
    expect(send('GET', size).body).toContain('"value":"5"')
    expect(send('GET', 'http://10.10.10.200/new?size=many')).toMatchObject({
      status: 400,
      body: 'strconv.Atoi: parsing "many": invalid syntax\n',
    })
    expect(send('GET', 'http://10.10.10.200/health')).toMatchObject({ status: 200, body: 'OK' })
    expect(send('GET', 'http://10.10.10.200/other').status).toBe(404)
  })

  test('ends a watch with an empty response after one minute', () => {
    const { send, world } = setUp()
    const from = world.now
    const { status, body } = send('GET', `${URL}?recursive=true&wait=true&waitIndex=999`)

    expect([status, body]).toEqual([200, ''])
    expect(Math.floor((world.now - from) / minutes(1))).toBe(1)
  })

  test('returns 400 when the backing etcd is down', () => {
    const { send, world } = setUp()
    world.apply({ kind: 'discovery', state: 'storage-down' })

    expect(send('GET', URL)).toMatchObject({ status: 400, body: 'unable to GET token\n' })
    expect(send('GET', 'http://10.10.10.200/new')).toMatchObject({
      status: 400,
      body: 'unable to generate token\n',
    })
  })

  test('deletes tokens whose garbage collection record is a week old', () => {
    const { send, world } = setUp()
    const other = TOKEN.replace('6', '7')
    const storage = 'http://10.10.10.200:2379/v2/keys/_etcd'
    send('PUT', `${storage}/registry/${other}/_config/size`, 'value=3')
    send('PUT', `${storage}/gc/2019-09-20T00:00:00Z/${TOKEN}`, 'value=')
    send('PUT', `${storage}/gc/2019-09-26T00:00:00Z/${other}`, 'value=')
    const statuses = () =>
      [TOKEN, other].map((token) => send('GET', `http://10.10.10.200/${token}`).status)

    expect(statuses()).toEqual([200, 200])
    world.runUntil(minutes(6))
    expect(statuses()).toEqual([400, 200])
    expect(send('GET', `${storage}/gc?recursive=true`).body).not.toContain(TOKEN)
  })
})
