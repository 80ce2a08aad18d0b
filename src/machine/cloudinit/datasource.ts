import { escapePath } from '../systemd/specifiers.ts'

/** Which addresses a provider's datasource supplies for substitution. */
export interface Datasource {
  /** As coreos-cloudinit names it in its log: "ec2-metadata-service". */
  readonly type: string
  readonly suppliesPrivate: boolean
  readonly suppliesPublic: boolean
}

/**
 * Datasources by provider.
 *
 * Config drives, files, URLs and the kernel command line know no addresses at all: variables then come
 * from the environment, and are empty where that has none. Vagrant's setup writes 127.0.0.1 for both.
 *
 * Source: coreos-cloudinit 1.14, datasource/.
 */
export const DATASOURCES: ReadonlyMap<string, Datasource> = new Map([
  ['ec2', known('ec2-metadata-service')],
  ['gce', known('gce-metadata-service')],
  ['digitalocean', known('digitalocean-metadata-service')],
  ['packet', known('packet-metadata-service')],
  ['azure', known('waagent')],
  ['cloudsigma', known('server-context')],
  ['vmware', known('vmware')],
  ['config-drive', unknown('cloud-drive')],
  ['file', unknown('local-file')],
  ['url', unknown('url')],
  ['proc-cmdline', unknown('proc-cmdline')],
])

/** Whom a machine belongs to when nothing is said. */
export const DEFAULT_PROVIDER = 'ec2'

export const PROVIDER_NAMES: readonly string[] = [...DATASOURCES.keys()]

function known(type: string): Datasource {
  return { type, suppliesPrivate: true, suppliesPublic: true }
}

function unknown(type: string): Datasource {
  return { type, suppliesPrivate: false, suppliesPublic: false }
}

/** Where coreos-install puts the user-data that it is given. */
export const INSTALLED_USER_DATA = '/var/lib/coreos-install/user_data'

/**
 * The unit in which a provider's datasource is asked. Metadata services and a plain URL share the one
 * of the OEM image, which is not part of coreos-cloudinit.
 *
 * @param provider A name of `DATASOURCES`.
 * @param path Of the file, for the provider "file".
 *
 * Source: coreos-cloudinit 1.14, units/.
 */
export function unitOfProvider(provider: string, path: string): string {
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
