import { ENUMS } from '../../../api/schema.ts'
import { written } from '../../../api/typed-message.ts'
import { idOfDecimal } from '../../ids.ts'
import { say } from '../../logger.ts'
import { endBroken } from '../fatal.ts'
import type { Carrier } from './applier.ts'
import { ALARM_TYPE, type Alarm, type Backend, type Guard, OPEN_GATE } from './backend.ts'

const GUARDS: ReadonlyMap<number, Guard> = new Map([
  [ALARM_TYPE.NOSPACE, 'no-space'],
  [ALARM_TYPE.CORRUPT, 'corrupt'],
] as const)

const ACTION = { GET: 0, ACTIVATE: 1, DEACTIVATE: 2 } as const

const nameOf = (type: number): string => ENUMS.AlarmType.names[type] ?? String(type)

/** An alarm as status and journal show it, with a blank at the end. */
export function alarmText({ memberId, alarm }: Alarm): string {
  const member = memberId === '0' ? '' : `memberID:${memberId} `
  return alarm === ALARM_TYPE.NONE ? member : `${member}alarm:${nameOf(alarm)} `
}

/** Type NONE stands for all. */
const alarmsOf = ({ alarms }: Backend, type: number): readonly Alarm[] =>
  type === ALARM_TYPE.NONE ? alarms : alarms.filter(({ alarm }) => alarm === type)

/**
 * Raises, clears or lists alarms. The first of a type puts up its guard; when the last one goes, no guard is left,
 * whatever other alarms there are.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Alarm.
 */
export const changeAlarms: Carrier<'alarm'> = (replica, request, system) => {
  const { backend, applied } = replica
  const { action, memberId, alarm } = request
  const isNew = applied.index > backend.replaysTo
  const before = alarmsOf(backend, alarm).length
  const known = backend.alarms.find((one) => one.memberId === memberId && one.alarm === alarm)
  if (action === ACTION.GET) return answer(alarmsOf(backend, alarm))
  if (action === ACTION.ACTIVATE) {
    const raised = known ?? { memberId, alarm }
    if (memberId === '0' && alarm === ALARM_TYPE.NONE) {
      // Stored as a message without any field: no bytes, and so no key.
      const text = 'cannot put key into bucket (key required)'
      endBroken(replica, { kind: 'fatal', source: 'mvcc/backend', text }, system)
    }
    if (known === undefined) backend.alarms = [...backend.alarms, raised]
    if (before > 0 || alarmsOf(backend, alarm).length !== 1) return answer([raised])
    const by = idOfDecimal(memberId) ?? ''
    if (isNew) say(system, 'W', 'etcdserver', `alarm ${nameOf(alarm)} raised by peer ${by}`)
    const guard = GUARDS.get(alarm)
    if (guard !== undefined) backend.gate = { guards: [guard], isChecked: false }
    else if (isNew) {
      say(system, 'E', 'etcdserver', `unimplemented alarm activation (${alarmText(raised)})`)
    }
    return answer([raised])
  }
  if (known === undefined) return answer([])
  backend.alarms = backend.alarms.filter((one) => one !== known)
  if (alarmsOf(backend, alarm).length > 0) return answer([known])
  if (alarm === ALARM_TYPE.NONE) {
    const text = `unimplemented alarm deactivation (${alarmText(known)})`
    if (isNew) say(system, 'E', 'etcdserver', text)
    return answer([known])
  }
  backend.gate = OPEN_GATE
  if (isNew) {
    say(system, 'I', 'etcdserver', `alarm disarmed action:DEACTIVATE ${alarmText(known)}`)
  }
  return answer([known])
}

const answer = (alarms: readonly Alarm[]) => written('AlarmResponse', { alarms })
