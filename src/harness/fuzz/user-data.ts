import type { FuzzRandom } from './prng-streams.ts'

/** The discovery token of fuzz runs. */
export const FUZZ_TOKEN = '506f6c1bc729377252232a0121247119'

const DISCOVERY_URL = `https://discovery.etcd.io/${FUZZ_TOKEN}`

/** The cloud-config of a machine that runs etcd 0.4. */
export const COREOS_USER_DATA = `#cloud-config
coreos:
  etcd:
    discovery: ${DISCOVERY_URL}
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
`

/** Draws the etcd 3.4 flags that all members of a fuzz run share. */
export function drawEtcdFlags(random: FuzzRandom, hasFastElections: boolean): readonly string[] {
  return [
    ...(hasFastElections ? ['--heartbeat-interval=20', '--election-timeout=100'] : []),
    ...(random.happens('pre-vote', 40) ? ['--pre-vote=true'] : []),
    // With the default of 100,000 entries, a fuzz run would never take a snapshot.
    ...(random.happens('snapshots', 60)
      ? [`--snapshot-count=${random.between('snapshot', 5, 60)}`]
      : []),
  ]
}

/** Returns the Butane config of a machine that runs etcd 3.4. */
export function flatcarUserData(flags: readonly string[]): string {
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
