import type { DiscoveryConfig, MachineConfig } from '../../../world/runtime/config.ts'
import { machineIdOf } from '../../../world/runtime/machine-id.ts'
import { type Path, problem } from '../issues.ts'
import type { ScenarioShape } from '../schema.ts'
import { userDataAt } from '../user-data.ts'
import { durationAt, isIpv4, type Resolving } from './context.ts'
import { resolveDatasources } from './datasources.ts'

type MachineShape = ScenarioShape['machines'][number]

const TAKEN = new Set([
  ...['discovery', 'discovery-2', 'discovery-3', 'operator'],
  ...['none', 'any', 'leader', 'follower', '*'],
])

/** Machines by name in the order of the file; a name that is used twice keeps the first. */
export function resolveMachines(
  into: Resolving,
  shapes: readonly MachineShape[],
  service: DiscoveryConfig | null,
): ReadonlyMap<string, MachineConfig> {
  const found = new Map<string, MachineConfig>()
  const taken: Taken = {
    addresses: new Map(service === null ? [] : [[service.ip, 'discovery']]),
    names: new Map((service?.names ?? []).map((name) => [name, 'discovery'])),
  }
  const translated = translatedAmong(shapes)
  for (const [position, shape] of shapes.entries()) {
    const path: Path = ['machines', position]
    checkName(into, path, shape.name, found)
    const isTranslated = translated.has(shape['private-ipv4'])
    claimPlaces(into, path, isTranslated ? { ...shape, 'private-ipv4': undefined } : shape, taken)
    checkBare(into, path, shape)
    if (found.has(shape.name)) continue
    const machine = machineOf(into, path, shape)
    found.set(shape.name, isTranslated ? { ...machine, isTranslated } : machine)
  }
  return found
}

/**
 * Private addresses that several machines have, all of which can be reached at a public one: each stands
 * behind a translation of its own, as Vagrant's do.
 */
function translatedAmong(shapes: readonly MachineShape[]): ReadonlySet<string | undefined> {
  const owners = new Map<string, MachineShape[]>()
  for (const shape of shapes) {
    const address = shape['private-ipv4'] ?? ''
    if (isIpv4(address)) owners.set(address, [...(owners.get(address) ?? []), shape])
  }
  const shared = [...owners].filter(
    ([, all]) => all.length > 1 && all.every((shape) => shape['public-ipv4'] !== undefined),
  )
  return new Set(shared.map(([address]) => address))
}

function machineOf(into: Resolving, path: Path, shape: MachineShape): MachineConfig {
  const machineId = shape['machine-id'] ?? machineIdOf(shape.name)
  // Two machines may have the same one: clones of a virtual machine do.
  if (!/^[0-9a-f]{32}$/.test(machineId)) {
    const at = [...path, 'machine-id']
    into.problems.push(problem('SCENARIO_BAD_MACHINE_ID', at, { text: machineId }))
  }
  const datasources = resolveDatasources(into, path, shape)
  return {
    name: shape.name,
    machineId,
    privateIpv4: shape['private-ipv4'] ?? '',
    publicIpv4: shape['public-ipv4'] ?? null,
    ...(shape.names === undefined ? {} : { names: shape.names }),
    bootsAt: shape.boots === undefined ? null : durationAt(into, [...path, 'boots'], shape.boots),
    ...(shape.region === undefined ? {} : { region: shape.region }),
    ...(shape.provider === undefined ? {} : { provider: shape.provider }),
    bare: shape.bare ?? false,
    ...userDataAt(into, [...path, 'user-data'], shape['user-data']),
    ...(datasources.length === 0 ? {} : { datasources }),
  }
}

function checkName(
  into: Resolving,
  path: Path,
  name: string,
  found: ReadonlyMap<string, unknown>,
): void {
  const at = [...path, 'name']
  if (!/^[A-Za-z0-9][A-Za-z0-9-]{0,31}$/.test(name) || TAKEN.has(name)) {
    into.problems.push(problem('SCENARIO_BAD_MACHINE_NAME', at, { name }))
  } else if (found.has(name)) {
    into.problems.push(problem('SCENARIO_DUPLICATE_MACHINE', at, { name }))
  }
}

function checkBare(into: Resolving, path: Path, shape: MachineShape): void {
  if (shape.bare !== true) return
  for (const key of ['boots', 'user-data', 'datasources'] as const) {
    if (shape[key] === undefined) continue
    into.problems.push(problem('SCENARIO_BARE_WITH', [...path, key], { key }, 'key'))
  }
}

/** Who has an address or a name. */
interface Taken {
  readonly addresses: Map<string, string>
  readonly names: Map<string, string>
}

function claimPlaces(into: Resolving, path: Path, shape: MachineShape, taken: Taken): void {
  const { name: owner, names = [] } = shape
  if (shape['private-ipv4'] === undefined && shape['public-ipv4'] === undefined) {
    const data = { key: 'private-ipv4', example: '10.10.10.1' }
    into.problems.push(problem('SCENARIO_MISSING_KEY', path, data))
  }
  for (const key of ['private-ipv4', 'public-ipv4'] as const) {
    const text = shape[key]
    if (text === undefined) continue
    const at = [...path, key]
    const other = taken.addresses.get(text)
    if (!isIpv4(text)) into.problems.push(problem('SCENARIO_BAD_ADDRESS', at, { text }))
    else if (other === undefined) taken.addresses.set(text, owner)
    else into.problems.push(problem('SCENARIO_DUPLICATE_ADDRESS', at, { address: text, other }))
  }
  for (const [position, name] of names.entries()) {
    const at = [...path, 'names', position]
    const other = taken.names.get(name)
    if (!HOST_NAME.test(name) || isIpv4(name) || name === 'localhost') {
      into.problems.push(problem('SCENARIO_BAD_HOST_NAME', at, { text: name }))
    } else if (other === undefined) taken.names.set(name, owner)
    else into.problems.push(problem('SCENARIO_DUPLICATE_HOST_NAME', at, { name, other }))
  }
}

const HOST_NAME = /^[A-Za-z0-9]([A-Za-z0-9.-]{0,251}[A-Za-z0-9])?$/
