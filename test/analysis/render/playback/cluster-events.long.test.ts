import { expect, test } from 'vitest'
import { mergeKeyEvents } from '../../../../src/analysis/render/playback/captions.ts'
import { readClusterHistory } from '../../../../src/analysis/render/playback/cluster-events.ts'
import { findKeyEvents } from '../../../../src/analysis/render/playback/key-events.ts'
import { readOutcome } from '../../../../src/harness/report/outcome.ts'
import { runScenario } from '../../../../src/index.ts'
import { parseText } from '../../../search/subjects.ts'

/** Runs a scenario, and merges its key events into as few captions as possible. */
function caption(text: string) {
  const run = runScenario(parseText(text))
  const names = new Set(run.scenario.machines.map(({ name }) => name))
  const keyEvents = findKeyEvents(run.trace, names, readClusterHistory(run.endState()?.world))
  return {
    run,
    text: mergeKeyEvents(keyEvents, 1)
      .map((one) => one.text)
      .join(' '),
  }
}

test.each(['3.4', '3.5', '3.6'])(
  'a member of %s that has stopped its Raft counts for no quorum',
  (version) => {
    const { run, text } = caption(`etcd-version: "${version}"
cluster: 3
steps: [{ at: 6s, crash: follower }, { at: 12s, stop: leader }]
duration: 30s`)

    expect(JSON.stringify(run.report())).toContain('the cluster has had no quorum since 12')
    expect(text).toMatch(/The cluster has no quorum.* steps down/)
    const ended = run.endState()
    expect(ended && readOutcome(ended).quorums).toMatchObject([{ hasQuorum: false }])
  },
)

test('merged captions keep every change of leader, members and quorum', () => {
  const { run, text } = caption(`cluster: 3
steps:
  - { at: 10s, join: m4 }
  - { at: 20s, isolate: leader, duration: 5s }
  - { at: 30s, partition: [[m1, m2], [m3, m4]], duration: 5s }
  - { at: 55s, etcdctl: member remove $m4 }
duration: 60s`)
  const elections = [...run.trace.of(new Set(['raft.became-leader']))]

  expect(text.match(/becomes leader/g)).toHaveLength(elections.length)
  expect(text).toMatch(
    /m4 is added.*now 3 of 4.*no quorum.*now has a quorum.*m4 is removed.*now 2 of 3/,
  )
})
