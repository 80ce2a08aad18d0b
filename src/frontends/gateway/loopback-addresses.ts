import { throwIssue } from '../../base/errors.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { furtherStorages } from '../../world/runtime/hosts.ts'

/** Port of the public discovery service: the application's own, without TLS. */
const SERVICE_PORT = 8087
/** Last part of the service's address; its further hosts come before it, the machines after. */
const SERVICE_PLACE = 10
const FURTHER_PLACES = [8, 9]
const MAX_MACHINES = 254 - SERVICE_PLACE
const DEFAULT_BASE = '127.0.0'

/**
 * The same scenario with every address on the loopback, so that what the simulated machines tell each
 * other leads real clients back to them: machine n at `base.(10+n)`, its public address in the block
 * after, the discovery service at `base.10`.
 *
 * All texts change alike, user-data and expectations included. URLs of a public discovery service
 * lead to its own port without TLS. An address that no host has stays as it is.
 *
 * @param base The first three numbers of a loopback address.
 * @throws {SimError} GATEWAY_BAD_BASE, GATEWAY_TOO_MANY_MACHINES.
 */
export function relocate(scenario: Scenario, base: string = DEFAULT_BASE): Scenario {
  const { name, file, seed } = scenario
  const places = placesOf(scenario, base)
  const moved = inTexts(scenario, textMover(scenario, places))
  return { ...moved, name, file, seed, discovery: discoveryAt(moved.discovery, base) }
}

type Discovery = Scenario['discovery']

function discoveryAt(discovery: Discovery, base: string): Discovery {
  if (discovery === null) return null
  return {
    ...discovery,
    ...(discovery.members === 3 ? { furtherIps: furtherIps(base) } : {}),
    ...(isPublic(discovery) ? { publicUrl: serviceUrl(`${base}.${SERVICE_PLACE}`) } : {}),
  }
}

const furtherIps = (base: string): readonly string[] =>
  FURTHER_PLACES.map((place) => `${base}.${place}`)

const serviceUrl = (ip: string): string => `http://${ip}:${SERVICE_PORT}`

const isPublic = (discovery: Discovery): boolean =>
  discovery !== null && discovery.service?.kind !== 'registry'

/** New addresses by what leads to a host today: its addresses, and the names of the service. */
function placesOf(scenario: Scenario, base: string): ReadonlyMap<string, string> {
  const publicBase = blockAfter(base)
  const { discovery, machines } = scenario
  if (machines.length > MAX_MACHINES) refuseCrowd(machines.length)
  const places = new Map<string, string>()
  if (discovery !== null) {
    const at = `${base}.${SERVICE_PLACE}`
    for (const host of [discovery.ip, ...discovery.names]) places.set(host, at)
  }
  furtherStorages(scenario).forEach(({ ip }, position) => {
    places.set(ip, furtherIps(base)[position] ?? ip)
  })
  machines.forEach(({ privateIpv4, publicIpv4 }, position) => {
    const place = SERVICE_PLACE + 1 + position
    if (privateIpv4 !== '') places.set(privateIpv4, `${base}.${place}`)
    if (publicIpv4 !== null) places.set(publicIpv4, `${publicBase}.${place}`)
  })
  return places
}

/** The block of public addresses: the one after that of the private ones. */
function blockAfter(base: string): string {
  const [, second = '', third = ''] = /^127\.(\d{1,3})\.(\d{1,3})$/.exec(base) ?? []
  const isBlock = /^(0|[1-9]\d*)$/.test(second) && /^(0|[1-9]\d*)$/.test(third)
  if (isBlock && Number(second) <= 255 && Number(third) <= 254) {
    return `127.${second}.${Number(third) + 1}`
  }
  return throwIssue({
    code: 'GATEWAY_BAD_BASE',
    message: `"${base}" is not the beginning of a loopback address: 127 and two more numbers, the last one at most 254.`,
    hint: `Write three numbers, such as ${DEFAULT_BASE} or 127.0.4.`,
  })
}

function refuseCrowd(count: number): never {
  throwIssue({
    code: 'GATEWAY_TOO_MANY_MACHINES',
    message: `The scenario has ${count} machines; one block of loopback addresses holds ${MAX_MACHINES}.`,
    hint: `Leave out machines until there are ${MAX_MACHINES} at most.`,
  })
}

/** Also in regular expressions, where a backslash stands before each dot. */
const DOT = String.raw`\\?\.`
/** Not the end of a longer address; "%22" and the like are no digits of it. */
const BEGINS = String.raw`(?:(?<!\d|\d\\?\.)|(?<=%[\dA-Fa-f]{2}))`
const ADDRESS = String.raw`${BEGINS}\d{1,3}(?:${DOT}\d{1,3}){3}(?!\d|${DOT}\d)`

/** Puts new addresses into a text, all at once: a new one may be another host's old one. */
function textMover(
  { discovery }: Scenario,
  places: ReadonlyMap<string, string>,
): (text: string) => string {
  const names = discovery?.names ?? []
  const hosts = [ADDRESS, ...names.map(namePattern)].join('|')
  const authority = new RegExp(`(https?://)?(${hosts})(:\\d+)?`, 'g')
  const fronts = new Set(isPublic(discovery) ? [discovery?.ip, ...names] : [])
  return (text) =>
    text.replace(authority, (whole, scheme = '', written: string, port = '') => {
      const host = written.replaceAll('\\', '')
      const place = places.get(host)
      // A mere name stays one: logs and documents speak of it.
      const isMention = scheme === '' && port === '' && names.includes(host)
      if (place === undefined || isMention) return whole
      const ip = written === host ? place : place.replaceAll('.', '\\.')
      const isFront = /^:(80|443)$/.test(port) || (port === '' && scheme !== '')
      if (!fronts.has(host) || !isFront) return `${scheme}${ip}${port}`
      return scheme === '' ? `${ip}:${SERVICE_PORT}` : serviceUrl(ip)
    })
}

function namePattern(name: string): string {
  const parts = name.split('.').map((part) => part.replace(/[^\w-]/g, '\\$&'))
  return String.raw`(?<![\w.-])${parts.join(DOT)}(?![\w-]|${DOT}\w)`
}

/** Names of files on the disk of who wrote the scenario. */
const KEPT = new Set(['userDataFile', 'place'])

/** Plain data of the same shape with every text in it changed; names of fields stay. */
function inTexts<T>(data: T, change: (text: string) => string): T {
  const changed = (value: unknown): unknown => {
    if (typeof value === 'string') return change(value)
    if (Array.isArray(value)) return value.map(changed)
    if (typeof value !== 'object' || value === null) return value
    const entries = Object.entries(value)
    return Object.fromEntries(
      entries.map(([key, inner]) => [key, KEPT.has(key) ? inner : changed(inner)]),
    )
  }
  return changed(data) as T
}
