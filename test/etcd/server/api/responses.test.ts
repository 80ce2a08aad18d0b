import { expect, test } from 'vitest'
import { redirectResponse } from '../../../../src/etcd/server/api/responses.ts'

test('a redirect escapes its location in the body, and not in the header', () => {
  const location = `/v2/keys/a?x=<b>&y="'`

  const { headers, body } = redirectResponse(location, 'GET')

  expect(headers).toContainEqual(['Location', location])
  expect(body).toBe('<a href="/v2/keys/a?x=&lt;b&gt;&amp;y=&#34;&#39;">Moved Permanently</a>.\n\n')
})
