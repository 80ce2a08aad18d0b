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
  const keyEvents = findKeyEvents(
    run.trace,
    run.scenario.machines,
    readClusterHistory(run.endState()?.world),
  )
  return {
    run,
    sentences: keyEvents.map((one) => one.text).join('\n'),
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

test('a new learner leaves the quorum as it was', () => {
  const { sentences } = caption(`cluster: 1
steps: [{ at: 6s, join: { machine: m2, learner: true } }]
duration: 12s`)

  expect(sentences).toMatch(/m2 is added.*The quorum is still 1 of 1/)
})

test('captions of 0.4 give the entries of a directory, and the course of a removal', () => {
  const { sentences } = caption(`etcd-version: "0.4"
cluster: 3
steps:
  - { at: 5s, put: { key: /d/s/e, value: v } }
  - { at: 6s, get: { key: /d, recursive: true } }
  - { at: 7s, drop-response: { from: operator, method: DELETE } }
  - { at: 8s, curl: { url: "http://10.10.10.1:7001/v2/admin/machines/m1", method: DELETE } }
duration: 15s`)

  expect(sentences).toContain('reads /d: /d/s/e = v.')
  expect(sentences).toContain('asks to remove m1: reset, so the outcome is unknown.')
  expect(sentences).toMatch(/m1 becomes a standby because it was removed.*m1 becomes a follower/s)
  expect(sentences).not.toContain('steps down')
})

test('captions say what a command has done, or may have done', () => {
  const { sentences, text } = caption(String.raw`cluster: 3
steps:
  - { at: 6s, put: { key: "/a\nb", value: "" } }
  - { at: 7s, etcdctl: get / --prefix }
  - { at: 8s, etcdctl: { run: txn, input: "value(\"a\") = \"z\"\n\nput t yes\n\nput t no\n\n" } }
  - { at: 9s, etcdctl: get t --keys-only }
  - { at: 10s, slow-disk: { machine: [m1, m2, m3], by: 400ms }, duration: 2s }
  - { at: 10.1s, etcdctl: { run: "member add m9 --peer-urls=http://10.10.10.9:2380", timeout: 200ms } }
  - { at: 13s, stop: m2 }
duration: 14s`)

  expect(sentences).toContain('writes "/a\\nb": "".')
  expect(sentences).toContain('reads /: "/a\\nb" = "".')
  expect(sentences).toContain('compare failed, so it writes "t": no.')
  expect(sentences).toContain('reads "t" (keys only): t.')
  expect(sentences).toContain('m2 is told to shut down.')
  expect(text).toContain('The request to add m9 times out, so its outcome is unknown.')
})

test.each([
  ['[[m1], [m2, m3, m4, m5]]', 'm1 is partitioned from the others.'],
  ['[[m1], [m2, m3]]', 'm1 is partitioned from m2 and m3.'],
  ['[[m1], [m2, discovery]]', 'm1 is partitioned from m2 and the discovery service.'],
])('the partition %s names the other side unless that is everyone else', (groups, sentence) => {
  const { sentences } = caption(`cluster: { size: 5, bootstrap: discovery }
steps: [{ at: 6s, partition: ${groups} }]
duration: 7s`)

  expect(sentences).toContain(sentence)
})
