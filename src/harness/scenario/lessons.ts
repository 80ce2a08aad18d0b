/** Some stories that belong together, in the order in which they are best read. */
export interface Lesson {
  readonly title: string
  /** Names of packaged stories. */
  readonly stories: readonly string[]
}

/** The way through the packaged stories. Lessons 1 to 5 play with etcd 0.4, all but one story; 6 to 8 with 3.4. */
export const LESSONS: readonly Lesson[] = [
  {
    title: 'Machines find each other',
    stories: [
      'new-cluster',
      'racing-for-a-token',
      'late-joiner',
      'thirty-machines',
      'own-discovery-service',
    ],
  },
  {
    title: 'One leader, one order of writes',
    stories: [
      'one-write',
      'reboot-follower',
      'reboot-leader',
      'rolling-restart',
      'leader-partition',
      'quorum-lost',
      'two-members',
      'reboot-all',
    ],
  },
  {
    title: 'A token is for one cluster, once',
    stories: [
      'ttl-expiry',
      'dead-cluster',
      'stale-token',
      'split-brain',
      'token-state-without-cluster',
      'wiped-disk-same-name',
      'new-name-same-address',
    ],
  },
  {
    title: 'Why etcd does not even start',
    stories: [
      'invalid-cloud-config',
      'cloud-config-mistakes',
      'token-placeholder',
      'no-private-address',
      'datasource-order',
      'metadata-late',
      'started-too-early',
      'custom-variables-missing',
    ],
  },
  {
    title: 'Addresses and firewalls',
    stories: [
      'firewall',
      'wrong-peer-address-first',
      'wrong-peer-address-second',
      'wrong-peer-address-third',
      'loopback-address',
      'service-unreachable',
      'service-unreachable-reboot',
    ],
  },
  {
    title: 'The same with etcd 3.4',
    stories: [
      'new-cluster-v2-discovery',
      'half-bootstrap',
      'fourth-machine-becomes-proxy',
      'stale-token-v2-discovery',
      'duplicate-name',
      'wrong-url-spelling',
      'reboot-without-discovery',
      'leader-partition-3',
    ],
  },
  {
    title: 'Change the members, survive the worst',
    stories: [
      'replace-a-dead-member',
      'reconfigure-by-discovery',
      'promote-a-proxy',
      'learner-too-early',
      'wrong-cluster-id',
      'removed-member-returns',
      'quorum-lost-force-new-cluster',
      'one-bad-url',
    ],
  },
  {
    title: 'Write programs that use etcd',
    stories: [
      'two-counters',
      'timed-out-and-stored',
      'stale-read',
      'lease-lives-twice',
      'two-election-winners',
      'paused-lock-holder',
      'watch-resume',
      'database-full',
    ],
  },
]

/** For half an hour. */
export const SHORT_WAY: readonly string[] = [
  'new-cluster',
  'one-write',
  'leader-partition',
  'stale-token',
  'split-brain',
  'new-cluster-v2-discovery',
  'replace-a-dead-member',
  'paused-lock-holder',
]

/** Stories that are tests rather than lessons, with the lesson's story that tells the same. */
const DOUBLES: ReadonlyMap<string, string> = new Map([
  ['stale-token-refused', 'stale-token'],
  ['stale-peers-are-harmless', 'late-joiner'],
  ['late-joiner-v2-discovery', 'fourth-machine-becomes-proxy'],
  ['fourth-machine-exits', 'fourth-machine-becomes-proxy'],
  ['thirty-machines-v2-discovery', 'fourth-machine-becomes-proxy'],
  ['service-unreachable-v2-discovery', 'service-unreachable'],
  ['service-hanging-v2-discovery', 'service-unreachable'],
  ['two-regions-v2-discovery', 'wrong-peer-address-third'],
  ['leader-partition-5', 'leader-partition-3'],
  ['ttl-without-quorum', 'quorum-lost'],
])

/** Stories that tell the same of etcd 0.4 and 3.4. */
const TWINS: readonly (readonly string[])[] = [
  ['new-cluster', 'new-cluster-v2-discovery'],
  ['late-joiner', 'fourth-machine-becomes-proxy'],
  ['leader-partition', 'leader-partition-3'],
  ['stale-token', 'stale-token-v2-discovery'],
]

/** The story that tells the same in the other edition; undefined where there is none. */
export const twinOf = (name: string): string | undefined =>
  TWINS.find((twins) => twins.includes(name))?.find((twin) => twin !== name)

/** The story to read after one; undefined after the last and for a story that is not on the way. */
export function storyAfter(name: string): string | undefined {
  const way = LESSONS.flatMap(({ stories }) => stories)
  const position = way.indexOf(name)
  return position < 0 ? DOUBLES.get(name) : way[position + 1]
}
