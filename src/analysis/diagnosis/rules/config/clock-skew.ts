import { formatElapsed } from '../../../../base/text/format-time.ts'
import { seconds } from '../../../../base/time.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule } from '../../rule.ts'
import { isRunning } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** Keys expire early because v2 TTLs are measured against the leader's wall clock. */
export const clockSkew: DiagnosisRule = {
  names: ['clock-skew'],
  detect(facts, symptoms) {
    const early = symptoms.filter(({ kind }) => kind === 'expired-early')
    const wrong = [...facts.skews]
      .filter(([machine, { byUs }]) => Math.abs(byUs) >= seconds(1) && isRunning(facts, machine))
      .sort(([, a], [, b]) => Math.abs(b.byUs) - Math.abs(a.byUs))
    const [first] = wrong
    if (early.length === 0 || first === undefined) return []
    const [machine, { at, seq, byUs }] = first
    return [
      {
        name: 'clock-skew',
        machine,
        at,
        seq,
        causeText: `The clock on ${machine} has been ${formatElapsed(Math.abs(byUs))} ${byUs > 0 ? 'ahead' : 'behind'} since ${formatTime(at)}, and TTLs expire according to the leader's clock.`,
        fix: advice(
          'Synchronize all clocks with NTP ("timedatectl set-ntp true"), and write the keys again.',
        ),
        explains: early,
      },
    ]
  },
}
