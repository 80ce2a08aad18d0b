// Notices and errors, the way back from a detour, and what must stay in view on a phone.

import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import { findAxeViolations } from './axe.ts'
import { goToEnd, goToStep, openPage, settled, shownRun, startBrowser } from './browser.ts'

const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))
const urlOf = (name: string) => pathToFileURL(join(folder, name)).href
const PHONE = { viewport: { width: 390, height: 664 } }
const LAPTOP = { viewport: { width: 1280, height: 720 } }
let browser: Browser

const etcdsim = (line: string) =>
  spawnSync(process.execPath, [resolve('dist/etcdsim.js'), ...line.split(' ')], {
    cwd: folder,
    encoding: 'utf8',
  })
const write = (name: string, text: string) => writeFileSync(join(folder, name), text)

const MACHINE = `machines: [{ name: etcd-a, private-ipv4: 10.0.0.1, user-data: node.yaml }]\nduration: 9s\n`
const NODE = `#cloud-config
coreos:
  units:
    - name: kv.service
      command: start
      content: |
        [Service]
        ExecStart=/usr/bin/etcd --data-dir /var/lib/etcd
`
const deadline = (by: string) => `${MACHINE}expect: [{ by: ${by}, leader: any }]\n`

const QUESTION = `ask: What happens next?
    choices:
      - { text: The machine elects itself because it is the only voter there is., correct: true, why: It is. }
      - { text: The machine waits for ever because no other machine votes for it., why: It votes. }
      - { text: The machine exits because one member is not enough for a cluster., why: It is. }`
const LESSON = `${MACHINE}description: One machine boots with nothing on its disk, and no other machine to ask.
narration:
  - step: 1
    text: The machine is powered on, reads its user-data, and is about to start etcd for the first time.
    when: { kind: machine.powered-on }
    show: [terms]
  - step: 2
    ${QUESTION}
    text: etcd starts.
    when: { kind: process.started, program: etcd }
  - step: 3
    ${QUESTION}
    text: It leads.
    when: { kind: raft.became-leader }
`

beforeAll(async () => {
  browser = await startBrowser()
  write('node.yaml', NODE)
  write('late.yaml', deadline('100ms'))
  write('changed.yaml', deadline('100ms'))
  write('idle.yaml', `${MACHINE}allow-skipped: [--unused]\n`)
  etcdsim('run late.yaml changed.yaml idle.yaml --strict --seeds 1..3 --resume part.ndjson')
  write('changed.yaml', deadline('8s'))
  etcdsim('merge-reports part.ndjson --reporter html=report.html')
})
afterEach(() => Promise.all(browser.contexts().map((context) => context.close())))
afterAll(async () => {
  await browser.close()
  rmSync(folder, { recursive: true })
})

async function openFailure(page: Page, file: string): Promise<void> {
  const row = page.locator('tbody', { hasText: file })
  await row.getByRole('link', { name: 'Open at the failure' }).first().click()
  await settled(page)
}

async function drop(page: Page, text: string): Promise<void> {
  await page.evaluate(`{
    const dataTransfer = new DataTransfer()
    dataTransfer.items.add(new File([${JSON.stringify(text)}], 'mine.yaml'))
    dispatchEvent(new DragEvent('drop', { dataTransfer }))
  }`)
}

const bottomOf = (page: Page, selector: string): Promise<number> =>
  page.evaluate(`document.querySelector('${selector}').getBoundingClientRect().bottom`)

test.each([LAPTOP, PHONE])('a notice covers nothing at $viewport.width px', async (size) => {
  const { page } = await openPage(browser, urlOf('report.html'), size)

  await openFailure(page, 'late.yaml')

  expect(await page.getByRole('status').allTextContents()).toEqual([
    expect.stringContaining('lacks their user-data'),
  ])
  const below = await bottomOf(page, '.notices')
  for (const part of ['.header', '.stage', '.dock'])
    expect((await page.locator(part).boundingBox())?.y).toBeGreaterThanOrEqual(below)
  expect(await bottomOf(page, '.page')).toBe(size.viewport.height)
  expect(await findAxeViolations(page)).toEqual([])
})

test('a notice and a fault leave room for three machines on a short phone', async () => {
  const steps = encodeURIComponent('[{"at":"3s","crash":"m1"}]')
  write(
    'three.yaml',
    'etcd-version: "3.5"\ncluster: 3\nsteps: [{ at: 8s, etcdctl: put /a 1 }]\nduration: 10s\n',
  )
  etcdsim('playground three.yaml --save three.html')
  const address = `${urlOf('three.html')}#p=1.0&s=three&steps=${steps}&w=raft`
  const { page } = await openPage(browser, address, { viewport: { width: 390, height: 664 } })

  await page.evaluate(
    'etcdsim.seek(etcdsim.currentRun.value.playback.frames.findIndex(({ t }) => t >= 3e6))',
  )

  expect(await page.locator('.notice, .chip').count()).toBe(2)
  await expect
    .poll(async () => (await bottomOf(page, '.raft')) - (await bottomOf(page, '.stage')))
    .toBeLessThan(1)
})

test('a failure whose scenario has changed says that it is another run', async () => {
  const { page } = await openPage(browser, urlOf('report.html'))

  await openFailure(page, 'changed.yaml')

  expect(await page.getByRole('status').first().textContent()).toContain('not the run')
})

test('a recorded failure of --strict has a command that fails, and Back finds its place', async () => {
  const { page } = await openPage(browser, urlOf('report.html'), PHONE)
  const link = page.locator('tbody', { hasText: 'idle.yaml' }).getByRole('link').first()
  await link.scrollIntoViewIfNeeded()
  const scrolled = await page.evaluate('scrollY')

  await link.click()
  await settled(page)
  const command = await page.locator('.panel .shell').textContent()
  await page.goBack()
  await page.locator('.results').waitFor()

  expect(etcdsim(`${command}`.replace('etcdsim ', '')).status).toBe(1)
  expect(scrolled).toBeGreaterThan(0)
  expect(await page.evaluate('scrollY')).toBe(scrolled)
})

test('an error on a report appears at once, and ends when something else opens', async () => {
  const { page } = await openPage(browser, `${urlOf('report.html')}#s=absent`)
  expect(await page.getByRole('alert').textContent()).toContain('no scenario "absent"')
  await openFailure(page, 'late.yaml')
  expect(await page.getByRole('alert').count()).toBe(0)
  await page.getByRole('link', { name: '← Report' }).click()

  await drop(page, 'cluster: [')
  expect(await page.getByRole('alert').textContent()).toContain('Cannot open mine.yaml')
  await drop(page, 'cluster: 1\nduration: 5s\n')

  await page.getByRole('alert').waitFor({ state: 'detached' })
  expect(await page.getByTestId('verdict').textContent()).toContain('Passed')
})

test('a saved lesson names its loss to the teacher, and shows students all answers of each question', async () => {
  write('lesson.yaml', LESSON)
  const { stderr } = etcdsim('playground lesson.yaml --save lesson.html')
  expect(stderr).toMatch(/pictures.*--with-user-data/s)
  const { page } = await openPage(browser, urlOf('lesson.html'), PHONE)

  await page.keyboard.press('End')
  await page.keyboard.press('1')
  await page.keyboard.press('ArrowRight')
  await page.keyboard.press('End')

  expect(await page.locator('.choices [aria-pressed=false]').count()).toBe(3)
  expect(await bottomOf(page, '.choices button:last-of-type')).toBeLessThanOrEqual(
    await bottomOf(page, '.caption-bar > div'),
  )
  await page.setViewportSize({ width: 320, height: 440 })
  await page.locator('.has-more').waitFor()
  await goToEnd(page)
  await page.evaluate('etcdsim.activeTab.value = "checks"')
  expect(await page.locator('#app').textContent()).not.toMatch(/etcdsim \w+ lesson\.yaml/)
})

test('the right arrow leads back from "View as" and from a what-if', async () => {
  const { page } = await openPage(browser, '#s=split-brain')
  const offer = page.getByRole('button', { name: 'View as m4' })
  while (!(await offer.isVisible())) await page.keyboard.press('ArrowRight')
  const left = await shownRun(page)
  await offer.click()
  await settled(page)
  await goToEnd(page)
  await page.keyboard.press('ArrowRight')
  expect(await shownRun(page)).toEqual(left)

  const { page: other } = await openPage(browser, '#s=stale-token')
  await goToStep(other, 6)
  const before = await shownRun(other)
  await other.getByRole('button', { name: 'm1 boots before m4' }).click()
  await settled(other)
  await goToEnd(other)
  await other.keyboard.press('ArrowRight')
  await settled(other)
  expect(await shownRun(other)).toEqual(before)
})

test.each(['As m4', 'From outside'])('a link to two-worlds keeps the view "%s"', async (name) => {
  const { page } = await openPage(browser, '#s=two-worlds')
  await page.getByRole('button', { name }).click()
  await page.waitForURL(/w=/)

  const other = await openPage(browser, page.url())

  expect(await other.page.getByRole('button', { name }).getAttribute('aria-pressed')).toBe('true')
})

test('the link under Checks says what the Save dialog says', async () => {
  const { page } = await openPage(browser)
  await drop(page, 'cluster: 1\nduration: 5s\n')
  await page.getByTestId('verdict').waitFor()
  await page.getByRole('tab', { name: 'Config' }).click()
  await page.getByLabel('Contents of the scenario file').fill('cluster: 1\nduration: soon\n')
  await page.getByRole('tab', { name: 'Checks' }).click()

  await page.getByRole('button', { name: 'Save this run as a scenario' }).click()

  await page.getByRole('dialog').getByText('so it cannot run. Line 2').waitFor()
  expect(await page.getByRole('dialog').textContent()).toContain('changes that this run lacks')
})
