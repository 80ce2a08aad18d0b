import { expect, test } from 'vitest'
import { reportRunProgress } from '../../../src/base/run-progress.ts'
import { days, hours } from '../../../src/base/time.ts'
import { showRunProgress } from '../../../src/frontends/cli/show-progress.ts'
import { createTerminal } from '../../../src/frontends/cli/terminal.ts'
import { runScenario, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

const CLEAR = '\r\u001b[K'

/** Shows progress on a fake terminal, whose clock advances by a second whenever it is read. */
function watchProgress(isErrTerminal: boolean) {
  const written: string[] = []
  const write = (text: string) => written.push(text)
  const io = { name: 'etcdsim', out: write, err: write, env: {}, isTerminal: true, columns: 80 }
  const terminal = createTerminal({ ...io, isErrTerminal })
  let nowMs = 0
  return { written, terminal, end: showRunProgress(terminal, () => (nowMs += 1000)) }
}

const week = () => ({ now: hours(5) + 17, scenario: { name: 'week', endsAt: days(7) } })

test('shows one line for a run that has lasted two seconds, and clears it before other output', () => {
  const { written, terminal, end } = watchProgress(true)
  const run = week()
  for (const one of [week(), run, run]) reportRunProgress(one)
  terminal.out('ok\n')
  end()
  reportRunProgress(run)

  expect(written).toEqual([`${CLEAR}5h of 7d simulated in week`, CLEAR, 'ok\n'])
})

test('writes nothing to a pipe', () => {
  const { written, end } = watchProgress(false)
  const run = week()
  for (const one of [run, run]) reportRunProgress(one)
  end()

  expect(written).toEqual([])
})

longTest('a simulation reports its progress', () => {
  const { written, end } = watchProgress(true)
  runScenario(scenario({ cluster: 3, duration: '30m' }), { packets: 'all' })
  end()

  expect(written[0]).toMatch(/\d+m(\d+s)? of 30m simulated/)
})
