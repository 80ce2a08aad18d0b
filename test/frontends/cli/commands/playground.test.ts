import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { etcdsim, fileOf, LONELY, session } from '../session.ts'

const PAGE = 'dist/playground.html'
const hadPage = existsSync(PAGE)

// A page is enough to be served: what the real one does is tested in a browser.
beforeAll(() => {
  if (hadPage) return
  mkdirSync('dist', { recursive: true })
  writeFileSync(PAGE, '<!doctype html><body><p>etcdsim</p>')
})
afterAll(() => {
  if (!hadPage) rmSync(PAGE)
})

/** Serves until the page has been read; gives the page and its address. */
async function served(...words: readonly string[]) {
  let address = ''
  let html = ''
  const { code } = await session(['play', ...words, '--no-open', '--port', '0'], {
    out: (text) => {
      address += text
    },
    interrupted: async () => {
      while (address === '') await new Promise((resolve) => setImmediate(resolve))
      html = await (await fetch(address.trim())).text()
    },
  })
  return { code, address: address.trim(), html }
}

test('the page is served as it was built, at an address that names the story', async () => {
  const { code, address, html } = await served('split-brain', '--seed', '7')

  expect(code).toBe(0)
  expect(address).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/#p=1&s=split-brain&seed=7$/)
  expect(html).toBe(readFileSync(PAGE).toString('utf8'))
})

test("a page's link leads to the same run and moment", async () => {
  const link = '#p=1&s=split-brain&x=5.off.m1&c=12'

  const { address } = await served(`file:///tmp/playground.html${link}`)

  expect(address.replace(/^.*#/, '#')).toBe(link)
})

test("a story of one's own comes with the page", async () => {
  const { html, address } = await served(fileOf('lonely.yaml', LONELY))

  expect(address).toMatch(/#p=1&s=lonely$/)
  expect(html).toContain('"title":"One machine"')
})

test('mistakes in it are told before anything is opened', async () => {
  const file = fileOf('broken.yaml', LONELY.replace('edition', 'editon'))

  const { code, err } = await etcdsim('play', file, '--no-open')

  expect(code).toBe(2)
  expect(err).toContain('broken.yaml:2:1: ')
})

test("the page can be saved, with a story of one's own", async () => {
  const page = join(dirname(fileOf('lonely.yaml', LONELY)), 'page.html')

  const { code, out } = await etcdsim('play', fileOf('lonely.yaml', LONELY), '--save', page)

  expect([code, out]).toEqual([0, `file://${page}#p=1&s=lonely\n`])
  expect(readFileSync(page, 'utf8')).toContain('"title":"One machine"')
})
