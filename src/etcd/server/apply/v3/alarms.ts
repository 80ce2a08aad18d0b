import type { System } from '../../../../sim/host/system.ts'
import { ENUMS, type Message } from '../../../api/schema.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { parseDecimalId } from '../../ids.ts'
import { logEvent, logLine } from '../../logger.ts'
import { profileOf } from '../../profile.ts'
import { crashDuringApply } from '../fatal.ts'
import type { Replica } from '../state-machine.ts'
import type { Applier } from './applier.ts'
import {
  ALARM_TYPE,
  type Alarm,
  type AlarmGuard,
  type Backend,
  checksAfterRestart,
  DEFAULT_APPLY_CHECKS,
} from './backend.ts'

const GUARDS: ReadonlyMap<number, AlarmGuard> = new Map([
  [ALARM_TYPE.NOSPACE, 'no-space'],
  [ALARM_TYPE.CORRUPT, 'corrupt'],
] as const)

const ACTION = { GET: 0, ACTIVATE: 1, DEACTIVATE: 2 } as const

const alarmTypeName = (type: number): string => ENUMS.AlarmType.names[type] ?? String(type)

/** Formats an alarm as in the status response and the log, with a trailing space. */
export function formatAlarm({ memberId, alarm }: Alarm): string {
  const member = memberId === '0' ? '' : `memberID:${memberId} `
  return alarm === ALARM_TYPE.NONE ? member : `${member}alarm:${alarmTypeName(alarm)} `
}

/** The type NONE matches all alarms. */
const alarmsOf = ({ alarms }: Backend, type: number): readonly Alarm[] =>
  type === ALARM_TYPE.NONE ? alarms : alarms.filter(({ alarm }) => alarm === type)

/**
 * Activates, deactivates or lists alarms. The first alarm of a type installs its guard. Clearing
 * the last alarm of a type removes all guards, even if alarms of other types remain.
 * Source: etcd v3.4.23, etcdserver/apply.go, applierV3backend.Alarm.
 */
export const applyAlarm: Applier<'alarm'> = (replica, request, system) => {
  const { backend } = replica
  const { hasAlarmHeader, keepsChecksUnderAlarm } = profileOf(replica.config)
  const isIgnored =
    hasAlarmHeader && request.action === ACTION.ACTIVATE && request.alarm === ALARM_TYPE.NONE
  const alarms = isIgnored ? [] : changeAlarms(replica, request, system)
  if (keepsChecksUnderAlarm) backend.checks = checksAfterRestart(backend.alarms)
  const header = hasAlarmHeader ? { revision: backend.keys.revision } : undefined
  return typedMessage('AlarmResponse', { header, alarms })
}

/**
 * Applies an alarm request (get, activate or deactivate), and returns the alarms for the response.
 */
function changeAlarms(
  replica: Replica,
  request: Message<'AlarmRequest'>,
  system: System,
): readonly Alarm[] {
  const { backend } = replica
  const { action, memberId, alarm } = request
  const fields = { alarm: alarmTypeName(alarm), from: parseDecimalId(memberId) ?? '' }
  const before = alarmsOf(backend, alarm).length
  const existing = backend.alarms.find(
    (active) => active.memberId === memberId && active.alarm === alarm,
  )
  if (action === ACTION.GET) return alarmsOf(backend, alarm)
  if (action === ACTION.ACTIVATE) {
    const raised = existing ?? { memberId, alarm }
    if (memberId === '0' && alarm === ALARM_TYPE.NONE) {
      // An alarm with only zero fields encodes to an empty key, which bbolt rejects.
      const text = 'cannot put key into bucket (key required)'
      crashDuringApply(replica, { kind: 'fatal', source: 'mvcc/backend', text }, system)
    }
    if (existing === undefined) backend.alarms = [...backend.alarms, raised]
    if (before > 0 || alarmsOf(backend, alarm).length !== 1) return [raised]
    logEvent(system, {
      level: 'warn',
      msg: 'alarm raised',
      fields,
      capnslog: [['W', 'etcdserver', `alarm ${fields.alarm} raised by peer ${fields.from}`]],
    })
    const guard = GUARDS.get(alarm)
    if (guard !== undefined) backend.checks = { guards: [guard], isChecked: false }
    else {
      logLine(system, 'E', 'etcdserver', `unimplemented alarm activation (${formatAlarm(raised)})`)
    }
    return [raised]
  }
  if (existing === undefined) return []
  backend.alarms = backend.alarms.filter((active) => active !== existing)
  if (alarmsOf(backend, alarm).length > 0) return [existing]
  if (!GUARDS.has(alarm)) {
    const text = `unimplemented alarm deactivation (${formatAlarm(existing)})`
    logLine(system, 'E', 'etcdserver', text)
    return [existing]
  }
  backend.checks = DEFAULT_APPLY_CHECKS
  logEvent(system, {
    level: 'warn',
    msg: 'alarm disarmed',
    fields,
    capnslog: [['I', 'etcdserver', `alarm disarmed action:DEACTIVATE ${formatAlarm(existing)}`]],
  })
  return [existing]
}
