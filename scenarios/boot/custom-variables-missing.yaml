title: An unset metadata variable leaves etcd without an address
description: etcd needs its machine's IP address. Each cloud provider supplies it in a different variable.
source: Flatcar cluster discovery, "Overview"
etcd-version: "3.5"
seed: "1"
start: 2022-08-10T14:00:00Z
discovery: { size: 3 }
cluster: { size: 1, user-data: user-data/custom-variables.butane.yaml }
expect:
  - { at: 5s, exit-code: 1, on: m1 }
  - { at: 40s, registry: [] }
  - { at: 45s, healthy: false }
narration:
  - step: 1
    text: The Butane config in the documentation uses COREOS_CUSTOM_PRIVATE_IPV4. That name must be changed to match the provider, but here it was copied unchanged.
    when: { kind: machine.powered-on, machine: m1 }
  - step: 2
    text: The variable is not set, so it expands to an empty string. etcd gets a URL without a host and exits.
    when: { kind: process.started, machine: m1, program: etcd }
    claims: [flatcar/address-variable]
    clauses:
      - { text: and exits, when: { kind: process.exited, machine: m1 } }
takeaway: On Flatcar, use the address variable that Afterburn sets for your cloud provider.
duration: 45s
