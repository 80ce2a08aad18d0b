import { expect, test } from 'vitest'
import { shellSplit } from '../../../src/etcd/etcdctl/shell-split.ts'
import { runFixture } from '../../support/vitest-fixture.ts'

test.skipIf(process.platform === 'win32')(
  'the printed command repeats a failed test',
  () => {
    const listFailed = (args: readonly string[], env = {}) =>
      runFixture(args, env).filter(({ status }) => status === 'failed')

    const failed = listFailed(['rerunning'])

    expect(failed).toHaveLength(3)
    for (const { title, failureMessages } of failed) {
      const printed = /^Rerun the test: ETCDSIM_REPLAY=(\S+) .*vitest run (.*)$/m
      const [, replay, args = ''] = printed.exec(failureMessages.join()) ?? []
      const again = listFailed(shellSplit(args) ?? [], { ETCDSIM_REPLAY: replay })
      expect(again.map((one) => one.title)).toEqual([title])
    }
  },
  // It starts Vitest four times, and `.ci/run` gives it only idle CPU time on other Node versions.
  900_000,
)
