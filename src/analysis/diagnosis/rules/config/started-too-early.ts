import { minutes } from '../../../../base/time.ts'
import { etcdMachines, isLoopback, lastOn } from '../../facts/members.ts'
import { type Fix, inTurn, stopEtcd, userDataChange, withToken } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { endings, isConnectivitySymptom, on } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** Longer than cloud-init needs, even where it waits for its data. */
const BOOT_US = minutes(10)

/** An enabled unit brought etcd up before cloud-init had written its settings. */
export const startedTooEarly: DiagnosisRule = {
  names: ['started-too-early'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const { machine } = symptom
      const start = lastOn(facts, machine)
      const written = facts.wanted.get(machine)
      if (symptom.kind !== 'unheard' || start?.byHand !== null || written === undefined) return []
      const isBare = [...start.config.peerListen, ...start.config.peerUrls].some(isLoopback)
      if (!isBare || written.seq <= start.begun || written.at > start.at + BOOT_US) return []
      const { at, seq } = start
      const later = symptoms.filter((one) => one.at >= at && isConnectivitySymptom(one))
      // Members of 0.4 that are led to themselves end, and do not find each other again.
      const isWrecked = facts.edition === '0.4' && endings(later).length > 0
      const unit = facts.edition === '0.4' ? 'etcd' : 'etcd2'
      const all = etcdMachines(facts)
      const advice = `Enable nothing that requires etcd ("command: start" is enough)`
      const anew: Fix = {
        kind: 'rebuild',
        changes: [...withToken(facts, all), userDataChange('*', 'enable: true\n', '\n')],
      }
      return [
        {
          name: 'started-too-early',
          machine,
          at,
          seq,
          sentence: `An enabled unit started the etcd of ${machine} at ${formatTime(at)}, before cloud-init had written its settings: it runs with the default ones, and gives out or listens on 127.0.0.1.`,
          remedyParams: [isWrecked],
          mentionsBackup: isWrecked,
          remedy: isWrecked
            ? `${advice}. Now copy the keys, and begin again with a new token: the others call themselves in place of ${machine}, and end.`
            : `Restart it ("systemctl restart ${unit}"): the settings are there by now. ${advice}, or it comes back at the next boot.`,
          explains: isWrecked ? later : on(later, machine),
          isProven: true,
          fixes: isWrecked ? [anew] : [inTurn([[stopEtcd(start)]]), anew],
        },
      ]
    }),
}
