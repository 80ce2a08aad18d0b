import { parseTimeSpan } from './words.ts'

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '))

/** Enumerated settings: the name used in systemd's warning, and the valid values. */
const ENUMS: ReadonlyMap<string, readonly [string, ReadonlySet<string>]> = new Map([
  [
    'Restart',
    [
      'service restart specifier',
      words('no on-success on-failure on-abnormal on-watchdog on-abort always'),
    ],
  ],
  ['Type', ['service type', words('simple exec forking oneshot dbus notify idle')]],
  ['NotifyAccess', ['notify access specifier', words('none main exec all')]],
  ['KillMode', ['kill mode', new Set(['', 'control-group', 'process', 'mixed', 'none'])]],
  ['LogLevelMax', ['log level', words('emerg alert crit err warning notice info debug')]],
])
const TIME_SPANS = words(
  'RestartSec TimeoutSec TimeoutStartSec StartLimitIntervalSec StartLimitInterval',
)
const BOOLEANS = words(
  'RemainAfterExit GuessMainPID RootDirectoryStartOnly NonBlocking SendSIGKILL',
)

/** Returns the warning that systemd 252 logs for an invalid value, or undefined if it is valid. */
export function validateSetting(key: string, value: string): string | undefined {
  const choice = ENUMS.get(key)
  if (choice !== undefined && !choice[1].has(value)) {
    return `Failed to parse ${choice[0]}, ignoring: ${value}`
  }
  if (TIME_SPANS.has(key) && parseTimeSpan(value) === undefined) {
    return `Failed to parse sec value, ignoring: ${value}`
  }
  if (BOOLEANS.has(key) && !/^(1|0|y|n|yes|no|t|f|true|false|on|off)$/i.test(value)) {
    return `Failed to parse boolean value, ignoring: ${value}`
  }
  if (key === 'StartLimitBurst' && !/^\d+$/.test(value)) {
    return `Failed to parse unsigned value, ignoring: ${value}`
  }
  if (key === 'EnvironmentFile' && !/^(-?\/|$)/.test(value)) {
    return `EnvironmentFile= path is not absolute, ignoring: ${value}`
  }
  return undefined
}
