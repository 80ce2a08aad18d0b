// Checks the private parts of Node that the shims depend on. Any release of Node may change them,
// and the resulting errors would be thrown inside an application, and reported as its own.

import { createHook } from 'node:async_hooks'
import http from 'node:http'
import net from 'node:net'
import * as timers from 'node:timers'
import tls from 'node:tls'
import { throwIssue } from '../../../base/errors.ts'
import { outsideSandbox } from '../runtime/context.ts'
import type { NodeTimeout } from './async-hook.ts'
import { listUnknownDispatchers } from './fetch.ts'

// Save the real functions at load time, because a test's fake timers replace these exports.
const { clearTimeout, setTimeout } = timers

const PRIVATE_METHODS: readonly (readonly [label: string, holder: object, ...names: string[]])[] = [
  ['net', net, '_normalizeArgs'],
  ['net.Socket', net.Socket.prototype, '_getpeername', '_getsockname'],
  ['net.Socket', net.Socket.prototype, '_undestroy', '_unrefTimer', '_writeGeneric'],
  ['http.ServerResponse', http.ServerResponse.prototype, '_storeHeader'],
  ['tls.TLSSocket', tls.TLSSocket.prototype, '_wrapHandle'],
]

/** @throws {SimError} TESTING_UNSUPPORTED_NODE, with all the differences. */
export function requireNodeInternals(): void {
  const changed = [
    ...outsideSandbox(listChangedTimerFields),
    ...listMissingMethods(),
    ...listUnknownDispatchers(),
  ]
  if (changed.length === 0) return
  throwIssue({
    code: 'TESTING_UNSUPPORTED_NODE',
    message: `The internals of Node ${process.version} are not as etcdsim/testing expects: ${changed.join(', ')}.`,
    hint: 'No application has run. Upgrade etcdsim, or use an earlier release of Node.',
  })
}

const listMissingMethods = (): readonly string[] =>
  PRIVATE_METHODS.flatMap(([label, holder, ...names]) =>
    names
      .filter((name) => typeof Reflect.get(holder, name) !== 'function')
      .map((name) => `${label}.${name}`),
  )

/** Inspects a timer when `adoptTimer` does: during its construction, and after it is cleared. */
function listChangedTimerFields(): readonly string[] {
  const callback = (_: string) => undefined
  const delayMs = 1000
  let created: Partial<NodeTimeout> = {}
  const hook = createHook({
    init(_id, type, _trigger, resource) {
      if (type === 'Timeout') created = { ...resource }
    },
  }).enable()
  const timer = setTimeout(callback, delayMs, 'argument') as NodeTimeout
  hook.disable()
  clearTimeout(timer)
  const matches = {
    _idleTimeout: created._idleTimeout === delayMs,
    _onTimeout: created._onTimeout === callback && timer._onTimeout == null,
    _repeat: created._repeat === null,
    _timerArgs: created._timerArgs?.[0] === 'argument',
  }
  return Object.entries(matches).flatMap(([name, isMatch]) => (isMatch ? [] : `Timeout.${name}`))
}
