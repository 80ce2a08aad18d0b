import { ms, seconds } from '../../base/time.ts'
import type { InitSystem } from '../../sim/host/system.ts'
import type { ProvisioningEvent } from '../cloudinit/event.ts'
import type { UserDataSource } from '../cloudinit/user-data-source.ts'
import type { AgentStep, Supervisor } from '../systemd/state.ts'
import { enableUnit } from '../systemd/unit.ts'
import { ignitionConfig } from './config.ts'
import { type IgnitionFile, ignitionFiles } from './files.ts'

/** As whom Ignition writes into the journal. */
const IGNITION = 'ignition'
const FIRST_PAUSE = ms(200)
const LONGEST_PAUSE = seconds(5)

/**
 * One attempt of Ignition to get its configuration and to apply it: all of it, or the boot stops.
 *
 * Departure: nothing is fetched for the configuration itself (files from elsewhere, further
 * configurations).
 *
 * @param attempt From 1.
 *
 * Source: Ignition 2.17, internal/resource/http.go.
 */
export function runIgnition(
  source: UserDataSource | undefined,
  attempt: number,
  systemd: Supervisor,
): AgentStep {
  const { system } = systemd
  const found = source === undefined ? 'found' : fetched(source, attempt, system)
  if (found === 'again') {
    return { kind: 'pause', inUs: Math.min(FIRST_PAUSE * 2 ** (attempt - 1), LONGEST_PAUSE) }
  }
  if (found === 'failed') return stopBoot(system, 'failed to fetch config')
  const text = source?.userData ?? ''
  if (text === '') {
    system.logAs(IGNITION, 'no config provided by user')
    return writeFiles([], systemd)
  }
  const taken = ignitionConfig(text)
  if (taken.kind === 'rejected') {
    const { report, line } = taken
    for (const said of report) system.logAs(IGNITION, said)
    tell(system, { kind: 'config.rejected', line, message: report[0] ?? '' })
    return stopBoot(system, 'config is not valid')
  }
  const step = writeFiles(ignitionFiles(taken.config), systemd)
  for (const { variable, ...flaw } of source?.flaws ?? []) tell(system, flaw)
  return step
}

const tell = (system: InitSystem, event: ProvisioningEvent): void => system.emit(event)

function fetched(
  source: UserDataSource,
  attempt: number,
  system: InitSystem,
): 'found' | 'again' | 'failed' {
  const fetch = source.userDataFetch
  const now = system.monotonic()
  const isThere = source.availableFromUs <= now
  if (fetch === null) return isThere ? 'found' : 'again'
  system.logAs(IGNITION, `GET ${fetch.url}: attempt #${attempt}`)
  const answer = fetch.recoversAtUs <= now ? 200 : isThere ? fetch.answer : 'unreachable'
  if (answer === 'unreachable') {
    system.logAs(IGNITION, `GET error: Get "${fetch.url}": dial tcp: connect: no route to host`)
    return 'again'
  }
  system.logAs(IGNITION, `GET result: ${REASONS.get(answer) ?? answer}`)
  if (answer >= 500) return 'again'
  return answer === 200 || (answer === 404 && fetch.mayBeMissing) ? 'found' : 'failed'
}

const REASONS: ReadonlyMap<number, string> = new Map([
  [200, 'OK'],
  [403, 'Forbidden'],
  [404, 'Not Found'],
  [500, 'Internal Server Error'],
  [503, 'Service Unavailable'],
])

/** Writes everything to the disk; systemd then enables the units that the presets name. */
function writeFiles(written: readonly IgnitionFile[], systemd: Supervisor): AgentStep {
  const { system, files, specifiers } = systemd
  for (const { path, content } of written) {
    system.logAs(IGNITION, `files: op: [finished] writing file "/sysroot${path}"`)
    files.set(path, content)
  }
  const units = presetUnits(files)
  for (const unit of units) enableUnit(unit, '/etc', files, specifiers)
  system.disk.replace('files', { entries: [...files] })
  system.disk.flush()
  system.logAs(IGNITION, 'Ignition finished successfully')
  tell(system, {
    kind: 'config.applied',
    format: written.length === 0 ? 'none' : 'ignition',
    units,
  })
  return { kind: 'ended', code: 0 }
}

/** Units that the presets enable, sorted by name. */
function presetUnits(files: ReadonlyMap<string, string>): readonly string[] {
  const presets = files.get('/etc/systemd/system-preset/20-ignition.preset') ?? ''
  const lines = [...presets.matchAll(/^enable ([^@\s]+@?)(\S*)(?: (\S+))?$/gm)]
  return lines.map(([, name = '', suffix = '', instance = '']) => name + instance + suffix).sort()
}

function stopBoot(system: InitSystem, why: string): AgentStep {
  system.logAs(IGNITION, `Ignition failed: ${why}`)
  system.logAs('systemd', 'Failed to start Ignition (fetch).')
  system.logAs('systemd', 'Reached target Emergency Mode.')
  return { kind: 'ended', code: 1 }
}
