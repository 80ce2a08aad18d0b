import type { RaftEvent } from '../../../../src/etcd/raft/trace-events.ts'
import { describeConfiguration } from '../format/configuration.ts'
import { hex } from '../format/message.ts'
import { debug, error, type Formatters, info, type LogLine } from './line.ts'

type Kind =
  | 'switched-configuration'
  | 'became-follower'
  | 'became-candidate'
  | 'became-pre-candidate'
  | 'became-leader'
  | 'started'
  | 'leaving-joint'
  | 'leave-joint-rejected'
  | 'forgot-leader'
  | 'forget-leader-ignored'

/** Log lines for start-up, role changes and configuration changes. */
export const STATE_LINES: Formatters<Kind> = {
  'switched-configuration': ({ node, configuration }) =>
    info(`${hex(node)} switched to configuration ${describeConfiguration(configuration)}`),
  'became-follower': (event) => became(event, 'follower'),
  'became-candidate': (event) => became(event, 'candidate'),
  'became-pre-candidate': (event) => became(event, 'pre-candidate'),
  'became-leader': (event) => became(event, 'leader'),
  started: ({ node, voters, term, commit, applied, lastIndex, lastTerm }) =>
    info(
      `newRaft ${hex(node)} [peers: [${[...voters].map(hex).join(',')}], term: ${term}, ` +
        `commit: ${commit}, applied: ${applied}, lastindex: ${lastIndex}, lastterm: ${lastTerm}]`,
    ),
  'leaving-joint': ({ configuration }) => info(`initiating ${leaving(configuration)}`),
  'leave-joint-rejected': ({ configuration }) =>
    debug(`not initiating ${leaving(configuration)}: raft proposal dropped`),
  'forgot-leader': ({ node, leader, term }) =>
    info(`${hex(node)} forgetting leader ${hex(leader)} at term ${term}`),
  'forget-leader-ignored': () => error('ignoring MsgForgetLeader due to ReadOnlyLeaseBased'),
}

function became({ node, term }: { node: number; term: number }, role: string): LogLine {
  return info(`${hex(node)} became ${role} at term ${term}`)
}

function leaving(
  configuration: Extract<RaftEvent, { kind: 'leaving-joint' }>['configuration'],
): string {
  return `automatic transition out of joint configuration ${describeConfiguration(configuration)}`
}
