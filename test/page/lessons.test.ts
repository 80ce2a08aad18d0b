import { spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { LESSONS } from '../../src/harness/scenario/lessons.ts'
import { openPage, settled, shownRun, startBrowser } from './browser.ts'

let browser: Browser
const folder = mkdtempSync(join(tmpdir(), 'etcdsim-'))

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(async () => {
  await browser.close()
  rmSync(folder, { recursive: true })
})

/** The built command, as people have it. */
const etcdsim = (...args: string[]): string =>
  spawnSync(process.execPath, ['dist/etcdsim.js', ...args], { encoding: 'utf8' }).stdout

function fingerprintOf(...args: string[]): string {
  const { runs } = JSON.parse(etcdsim('run', ...args, '--reporter', 'json'))
  return runs[0].facts.fingerprint
}

const say = (page: Page): Promise<string | null> => page.getByTestId('say').textContent()

/** Breaks something by one of the buttons that the page offers for it. */
async function breakIt(page: Page, fault: string): Promise<void> {
  await page.getByRole('button', { name: 'Break something' }).click()
  await page.getByRole('button', { name: 'more', exact: true }).click()
  await page.getByRole('button', { name: fault, exact: true }).last().click()
  await settled(page)
}

test('page and terminal agree on the fingerprint, also after two faults', async () => {
  const { page } = await openPage(browser, '#p=1&s=new-cluster&seed=7')
  expect((await shownRun(page)).fingerprint).toBe(fingerprintOf('new-cluster', '--seed', '7'))

  await page.keyboard.press('End')
  await breakIt(page, 'm1 loses power')
  await page.keyboard.press('End')
  await breakIt(page, 'Cut m2 and m3 off from each other')
  await page.getByRole('button', { name: 'Save', exact: true }).click()
  const coming = page.waitForEvent('download')
  await page.getByRole('button', { name: /^Story/ }).click()
  const story = join(folder, 'story.yaml')
  await (await coming).saveAs(story)

  expect((await shownRun(page)).fingerprint).toBe(fingerprintOf(story))
  expect(readFileSync(story, 'utf8')).toMatch(/crash: m1.*partition:/s)
})

test('a week after its cluster has died, a token is dead, and page and journal say so', async () => {
  const { page, errors } = await openPage(browser)
  await page.keyboard.press('End')
  for (const name of ['m1', 'm2', 'm3']) await breakIt(page, `${name} loses power`)
  await breakIt(page, '7 days pass')

  await page.getByRole('tab', { name: 'List' }).click()
  const { node } = JSON.parse((await page.getByTestId('list').textContent()) ?? '')
  expect(node).not.toHaveProperty('nodes')
  expect(await page.getByTestId('state').textContent()).toContain('"value": "started"')

  for (const name of ['m1', 'm2', 'm3']) await breakIt(page, `a new ${name} is switched on`)
  const told: (string | null)[] = []
  for (let step = 0; step < 6; step += 1) {
    told.push(await say(page))
    await page.keyboard.press('ArrowRight')
  }
  expect(told.join(' ')).toContain('The token is dead, and m1 is not let in.')
  const journalOf = async (name: string): Promise<string | null> => {
    await page.getByTestId(name).click()
    return page.getByRole('tabpanel').textContent()
  }
  expect(await journalOf('m1')).toContain('initialized cluster but no reachable peers')
  // Each one that has failed leaves an address that misleads the next.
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

/** The file, what stands in it, what is written instead, and the line at which a machine gives up; null: it does not notice. */
const BROKEN = [
  [CLOUD_CONFIG, 'discovery: https', 'discovery https', 8],
  [CLOUD_CONFIG, '    addr:', '\taddr:', 8],
  [CLOUD_CONFIG, 'peer-addr:', 'peeraddr:', null],
  [CLOUD_CONFIG, 'command: start', 'command: [start]', null],
  [BUTANE, 'enabled: true', 'enabled: yes please', 6],
] as const

test('editor, terminal and journal find five broken configurations wrong at the same line', async () => {
  const { page, errors } = await openPage(browser)
  const text = page.getByRole('textbox')
  const flaws = page.getByTestId('flaws').getByRole('button')
  const boot = async (): Promise<string | null> => {
    await page.getByRole('button', { name: 'Boot with this' }).click()
    await settled(page)
    for (let step = 0; step < 2; step += 1) await page.keyboard.press('ArrowRight')
    await page.getByTestId('m1').click()
    return page.getByRole('tabpanel').textContent()
  }

  for (const [name, right, wrong, refusedAt] of BROKEN) {
    const good = readFileSync(join('scenarios/user-data', name), 'utf8')
    const bad = good.replace(right, wrong)
    const file = join(folder, name)
    writeFileSync(file, bad)
    const places = [...etcdsim('validate', file).matchAll(/^\w+: .*?:(\d+):(\d+): /gm)]
    if (name === BUTANE) await page.getByRole('button', { name: 'etcd 0.4' }).click()
    await settled(page)

    await page.getByRole('tab', { name: 'Config' }).click()
    await text.fill(bad)
    await flaws.first().waitFor()
    const shown = await flaws.locator('b').allTextContents()
    expect(shown).toEqual(places.map(([, line]) => `Line ${line}`))
    for (const [position, [, line, column]] of places.entries()) {
      await flaws.nth(position).click()
      expect(await page.evaluate(CARET)).toEqual([Number(line), Number(column)])
    }

    const journal = await boot()
    if (refusedAt !== null) {
      expect(shown).toContain(`Line ${refusedAt}`)
      expect(await say(page)).toContain(`The configuration of m1 is refused at line ${refusedAt}`)
      // The YAML library of CoreOS counts from 0.
      expect(journal).toContain(`line ${name === BUTANE ? refusedAt : refusedAt - 1}:`)
    }

    await page.getByRole('tab', { name: 'Config' }).click()
    await text.fill(good)
    await flaws.first().waitFor({ state: 'detached' })
    expect(await boot()).not.toMatch(/line \d+:/)
    expect(await say(page)).not.toContain('refused')
  }
  expect(errors).toEqual([])
})

/** A new machine boots when the others cannot be reached, or are no more. */
const storyWith = (deed: string): string => `title: A newcomer
edition: "0.4"
seed: "1"
discovery: { url: https://discovery.etcd.io/506f6c1bc729377252232a0121247119 }
machines:
${[0, 2, 4, 30]
  .map(
    (boots, position) =>
      `  - { name: m${position + 1}, private-ipv4: 10.10.10.${position + 1}, boots: ${boots}s, user-data: user-data/${CLOUD_CONFIG} }`,
  )
  .join('\n')}
steps:
  - { at: 20s, do: { ${deed} } }
ends: 60s
`

/** Goes through the film and gives what can be seen, without repetitions. */
const SIGHTS = `(async () => {
  const sights = []
  for (let at = 0; at < etcdsim.reel.value.film.pictures.length; at += 1) {
    etcdsim.seek(at)
    await new Promise(requestAnimationFrame)
    const sight = document.querySelector('.stage').innerHTML
    if (sight !== sights.at(-1)) sights.push(sight)
  }
  return sights
})()`

test('whoever is cut off looks dead, and a machine that takes silence for death breaks a rule', async () => {
  const { page, errors } = await openPage(browser)
  const seenBy = async (name: string, deed: string) => {
    await page.getByRole('tab', { name: 'Config' }).click()
    await page.getByRole('combobox', { name: 'File' }).selectOption('The story')
    await page.getByRole('textbox').fill(storyWith(deed))
    await page.getByRole('button', { name: 'Play this' }).click()
    await settled(page)
    await page.getByTestId(name).click()
    await page.getByRole('button', { name: `see as ${name}` }).click()
    await settled(page)
    const sights = await page.evaluate<string[]>(SIGHTS)
    const journal = await page.getByRole('tabpanel').textContent()
    return { sights, journal, pixels: await page.locator('.stage').screenshot() }
  }

  const dead = await seenBy('m4', 'crash: [m1, m2, m3]')
  const cutOff = await seenBy('m4', 'partition: [[m1, m2, m3], [m4]]')
  expect(cutOff.journal).toContain('cannot connect to existing peers')
  expect(cutOff.journal).toBe(dead.journal)
  expect(cutOff.sights.length).toBeGreaterThan(10)
  expect(cutOff.sights).toEqual(dead.sights)
  expect(cutOff.pixels.equals(dead.pixels)).toBe(true)

  await page.keyboard.press('l')
  await breakIt(page, 'silence is taken for death')
  await page.keyboard.press('End')
  expect(await page.locator('.breach').count()).toBe(1)
  await page.getByRole('tabpanel').getByRole('heading').getByRole('button').click()
  expect(await page.locator('.breach').count()).toBe(1)
  await page.keyboard.press(',')
  expect(await page.locator('.breach').count()).toBe(0)
  expect(errors).toEqual([])
})

/**
 * Plays a story, takes the power from its last leader and answers the question that follows, first wrongly, then
 * rightly. All presses are made within the page: there are many stories.
 */
const guessIn = (story: string): string => `(async () => {
  const { reel, cursor, isBusy, seek, load } = etcdsim
  const settled = async () => {
    do await new Promise(requestAnimationFrame)
    while (isBusy.value)
  }
  const answers = () => [...document.querySelectorAll('.story .faults button')]
  const press = async (text) => {
    answers().find(({ textContent }) => textContent === text).click()
    await settled()
  }
  const leadersOf = ({ actors, islands }) => Object.keys(actors).filter((name) =>
    actors[name].mark === 'leader' && !islands.flat().includes(name))

  await load({ story: '${story}', faults: [], edits: {} })
  const { pictures } = reel.value.film
  const led = pictures.findLastIndex((picture) => leadersOf(picture).length === 1)
  // Two have nothing to choose from, and a crowd would be a lottery: there nobody is asked.
  if (led < 0 || reel.value.machines.length < 3 || reel.value.machines.length > 6) return null
  seek(led)
  document.querySelector('.go .break').click()
  await settled()
  await press(leadersOf(pictures[led])[0] + ' loses power')
  const offered = answers().map(({ textContent }) => textContent)
  if (offered.length === 0) return null

  const asked = cursor.value
  const end = async () => {
    seek(Infinity)
    await settled()
    return document.querySelector('.note')?.textContent
  }
  await end()
  const leads = document.querySelector('.machine.leader .name')?.textContent ?? 'nobody else'
  const verdicts = []
  for (const said of [offered.find((name) => name !== leads), leads]) {
    seek(asked)
    await settled()
    await press(said)
    verdicts.push(said, await end())
  }
  return { leads, verdicts, last: offered.at(-1) }
})()`

test('in every lesson the run itself judges who will lead, and nobody has to guess', async () => {
  const { page, errors } = await openPage(browser)
  let asked = 0

  for (const story of LESSONS.flatMap(({ stories }) => stories)) {
    const guessed = await page.evaluate<Guessed | null>(guessIn(story))
    if (guessed === null) continue
    const { leads, verdicts, last } = guessed
    const [wrong] = verdicts
    asked += 1
    expect(last).toBe('skip')
    expect(verdicts, story).toEqual([
      ...[wrong, `You expected ${wrong}, but ${leads} leads.`],
      ...[leads, `You were right: ${leads} leads.`],
    ])
  }
  expect(asked).toBeGreaterThan(30)
  expect(errors).toEqual([])
})

interface Guessed {
  readonly leads: string
  readonly verdicts: readonly string[]
  readonly last: string
}
