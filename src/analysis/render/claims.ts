// The claims made by the two cluster discovery guides (CoreOS and Flatcar) on which the built-in
// scenarios are based. Each claim is paraphrased, and listed with what etcd actually does. A
// narration step cites a claim by ID, and `--explain` prints it.
//
// `scripts/claims/` tests each claim on every etcd version, fails if a verdict here is wrong, and
// writes docs/claims.md.

import type { EtcdVersion } from '../../base/version.ts'

export type GuideName = 'coreos' | 'flatcar'

/** The two guides, each with the version of etcd that its operating system ships. */
export const GUIDES: Readonly<
  Record<GuideName, { readonly title: string; readonly etcdVersion: EtcdVersion }>
> = {
  coreos: { title: 'CoreOS cluster discovery', etcdVersion: '0.4' },
  flatcar: { title: 'Flatcar cluster discovery', etcdVersion: '3.5' },
}

export type ClaimVerdict = 'yes' | 'partly' | 'no'

/** One claim of one guide, with its verdict. */
export interface Claim {
  /** `GUIDE/TOPIC`, such as `coreos/ttl`. */
  readonly id: string
  readonly guide: GuideName
  /**
   * The subject of the claim. If both guides have a claim on a topic, the two claims are
   * equivalent.
   */
  readonly topic: ClaimTopic
  readonly section: string
  readonly statement: string
  /** Whether the claim holds for the guide's own version of etcd. */
  readonly verdict: ClaimVerdict
  /** What the guide's version of etcd actually does. */
  readonly actual: string
}

type Finding = readonly [section: string, verdict: ClaimVerdict, actual: string]

type Topic = { readonly statement: string } & Partial<Record<GuideName, Finding>>

const TOPICS = {
  'new-url': {
    statement:
      'Each request for /new returns a fresh discovery URL, with which a cluster can form.',
    coreos: ['Overview', 'yes', 'The service creates a directory for a random token in its etcd.'],
    flatcar: ['Overview', 'yes', 'Without a size, the service of 2019 assumes 3.'],
  },
  'token-size': {
    statement: 'A request for /new?size=N stores the initial size of the cluster at the new URL.',
    flatcar: [
      'Overview',
      'yes',
      'The size is the hidden key _config/size. Only the first N machines to register become members.',
    ],
  },
  'sample-config': {
    statement: 'Machines that boot with the same sample config and a fresh token form a cluster.',
    coreos: ['Overview', 'yes', 'Only their names and addresses differ.'],
    flatcar: [
      'Overview',
      'yes',
      'It takes as many machines as the size of the token. etcd 3.7 no longer has --discovery, and exits.',
    ],
  },
  'address-variable': {
    statement: 'The address variable in the sample config does not work with every provider.',
    coreos: [
      'Overview',
      'yes',
      '$private_ipv4 then expands to an empty string without a warning, and etcd rejects ":4001" at every start.',
    ],
    flatcar: [
      'Overview',
      'yes',
      'An unset variable expands to an empty string, and etcd rejects "http://:2380" at every start.',
    ],
  },
  'legacy-ports': {
    statement: 'The sample config listens on the legacy ports as well as the official ones.',
    flatcar: [
      'Overview',
      'partly',
      'It opens the legacy client port, 4001, but not the peer port, 7001.',
    ],
  },
  'reads-before-registering': {
    statement:
      'The first machine asks the discovery URL about the cluster, then submits its peer address.',
    coreos: [
      'New Clusters',
      'no',
      'It registers first, with a TTL of 7 days, and then tries to create "_state". The machine that bootstraps the cluster never reads the list of peers.',
    ],
    flatcar: ['New clusters', 'yes', 'It reads the cluster size and the registrations so far.'],
  },
  'first-machine-leads': {
    statement:
      'The first machine finds no state, becomes the leader and records the state as "started".',
    coreos: [
      'New Clusters',
      'yes',
      'Finding and recording are one atomic create, which fails if the key exists. There is no election for term 0.',
    ],
    flatcar: [
      'New clusters',
      'no',
      'That was etcd 0.4. There is no such state, and no leader until all have registered.',
    ],
  },
  'leader-is-recorded': {
    statement: 'The discovery URL stores which machine is the initial leader.',
    coreos: [
      'New Clusters',
      'no',
      'It stores only the word "started" under "_state". A joining machine asks a member who the leader is.',
    ],
    flatcar: [
      'New clusters',
      'no',
      'The members elect it themselves and never tell the discovery service.',
    ],
  },
  'second-machine-connects': {
    statement:
      "The second machine submits its peer address, reads back only the first machine's, and connects to it.",
    coreos: [
      'New Clusters',
      'partly',
      'The response contains both peer addresses; the client filters out its own.',
    ],
    flatcar: [
      'New clusters',
      'partly',
      'It reads that address, but contacts no peer until all have registered.',
    ],
  },
  'second-machine-follows': {
    statement: 'The second machine is a follower of the first before the third boots.',
    coreos: [
      'New Clusters',
      'yes',
      'It is a follower as soon as its join request is accepted, and receives the log with the next append.',
    ],
    flatcar: [
      'New clusters',
      'no',
      'It waits. There is no cluster yet, so there is no leader to follow.',
    ],
  },
  'member-list-from-peer': {
    statement:
      'The third machine joins through one registered address, and the cluster gives it the full member list.',
    coreos: [
      'New Clusters',
      'yes',
      'It tries the addresses in turn until one works. The join response is only a log index: the member list arrives as configuration entries in the replicated log.',
    ],
    flatcar: [
      'New clusters',
      'no',
      'No machine joins. Each builds the same member list from the registrations.',
    ],
  },
  'leader-and-two-followers': {
    statement: 'Three machines end up as one leader and two followers.',
    coreos: ['New Clusters', 'yes', 'The leader is the machine that created "_state".'],
    flatcar: ['New clusters', 'yes', 'Any of the three can be the leader.'],
  },
  'any-number-of-machines': {
    statement: 'The same config works for every machine of an auto-scaling group, first or last.',
    coreos: [
      'New Clusters',
      'yes',
      'Nine become members. The others run as standbys, which redirect clients and take no part in Raft.',
    ],
    flatcar: [
      'New clusters',
      'yes',
      'But machines beyond the size of the token are only proxies, and from etcd 3.6 on they exit.',
    ],
  },
  'healthy-member-list': {
    statement: 'The member list that the cluster maintains is a list of its healthy members.',
    coreos: [
      'New Clusters',
      'no',
      'A dead member stays in the list, and counts towards the quorum size, until the leader removes it after 30 minutes.',
    ],
    flatcar: [
      'New clusters',
      'no',
      'A dead member stays in the list, and counts towards the quorum size, until an operator removes it.',
    ],
  },
  'later-machines-are-proxies': {
    statement: 'Machines beyond the size of the token start as proxies.',
    flatcar: [
      'New clusters',
      'yes',
      'A proxy forwards HTTP, but not the gRPC calls of etcdctl, and does not survive a reboot. etcd 3.6 removed it.',
    ],
  },
  'join-by-discovery': {
    statement: 'A new machine with the same discovery URL joins the running cluster.',
    coreos: [
      'Existing Clusters',
      'yes',
      'It becomes a member if the cluster has a quorum and fewer than nine members.',
    ],
  },
  'no-reconfiguration': {
    statement:
      'Discovery is for bootstrapping, and cannot change the members of a running cluster.',
    flatcar: [
      'Existing clusters',
      'yes',
      'Members never read the discovery URL again. Editing its registrations can only bootstrap a second cluster.',
    ],
  },
  'add-with-static-config': {
    statement:
      'To grow a running cluster, add the member and start it with a static configuration.',
    flatcar: [
      'Existing clusters',
      'yes',
      'It needs an empty data directory, the new member list and --initial-cluster-state=existing.',
    ],
  },
  ttl: {
    statement: 'Each peer address at the discovery URL has a TTL of 7 days.',
    coreos: [
      'Existing Clusters',
      'yes',
      'A running etcd refreshes its own every 21 hours. "_state" never expires.',
    ],
  },
  'stale-peers-are-harmless': {
    statement: 'Stale peer addresses do no harm, because one live peer is enough to join.',
    coreos: [
      'Existing Clusters',
      'yes',
      'Each unresponsive address that is tried first costs 1.35 s. The cluster still needs a quorum to add the member.',
    ],
  },
  'dead-cluster': {
    statement:
      'Seven days after a cluster dies, its discovery URL has no addresses left and no longer works.',
    coreos: [
      'Existing Clusters',
      'yes',
      'The failing machine registers first, so the next one finds that address and fails to join through it.',
    ],
  },
  'invalid-config': {
    statement: 'An invalid cloud-config is not applied.',
    coreos: ['Invalid Cloud-Config', 'yes', 'No unit file is written, and etcd never starts.'],
  },
  'yaml-validator': {
    statement: 'A YAML validator guards against a broken cloud-config.',
    coreos: [
      'Invalid Cloud-Config',
      'partly',
      'A wrong key or type is still valid YAML. The rest of the config is applied, and nothing is logged.',
    ],
  },
  'ssh-key': {
    statement:
      'An SSH key in an invalid cloud-config is not installed, so the log is hard to reach.',
    coreos: ['Invalid Cloud-Config', 'yes', 'Even a key above the invalid line is not installed.'],
  },
  autologin: {
    statement:
      'After another kind of login, such as with the kernel option coreos.autologin, the journal can be read.',
    coreos: [
      'Invalid Cloud-Config',
      'yes',
      'The machine stays on, and its journal has the error. The login itself is not simulated.',
    ],
  },
  'log-names-the-line': {
    statement: 'The coreos-cloudinit log shows which line is invalid.',
    coreos: [
      'Invalid Cloud-Config',
      'partly',
      'It counts lines from 0, and names the line where parsing failed, which may be after the error.',
    ],
  },
  'stale-token': {
    statement: 'With a stale token, a new machine tries each old peer address, and then fails.',
    coreos: [
      'Stale Tokens',
      'yes',
      'It makes three rounds and exits. systemd restarts etcd ten seconds later, and each attempt refreshes the TTL of its own address.',
    ],
    flatcar: [
      'Stale tokens',
      'partly',
      'A new address becomes a proxy for the old peers and keeps running. An old address exits without trying them.',
    ],
  },
  'no-second-cluster': {
    statement:
      'A partition looks like a dead cluster, so etcd avoids a split-brain by never bootstrapping with a used token.',
    coreos: [
      'Stale Tokens',
      'yes',
      'etcd never reports a stale token, because it cannot detect one.',
    ],
    flatcar: [
      'Stale tokens',
      'yes',
      'The reason is that the token is full. With v3 discovery, the old addresses can bootstrap again.',
    ],
  },
  'readable-registry': {
    statement: 'Opening the discovery URL shows the registered peer addresses, each with its TTL.',
    coreos: ['Stale Tokens', 'yes', '"_state" is a hidden key, so the listing omits it.'],
    flatcar: [
      'Stale tokens',
      'partly',
      'The sample output is from etcd 0.4. Registrations have no TTL.',
    ],
  },
  'curl-each-address': {
    statement:
      'curl from each machine to each peer address shows whether a firewall is in the way.',
    coreos: [
      'Stale Tokens',
      'yes',
      'Test the peer port, 7001. In the log, a DROP rule looks like a dead machine, and a REJECT rule like one without etcd.',
    ],
    flatcar: [
      'Stale tokens',
      'yes',
      'Test the peer port, 2380. An open client port proves nothing.',
    ],
  },
  'journal-has-clues': {
    statement: "etcd's journal shows why discovery failed.",
    coreos: ['Stale Tokens', 'yes', 'It lists each address that was tried, and the error.'],
    flatcar: [
      'Stale tokens',
      'yes',
      'It says, for example, that the cluster is full or that the member has already registered.',
    ],
  },
  'needs-the-service': {
    statement: 'Discovery does not work on machines that cannot reach the discovery service.',
    coreos: [
      'Communicating with discovery.etcd.io',
      'yes',
      'A new machine makes two attempts and exits. An existing member only logs a warning.',
    ],
    flatcar: [
      'Communicating with discovery.etcd.io',
      'yes',
      'A new machine keeps retrying, or exits if the service hangs. An existing member never contacts the service.',
    ],
  },
  'private-address': {
    statement:
      'Each machine submits its configured peer address, and a private one does not work between regions.',
    coreos: [
      'Setting Peer Addresses Correctly',
      'yes',
      'Nothing checks the address. On the first machine it keeps all others out, on the second it costs the quorum, and on the third that member never receives an entry.',
    ],
    flatcar: [
      'Setting advertised client addresses correctly',
      'yes',
      'Nothing checks the address. The machine counts as a member, but never has a leader.',
    ],
  },
  'several-peer-urls': {
    statement: 'With a list of peer URLs, it is enough that each member can reach one of them.',
    flatcar: [
      'Setting advertised client addresses correctly',
      'yes',
      'A member tries the next URL when one fails.',
    ],
  },
  'bind-flag': {
    statement: 'The --bindaddr flag binds etcd to one interface.',
    coreos: [
      'Setting Peer Addresses Correctly',
      'no',
      'There is no such flag, and etcd exits. The flags are -bind-addr and -peer-bind-addr.',
    ],
  },
  'listen-client-urls': {
    statement: 'The --listen-client-urls flag binds etcd to a list of interfaces and ports.',
    flatcar: [
      'Setting advertised client addresses correctly',
      'yes',
      'It applies to clients only. Peers connect to --listen-peer-urls.',
    ],
  },
  'one-initial-leader': {
    statement:
      'The discovery service is consistent, so machines that start together do not both become the leader.',
    coreos: [
      'Running Your Own Discovery Service',
      'yes',
      'The service holds no election. Only one request to create "_state" succeeds, unless the service loses its data.',
    ],
    flatcar: [
      'Running your own discovery service',
      'yes',
      'The service holds no election. It only orders the registrations, and Raft elects the leader. Restored from an old backup, it can fill a token twice.',
    ],
  },
  'own-service': {
    statement: 'A discovery service is just an etcd cluster, so you can run your own.',
    coreos: [
      'Running Your Own Discovery Service',
      'yes',
      'The discovery URL is http://HOST:4001/v2/keys/ plus any path. Followers redirect to the leader.',
    ],
    flatcar: [
      'Running your own discovery service',
      'yes',
      'A discovery URL needs a service with the v2 API, so etcd 3.5 or older. v3 discovery works with any etcd 3.',
    ],
  },
} satisfies Record<string, Topic>

export type ClaimTopic = keyof typeof TOPICS

const claimsOf = (guide: GuideName): readonly Claim[] =>
  (Object.entries(TOPICS) as [ClaimTopic, Topic][]).flatMap(
    ([topic, { statement, ...findings }]) => {
      const finding = findings[guide]
      if (finding === undefined) return []
      const [section, verdict, actual] = finding
      return [{ id: `${guide}/${topic}`, guide, topic, section, statement, verdict, actual }]
    },
  )

/** All claims, by guide and section. */
export const CLAIMS: readonly Claim[] = [...claimsOf('coreos'), ...claimsOf('flatcar')]

/** Returns the claims with these IDs, in the given order. */
export const findClaims = (ids: readonly string[] = []): readonly Claim[] =>
  ids.flatMap((id) => CLAIMS.filter((claim) => claim.id === id))

const VERDICTS: Readonly<Record<ClaimVerdict, string>> = {
  yes: 'True',
  partly: 'Partly true',
  no: 'False',
}

/** Formats a claim as the two notes that `--explain` prints under a step. */
export function formatClaim({ guide, section, statement, verdict, actual }: Claim): {
  readonly documented: string
  readonly actual: string
} {
  const { title, etcdVersion } = GUIDES[guide]
  return {
    documented: `${title}, "${section}": ${statement}`,
    actual: `${VERDICTS[verdict]} for etcd ${etcdVersion}. ${actual}`,
  }
}
