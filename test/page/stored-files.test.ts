import { readFileSync } from 'node:fs'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import { MAX_PAGE_FILE_BYTES } from '../../src/base/limits.ts'
import { openPage, pickFile, shownRun, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})

afterAll(() => browser.close())

test('opens a trace of 1.3', async () => {
  const { page, errors } = await openPage(browser)
  const name = 'faults-1.ndjson.gz'

  await pickFile(page, name, readFileSync(`test/fixtures/releases/1.3/${name}`))
  await page.getByRole('dialog').waitFor({ state: 'hidden' })

  expect([(await shownRun(page)).fingerprint, errors]).toEqual(['ea371c565e34ae96', []])
})

test.each([
  ['large.ndjson.gz', () => gzipSync(Buffer.alloc(MAX_PAGE_FILE_BYTES + 1)), 'limit of 128 MiB'],
  ['wide.yaml', () => Buffer.from('\ufeffcluster: 3\n', 'utf16le'), 'encoded in UTF-16'],
])('refuses %s', async (name, createContent, message) => {
  const { page, errors } = await openPage(browser)

  await pickFile(page, name, createContent())

  expect(await page.getByRole('alert').textContent()).toContain(message)
  expect(errors).toEqual([])
})
