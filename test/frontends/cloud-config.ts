export const ETCD = 'ExecStart=/usr/bin/etcd --data-dir=/var/lib/kv'
export const FETCH = 'Type=oneshot\nExecStart=/usr/bin/curl http://a'

export const docker = (options: string): string =>
  `ExecStart=/usr/bin/docker run ${options} quay.io/coreos/etcd:v3.5.0 etcd --data-dir /data/kv --listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://$private_ipv4:2379`

/** Starts a service for each name, and writes a file for each path. */
export function cloudConfig(entries: Record<string, string | undefined>): string {
  const all = Object.entries(entries)
  const files = all.flatMap(([path, content]) => (path.includes('/') ? { path, content } : []))
  const units = all
    .filter(([name]) => !name.includes('/'))
    .map(([name, lines]) => {
      const content = `[Service]\n${lines}`.replace(/^/gm, '      ')
      return `  - name: ${name}.service\n    command: start\n    content: |\n${content}\n`
    })
  return `#cloud-config\ncoreos:\n  units:\n${units.join('')}write_files: ${JSON.stringify(files, null, 1)}\n`
}
