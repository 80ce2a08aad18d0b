import { parseUrl } from '../../base/go/url.ts'
import type { Message } from '../api/schema.ts'
import { type Command, hexOf, isOn, readNumber, type Typed } from './args.ts'
import { ask, complain, done, refuseArguments, type Task } from './command-step.ts'
import { MEMBER_AT } from './id-variables.ts'

type Member = Message<'Member'>

function withMember({ args }: Typed, go: (id: string) => Task): Task {
  const [text, ...more] = args
  if (text === undefined || more.length > 0) return refuseArguments('member ID is not provided')
  return findMember(text, go, (why) => `bad member ID arg (${why}), expecting ID in Hex`)
}

/** Goes on with the decimal id of the member that a text names. @param refusal What is said of a bad one. */
export function findMember(
  text: string,
  go: (id: string) => Task,
  refusal: (complaint: string) => string,
): Task {
  const withId = (): Task => {
    const id = readNumber(text, 16, 'unsigned')
    return 'number' in id ? go(id.number) : refuseArguments(refusal(id.complaint))
  }
  if (!text.startsWith(MEMBER_AT)) return withId()
  return ask(
    'etcdserverpb.Cluster/MemberList',
    {},
    {
      go({ members }) {
        const host = text.slice(MEMBER_AT.length)
        const found = members.find(({ peerUrls }) => peerUrls.some((url) => hostOf(url) === host))
        return found === undefined ? withId() : go(found.id)
      },
    },
  )
}

function hostOf(url: string): string {
  const parsed = parseUrl(url)
  return parsed.kind === 'failed' ? '' : parsed.url.host
}

/** The peer URLs behind their flag; undefined without it. */
function peerUrlsIn({ flags }: Typed): readonly string[] | undefined {
  const text = flags.get('peer-urls') ?? ''
  return text === '' ? undefined : text.split(',')
}

const NO_URLS = 'member peer urls not provided'

/** Source: etcd v3.4.23, pkg/types/urls.go, NewURLs, by which the command checks what it is given. */
function complaintAbout(urls: readonly string[]): string | undefined {
  const bad = urls.find((url) => !/^(https?|unixs?):\/\//.test(url))
  return bad === undefined ? undefined : `URL scheme must be http, https, unix, or unixs: ${bad}`
}

/** Source: etcd v3.4.23, etcdctl/ctlv3/command/member_command.go. */
export const MEMBER_COMMANDS = {
  'member list': {
    flags: {},
    run: () =>
      ask(
        'etcdserverpb.Cluster/MemberList',
        {},
        { go: ({ members }) => done(members.map(printMember).join('')) },
      ),
  },
  'member add': { flags: { learner: 'switch', 'peer-urls': 'text' }, run: addMember },
  'member remove': {
    flags: {},
    run: (typed) =>
      withMember(typed, (id) =>
        ask('etcdserverpb.Cluster/MemberRemove', { id }, { go: sayChanged(id, 'removed from') }),
      ),
  },
  'member update': {
    flags: { 'peer-urls': 'text' },
    run(typed) {
      const peerUrls = peerUrlsIn(typed)
      if (typed.args.length === 1 && peerUrls === undefined) return refuseArguments(NO_URLS)
      return withMember(typed, (id) =>
        ask(
          'etcdserverpb.Cluster/MemberUpdate',
          { id, peerUrls },
          { go: sayChanged(id, 'updated in') },
        ),
      )
    },
  },
  'member promote': {
    flags: {},
    run: (typed) =>
      withMember(typed, (id) =>
        ask('etcdserverpb.Cluster/MemberPromote', { id }, { go: sayChanged(id, 'promoted in') }),
      ),
  },
} as const satisfies Readonly<Record<string, Command>>

/** Sentences about members have room for sixteen digits. */
const wideHex = (decimal: string): string => hexOf(decimal).padStart(16)

const sayChanged =
  (id: string, how: string) =>
  ({ header }: Message<'MembersResponse'>): Task =>
    done(`Member ${wideHex(id)} ${how} cluster ${wideHex(header?.clusterId ?? '0')}\n`)

function printMember({ id, name, peerUrls, clientUrls, isLearner }: Member): string {
  const state = name === '' ? 'unstarted' : 'started'
  return `${[hexOf(id), state, name, peerUrls.join(','), clientUrls.join(','), isLearner].join(', ')}\n`
}

function addMember(typed: Typed): Task {
  const [name, ...more] = typed.args
  if (name === undefined || more.length > 0) return refuseArguments('member name not provided')
  const peerUrls = peerUrlsIn(typed)
  if (peerUrls === undefined) return refuseArguments(NO_URLS)
  const complaint = complaintAbout(peerUrls)
  if (complaint !== undefined) return complain(complaint)
  return ask(
    'etcdserverpb.Cluster/MemberAdd',
    { peerUrls, isLearner: isOn(typed, 'learner') },
    { go: ({ header, member, members }) => sayAdded(name, header?.clusterId, member, members) },
  )
}

/** What the new member is to be started with. */
function sayAdded(
  name: string,
  clusterId = '0',
  added: Member | undefined,
  members: readonly Member[],
): Task {
  const id = added?.id ?? '0'
  const cluster = members.flatMap((member) => {
    const own = member.id === id ? name : member.name
    return member.peerUrls.map((url) => `${own}=${url}`)
  })
  const settings = [
    `ETCD_NAME="${name}"`,
    `ETCD_INITIAL_CLUSTER="${cluster.join(',')}"`,
    `ETCD_INITIAL_ADVERTISE_PEER_URLS="${added?.peerUrls.join(',') ?? ''}"`,
    'ETCD_INITIAL_CLUSTER_STATE="existing"',
  ]
  const said = `Member ${wideHex(id)} added to cluster ${wideHex(clusterId)}\n\n`
  return done(`${said}${settings.join('\n')}\n`)
}
