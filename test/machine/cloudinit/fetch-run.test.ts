import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ms, NEVER, seconds } from '../../../src/base/time.ts'
import { CHECKING, type FetchStage, stepFetch } from '../../../src/machine/cloudinit/fetch-run.ts'
import type { Fetch, UserDataSource } from '../../../src/machine/cloudinit/user-data-source.ts'

const FETCH: Fetch = { url: 'http://s/', answer: 200, recoversAtUs: NEVER, mayBeMissing: true }

const SOURCE: UserDataSource = {
  unit: 'oem-cloudinit.service',
  type: 'ec2-metadata-service',
  userData: '#cloud-config\n',
  flaws: [],
  privateIpv4: '10.0.0.1',
  publicIpv4: null,
  availableFromUs: 0,
  availabilityChanges: true,
  userDataFetch: FETCH,
  metaDataFetch: FETCH,
}

/** A run until it has everything or is over: what it logs, with the moments, and how long it takes. */
function runOf(...sources: readonly UserDataSource[]) {
  const log: string[] = []
  let stage: FetchStage = CHECKING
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

test('a datasource that is there gives everything at once', () => {
  const { log, stage, now } = runOf(SOURCE)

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

test('a late one is found at the next look, which comes later and later', () => {
  const { log, now } = runOf({ ...SOURCE, availableFromUs: seconds(20) })

  expect(now).toBe(seconds(25.5))
  expect(log.filter((line) => line.includes('Checking'))).toHaveLength(9)
})

test('one that is never there is given up after five minutes and 18 looks', () => {
  const { log, stage, now } = runOf({ ...SOURCE, availableFromUs: NEVER })

  expect(log.filter((line) => line.includes('Checking'))).toHaveLength(18)
  expect(log.at(-1)).toBe('300 No datasources available in time')
  expect({ stage, now }).toEqual({ stage: { kind: 'ended', code: 1 }, now: seconds(300) })
})

test('one that cannot become available later is asked once', () => {
  const { log, now } = runOf({ ...SOURCE, availableFromUs: 1, availabilityChanges: false })

  expect(log).toEqual([
    '0 Checking availability of "ec2-metadata-service"',
    '0 No datasources available in time',
  ])
  expect(now).toBe(0)
})

test('of several the first that is there is taken, by their order at the same look', () => {
  const packet = { ...SOURCE, type: 'packet-metadata-service' }
  const both = { availableFromUs: ms(250) }

  expect(runOf({ ...SOURCE, availableFromUs: seconds(1) }, packet).stage).toMatchObject({
    source: packet,
  })
  expect(runOf({ ...packet, ...both }, { ...SOURCE, ...both }).stage).toMatchObject({
    source: { type: 'packet-metadata-service' },
  })
})

test('user-data that cannot be fetched are missing, but all else goes on', () => {
  const { log, stage, now } = runOf({ ...SOURCE, userDataFetch: { ...FETCH, answer: 500 } })

  expect(log.slice(-2)).toEqual([
    '51.3 Failed fetching user-data from datasource: Unable to fetch data. Maximum retries reached: 15. Continuing...',
    '51.3 Fetching meta-data from datasource of type "ec2-metadata-service"',
  ])
  expect({ stage, now }).toMatchObject({
    stage: { kind: 'fetched', userData: null, hasAddresses: true, code: 1 },
    now: seconds(51.3),
  })
})

test('meta-data that cannot be fetched end the run; where there are none, addresses are missing', () => {
  const failed = runOf({ ...SOURCE, metaDataFetch: { ...FETCH, answer: 'unreachable' } })
  const missing = runOf({ ...SOURCE, metaDataFetch: { ...FETCH, answer: 404 } })

  expect(failed.log.at(-1)).toBe(
    '51.3 Failed fetching meta-data from datasource: Unable to fetch data. Maximum retries reached: 15',
  )
  expect(failed.stage).toEqual({ kind: 'ended', code: 1 })
  expect(missing.stage).toMatchObject({ kind: 'fetched', hasAddresses: false, code: 0 })
})

test('every run is over within 6 min 42.6 s', () => {
  const moment = fc.oneof(fc.nat(seconds(320)), fc.constant(NEVER))
  const answer = fc.constantFrom<Fetch['answer']>(200, 304, 404, 503, 'unreachable')
  const fetch = fc.option(
    fc.record({
      url: fc.constant('http://s/'),
      answer,
      recoversAtUs: moment,
      mayBeMissing: fc.boolean(),
    }),
  )
  const source = fc.record({
    unit: fc.constant(SOURCE.unit),
    type: fc.constantFrom('a', 'b'),
    userData: fc.option(fc.constant('#cloud-config\n')),
    flaws: fc.constant([]),
    privateIpv4: fc.constant(null),
    publicIpv4: fc.constant(null),
    availableFromUs: moment,
    availabilityChanges: fc.boolean(),
    userDataFetch: fetch,
    metaDataFetch: fetch,
  })

  fc.assert(
    fc.property(fc.array(source, { minLength: 1, maxLength: 3 }), (sources) => {
      const { log, stage, now, steps } = runOf(...sources)

      expect(['fetched', 'ended']).toContain(stage.kind)
      expect(now).toBeLessThanOrEqual(seconds(402.6))
      expect(steps).toBeLessThanOrEqual(19 + 16 + 16)
      expect(log.filter((line) => line.includes('Attempt #')).length).toBeLessThanOrEqual(30)
    }),
  )
})
