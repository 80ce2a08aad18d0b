import { readdirSync, readFileSync } from 'node:fs'
import { afterAll, expect, test } from 'vitest'
import { v3Etcdctl } from '../conformance/v3-etcdctl/kind.ts'

const FOLDER = new URL('../fixtures/v3-etcdctl/', import.meta.url)
const files = readdirSync(FOLDER).filter((file) => file.endsWith('.json'))

afterAll(() => v3Etcdctl.close())

test.each(files)('%s: etcdctl prints the same as against real members', async (file) => {
  const difference = await v3Etcdctl.play(readFileSync(new URL(file, FOLDER), 'utf8'))

  expect(difference).toBeUndefined()
})
