// The parts of Node that differ between the supported versions, and the check of its internals.

import { createHook } from 'node:async_hooks'
import crypto from 'node:crypto'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, onTestFinished, test, vi } from 'vitest'
import { check, simulate } from '../../../src/frontends/testing/testing.ts'

const runApp = (app: () => unknown) =>
  simulate(1, { seed: 1 }, (world) => world.runApp(app, { allow: ['no-etcd'] }))

test('a timer gets its arguments, also when refreshed, and a cleared one does not fire', async () => {
  const callback = vi.fn()
  await runApp(async () => {
    const timer = setTimeout(callback, 1, 'argument')
    clearTimeout(setTimeout(callback, 5, 'cleared'))
    await sleep(10)
    timer.refresh()
    await sleep(10)
  })

  expect(callback.mock.calls).toEqual([['argument'], ['argument']])
})

if ('randomUUIDv7' in crypto)
  test('a version 7 UUID is seeded and has virtual time', async () => {
    const uuids: string[] = []
    const app = () => {
      const uuid: string = Reflect.get(crypto, 'randomUUIDv7')()
      expect(Number.parseInt(uuid.replace('-', '').slice(0, 12), 16)).toBe(Date.now())
      uuids.push(uuid)
    }
    await runApp(app)
    await runApp(app)

    expect(uuids).toEqual([expect.stringMatching(/^\w{8}-\w{4}-7\w{3}-\w{4}-\w{12}$/), uuids[0]])
  })

describe('a test fails before its body runs, and names Node, if', () => {
  async function expectUnsupported(name: string): Promise<void> {
    const body = vi.fn()
    for (const run of [simulate, check]) {
      await expect(run(1, {}, body)).rejects.toThrow(
        `Node ${process.version} are not as etcdsim/testing expects: ${name}.`,
      )
    }
    expect(body).not.toHaveBeenCalled()
  }

  function override(holder: object, key: PropertyKey, value: unknown): void {
    const original = Object.getOwnPropertyDescriptor(holder, key)
    Object.defineProperty(holder, key, { value, configurable: true })
    onTestFinished(() => {
      if (original) Object.defineProperty(holder, key, original)
      else Reflect.deleteProperty(holder, key)
    })
  }

  test.each(['_idleTimeout', '_onTimeout', '_repeat', '_timerArgs'])(
    'timers lack %s',
    async (field) => {
      const hook = createHook({
        init(_id, type, _trigger, timer) {
          if (type === 'Timeout') Reflect.deleteProperty(timer, field)
        },
      }).enable()
      await expectUnsupported(`Timeout.${field}`).finally(() => hook.disable())
    },
  )

  test('a private method is missing', async () => {
    override(net, '_normalizeArgs', undefined)
    await expectUnsupported('net._normalizeArgs')
  })

  test('its own fetch has a new dispatcher interface', async () => {
    override(globalThis, Symbol.for('undici.globalDispatcher.99'), {})
    override(process.versions, 'undici', '99.0.0')
    await expectUnsupported('undici.globalDispatcher.99')
  })
})
