import { escapePath } from '../systemd/specifiers.ts'

/** A datasource type and the addresses that it supplies for `$private_ipv4` and `$public_ipv4`. */
export interface Datasource {
  /** The name that coreos-cloudinit logs, e.g. "ec2-metadata-service". */
  readonly type: string
  readonly suppliesPrivate: boolean
  readonly suppliesPublic: boolean
}

/**
 * Datasources by provider name.
 *
 * Config drives, files, URLs and the kernel command line supply no addresses. The variables then
 * come from the environment, or expand to an empty string. Vagrant's setup writes 127.0.0.1 for
 * both.
 *
 * Source: coreos-cloudinit 1.14, datasource/.
 */
export const DATASOURCES: ReadonlyMap<string, Datasource> = new Map([
  ['ec2', withAddresses('ec2-metadata-service')],
  ['gce', withAddresses('gce-metadata-service')],
  ['digitalocean', withAddresses('digitalocean-metadata-service')],
  ['packet', withAddresses('packet-metadata-service')],
  ['azure', withAddresses('waagent')],
  ['cloudsigma', withAddresses('server-context')],
  ['vmware', withAddresses('vmware')],
  ['config-drive', withoutAddresses('cloud-drive')],
  ['file', withoutAddresses('local-file')],
  ['url', withoutAddresses('url')],
  ['proc-cmdline', withoutAddresses('proc-cmdline')],
])

export const DEFAULT_PROVIDER = 'ec2'

export const PROVIDER_NAMES: readonly string[] = [...DATASOURCES.keys()]

function withAddresses(type: string): Datasource {
  return { type, suppliesPrivate: true, suppliesPublic: true }
}

function withoutAddresses(type: string): Datasource {
  return { type, suppliesPrivate: false, suppliesPublic: false }
}

/** The path at which coreos-install stores the user-data. */
export const INSTALLED_USER_DATA = '/var/lib/coreos-install/user_data'

/**
 * Returns the systemd unit that runs coreos-cloudinit for a provider. Metadata services and plain
 * URLs use the unit of the OEM image, which is not part of coreos-cloudinit.
 *
 * @param provider - A key of `DATASOURCES`.
 * @param path - The user-data file, if the provider is "file".
 *
 * Source: coreos-cloudinit 1.14, units/.
 */
export function cloudinitUnitName(provider: string, path: string): string {
  switch (provider) {
    case 'file':
      return `user-cloudinit@${escapePath(path)}.service`
    case 'proc-cmdline':
      return 'user-cloudinit-proc-cmdline.service'
    case 'config-drive':
      return 'user-configdrive.service'
    default:
      return 'oem-cloudinit.service'
  }
}
