import { readdirSync, readFileSync } from 'node:fs'
import { afterAll, expect, test, vi } from 'vitest'
import { v2KeysHttp } from '../conformance/v2-keys/http-kind.ts'

// One recording fills the event history, which takes more than a thousand requests.
vi.setConfig({ testTimeout: 600_000 })

const FOLDER = new URL('../fixtures/v2-keys/', import.meta.url)
const files = readdirSync(FOLDER).filter((file) => file.endsWith('.json'))

afterAll(() => v2KeysHttp.close())

test.each(files)('%s matches its recording over real HTTP', async (file) => {
  const difference = await v2KeysHttp.play(readFileSync(new URL(file, FOLDER), 'utf8'))

  expect(difference).toBeUndefined()
})
