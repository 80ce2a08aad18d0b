// A machine's files and variables before its own name and addresses are put in. What is skipped is
// judged on these, so that an item of `allow-skipped` does not depend on which machine boots first.

import type { ConfigFilesWritten } from '../cloudinit/event.ts'
import { isForIgnition } from '../cloudinit/user-data.ts'
import { type Files, imageOf } from '../image/image.ts'
import { readEnvironment } from '../systemd/commands.ts'
import { loadUnit, type UnitDefinition } from '../systemd/unit.ts'
import { applyOffline, withOptionalFiles } from './setup.ts'

/** To systemd, `$private_ipv4` would be a variable. So an address is a plain word until it is shown. */
const ADDRESSES = { privateIpv4: '__private_ipv4__', publicIpv4: '__public_ipv4__' }

/** Puts the variables of coreos-cloudinit back into a text from `toWritten`. */
export const restoreAddresses = <Text extends string>(text: Text): Text =>
  text.replace(/__((?:private|public)_ipv4)__/g, '$$$1') as Text

/**
 * Returns what a machine would have if its addresses were not substituted.
 *
 * @param earlier - The files that this function has returned for the machine's previous user-data.
 */
export function toWritten(machine: ConfigFilesWritten, earlier: Files): ConfigFilesWritten {
  // Ignition substitutes nothing, and runs once.
  if (isForIgnition(machine.userData)) return machine
  const { metadata } = imageOf(machine.files)
  const kept = [...machine.files].flatMap(([path, content]) => {
    const isNew = machine.paths.includes(path) && !earlier.has(path)
    return isNew || metadata.files.includes(path)
      ? []
      : [[path, earlier.get(path) ?? content] as const]
  })
  const files = new Map(kept)
  const written = applyOffline(machine.userData, ADDRESSES, earlier)
  if (written.hostname !== null) files.set('/etc/hostname', `${written.hostname}\n`)
  for (const { path, content } of written.files) files.set(path, content)
  const paths = written.files.map(({ path }) => path)
  return { ...machine, files, paths, rootOnly: written.rootOnly }
}

const SPECIFIERS = { machineId: '%m', bootId: '%b', hostname: '%H', kernel: '%v' }

/** Returns the variables of a unit, with the specifiers that differ between machines left in. */
export function readWrittenEnvironment(unit: UnitDefinition, files: Files): Files {
  const anyHost = new Map([...files, ['/etc/hostname', '']])
  const { environment } = loadUnit(unit.name, anyHost, SPECIFIERS) ?? unit
  return readEnvironment({ ...withOptionalFiles(unit), environment }, files) ?? environment
}
