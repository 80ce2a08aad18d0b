title: An invalid cloud-config also locks you out
description: The log on the machine says what is wrong with its cloud-config. But the SSH key to get there is in the same file.
source: CoreOS cluster discovery, "Invalid Cloud-Config"
etcd-version: "0.4"
seed: "1"
start: 2014-08-10T14:00:00Z
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
  - { name: m1, private-ipv4: 10.10.10.1, boot-at: 0s, user-data: user-data/ssh-key.cloud-config.yaml }
  - { name: m2, private-ipv4: 10.10.10.2, boot-at: 4s, user-data: user-data/ssh-key-invalid.cloud-config.yaml }
expect:
  - { by: 3s, journal: Authorized SSH keys for core user, on: m1 }
  - { by: 7s, event: { kind: config.rejected, machine: m2 } }
  - { never: { journal: { contains: Authorized SSH keys }, on: m2 } }
  - { at: 8s, healthy: false }
narration:
  - step: 1
    text: m1's cloud-config is valid. It installs the operator's SSH key and starts etcd.
    when: { kind: machine.powered-on, machine: m1 }
    collapse: true
    clauses:
      - { text: installs the operator's SSH key, when: { kind: journal.line, text: { contains: Authorized SSH keys } } }
  - step: 2
    text: m2's has the same key, and one wrong space further down. The whole file is rejected, so the key is not installed.
    when: { kind: machine.powered-on, machine: m2 }
    claims: [coreos/ssh-key, coreos/autologin]
    clauses:
      - { text: The whole file is rejected, when: { kind: config.rejected, machine: m2 } }
takeaway: Keep a way into a machine that does not depend on its cloud-config, such as the provider's SSH key or a console.
duration: 8s
