// The checks of patterns must not reject an event that does occur.

import { readdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { expect, test } from 'vitest'
import { Vocabulary } from '../../../src/harness/scenario/vocabulary.ts'
import { runScenario } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'
import { isDiscoveryHost } from '../../../src/world/host-roles.ts'
import { eventDomainsOf } from '../../../src/world/trace/event-schema.ts'

const FILES = readdirSync('scenarios', { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.yaml') && !/user-data|upstream/.test(dirname(file)))
  .map((file) => `scenarios/${file}`)

test.each(FILES)('every event of %s is in its vocabulary', (file) => {
  const scenario = loadScenario(file)
  const vocabulary = new Vocabulary(scenario, 'closed')
  const patterns = new Set<string>()
  for (const { machine, event } of runScenario(scenario).trace) {
    if (isDiscoveryHost(machine)) continue
    const fields = [...eventDomainsOf(event.kind).keys()].map((name) => [
      name,
      Reflect.get(event, name),
    ])
    patterns.add(JSON.stringify({ kind: event.kind, ...Object.fromEntries(fields) }))
  }

  const problems = [...patterns].flatMap((pattern) => vocabulary.checkPattern(JSON.parse(pattern)))

  expect([...new Set(problems.map(({ field, reason }) => `${field}: ${reason}`))]).toEqual([])
})
