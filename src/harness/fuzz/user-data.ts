import type { FuzzRandom } from './prng-streams.ts'

/** What stands for the cluster of a storm at the discovery service. */
export const TOKEN = '506f6c1bc729377252232a0121247119'

/** Where the machines of a storm find each other. */
const DISCOVERY_URL = `https://discovery.etcd.io/${TOKEN}`

/** The cloud-config of a machine with etcd 0.4. */
export const COREOS_DOCUMENT = `#cloud-config
coreos:
  etcd:
    discovery: ${DISCOVERY_URL}
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
`

/** Settings of etcd 3.4 that all members of a storm have. @param isQuick Elections take a tenth of the time. */
export function drawFlags(random: FuzzRandom, isQuick: boolean): readonly string[] {
  return [
    ...(isQuick ? ['--heartbeat-interval=20', '--election-timeout=100'] : []),
    ...(random.happens('pre-vote', 40) ? ['--pre-vote=true'] : []),
    // Snapshots are taken after a hundred thousand entries otherwise, so never.
    ...(random.happens('snapshots', 60)
      ? [`--snapshot-count=${random.between('snapshot', 5, 60)}`]
      : []),
  ]
}

/** The Butane document of a machine with etcd 3.4. */
export function flatcarDocument(flags: readonly string[]): string {
  const address = 'http://$' + '{COREOS_EC2_IPV4_LOCAL}'
  const options = [
    '--enable-v2=true',
    `--listen-peer-urls=${address}:2380`,
    '--listen-client-urls=http://0.0.0.0:2379',
    `--initial-advertise-peer-urls=${address}:2380`,
    `--advertise-client-urls=${address}:2379`,
    `--discovery=${DISCOVERY_URL}`,
    ...flags,
  ]
  return `variant: flatcar
version: 1.0.0
systemd:
  units:
    - name: etcd-member.service
      enabled: true
      dropins:
        - name: 20-clct-etcd-member.conf
          contents: |
            [Unit]
            Requires=coreos-metadata.service
            After=coreos-metadata.service
            [Service]
            EnvironmentFile=/run/metadata/flatcar
            ExecStart=
            ExecStart=/usr/lib/coreos/etcd-wrapper $ETCD_OPTS ${options.join(' ')}
`
}
