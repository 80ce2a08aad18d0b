import { expect, test } from 'vitest'
import { itemOfConfig, shortenItem } from '../../../src/machine/init/omission.ts'

test.each([
  ['https://me:toast@a.example:8443/b.ign?key=toast', 'https://a.example:8443/b.ign'],
  ['http://[::1]:80/b.ign', 'http://[::1]:80/b.ign'],
  ['arn:aws:s3:::bucket/b.ign', 'arn:aws:s3:::bucket/b.ign'],
  ['arn:aws:s3:::bucket/a@b.ign', 'arn:aws:s3:::bucket/a@b.ign'],
  ['https://a.example/etcd@v1/b.ign', 'https://a.example/etcd@v1/b.ign'],
  ['https://me:toast@a.example:8443/etcd@v1/b.ign', 'https://a.example:8443/etcd@v1/b.ign'],
  ['https://a.example:8443/etcd@v1/b.ign?a@toast', 'https://a.example:8443/etcd@v1/b.ign'],
  ['https://me:123#toast@a.example/b.ign', 'https://a.example/b.ign'],
  ['https://me:toast/toast?@a.example/b.ign?a@toast', 'https://a.example/b.ign'],
  ['https://c.example/https://me:toast@a.example/b', 'https://c.example/https://a.example/b'],
  ['https:///me:toast@a.example/b.ign', 'https:///a.example/b.ign'],
  ['https://c.example/https://me:toast/x@a.example/b', 'https://c.example/https://a.example/b'],
  ['https:/,me:toast@a.example/b.ign', 'a.example/b.ign'],
  ['https://me:toasta.example/b.ign', 'https://me'],
])('the item of the config %s is %s', (url, item) => {
  expect(itemOfConfig(url)).toBe(item)
})

test.each([
  ['https://me:p@toast?x@a.example/', 'https...'],
  ['https://c.example/me:toast@a/', 'https://c.example/...'],
  ['https://c.example/https:/me:toast@a/', 'https://c.example/https:/...'],
])('a digest replaces what may be a password in %s', (folder, start) => {
  const [first = '', second] = ['a.ign', 'b.ign'].map((name) => itemOfConfig(folder + name))

  expect(first.replace(/\([\da-f]{4}\)$/, '(*)')).toBe(`${start} (*)`)
  expect(first).not.toBe(second)
  expect(shortenItem(first)).toBe(first)
})
