import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Browser, Page } from '../../scripts/tools/playwright.ts'
import {
  goToEnd,
  openPage,
  settled,
  showMoreFaults,
  shownRun,
  showOptions,
  startBrowser,
} from './browser.ts'

let browser: Browser
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(async () => {
  await browser.close()
  rmSync(folder, { recursive: true })
})

/** Runs the built CLI and returns its stdout. */
const etcdsim = (...args: string[]): string =>
  spawnSync(process.execPath, ['dist/etcdsim.js', ...args], { encoding: 'utf8' }).stdout

function fingerprintOf(...args: string[]): string {
  const { runs } = JSON.parse(etcdsim('run', ...args, '--reporter', 'json'))
  return runs[0].stats.fingerprint
}

/** Empty in the last frame, where the conclusion replaces the caption. */
const caption = async (page: Page): Promise<string> =>
  (await page.getByTestId('caption').allTextContents()).join('')

/** Injects a fault by clicking its button. */
async function injectFault(page: Page, fault: string): Promise<void> {
  await page.getByRole('button', { name: 'Inject a fault' }).click()
  await showMoreFaults(page)
  await page.getByRole('button', { name: fault, exact: true }).last().click()
  await settled(page)
}

test('says that a link is from another release, until the reader closes that', async () => {
  const { page } = await openPage(browser, '#p=1&s=new-cluster&seed=7')
  const notice = page.getByRole('status').filter({ hasText: 'This link is from etcdsim 1.4,' })
  await notice.getByRole('button', { name: 'Close' }).click()
  expect(await notice.count()).toBe(0)

  await expect.poll(() => page.url()).not.toContain('p=1&')
  await page.reload()
  await settled(page)
  expect(await notice.count()).toBe(0)
})

test('matches the fingerprint of the CLI, before and after two faults', async () => {
  const { page } = await openPage(browser, '#p=1.6&s=new-cluster&seed=7')
  expect((await shownRun(page)).fingerprint).toBe(fingerprintOf('new-cluster', '--seed', '7'))

  await goToEnd(page)
  await injectFault(page, 'm1 loses power')
  await goToEnd(page)
  await injectFault(page, 'Partition m2 from m3')
  await page.getByRole('button', { name: 'Save', exact: true }).click()
  const coming = page.waitForEvent('download')
  await page.getByRole('button', { name: /^Scenario/ }).click()
  const scenario = join(folder, 'scenario.yaml')
  await (await coming).saveAs(scenario)

  expect((await shownRun(page)).fingerprint).toBe(fingerprintOf(scenario))
  expect(readFileSync(scenario, 'utf8')).toMatch(/crash: m1.*partition:/s)
})

test('fails to bootstrap with a stale token a week after the cluster died', async () => {
  const { page, errors } = await openPage(browser)
  await goToEnd(page)
  for (const name of ['m1', 'm2', 'm3']) await injectFault(page, `${name} loses power`)
  await injectFault(page, '7 days pass')

  await page.getByRole('tab', { name: 'Registry' }).click()
  const { node } = JSON.parse((await page.getByTestId('registry').textContent()) ?? '')
  expect(node).not.toHaveProperty('nodes')
  expect(await page.getByTestId('state').textContent()).toContain('"value": "started"')

  for (const name of ['m1', 'm2', 'm3']) {
    await injectFault(page, `${name} loses its disk`)
    await injectFault(page, `${name} boots`)
  }
  const captions: string[] = []
  for (let step = 0; step < 6; step += 1) {
    captions.push(await caption(page))
    await page.keyboard.press('ArrowRight')
  }
  expect(captions.join(' ')).toContain('no other peer address is registered. m1 cannot join.')
  const journalOf = async (name: string): Promise<string | null> => {
    await page.getByTestId(name).click()
    return page.getByRole('tabpanel').textContent()
  }
  expect(await journalOf('m1')).toContain('initialized cluster but no reachable peers')
  // Each failed machine leaves a stale peer address that the next one tries.
  for (const name of ['m2', 'm3']) {
    expect(await journalOf(name)).toContain('cannot connect to existing peers')
  }
  expect(await page.locator('.machine:is(.leader, .follower)').count()).toBe(0)
  expect(errors).toEqual([])
})

const CLOUD_CONFIG = 'new-cluster.cloud-config.yaml'
const BUTANE = 'new-cluster.butane.yaml'
const CARET = `(() => {
  const { value, selectionStart } = document.activeElement
  const lines = value.slice(0, selectionStart).split('\\n')
  return [lines.length, lines.at(-1).length + 1]
})()`

/** File, original text, replacement, and the line at which boot rejects the file (null if it is accepted). */
const BROKEN = [
  [CLOUD_CONFIG, 'discovery: https', 'discovery https', 8],
  [CLOUD_CONFIG, '    addr:', '\taddr:', 8],
  [CLOUD_CONFIG, 'peer-addr:', 'peeraddr:', null],
  [CLOUD_CONFIG, 'command: start', 'command: [start]', null],
  [BUTANE, 'enabled: true', 'enabled: yes please', 6],
] as const

test('reports five config errors at the same line in the editor, the CLI and the journal', async () => {
  const { page, errors } = await openPage(browser)
  const text = page.getByRole('textbox')
  const issues = page.getByTestId('issues').getByRole('button')
  const boot = async (): Promise<string | null> => {
    await page.getByRole('button', { name: 'Boot with this config' }).click()
    await settled(page)
    for (let step = 0; step < 2; step += 1) await page.keyboard.press('ArrowRight')
    await page.getByTestId('m1').click()
    return page.getByRole('tabpanel').textContent()
  }

  for (const [name, right, wrong, rejectedAt] of BROKEN) {
    const good = readFileSync(join('scenarios/user-data', name), 'utf8')
    const bad = good.replace(right, wrong)
    const file = join(folder, name)
    writeFileSync(file, bad)
    const locations = [...etcdsim('validate', file).matchAll(/^\w+: .*?:(\d+):(\d+): /gm)]
    if (name === BUTANE)
      await page.evaluate(
        "etcdsim.load({ scenarioName: 'new-cluster-v2-discovery', steps: [], edits: {} })",
      )
    await settled(page)

    await page.getByRole('tab', { name: 'Config' }).click()
    await text.fill(bad)
    await issues.first().waitFor()
    const shown = await issues.locator('b').allTextContents()
    expect(shown).toEqual(locations.map(([, line]) => `Line ${line}`))
    for (const [position, [, line, column]] of locations.entries()) {
      await issues.nth(position).click()
      expect(await page.evaluate(CARET)).toEqual([Number(line), Number(column)])
    }

    const journal = await boot()
    if (rejectedAt !== null) {
      expect(shown).toContain(`Line ${rejectedAt}`)
      expect(await caption(page)).toContain(`The user-data of m1 is rejected at line ${rejectedAt}`)
      // coreos-cloudinit's YAML library numbers lines from 0.
      expect(journal).toContain(`line ${name === BUTANE ? rejectedAt : rejectedAt - 1}:`)
    }

    await page.getByRole('tab', { name: 'Config' }).click()
    await text.fill(good)
    await issues.first().waitFor({ state: 'detached' })
    expect(await boot()).not.toMatch(/line \d+:/)
    expect(await caption(page)).not.toContain('rejected')
  }
  expect(errors).toEqual([])
})

/** A scenario in which m4 boots after `action` has made the other machines unreachable. */
const scenarioWith = (action: string): string => `title: A joining member
etcd-version: "0.4"
seed: "1"
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
${[0, 2, 4, 30]
  .map(
    (boots, position) =>
      `  - { name: m${position + 1}, private-ipv4: 10.10.10.${position + 1}, boot-at: ${boots}s, user-data: user-data/${CLOUD_CONFIG} }`,
  )
  .join('\n')}
steps:
  - { at: 20s, ${action} }
duration: 60s
`

/** Page script: the HTML of the stage in every frame, without consecutive duplicates. */
const DISTINCT_STAGES = `(async () => {
  const stages = []
  for (let at = 0; at < etcdsim.currentRun.value.playback.frames.length; at += 1) {
    etcdsim.seek(at)
    await new Promise(requestAnimationFrame)
    const stage = document.querySelector('.stage').innerHTML
    if (stage !== stages.at(-1)) stages.push(stage)
  }
  return stages
})()`

test('shows partitioned and crashed peers identically, and detects the injected split-brain bug', async () => {
  const { page, errors } = await openPage(browser)
  await showOptions(page)
  const seenBy = async (name: string, action: string) => {
    await page.getByRole('tab', { name: 'Config' }).click()
    await page.getByRole('combobox', { name: 'File' }).selectOption('Scenario')
    await page.getByRole('textbox').fill(scenarioWith(action))
    await page.getByRole('button', { name: 'Run this scenario' }).click()
    await settled(page)
    await page.getByRole('combobox', { name: 'View as' }).selectOption(name)
    await settled(page)
    const stages = await page.evaluate<string[]>(DISTINCT_STAGES)
    const journal = await page.getByRole('tabpanel').textContent()
    const pixels = await page.locator('.stage').screenshot()
    await page.getByRole('button', { name: 'viewing as' }).click()
    return { stages, journal, pixels }
  }

  await page.getByRole('tab', { name: 'Config' }).click()
  await page.getByRole('combobox', { name: 'File' }).selectOption('Scenario')
  await page.getByRole('button', { name: 'Show it now' }).click()
  const dead = await seenBy('m4', 'crash: [m1, m2, m3]')
  const partitioned = await seenBy('m4', 'partition: [[m1, m2, m3], [m4]]')
  expect(partitioned.journal).toContain('cannot connect to existing peers')
  expect(partitioned.journal).toBe(dead.journal)
  expect(partitioned.stages.length).toBeGreaterThan(10)
  expect(partitioned.stages).toEqual(dead.stages)
  expect(partitioned.pixels.equals(dead.pixels)).toBe(true)

  await injectFault(page, 'bug: assume-dead-means-new')
  await goToEnd(page)
  expect(await page.locator('.violation').count()).toBe(1)
  await page.getByRole('button', { name: /^The invariant one-bootstrap-/ }).click()
  // Each row of the report that shares the moment of the violation has a copy of its frame.
  const findSeq = () =>
    page.evaluate('etcdsim.currentRun.value.playback.frames[etcdsim.cursor.value].seq')
  const seq = await findSeq()
  while ((await findSeq()) === seq) {
    expect(await page.locator('.violation').count()).toBe(1)
    await page.keyboard.press(',')
  }
  expect(await page.locator('.violation').count()).toBe(0)
  expect(errors).toEqual([])
})
