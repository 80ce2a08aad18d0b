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
import { Refused } from '../rejected.ts'

/** Nothing here is sent; upstream's tests have a window of ten. */
const WINDOW = { maxInflightMessages: 10, maxInflightBytes: 0 }

/** Upstream's words. */
const REFUSALS: Readonly<Record<ConfChangeError, string>> = {
  'already-joint': 'config is already joint',
  'zero-voter-joint': "can't make a zero-voter config joint",
  'not-joint': "can't leave a non-joint config",
  'simple-in-joint': "can't apply simple config change in joint config",
  'removed-all-voters': 'removed all voters',
  'more-than-one-voter': 'more than one voter changed without entering joint config',
}

/** Test files of configuration changes. */
export const raftConfChange: ConformanceKind = {
  extension: '.txt',
  play: (text) => playFile(text, confChangeHandler()),
}

/** A configuration without members that carries out directives. */
export function confChangeHandler(): Handler {
  let members = NO_MEMBERS
  let lastIndex = 0
  return (directive) => {
    try {
      members = changed(members, lastIndex, directive)
      const configuration = describeConfiguration(members.configuration)
      return `${configuration}\n${describeProgresses(members.all)}`
    } catch (error) {
      if (error instanceof Refused) return error.message
      throw error
    } finally {
      // Every directive counts, also one that was refused.
      lastIndex += 1
    }
  }
}

/** @throws {Refused} when the change is not possible. */
function changed(members: Members, lastIndex: number, directive: Directive): Members {
  const result = tryChange(members, lastIndex, directive)
  if (typeof result === 'string') throw new Refused(REFUSALS[result])
  return result
}

function tryChange(
  members: Members,
  lastIndex: number,
  directive: Directive,
): Members | ConfChangeError {
  const operations = parseOperations(directive.input)
  const settings = { ...WINDOW, lastIndex }
  switch (directive.command) {
    case 'simple':
      return simpleChange(members, operations, settings)
    case 'enter-joint': {
      const isGiven = directive.args.length > 0
      const autoLeave = isGiven && parseBoolean(requiredValue(directive, 'autoleave'))
      return enterJoint(members, operations, { ...settings, autoLeave })
    }
    case 'leave-joint':
      if (operations.length > 0) throw new Refused('this command takes no input')
      return leaveJoint(members, settings)
    default:
      throw new Refused('unknown command')
  }
}
