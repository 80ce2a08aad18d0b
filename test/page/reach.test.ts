import type { Browser, Locator, Page } from 'playwright-core'
import sharp from 'sharp'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { firstDivergence } from '../../src/analysis/render/divergence.ts'
import { loadScenario, runScenario } from '../../src/node.ts'
import { choose, FOCUSED, openPage, saveBy, settled, shownRun, startBrowser } from './browser.ts'

let browser: Browser

beforeAll(async () => {
  browser = await startBrowser()
})
afterAll(() => browser.close())

const PHONE = { width: 390, height: 844 }
const CLIPBOARD = { permissions: ['clipboard-read', 'clipboard-write'] }
const copied = (page: Page): Promise<string> => page.evaluate('navigator.clipboard.readText()')

/** What has the focus, if it can be seen. */
const SEEN = `(() => {
  const one = document.activeElement
  const { width, height, top, bottom } = one.getBoundingClientRect()
  const isInside = width > 0 && height > 0 && bottom > 0 && top < innerHeight
  const rings = [one, one.querySelector('.box'), one.closest('.lanes')].filter((ring) => ring !== null)
  const hasRing = rings.some((ring) => getComputedStyle(ring).outlineStyle !== 'none')
  return isInside && hasRing ? ${FOCUSED} : 'unseen: ' + one.outerHTML.slice(0, 200)
})()`

test('without a pointer: a story is opened, m2 chosen and cut off, and the link copied', async () => {
  const { page, errors } = await openPage(browser, '', CLIPBOARD)
  const seen = async (): Promise<void> => {
    await page.waitForFunction(`${FOCUSED} !== 'nothing'`)
    expect(await page.evaluate(SEEN)).not.toMatch(/^unseen|^nothing/)
  }

  await choose(page, 'Three machines find each other')
  await seen()
  await choose(page, 'Three machines find each other')
  await settled(page)
  await seen()
  for (let step = 0; step < 7; step += 1) await page.keyboard.press('ArrowRight')
  await choose(page, 'm2, follower')
  await seen()
  expect(await page.getByTestId('m2').getAttribute('aria-pressed')).toBe('true')
  await choose(page, 'Break something')
  await seen()
  await choose(page, 'm2 is cut off')
  await settled(page)
  await seen()
  await choose(page, 'Copy link')
  await page.getByRole('button', { name: 'Copied' }).waitFor()
  expect(await copied(page)).toMatch(/#p=1&s=new-cluster&x=\d+\.cut\.m2&c=\d+/)

  for (let stop = 0; stop < 60; stop += 1) {
    await page.keyboard.press('Tab')
    // Behind the last one the browser's own buttons follow.
    if ((await page.evaluate(FOCUSED)) !== 'nothing') await seen()
  }
  expect(errors).toEqual([])
})

/** Presses each key there is, and gives those that the page takes. */
const TAKEN = `(async () => {
  const signs = Array.from({ length: 95 }, (_, code) => String.fromCharCode(32 + code))
  const named = ['ArrowRight', 'ArrowLeft', 'ArrowUp', 'ArrowDown', 'Home', 'End', 'PageUp', 'PageDown',
    'Escape', 'Enter', 'Tab', 'Backspace', 'Delete', 'Insert', 'F1']
  const taken = []
  for (const key of [...signs, ...named]) {
    const event = new KeyboardEvent('keydown', { key, bubbles: true, cancelable: true })
    if (!document.body.dispatchEvent(event)) taken.push(key)
    await new Promise(requestAnimationFrame)
    document.querySelector('dialog[open] .close')?.click()
    await new Promise(requestAnimationFrame)
  }
  return taken
})()`

const SPELLED: Readonly<Record<string, readonly string[]>> = {
  '→': ['ArrowRight'],
  '←': ['ArrowLeft'],
  Space: [' '],
  Esc: ['Escape'],
  '1 to 9': [...'123456789'],
}

test('the help names every key there is, and none acts while somebody writes', async () => {
  const { page, errors } = await openPage(browser, '#s=thirty-machines', CLIPBOARD)
  const taken = await page.evaluate<string[]>(TAKEN)
  await settled(page)
  await page.keyboard.press('?')
  const told = await page.locator('dialog dt').allTextContents()
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: 'sees it' }).click()

  const keys = told.flatMap((text) => text.split(/\s{2,}/))
  const named = keys.flatMap((key) => SPELLED[key] ?? [key.length === 1 ? key.toLowerCase() : key])
  expect(taken.toSorted()).toEqual(named.toSorted())

  await page.evaluate('etcdsim.seek(40)')
  const before = await shownRun(page)
  const field = page.getByRole('combobox', { name: 'Command on' })
  await field.focus()
  await page.keyboard.type('bly?12., ')
  expect(await field.inputValue()).toBe('bly?12., ')
  expect(await shownRun(page)).toEqual(before)
  expect(await page.locator('.breaking, .chip, dialog[open]').count()).toBe(0)

  await page.getByTestId('m9').focus()
  for (let machine = 9; machine < 17; machine += 1) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('Enter')
  expect(await page.getByRole('tabpanel').textContent()).toContain('m17 $ journalctl')
  expect(await shownRun(page)).toEqual(before)
  expect(errors).toEqual([])
})

/** How many of a hundred pixels differ clearly in brightness. */
async function differenceOf(one: Locator, other: Locator): Promise<number> {
  const greyOf = async (mark: Locator): Promise<Buffer> =>
    sharp(await mark.screenshot())
      .removeAlpha()
      .greyscale()
      .raw()
      .toBuffer()
  const [left, right] = [await greyOf(one), await greyOf(other)]
  const different = left.filter((level, at) => Math.abs(level - (right[at] ?? 0)) > 48)
  return (different.length / left.length) * 100
}

const EYES = ['achromatopsia', 'deuteranopia', 'protanopia', 'tritanopia'] as const

test('roles are told apart without colours, and nothing moves at rest', async () => {
  const { page } = await openPage(browser, '', { reducedMotion: 'no-preference' })
  const still = 'document.getAnimations().length === 0'

  await page.evaluate('etcdsim.seek(etcdsim.reel.value.film.stops[1].last)')
  await page.keyboard.press('ArrowRight')
  await page.locator('.playing').waitFor()
  await page.locator('.playing').waitFor({ state: 'detached' })
  await page.waitForFunction(still)
  await page.emulateMedia({ reducedMotion: 'reduce' })
  for (let step = 3; step < 7; step += 1) {
    await page.keyboard.press('ArrowRight')
    expect(await page.evaluate(still)).toBe(true)
  }
  expect(await page.locator('.machine .role').allTextContents()).toEqual([
    'leader',
    'follower',
    'follower',
  ])

  await page.keyboard.press('?')
  const marks = await page.locator('.marks svg').all()
  const alike: string[] = []
  const compare = async (how: string): Promise<void> => {
    for (const [position, mark] of marks.entries()) {
      const next = marks[position + 1]
      if (next === undefined) continue
      const difference = await differenceOf(mark, next)
      if (difference < 4) alike.push(`${how}: mark ${position} and the next, ${difference} %`)
    }
  }
  const session = await page.context().newCDPSession(page)
  for (const type of EYES) {
    await session.send('Emulation.setEmulatedVisionDeficiency', { type })
    await compare(type)
  }
  await session.send('Emulation.setEmulatedVisionDeficiency', { type: 'none' })
  await page.emulateMedia({ forcedColors: 'active' })
  await compare('forced colours')
  expect(alike).toEqual([])
})

/** What can be pressed, but not with a thumb. */
const SMALL = `[...document.querySelectorAll('button, select, input, textarea, [role=button]')]
  .filter((one) => one.checkVisibility({ visibilityProperty: true, opacityProperty: true }))
  .filter((one) => {
    const { width, height } = one.getBoundingClientRect()
    return width < 44 || height < 44
  })
  .map((one) => one.outerHTML.slice(0, 120))`

test('on a phone all is in reach of a thumb', async () => {
  const { page, errors } = await openPage(browser, '', { ...CLIPBOARD, viewport: PHONE })
  const small: string[] = []
  const look = async (): Promise<void> => {
    small.push(...(await page.evaluate<string[]>(SMALL)))
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(PHONE.width)
  }
  await look()
  for (let step = 0; step < 7; step += 1) await page.keyboard.press('ArrowRight')
  for (const fault of ['m1 loses power', 'm2 is cut off']) {
    await page.getByRole('button', { name: 'Break something' }).click()
    await look()
    await page.getByRole('button', { name: fault }).click()
    await settled(page)
    await look()
  }

  const [stage, say] = [page.locator('.stage svg'), page.getByTestId('say')]
  const [above, below] = [await stage.boundingBox(), await say.boundingBox()]
  expect(above?.height).toBeGreaterThan(300)
  expect((above?.y ?? 0) + (above?.height ?? 0)).toBeLessThanOrEqual(below?.y ?? 0)
  expect((below?.y ?? 0) + (below?.height ?? 0)).toBeLessThan(PHONE.height)

  await page.locator('.now-line').press('Enter')
  await page.waitForFunction(`${FOCUSED} === 'Journal'`)
  const tabs = page.getByRole('tab')
  expect(await tabs.count()).toBe(6)
  for (const tab of await tabs.all()) {
    await tab.click()
    await look()
  }
  await page.keyboard.press('Escape')
  await page.locator('.now-line:focus').waitFor()

  await page.getByRole('button', { name: 'More' }).click()
  await look()
  await page.getByRole('button', { name: 'Copy link' }).click()
  await page.getByRole('button', { name: 'Copied' }).waitFor()
  expect(await copied(page)).toContain('.cut.m2')
  for (const name of ['Save', 'Keys and marks']) {
    await page.getByRole('dialog').getByRole('button', { name }).click()
    await page.getByRole('dialog', { name }).waitFor()
    await look()
    await page.getByRole('button', { name: 'Close' }).click()
    await page.getByRole('button', { name: 'More' }).click()
  }
  expect(small).toEqual([])
  expect(errors).toEqual([])
})

test('a saved run is the same when it is opened again, and its picture needs nothing else', async () => {
  const { page, errors } = await openPage(browser)
  for (let step = 0; step < 7; step += 1) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('2')
  await page.keyboard.press('b')
  await page.getByRole('button', { name: 'm2 is cut off' }).click()
  await settled(page)
  const { fingerprint } = await shownRun(page)
  await page.getByRole('button', { name: 'Save' }).click()
  const save = (name: RegExp): Promise<Buffer> => saveBy(page, name)
  const [story, svg] = [await save(/^Story/), (await save(/^Picture the/)).toString()]

  const other = await openPage(browser)
  const open = async (buffer: Buffer): Promise<void> => {
    const coming = other.page.waitForEvent('filechooser')
    await other.page.getByRole('button', { name: 'Open a story from a file' }).click()
    await (await coming).setFiles({ name: 'mine.yaml', mimeType: 'text/yaml', buffer })
  }
  await other.page.getByRole('button', { name: 'Three machines find' }).click()
  await open(Buffer.from('title: nothing else'))
  expect(await other.page.getByRole('alert').first().textContent()).toContain('Line 1')
  await open(story)
  await other.page.getByRole('dialog').waitFor({ state: 'hidden' })
  expect((await shownRun(other.page)).fingerprint).toBe(fingerprint)

  const faults = `(text) => {
    const drawn = new DOMParser().parseFromString(text, 'image/svg+xml')
    const wrong = [...drawn.querySelectorAll('parsererror, script, style, image, use, foreignObject')]
    return wrong.map(({ outerHTML }) => outerHTML)
  }`
  expect(await page.evaluate(`(${faults})(${JSON.stringify(svg)})`)).toEqual([])
  expect(svg.match(/url\((?!&quot;#hatch&quot;\)).*?\)|href/g)).toBeNull()
  expect([...errors, ...other.errors]).toEqual([])
})

test('two seeds are compared: the page names the first event that differs', async () => {
  const { page } = await openPage(browser)
  const scenario = loadScenario('scenarios/new-cluster.yaml')
  const [told, chance] = [runScenario(scenario), runScenario({ ...scenario, seed: '2' })]
  const { seq = 0 } = firstDivergence(told.trace, chance.trace) ?? {}

  await page.getByRole('button', { name: 'Break something' }).click()
  await page.getByRole('button', { name: 'more', exact: true }).click()
  await page.getByRole('button', { name: 'Let chance decide anew' }).click()
  await settled(page)
  expect((await shownRun(page)).fingerprint).toBe(chance.fingerprint)
  await page.getByRole('tab', { name: 'Compare' }).click()

  const first = page.getByRole('button', { name: 'The runs part at event' })
  expect(Number(await first.getAttribute('data-event'))).toBe(seq)
  const times = [told, chance].map((run) => ((run.trace.at(seq)?.t ?? 0) / 1e6).toFixed(6))
  const lines = await page.locator('.first dd').allTextContents()
  expect(lines.map((line) => line.split(' ')[0])).toEqual(times)

  await page.getByRole('button', { name: 'Take back: seed 2' }).click()
  await settled(page)
  expect((await shownRun(page)).fingerprint).toBe(told.fingerprint)
})

test('a link also knows the chosen machine, and through whose eyes one looks', async () => {
  const { page } = await openPage(browser, '#s=split-brain', CLIPBOARD)
  for (let step = 0; step < 2; step += 1) await page.keyboard.press('ArrowRight')
  await page.keyboard.press('4')
  await page.keyboard.press('l')
  await page.locator('.chip.short').waitFor()
  await page.keyboard.press('2')
  await page.keyboard.press('y')
  await page.getByRole('button', { name: 'Copied' }).waitFor()
  const { hash } = new URL(await copied(page))

  const other = await openPage(browser, hash)
  await other.page.locator('.chip.short').waitFor()

  const looks = (one: Page) =>
    Promise.all([
      shownRun(one),
      one.locator('.stage').innerHTML(),
      one.locator('.dock').innerHTML(),
    ])
  expect(await looks(other.page)).toEqual(await looks(page))
  expect(await other.page.getByTestId('m2').getAttribute('aria-pressed')).toBe('true')
  expect(await other.page.locator('.chip.short').textContent()).toContain('as m4 sees it')
})
