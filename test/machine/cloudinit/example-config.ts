/**
 * Values of the systemd `%` specifiers for the first machine of the CoreOS documentation's example.
 */
export const MACHINE = {
  machineId: '0d79b4791be9688332cc05367366551e',
  bootId: '00000000000000000000000000000001',
  hostname: 'core-1.example.com',
  kernel: '3.15.8+',
}

/** The example cloud-config from the CoreOS documentation, with a token filled in. */
export const EXAMPLE_CLOUD_CONFIG = `#cloud-config

coreos:
  etcd:
    # one token for each cluster
    discovery: https://discovery.etcd.io/506f6c1bc729377252232a0121247119
    # several regions need $public_ipv4
    addr: $private_ipv4:4001
    peer-addr: $private_ipv4:7001
  units:
    - name: etcd.service
      command: start
    - name: fleet.service
      command: start
`
