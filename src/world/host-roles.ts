// The hosts of the discovery service. The trace identifies a host by its name, so these names are
// reserved: no machine can have one, and a machine with a similar name is an ordinary machine.

/** The host that serves the discovery URL. */
export const DISCOVERY_HOST = 'discovery'

/** All hosts of the service's backing cluster. The last two exist only if it has three members. */
export const DISCOVERY_HOSTS: readonly string[] = [DISCOVERY_HOST, 'discovery-2', 'discovery-3']

/** Whether a host belongs to the discovery service, and not to the cluster under test. */
export const isDiscoveryHost = (host: string | null): boolean =>
  host !== null && DISCOVERY_HOSTS.includes(host)
