// The table and the plots of the HTML report.

import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser } from '../../scripts/tools/playwright.ts'
import type { RunReport } from '../../src/frontends/cli/reporters/run-report.ts'
import { findAxeViolations } from './axe.ts'
import { openPage, settled, shownRun, startBrowser } from './browser.ts'

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))
const REPORT = pathToFileURL(join(folder, 'report.html')).href
let browser: Browser

const failover = (deadline: string) => `etcd-version: ["3.5", "3.6"]
cluster: 3
steps: [{ at: 8s, crash: leader, duration: 3s }]
expect: [{ by: ${deadline}, event: { kind: raft.became-leader } }]
duration: 20s
`

beforeAll(async () => {
  browser = await startBrowser()
  writeFileSync(join(folder, 'loose.yaml'), failover('18s'))
  writeFileSync(join(folder, 'tight.yaml'), failover('11s'))
  const args = 'run . --seeds 1..4 --reporter html=report.html --reporter json=run.json'.split(' ')
  const { status } = spawnSync(process.execPath, [resolve('dist/etcdsim.js'), ...args], {
    cwd: folder,
  })
  expect(status).toBe(0)
})
afterAll(async () => {
  await browser.close()
  rmSync(folder, { recursive: true })
})

test('the tightest scenario comes first, and a dot opens its run', async () => {
  const { page, errors } = await openPage(browser, REPORT)
  const runs: RunReport[] = JSON.parse(readFileSync(join(folder, 'run.json'), 'utf8')).runs
  const run = runs.find(
    ({ name, etcdVersion, seed }) =>
      name.includes('tight') && etcdVersion === '3.6' && seed === '3',
  )
  expect((await page.getByRole('columnheader').allTextContents()).slice(1)).toEqual([
    'etcd 3.5',
    'etcd 3.6',
  ])
  expect(await page.getByRole('rowheader').first().textContent()).toContain('tight.yaml')

  await page.getByRole('button', { name: /tight/ }).click()
  expect(await page.locator('.plot circle').count()).toBe(8)
  await page.locator('.strip').last().locator('circle').nth(2).click()
  await settled(page)
  expect((await shownRun(page)).fingerprint).toBe(run?.stats?.fingerprint)

  await page.goBack()
  await page.locator('.plot').waitFor()
  expect(errors).toEqual([])
})

test.each(['light', 'dark'] as const)(
  'an open row is accessible, and fits a phone: %s',
  async (colorScheme) => {
    const { page } = await openPage(browser, REPORT, {
      colorScheme,
      viewport: { width: 390, height: 844 },
    })

    await page.getByRole('button', { name: /tight/ }).click()

    expect(await findAxeViolations(page)).toEqual([])
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(390)
  },
)
