/** The URLs of a metadata service. */
export interface MetadataUrls {
  readonly userData: string
  /** The first meta-data URL that coreos-cloudinit requests. */
  readonly metaData: string
}

const EC2 = 'http://169.254.169.254/2009-04-04'
const GCE = 'http://metadata.google.internal/computeMetadata/v1/instance'
const DIGITALOCEAN = 'http://169.254.169.254/metadata/v1'

/**
 * Metadata services by provider. The other providers read a file or shared memory, or use a custom
 * URL (`CUSTOM_URL_PROVIDERS`).
 *
 * Source: coreos-cloudinit 1.14, datasource/metadata/.
 */
export const METADATA_SERVICES: ReadonlyMap<string, MetadataUrls> = new Map([
  ['ec2', { userData: `${EC2}/user-data`, metaData: `${EC2}/meta-data/public-keys` }],
  ['gce', { userData: `${GCE}/attributes/user-data`, metaData: `${GCE}/network-interfaces/0/ip` }],
  ['digitalocean', { userData: `${DIGITALOCEAN}/user-data`, metaData: `${DIGITALOCEAN}.json` }],
  [
    'packet',
    {
      userData: 'https://metadata.packet.net/userdata',
      metaData: 'https://metadata.packet.net/metadata',
    },
  ],
])

/** Providers that fetch the user-data from a user-supplied URL. */
export const CUSTOM_URL_PROVIDERS: ReadonlySet<string> = new Set(['url', 'proc-cmdline'])

/** Used by `CUSTOM_URL_PROVIDERS` if the scenario sets no URL. */
export const DEFAULT_USER_DATA_URL = 'http://config.example.com/user-data'

/**
 * Providers whose availability never changes, so coreos-cloudinit does not wait for them.
 *
 * Source: coreos-cloudinit 1.14, datasource/vmware/vmware.go and
 * datasource/proc_cmdline/proc_cmdline.go, AvailabilityChanges.
 */
export const FIXED_AVAILABILITY_PROVIDERS: ReadonlySet<string> = new Set(['vmware', 'proc-cmdline'])
