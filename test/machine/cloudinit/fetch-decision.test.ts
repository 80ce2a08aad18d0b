import { describe, expect, test } from 'vitest'
import { NEVER, seconds } from '../../../src/base/time.ts'
import { decideFetch } from '../../../src/machine/cloudinit/fetch-decision.ts'
import type { Fetch } from '../../../src/machine/cloudinit/user-data-source.ts'

const SERVICE: Fetch = {
  url: 'http://169.254.169.254/2009-04-04/user-data',
  answer: 200,
  recoversAtUs: NEVER,
  mayBeMissing: true,
}
const PAGE: Fetch = { ...SERVICE, url: 'http://config.example.com/m1', mayBeMissing: false }

describe('an attempt to fetch a document', () => {
  test('that is answered at once says nothing', () => {
    expect(decideFetch(SERVICE, 1, 0)).toEqual({ kind: 'got', log: [] })
  })

  test('finds nothing with 4xx: empty for a metadata service, a failure for a URL', () => {
    expect(decideFetch({ ...SERVICE, answer: 404 }, 1, 0)).toEqual({
      kind: 'missing',
      log: ['Fetching data from http://169.254.169.254/2009-04-04/user-data. Attempt #1'],
    })
    expect(decideFetch({ ...PAGE, answer: 403 }, 1, 0)).toEqual({
      kind: 'failed',
      log: ['Fetching data from http://config.example.com/m1. Attempt #1'],
      why: 'Not found. HTTP status code: 403',
    })
  })

  test.each([
    [503, SERVICE, 'Server error. HTTP status code: 503'],
    [304, SERVICE, 'Server error. HTTP status code: 304'],
    [
      'unreachable' as const,
      SERVICE,
      'Unable to fetch data: Get http://169.254.169.254/2009-04-04/user-data: dial tcp 169.254.169.254:80: connect: connection refused',
    ],
    [
      'unreachable' as const,
      PAGE,
      'Unable to fetch data: Get http://config.example.com/m1: dial tcp: lookup config.example.com: no such host',
    ],
    [
      'unreachable' as const,
      { ...PAGE, url: 'https://10.0.0.9:8443/m1' },
      'Unable to fetch data: Get https://10.0.0.9:8443/m1: dial tcp 10.0.0.9:8443: connect: connection refused',
    ],
  ])('is repeated after %s', (answer, fetch, trouble) => {
    expect(decideFetch({ ...fetch, answer }, 5, 0)).toEqual({
      kind: 'again',
      log: [`Fetching data from ${fetch.url}. Attempt #5`, trouble, 'Sleeping for 1.6s...'],
      inUs: seconds(1.6),
    })
  })

  test('succeeds from the moment on at which the server recovers', () => {
    const fetch: Fetch = { ...SERVICE, answer: 503, recoversAtUs: seconds(9) }

    expect(decideFetch(fetch, 7, seconds(9) - 1).kind).toBe('again')
    expect(decideFetch(fetch, 7, seconds(9))).toEqual({
      kind: 'got',
      log: ['Fetching data from http://169.254.169.254/2009-04-04/user-data. Attempt #7'],
    })
  })

  test('is the last at the fifteenth, and slept after; then the fetch has failed', () => {
    const fetch: Fetch = { ...SERVICE, answer: 500 }

    expect(decideFetch(fetch, 15, 0)).toMatchObject({ kind: 'again', inUs: seconds(5) })
    expect(decideFetch(fetch, 16, 0)).toEqual({
      kind: 'failed',
      log: [],
      why: 'Unable to fetch data. Maximum retries reached: 15',
    })
  })
})
