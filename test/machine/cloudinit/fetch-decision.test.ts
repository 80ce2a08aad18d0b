import { describe, expect, test } from 'vitest'
import { NEVER, seconds } from '../../../src/base/time.ts'
import { decideFetch } from '../../../src/machine/cloudinit/fetch-decision.ts'
import type { FetchEndpoint } from '../../../src/machine/cloudinit/user-data-source.ts'

const SERVICE: FetchEndpoint = {
  url: 'http://169.254.169.254/2009-04-04/user-data',
  status: 200,
  recoversAtUs: NEVER,
  mayBeMissing: true,
}
const PAGE: FetchEndpoint = { ...SERVICE, url: 'http://config.example.com/m1', mayBeMissing: false }

describe('a fetch attempt', () => {
  test('logs nothing if the first attempt succeeds', () => {
    expect(decideFetch(SERVICE, 1, 0)).toEqual({ kind: 'fetched', log: [] })
  })

  test('treats 4xx as an empty document for a metadata service and as a failure for a URL', () => {
    expect(decideFetch({ ...SERVICE, status: 404 }, 1, 0)).toEqual({
      kind: 'missing',
      log: ['Fetching data from http://169.254.169.254/2009-04-04/user-data. Attempt #1'],
    })
    expect(decideFetch({ ...PAGE, status: 403 }, 1, 0)).toEqual({
      kind: 'failed',
      log: ['Fetching data from http://config.example.com/m1. Attempt #1'],
      reason: 'Not found. HTTP status code: 403',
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
  ])('is retried after %s', (status, fetch, error) => {
    expect(decideFetch({ ...fetch, status }, 5, 0)).toEqual({
      kind: 'retry',
      log: [`Fetching data from ${fetch.url}. Attempt #5`, error, 'Sleeping for 1.6s...'],
      inUs: seconds(1.6),
    })
  })

  test('succeeds once the server has recovered', () => {
    const fetch: FetchEndpoint = { ...SERVICE, status: 503, recoversAtUs: seconds(9) }

    expect(decideFetch(fetch, 7, seconds(9) - 1).kind).toBe('retry')
    expect(decideFetch(fetch, 7, seconds(9))).toEqual({
      kind: 'fetched',
      log: ['Fetching data from http://169.254.169.254/2009-04-04/user-data. Attempt #7'],
    })
  })

  test('sleeps after the 15th attempt and then fails', () => {
    const fetch: FetchEndpoint = { ...SERVICE, status: 500 }

    expect(decideFetch(fetch, 15, 0)).toMatchObject({ kind: 'retry', inUs: seconds(5) })
    expect(decideFetch(fetch, 16, 0)).toEqual({
      kind: 'failed',
      log: [],
      reason: 'Unable to fetch data. Maximum retries reached: 15',
    })
  })
})
