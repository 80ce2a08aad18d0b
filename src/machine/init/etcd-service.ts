/** An etcd that is installed on a machine as a systemd service, instead of through user-data. */
export interface EtcdService {
  /** Command-line arguments, passed to etcd as they are. */
  readonly args: readonly string[]
  /** Environment variables. */
  readonly env: Readonly<Record<string, string>>
  /** The content of the files that etcd reads, such as its configuration file, by absolute path. */
  readonly files: Readonly<Record<string, string>>
}

/**
 * Returns the files of a machine on which `service` is installed and enabled, by path. The restart
 * policy is the same as in the etcd unit that CoreOS and Flatcar ship.
 */
export function installEtcdService({ args, env, files }: EtcdService): Map<string, string> {
  const unit = [
    '[Unit]',
    'Description=etcd',
    '[Service]',
    ...Object.entries(env).map(([name, value]) => `Environment=${quote(`${name}=${value}`)}`),
    `ExecStart=/usr/bin/etcd ${args.map((arg) => quote(arg).replaceAll('$', '$$$$')).join(' ')}`,
    'Restart=always',
    'RestartSec=10s',
  ]
  return new Map([
    ...Object.entries(files),
    ['/etc/systemd/system/etcd.service', `${unit.join('\n')}\n`],
    ['/etc/systemd/system/multi-user.target.wants/etcd.service', ''],
  ])
}

/** Quotes one word of a unit file. systemd understands the escape sequences of JSON strings. */
const quote = (word: string): string => JSON.stringify(word).replaceAll('%', '%%')
