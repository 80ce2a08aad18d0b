import { expect, test } from 'vitest'
import type { RaftConfig } from '../../../src/etcd/raft/config.ts'
import { createRaft } from '../../../src/etcd/raft/create.ts'
import { APPEND_THREAD, APPLY_THREAD } from '../../../src/etcd/raft/message.ts'
import { BASE_RAFT_CONFIG, confStateOf, createStorage } from './member.ts'

function start(options: Partial<RaftConfig>) {
  return createRaft(
    { ...BASE_RAFT_CONFIG, id: 1, ...options },
    createStorage(confStateOf([1, 2, 3])),
    {
      drawElectionTimeout: (ticks) => ticks,
      observe: undefined,
    },
  )
}

// Source: raft.go, Config.validate.
test.each<[string, Partial<RaftConfig>]>([
  ['no id', { id: 0 }],
  ['the id of the append thread', { id: APPEND_THREAD }],
  ['the id of the apply thread', { id: APPLY_THREAD }],
  ['heartbeatTicks of 0', { heartbeatTicks: 0 }],
  ['electionTicks equal to heartbeatTicks', { electionTicks: 3, heartbeatTicks: 3 }],
  ['maxInflightMessages of 0', { maxInflightMessages: 0 }],
  ['maxInflightBytes below maxSizePerMessage', { maxInflightBytes: 9, maxSizePerMessage: 10 }],
  ['lease-based reads without checkQuorum', { readOnly: 'lease-based' }],
])('rejects a config with %s', (_, options) => {
  expect(() => start(options)).toThrow('Assertion failed')
})

test.each<[string, Partial<RaftConfig>]>([
  ['the largest id', { id: APPLY_THREAD - 1 }],
  ['electionTicks just above heartbeatTicks', { electionTicks: 4, heartbeatTicks: 3 }],
  ['maxInflightBytes equal to maxSizePerMessage', { maxInflightBytes: 10, maxSizePerMessage: 10 }],
  ['lease-based reads and checkQuorum', { readOnly: 'lease-based', checkQuorum: true }],
  ['maxSizePerMessage of 0', { maxSizePerMessage: 0 }],
])('accepts a config with %s', (_, options) => {
  expect(() => start(options)).not.toThrow()
})
