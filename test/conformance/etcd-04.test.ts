import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { sampleCases } from '../support/long-suite.ts'
import { etcd04 } from './etcd-04/kind.ts'

const FOLDER = new URL('../fixtures/etcd-0.4/', import.meta.url)

const ALL = readdirSync(FOLDER)
  .filter((file) => file.endsWith('.json'))
  .map((file) => file.replace('.json', ''))
  .sort()

const SHORT = [
  'bad-flags-and-config',
  'late-joins-to-six',
  'removal-without-discovery',
  'stale-token-silent-hosts',
  'unreachable-peer-second',
]

describe('the simulation matches the etcd 0.4.9 recording', () => {
  test.each(sampleCases(ALL, SHORT))('%s', (name) => {
    const text = readFileSync(new URL(`${name}.json`, FOLDER), 'utf8')

    expect(etcd04.play(text, name)).toBeUndefined()
  })
})
