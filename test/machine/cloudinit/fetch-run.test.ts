import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms, NEVER, seconds } from '../../../src/base/time.ts'
import {
  type FetchStage,
  INITIAL_FETCH_STAGE,
  stepFetch,
} from '../../../src/machine/cloudinit/fetch-run.ts'
import type {
  FetchEndpoint,
  UserDataSource,
} from '../../../src/machine/cloudinit/user-data-source.ts'

const FETCH: FetchEndpoint = {
  url: 'http://s/',
  status: 200,
  recoversAtUs: NEVER,
  mayBeMissing: true,
}

const SOURCE: UserDataSource = {
  unit: 'oem-cloudinit.service',
  type: 'ec2-metadata-service',
  userData: '#cloud-config\n',
  privateIpv4: '10.0.0.1',
  publicIpv4: null,
  availableFromUs: 0,
  availabilityChanges: true,
  userDataFetch: FETCH,
  metaDataFetch: FETCH,
}

/**
 * Runs the fetch phase to its end. Returns the log with times in seconds, the final stage and the
 * elapsed time.
 */
function runFetch(...sources: readonly UserDataSource[]) {
  const log: string[] = []
  let stage: FetchStage = INITIAL_FETCH_STAGE
  let now = 0
  let steps = 0
  while (stage.kind !== 'fetched' && stage.kind !== 'ended') {
    const step = stepFetch(sources, stage, now)
    log.push(...step.log.map((line) => `${now / 1_000_000} ${line}`))
    stage = step.stage
    now += step.inUs
    steps += 1
  }
  return { log, stage, now, steps }
}

test('fetches everything immediately from an available datasource', () => {
  const { log, stage, now } = runFetch(SOURCE)

  expect(log).toEqual([
    '0 Checking availability of "ec2-metadata-service"',
    '0 Fetching user-data from datasource of type "ec2-metadata-service"',
    '0 Fetching meta-data from datasource of type "ec2-metadata-service"',
  ])
  expect({ stage, now }).toEqual({
    stage: {
      kind: 'fetched',
      source: SOURCE,
      userData: '#cloud-config\n',
      hasAddresses: true,
      code: 0,
    },
    now: 0,
  })
})

test('polls a late datasource with exponential backoff', () => {
  const { log, now } = runFetch({ ...SOURCE, availableFromUs: seconds(20) })

  expect(now).toBe(seconds(25.5))
  expect(log.filter((line) => line.includes('Checking'))).toHaveLength(9)
})

test('gives up on an unavailable datasource after 5 minutes and 18 checks', () => {
  const { log, stage, now } = runFetch({ ...SOURCE, availableFromUs: NEVER })

  expect(log.filter((line) => line.includes('Checking'))).toHaveLength(18)
  expect(log.at(-1)).toBe('300 No datasources available in time')
  expect({ stage, now }).toEqual({ stage: { kind: 'ended', code: 1 }, now: seconds(300) })
})

test('checks only once if the availability cannot change', () => {
  const { log, now } = runFetch({ ...SOURCE, availableFromUs: 1, availabilityChanges: false })

  expect(log).toEqual([
    '0 Checking availability of "ec2-metadata-service"',
    '0 No datasources available in time',
  ])
  expect(now).toBe(0)
})

test('uses the first datasource to become available, with ties broken by order', () => {
  const packet = { ...SOURCE, type: 'packet-metadata-service' }
  const both = { availableFromUs: ms(250) }

  expect(runFetch({ ...SOURCE, availableFromUs: seconds(1) }, packet).stage).toMatchObject({
    source: packet,
  })
  expect(runFetch({ ...packet, ...both }, { ...SOURCE, ...both }).stage).toMatchObject({
    source: { type: 'packet-metadata-service' },
  })
})

test('continues without user-data if fetching it fails', () => {
  const { log, stage, now } = runFetch({ ...SOURCE, userDataFetch: { ...FETCH, status: 500 } })

  expect(log.slice(-2)).toEqual([
    '51.3 Failed fetching user-data from datasource: Unable to fetch data. Maximum retries reached: 15. Continuing...',
    '51.3 Fetching meta-data from datasource of type "ec2-metadata-service"',
  ])
  expect({ stage, now }).toMatchObject({
    stage: { kind: 'fetched', userData: null, hasAddresses: true, code: 1 },
    now: seconds(51.3),
  })
})

test('exits if fetching the meta-data fails, and continues without addresses on a 404', () => {
  const failed = runFetch({ ...SOURCE, metaDataFetch: { ...FETCH, status: 'unreachable' } })
  const missing = runFetch({ ...SOURCE, metaDataFetch: { ...FETCH, status: 404 } })

  expect(failed.log.at(-1)).toBe(
    '51.3 Failed fetching meta-data from datasource: Unable to fetch data. Maximum retries reached: 15',
  )
  expect(failed.stage).toEqual({ kind: 'ended', code: 1 })
  expect(missing.stage).toMatchObject({ kind: 'fetched', hasAddresses: false, code: 0 })
})

test('always finishes within 6 min 42.6 s', () => {
  const time = fc.oneof(fc.nat(seconds(320)), fc.constant(NEVER))
  const status = fc.constantFrom<FetchEndpoint['status']>(200, 304, 404, 503, 'unreachable')
  const fetch = fc.option(
    fc.record({
      url: fc.constant('http://s/'),
      status,
      recoversAtUs: time,
      mayBeMissing: fc.boolean(),
    }),
  )
  const source = fc.record({
    unit: fc.constant(SOURCE.unit),
    type: fc.constantFrom('a', 'b'),
    userData: fc.option(fc.constant('#cloud-config\n')),
    privateIpv4: fc.constant(null),
    publicIpv4: fc.constant(null),
    availableFromUs: time,
    availabilityChanges: fc.boolean(),
    userDataFetch: fetch,
    metaDataFetch: fetch,
  })

  fc.assert(
    fc.property(fc.array(source, { minLength: 1, maxLength: 3 }), (sources) => {
      const { log, stage, now, steps } = runFetch(...sources)

      expect(['fetched', 'ended']).toContain(stage.kind)
      expect(now).toBeLessThanOrEqual(seconds(402.6))
      expect(steps).toBeLessThanOrEqual(19 + 16 + 16)
      expect(log.filter((line) => line.includes('Attempt #')).length).toBeLessThanOrEqual(30)
    }),
  )
})
