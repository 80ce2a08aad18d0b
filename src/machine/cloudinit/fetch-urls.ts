/** Where a metadata service keeps what coreos-cloudinit fetches of it. */
export interface FetchUrls {
  readonly userData: string
  /** What is fetched first of the meta-data. */
  readonly metaData: string
}

const EC2 = 'http://169.254.169.254/2009-04-04'
const GCE = 'http://metadata.google.internal/computeMetadata/v1/instance'
const DIGITALOCEAN = 'http://169.254.169.254/metadata/v1'

/**
 * Metadata services by provider; all other datasources are files or shared memory, but for those whose
 * URL a person gives (`TAKES_URL`).
 *
 * Source: coreos-cloudinit 1.14, datasource/metadata/.
 */
export const METADATA_SERVICES: ReadonlyMap<string, FetchUrls> = new Map([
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

/** Providers whose user-data lie behind a URL of one's own. */
export const TAKES_URL: ReadonlySet<string> = new Set(['url', 'proc-cmdline'])

/** The URL of one's own that a scenario does not name. */
export const DEFAULT_URL = 'http://config.example.com/user-data'

/**
 * Datasources that are there from the start or never: it is not waited for them.
 *
 * Source: coreos-cloudinit 1.14, datasource/vmware/vmware.go and
 * datasource/proc_cmdline/proc_cmdline.go, AvailabilityChanges.
 */
export const NEVER_LATE: ReadonlySet<string> = new Set(['vmware', 'proc-cmdline'])
