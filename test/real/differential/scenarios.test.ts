// Runs the same scenarios in the simulator and on real etcd. They are in one file so that they share
// the limit on concurrent runs; the longest come first.

import { readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parse } from 'yaml'
import { SimError } from '../../../src/base/errors.ts'
import { seconds } from '../../../src/base/time.ts'
import { capabilitiesOf, type EtcdVersion } from '../../../src/base/version.ts'
import { loadResolvedFile } from '../../../src/frontends/cli/scenario-files.ts'
import { builtinPath, builtinScenarios } from '../../../src/harness/files/package.ts'
import { type Scenario, scenario } from '../../../src/index.ts'
import { differs, type Row } from '../../../src/interop/confirm/compare.ts'
import { type Prepared, prepare } from '../../../src/interop/confirm/confirm.ts'
import { RUNBOOK_NAMES } from '../../support/runbooks.ts'
import { RELEASES } from '../releases.ts'
import { check } from './check.ts'
import { generateOperatorSequence } from './operator-sequences.ts'

const TIMEOUT = { timeout: 1_800_000 }
/** Sequences that have shown no race. `npm run differential` runs others. */
const SEQUENCE_SEEDS = ['1', '2', '3']

/** Another patch release has other bugs, so most tests need exactly the simulated one. */
const isSimulated = ({ version, release }: (typeof RELEASES)[number]): boolean =>
  release === capabilitiesOf(version).release
const SIMULATED_RELEASES = RELEASES.filter(isSimulated)

function mustPrepare(loaded: Scenario): Prepared {
  const prepared = prepare(loaded, RELEASES)
  if ('reason' in prepared) throw new Error(`${loaded.name} cannot run: ${prepared.reason}`)
  return prepared
}

const answers: string[] = []

async function expectNoDifference(prepared: Prepared): Promise<readonly Row[]> {
  const { answer, report, rows } = await check(prepared)
  answers.push(answer)
  if (report !== '')
    console.log(`${prepared.plan.scenario.title}, ${prepared.releases}: ${answer}: ${report}`)
  expect(answer, report).not.toBe('differs')
  return rows
}

/** Returns a runbook's scenario with a client that writes a new key through m1 twice a second. */
function withWrites(name: string, version: EtcdVersion): Scenario {
  const { expect: _, ...runbook } = parse(readFileSync(`docs/runbooks/${name}.yaml`, 'utf8'))
  const writes = Array.from({ length: 2 * (Number.parseFloat(runbook.duration) - 18) }, (_, n) => ({
    at: `${15.25 + n / 2}s`,
    etcdctl: { run: `put write-${n} done`, to: 'm1', timeout: '1s' },
    'allow-failure': true,
  }))
  return scenario({ ...runbook, 'etcd-version': version, steps: [...runbook.steps, ...writes] })
}

/** Marks the writes at the start or the end of an outage as races. Those in between must agree. */
function markRacingWrites(prepared: Prepared): Prepared {
  const writes = prepared.plan.subjects
    .filter((one) => one.kind === 'request')
    .filter(({ label }) => label.includes('put write-'))
  for (const write of writes) {
    const nearby = writes.filter(
      ({ startedAt }) => Math.abs(startedAt - write.startedAt) <= seconds(1.5),
    )
    if (nearby.some(({ outcome }) => outcome.exitCode !== write.outcome.exitCode))
      write.race ??= 'an outage starts or ends within 1.5 s of the write'
  }
  return prepared
}

/** From 3.5 on, the silent m3 still counts as active, so the removal costs the quorum. */
const removalAfterPowerLoss = (version: EtcdVersion): Scenario =>
  scenario({
    'etcd-version': version,
    cluster: 3,
    steps: [
      { at: '8s', etcdctl: { run: 'move-leader $m2', to: 'leader' } },
      { at: '12s', crash: 'm3' },
      { at: '27s', etcdctl: { run: 'member remove $m2', to: 'm1' }, 'allow-failure': true },
      { at: '30s', etcdctl: { run: 'put a 1', to: 'm1', timeout: '2s' }, 'allow-failure': true },
    ],
    duration: '34s',
  })

/** From 3.5 on, m1 notices the power loss only 30 s later, and then counts m2 as newly connected. */
const additionAfterPowerLoss = (version: EtcdVersion): Scenario =>
  scenario({
    'etcd-version': version,
    cluster: 3,
    steps: [
      { at: '8s', etcdctl: { run: 'move-leader $m1', to: 'leader' } },
      { at: '12s', crash: 'm2', duration: '5s' },
      {
        at: '44s',
        etcdctl: { run: 'member add m4 --peer-urls=http://10.10.10.4:2380', to: 'm1' },
        'allow-failure': true,
      },
    ],
    duration: '46s',
  })

/** A scenario for a version whose optional binary is missing runs as 3.5, unless an image tag pins that version. */
async function loadBuiltin(name: string): Promise<Scenario> {
  const file = { path: builtinPath(name), displayName: name }
  const { scenario: loaded } = await loadResolvedFile(file)
  const isNewer = loaded.etcdVersion === '3.6' || loaded.etcdVersion === '3.7'
  const isInstalled = SIMULATED_RELEASES.some(({ version }) => version === loaded.etcdVersion)
  if (!isNewer || isInstalled) return loaded
  try {
    return (await loadResolvedFile(file, '3.5')).scenario
  } catch (thrown) {
    if (thrown instanceof SimError && thrown.issues[0]?.code === 'SCENARIO_PINNED_VERSION')
      return loaded
    throw thrown
  }
}

// The built-in scenarios are simulated in advance, because a simulation would delay the steps of the other runs.
const BUILTINS = (await Promise.all(builtinScenarios().map(loadBuiltin)))
  // Which members apply the invalid URL before the leader panics is a race.
  .filter(({ name }) => name !== 'one-bad-url')
  .sort((a, b) => b.endsAt - a.endsAt)
  .flatMap((loaded) => {
    const prepared = prepare(loaded, SIMULATED_RELEASES)
    return 'reason' in prepared ? [] : { name: loaded.name, prepared }
  })

describe.concurrent('the simulator and real etcd', () => {
  for (const installation of RELEASES) {
    const { version, release } = installation

    test.runIf(isSimulated(installation)).for(SEQUENCE_SEEDS)(
      `agree on operator sequence %s, with etcd ${release}`,
      TIMEOUT,
      async (seed) => {
        await expectNoDifference(mustPrepare(generateOperatorSequence(version, seed)))
      },
    )

    test(
      `agree on removing the leader after a power loss, with etcd ${release}`,
      TIMEOUT,
      async () => {
        const rows = await expectNoDifference(mustPrepare(removalAfterPowerLoss(version)))

        const removal = rows.find(({ label }) => label.includes('member remove'))
        expect(removal?.real).toContain(version === '3.4' ? 'unhealthy cluster' : 'removed from')
      },
    )

    test(`agree on adding a member after a power loss, with etcd ${release}`, TIMEOUT, async () => {
      const rows = await expectNoDifference(mustPrepare(additionAfterPowerLoss(version)))

      const addition = rows.find(({ label }) => label.includes('member add'))
      expect(addition?.real).toContain(version === '3.4' ? 'added to' : 'unhealthy cluster')
    })

    test.for(RUNBOOK_NAMES)(
      `agree on the runbook %s while a client writes, with etcd ${release}`,
      TIMEOUT,
      async (name) => {
        const rows = await expectNoDifference(
          markRacingWrites(mustPrepare(withWrites(name, version))),
        )

        // Single writes race with the steps. The state in which the runbook ends does not.
        const probes = rows.filter(({ label }) => /^(member list|quorum) on/.test(label))
        expect(probes.filter(differs)).toEqual([])
        expect(probes.filter(({ real }) => !real.includes('Error'))).toHaveLength(6)
        const [keys, ...others] = rows.flatMap(({ label, real }) =>
          label.startsWith('keys on') ? real : [],
        )
        expect(others).toEqual([keys, keys])
        expect(keys).toContain('orders\n42')
        // The database can lack its whole last batch, but this runbook may lose only one write.
        if (name === 'recover-from-quorum-loss') expect(keys).toContain('recent\n1')
        const acknowledged = rows.flatMap(
          ({ label, real }) => (real === 'OK' && /write-\d+/.exec(label)) || [],
        )
        // A restore rolls back the writes before it, but not the last one.
        const kept = name === 'restore-snapshot' ? acknowledged.slice(-1) : acknowledged
        expect(kept).not.toEqual([])
        expect(keys?.split('\n')).toEqual(expect.arrayContaining([...kept]))
      },
    )
  }

  test.for(BUILTINS)('agree on the built-in scenario $name', TIMEOUT, async ({ prepared }) => {
    await expectNoDifference(prepared)
  })
})

test('most runs are conclusive', () => {
  expect(BUILTINS.length).toBeGreaterThan(Math.min(SIMULATED_RELEASES.length, 2) * 12)
  expect(answers.filter((answer) => answer === 'inconclusive').length).toBeLessThan(
    answers.length / 4,
  )
})
