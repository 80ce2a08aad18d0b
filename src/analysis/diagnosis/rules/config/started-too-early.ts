import { isLocalAddress } from '../../../../base/address.ts'
import { minutes } from '../../../../base/time.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { lastEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import type { DiagnosisRule, Finding } from '../../rule.ts'
import { exitSymptoms, isConnectivitySymptom, symptomsOn } from '../../symptom.ts'
import { formatTime } from '../../text.ts'

/** Longer than coreos-cloudinit takes, even when it waits for a datasource. */
const BOOT_US = minutes(10)

/** An enabled unit started etcd before coreos-cloudinit had written its configuration. */
export const startedTooEarly: DiagnosisRule = {
  names: ['started-too-early'],
  detect: (facts, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const { machine } = symptom
      const start = lastEtcdOn(facts, machine)
      const applied = facts.expectsEtcd.get(machine)
      if (
        symptom.kind !== 'peer-unreachable' ||
        start?.startAction !== null ||
        applied === undefined
      )
        return []
      const isBare = [...start.config.peerListen, ...start.config.peerUrls].some(isLocalAddress)
      if (!isBare || applied.seq <= start.launchSeq || applied.at > start.at + BOOT_US) return []
      const { at, seq } = start
      const later = symptoms.filter((other) => other.at >= at && isConnectivitySymptom(other))
      // In etcd 0.4, a peer that dials the loopback address reaches itself and exits, and the
      // cluster does not recover.
      const isUnrecoverable = !hasV3Api(facts.etcdVersion)
      const hasExits = isUnrecoverable && exitSymptoms(later).length > 0
      const reason = hasExits
        ? `, because the other members now dial themselves instead of ${machine} and exit`
        : ''
      const rule = 'Do not enable units that require etcd ("command: start" is enough)'
      return [
        {
          name: 'started-too-early',
          machine,
          at,
          seq,
          causeText: `An enabled unit started etcd on ${machine} at ${formatTime(at)}, before coreos-cloudinit had written its configuration. etcd is running with the defaults, so it advertises or listens on 127.0.0.1.`,
          fixParams: [hasExits],
          fix: advice(
            isUnrecoverable
              ? `${rule}, then back up the keys and bootstrap again with a new discovery token${reason}.`
              : `${rule}, and restart etcd to load the configuration.`,
          ),
          explains: hasExits ? later : symptomsOn(later, machine),
          isProven: true,
        },
      ]
    }),
}
