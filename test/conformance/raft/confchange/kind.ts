// Conformance driver for the datadriven tests of etcd-io/raft's `confchange` package.
//
// Each directive applies a simple, enter-joint or leave-joint change and prints the resulting
// configuration and progress, or upstream's error message.

import {
  type ConfChangeError,
  enterJoint,
  leaveJoint,
  simpleChange,
} from '../../../../src/etcd/raft/changer.ts'
import { type Members, NO_MEMBERS } from '../../../../src/etcd/raft/tracker.ts'
import type { ConformanceKind } from '../../kind.ts'
import { parseOperations } from '../conf-operations.ts'
import { type Directive, parseBoolean, requiredValue } from '../datadriven/directive.ts'
import { type Handler, playFile } from '../datadriven/play.ts'
import { describeConfiguration } from '../format/configuration.ts'
import { describeProgresses } from '../format/progress.ts'
import { CommandError } from '../rejected.ts'

/** The in-flight limits of upstream's tests. No messages are sent here. */
const INFLIGHT_LIMITS = { maxInflightMessages: 10, maxInflightBytes: 0 }

/** Upstream's error messages. */
const ERROR_MESSAGES: Readonly<Record<ConfChangeError, string>> = {
  'already-joint': 'config is already joint',
  'zero-voter-joint': "can't make a zero-voter config joint",
  'not-joint': "can't leave a non-joint config",
  'simple-in-joint': "can't apply simple config change in joint config",
  'removed-all-voters': 'removed all voters',
  'more-than-one-voter': 'more than one voter changed without entering joint config',
}

export const raftConfChange: ConformanceKind = {
  extension: '.txt',
  play: (text) => playFile(text, confChangeHandler()),
}

/** Creates a directive handler that starts from an empty configuration. */
export function confChangeHandler(): Handler {
  let members = NO_MEMBERS
  let lastIndex = 0
  return (directive) => {
    try {
      members = applyChange(members, lastIndex, directive)
      const configuration = describeConfiguration(members.configuration)
      return `${configuration}\n${describeProgresses(members.all)}`
    } catch (error) {
      if (error instanceof CommandError) return error.message
      throw error
    } finally {
      // The index advances for every directive, including rejected ones.
      lastIndex += 1
    }
  }
}

/** @throws {CommandError} if the change is invalid. */
function applyChange(members: Members, lastIndex: number, directive: Directive): Members {
  const result = tryChange(members, lastIndex, directive)
  if (typeof result === 'string') throw new CommandError(ERROR_MESSAGES[result])
  return result
}

function tryChange(
  members: Members,
  lastIndex: number,
  directive: Directive,
): Members | ConfChangeError {
  const operations = parseOperations(directive.input)
  const settings = { ...INFLIGHT_LIMITS, lastIndex }
  switch (directive.command) {
    case 'simple':
      return simpleChange(members, operations, settings)
    case 'enter-joint': {
      const hasArgs = directive.args.length > 0
      const autoLeave = hasArgs && parseBoolean(requiredValue(directive, 'autoleave'))
      return enterJoint(members, operations, { ...settings, autoLeave })
    }
    case 'leave-joint':
      if (operations.length > 0) throw new CommandError('this command takes no input')
      return leaveJoint(members, settings)
    default:
      throw new CommandError('unknown command')
  }
}
