import { describe, expect, test } from 'vitest'
import { minutes } from '../../../src/base/time.ts'
import { isCollected, publicAnswer } from '../../../src/etcd/discovery/service-2019-response.ts'
import { readNewSize, routeService2019 } from '../../../src/etcd/discovery/service-2019-route.ts'
import { headerOf } from '../../../src/sim/network/http.ts'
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

  test('whatever the value of wait, it waits from the index on that is asked for', () => {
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

test('a size is three when left out, and any whole number', () => {
  expect(['', '1', '0', '-7', '+5', '007'].map(readNewSize)).toEqual(
    ['3', '1', '0', '-7', '5', '7'].map((size) => ({ kind: 'size', size })),
  )
  expect(['abc', '3 ', '9223372036854775808'].map(readNewSize)).toEqual([
    { kind: 'refused', why: 'strconv.Atoi: parsing "abc": invalid syntax' },
    { kind: 'refused', why: 'strconv.Atoi: parsing "3 ": invalid syntax' },
    { kind: 'refused', why: 'strconv.Atoi: parsing "9223372036854775808": value out of range' },
  ])
})

test('keys begin at the token, however deep they stand', () => {
  const key = `/_etcd/registry/${TOKEN}`
  const body = JSON.stringify({
    action: 'get',
    node: { key, dir: true, nodes: [{ key: `${key}/a1`, value: 'm1=http://a' }] },
  })
  const head = { status: 201, headers: [['X-Etcd-Index', '7']] } as const

  expect(publicAnswer('GET', head, body)).toEqual({
    status: 200,
    headers: [
      ['Content-Type', 'application/json'],
      ['X-Etcd-Index', '7'],
    ],
    body: body.replaceAll('/_etcd/registry', ''),
  })
  expect(publicAnswer('PUT', { status: 403, headers: [] }, '{}')).toMatchObject({
    status: 400,
    body: 'unable to PUT token\n',
  })
})

test('tokens are collected from seven days on and until seventy-seven', () => {
  expect([167.9, 168, 1847.9, 1848].map(isCollected)).toEqual([false, true, true, false])
})

describe('a service', () => {
  const begin = () => createService({ kind: 'public-2019' }, { tokens: [TOKEN], size: 2 })

  test('reads, sets and deletes below a token, always with 200', () => {
    const { ask } = begin()
    const entry = `{"key":"/${TOKEN}/a1","value":"m1=http://a"`

    expect(ask('GET', `${URL}/_config/size`)).toMatchObject({
      status: 200,
      body: expect.stringContaining(`{"key":"/${TOKEN}/_config/size","value":"2"`),
    })
    for (const action of [1, 2]) {
      const { status, body, headers } = ask(
        'PUT',
        `${URL}/a1?prevExist=false`,
        'value=m1%3Dhttp%3A%2F%2Fa',
      )

      expect([action, status]).toEqual([action, 200])
      expect(body).toContain(`{"action":"set","node":${entry}`)
      expect(headerOf(headers, 'X-Etcd-Index')).toMatch(/^\d+$/)
    }
    expect(ask('GET', `${URL}/`).body).toContain(`"nodes":[${entry}`)
    expect(ask('DELETE', `${URL}/a1`).body).toContain('"action":"delete"')
    expect(ask('GET', `${URL}/a1`)).toMatchObject({ status: 400, body: 'unable to GET token\n' })
    expect(ask('GET', `http://10.10.10.200/${TOKEN.replace('6', '7')}`).status).toBe(400)
  })

  test('mints tokens of any size, and refuses what is no number', () => {
    const { ask } = begin()
    const minted = ask('GET', 'http://10.10.10.200/new?size=5')

    expect(minted.body).toMatch(/^https:\/\/discovery\.etcd\.io\/[0-9a-f]{32}$/)
    const size = `http://10.10.10.200/${minted.body.slice(-32)}/_config/size`
    expect(ask('GET', size).body).toContain('"value":"5"')
    expect(ask('GET', 'http://10.10.10.200/new?size=many')).toMatchObject({
      status: 400,
      body: 'strconv.Atoi: parsing "many": invalid syntax\n',
    })
    expect(ask('GET', 'http://10.10.10.200/health')).toMatchObject({ status: 200, body: 'OK' })
    expect(ask('GET', 'http://10.10.10.200/other').status).toBe(404)
  })

  test('gives up on a wait after a minute, with nothing', () => {
    const { ask, world } = begin()
    const from = world.now
    const { status, body } = ask('GET', `${URL}?recursive=true&wait=true&waitIndex=999`)

    expect([status, body]).toEqual([200, ''])
    expect(Math.floor((world.now - from) / minutes(1))).toBe(1)
  })

  test('says that it cannot when its storage is down', () => {
    const { ask, world } = begin()
    world.apply({ kind: 'discovery', state: 'storage-down' })

    expect(ask('GET', URL)).toMatchObject({ status: 400, body: 'unable to GET token\n' })
    expect(ask('GET', 'http://10.10.10.200/new')).toMatchObject({
      status: 400,
      body: 'unable to generate token\n',
    })
  })

  test('forgets tokens that are a week old, as its records say', () => {
    const { ask, world } = begin()
    const other = TOKEN.replace('6', '7')
    const storage = 'http://10.10.10.200:2379/v2/keys/_etcd'
    ask('PUT', `${storage}/registry/${other}/_config/size`, 'value=3')
    ask('PUT', `${storage}/gc/2019-09-20T00:00:00Z/${TOKEN}`, 'value=')
    ask('PUT', `${storage}/gc/2019-09-26T00:00:00Z/${other}`, 'value=')
    const statuses = () =>
      [TOKEN, other].map((token) => ask('GET', `http://10.10.10.200/${token}`).status)

    expect(statuses()).toEqual([200, 200])
    world.runUntil(minutes(6))
    expect(statuses()).toEqual([400, 200])
    expect(ask('GET', `${storage}/gc?recursive=true`).body).not.toContain(TOKEN)
  })
})
