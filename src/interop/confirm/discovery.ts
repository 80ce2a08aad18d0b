// The discovery service of a real run. It is a real etcd, like the simulated service's backend. The
// front end of the public service is not run, so the members get the backend's own URL for a token.

import type { EtcdVersion } from '../../base/version.ts'
import { v3SizeKey } from '../../etcd/discovery/v3/registry.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { StartOptions } from '../../sim/host/process.ts'
import { type DiscoveryConfig, isV3Registry } from '../../world/config.ts'
import {
  discoveryServiceOf,
  getTokenLocation,
  listDiscoveryBackends,
} from '../../world/discovery-storage.ts'
import type { Command } from './sandbox.ts'

/** Returns the settings of an etcd with the URLs of the public service replaced. */
export function redirectDiscovery(
  options: StartOptions,
  discovery: DiscoveryConfig | null,
): StartOptions {
  const service = discoveryServiceOf(discovery)
  if (discovery === null || service.kind === 'registry') return options
  const { port, directory } = getTokenLocation(service)
  const redirect = (text: string) =>
    text.replace(/https?:\/\/([\w.-]+)\//g, (url, host: string) =>
      discovery.names.includes(host) ? `http://${host}:${port}/v2/keys${directory}/` : url,
    )
  const inValues = (map: ReadonlyMap<string, string> = new Map()) =>
    new Map([...map].map(([key, value]) => [key, redirect(value)]))
  return {
    args: options.args.map(redirect),
    env: inValues(options.env),
    files: inValues(options.files),
  }
}

/**
 * Returns the settings of the real backends, by host number. The public service of 2014 ran etcd 0.4,
 * whose settings are replaced with those of a 3.x registry that keeps the tokens in the same place.
 */
export function listBackendOptions(scenario: Scenario): ReadonlyMap<number, StartOptions> {
  if (scenario.discovery === null) return new Map()
  const own = discoveryServiceOf(scenario.discovery)
  const service =
    own.kind === 'public-2014' ? ({ kind: 'registry', ...getTokenLocation(own) } as const) : own
  const backends = listDiscoveryBackends({
    ...scenario,
    discovery: { ...scenario.discovery, service },
  })
  return new Map(backends.map(({ number, env }) => [number, { args: [], env }]))
}

/** Returns the commands, for the service's own host, that create the tokens that exist from the start. */
export function listTokenCommands(
  discovery: DiscoveryConfig,
  version: EtcdVersion,
): readonly Command[] {
  const { port, directory } = getTokenLocation(discoveryServiceOf(discovery))
  const { tokens, size } = discovery
  const endpoint = `http://127.0.0.1:${port}`
  return tokens.map((token) => {
    if (isV3Registry(discovery)) {
      const args = [`--endpoints=${endpoint}`, 'put', v3SizeKey(token), `${size}`]
      return { program: `${version}/etcdctl`, args }
    }
    const query = size === undefined ? '?dir=true' : `/_config/size?value=${size}`
    return { program: 'curl', args: ['-XPUT', `${endpoint}/v2/keys${directory}/${token}${query}`] }
  })
}
