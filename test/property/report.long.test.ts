// Checks every row of the reports of generated runs against the trace and the world, with no code of
// the report.

import { isDeepStrictEqual } from 'node:util'
import { expect, test } from 'vitest'
import { ETCD_VERSIONS } from '../../src/base/version.ts'
import type { ReportEvent } from '../../src/harness/report/events.ts'
import { FUZZ_KINDS } from '../../src/harness/scenario/fuzz-options.ts'
import { createReport, type Report, Simulation, type TraceRecord } from '../../src/index.ts'
import { generateFuzzScenario } from '../../src/search/generated.ts'
import { propertyRuns } from '../support/long-suite.ts'

/** The kinds of event that each wording stands for. A row with another wording fails the test. */
const WORDINGS: readonly (readonly [RegExp, RegExp])[] = [
  [/^starts etcd/, /^etcd.started/],
  [/^etcd (exits|is ended)/, /^process.exited/],
  [/^becomes leader/, /^raft.became-leader/],
  [/^becomes candidate/, /^raft.became-candidate/],
  [/^steps down/, /^raft.became-follower/],
  [/^adds member/, /^member.added/],
  [/^removes member/, /^member.removed/],
  [/^promotes member/, /^member.promoted/],
  [/^lists member/, /^member.updated/],
  [/^bootstraps cluster/, /^cluster.(created|bootstrapped)/],
  [/^waits for an fsync/, /^wal.blocked/],
  [/^is blocked by/, /^backend.blocked/],
  [/^applies entries again/, /^backend.unblocked/],
  [/^cannot apply the committed membership change/, /^membership.queued/],
  [/^finds a database/, /^data-dir.read/],
  [/^restores revision/, /^snapshot.restored/],
  [/^(grants |extends |revokes )?lease/, /^lease\./],
  [/^(commits|key) /, /^(kv|store)\./],
  [/^(\S+ )?logs$/, /^journal.line/],
  [/^cannot connect/, /^dial\./],
  [/^(cannot join through|joins)/, /^cluster.join/],
  [/^(has joined|is a voter|is no longer a member)/, /^member-change.finished/],
  [/^cannot (join|be promoted|be removed)/, /^member-change.failed/],
  [
    /^(looks up|registers|creates _state|finds|reads back|waits for|fails discovery|loses its watch)/,
    /^discovery\./,
  ],
  [/^(becomes a|is promoted)/, /^(proxy|standby)\./],
  [/^(truncates|sends a heartbeat|accepts the leader's snapshot)/, /^raft\./],
  [/^changes the cluster version/, /^cluster.version-changed/],
  [/^etcd \S+ ignores/, /^etcd.setting-ignored/],
]

function checkRow(row: ReportEvent, simulation: Simulation): void {
  const { seq, t, actor, text, quote, repeats } = row
  const record = simulation.trace.at(seq) as TraceRecord
  const { event, machine } = record
  const fields = JSON.stringify(event)
  expect(record.t).toBe(t)
  if (actor === 'boot') {
    checkBoot(row, simulation)
    return
  }
  if (actor === 'step' || actor === 'fault') {
    expect(event.kind).toMatch(/^(action.applied|fault.healed)$/)
    return
  }
  expect(machine).toBe(actor)
  expect(event.kind).toMatch(WORDINGS.find(([wording]) => wording.test(text))?.[1] ?? /^$/)
  const [, term] = /in term (\d+)/.exec(text) ?? []
  if (term !== undefined) expect(event).toMatchObject({ term: Number(term) })
  const [, code] = /exits with code (\d+)/.exec(text) ?? []
  if (code !== undefined) expect(event).toMatchObject({ code: Number(code) })
  if (event.kind !== 'etcd.started')
    for (const id of text.match(/(?<=(member|cluster|lease) )[\da-f]{6}/g) ?? [])
      expect(fields).toContain(id)
  if (quote !== undefined) expect(listOutput(simulation, record)).toContain(longestWords(quote))
  if (repeats !== undefined) checkRepetitions(repeats, record, simulation)
}

/** A folded row stands for at least all events that equal its first, and for all campaigns of its machine. */
function checkRepetitions(
  { count, lastAt }: NonNullable<ReportEvent['repeats']>,
  { seq, machine, event }: TraceRecord,
  { trace }: Simulation,
): void {
  const ofKind = [...trace.unrepeated(new Set([event.kind]))].filter(
    (one) => one.machine === machine,
  )
  const alike = ofKind.filter((one) => one.seq >= seq)
  expect(alike.length).toBeGreaterThanOrEqual(count)
  if (lastAt !== null) expect(alike.map(({ t }) => t)).toContain(lastAt)
  // The rows of these events also depend on the events around them.
  if (
    /^(etcd\.started|process\.|member\.|kv\.|store\.|journal\.|(wal|backend)\.blocked|cluster\.boot)/.test(
      event.kind,
    )
  )
    return
  const same = ofKind.filter(
    (one) => event.kind === 'raft.became-candidate' || isDeepStrictEqual(one.event, event),
  )
  expect(same[0]?.seq).toBe(seq)
  expect(count).toBeGreaterThanOrEqual(same.length)
  expect(lastAt ?? Infinity).toBeGreaterThanOrEqual(same.at(-1)?.t ?? 0)
}

/** The longest run of plain words, which neither folding nor the naming of IDs has changed. */
const longestWords = (text: string): string =>
  (text.replaceAll(' or others', ',').match(/\b[a-z]{3,}( [a-z]{3,})*\b/g) ?? []).sort(
    (a, b) => b.length - a.length,
  )[0] ?? ''

const listOutput = ({ trace }: Simulation, { machine, seq }: TraceRecord): string =>
  JSON.stringify([...trace.unrepeated()].filter((one) => one.machine === machine && one.seq <= seq))

function checkBoot({ seq, text }: ReportEvent, { trace }: Simulation): void {
  const [, clusterId = '', leader] = /^cluster (\S+) .* led by (\S+)$/.exec(text) ?? []
  const elections = [...trace.unrepeated(new Set(['raft.became-leader']))].filter(
    (one) => one.seq <= seq && one.machine === leader,
  )
  expect(elections.at(-1)?.event).toMatchObject({ clusterId: expect.stringContaining(clusterId) })
}

function checkState({ clusters, isHealthy }: Report, simulation: Simulation): void {
  const running = simulation.members()
  const listing = running.filter(({ view }) => view.members.length > 0)
  expect(clusters.flatMap(({ listedBy }) => listedBy).sort()).toEqual(
    listing.map(({ machine }) => machine).sort(),
  )
  for (const { clusterId, listedBy, members } of clusters) {
    for (const { view } of listing.filter(({ machine }) => listedBy.includes(machine))) {
      expect(clusterId).toBe(view.clusterId)
      expect(members.map(({ peerUrls }) => peerUrls[0]).sort()).toEqual(
        view.members.map(({ peerUrl }) => peerUrl).sort(),
      )
    }
    for (const { peerUrls, leadsTo, state } of members) {
      const machine = simulation.machine(leadsTo)
      if (machine === undefined || state.startsWith('on ')) continue
      if (/\/\/10\./.test(peerUrls[0] ?? '')) expect(peerUrls[0]).toContain(`//${machine.ip}:`)
      expect(state === 'powered off').toBe(machine.power === 'off')
      const { view } = running.find((member) => member.machine === leadsTo) ?? {}
      const [, role, term] = /([\w-]+) in term (\d+)/.exec(state) ?? []
      if (role !== undefined)
        expect(view).toMatchObject({
          role: role === 'learner' ? 'follower' : role,
          term: Number(term),
        })
      if (/^etcd (has exited|is not running)/.test(state)) expect(view).toBeUndefined()
    }
  }
  expect(isHealthy).toBe(simulation.healthProblems()?.length === 0)
}

/** Every step that disturbs the cluster and every exit with an error is in some row, unless rows were cut. */
function checkCompleteness({ events }: Report, { trace }: Simulation): void {
  if (events.filter(({ isMinor }) => isMinor).length >= 200) return
  for (const { t, machine, event } of trace.unrepeated(
    new Set(['process.exited', 'machine.crashed']),
  )) {
    if (machine?.startsWith('discovery')) continue
    if (event.kind === 'machine.crashed')
      expect(events.some((row) => row.t === t && /^(fault|step)$/.test(row.actor))).toBe(true)
    if (event.kind === 'process.exited' && event.program === 'etcd' && event.code)
      expect(
        events.some(
          (row) => row.actor === machine && row.t <= t && row.text.includes(`code ${event.code}`),
        ),
      ).toBe(true)
  }
}

test.each(ETCD_VERSIONS)(
  'the reports of generated runs on etcd %s are true and in order',
  (etcdVersion) => {
    for (let seed = 1; seed <= propertyRuns(40); seed += 1) {
      const kind = FUZZ_KINDS[seed % (FUZZ_KINDS.length + 1)]
      const scenario = generateFuzzScenario(
        { etcdVersion, ...(kind === 'lifecycle' && { kinds: [kind] }) },
        `${seed}`,
      )
      const simulation = Simulation.start(scenario)
      const lastStepAt = scenario.steps.at(-1)?.at ?? 0
      for (const at of [Math.floor(lastStepAt / 2), lastStepAt]) {
        simulation.runUntil(at)
        const report = createReport(simulation)
        // diagnoses.long.test.ts checks the diagnoses.
        const rows = report.events.filter(({ actor }) => actor !== 'diagnosis')
        const order = rows.map(({ seq }) => seq)

        expect(order, `seed ${seed}`).toEqual(order.toSorted((a, b) => a - b))
        for (const row of rows) {
          try {
            checkRow(row, simulation)
          } catch (cause) {
            throw new Error(`Seed ${seed} has a false row: ${JSON.stringify(row)}`, { cause })
          }
        }
        checkState(report, simulation)
        checkCompleteness(report, simulation)
      }
    }
  },
  300_000,
)
