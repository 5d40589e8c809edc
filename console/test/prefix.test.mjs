// The console below a path prefix, behind a reverse proxy that serves nothing of inboxd outside it.
import assert from 'node:assert/strict'
import { once } from 'node:events'
import http from 'node:http'
import { open, start } from './inboxd.mjs'
import { provider } from './openid.mjs'
import { test } from './suite.mjs'

const prefix = '/ops/inboxd'

/** proxy passes requests below the prefix on to `to.url`, with the Host of that server, as nginx does by default. */
async function proxy(t, strip) {
  const to = { url: '' }
  /** @type {string[]} */
  const outside = []
  const server = http.createServer((request, response) => {
    const path = request.url ?? ''
    if (!path.startsWith(prefix)) {
      outside.push(path)
      return void response.writeHead(404).end()
    }
    const options = { method: request.method, headers: { ...request.headers, host: new URL(to.url).host } }
    const passed = http.request(to.url + (strip ? path.slice(prefix.length) : path), options, answer => {
      response.writeHead(answer.statusCode ?? 502, answer.headers).flushHeaders()
      answer.pipe(response)
    })
    passed.on('error', () => response.destroy())
    response.on('close', () => passed.destroy())
    request.pipe(passed)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.after(() => {
    server.closeAllConnections()
    server.close()
  })
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address())
  return { url: `http://127.0.0.1:${port}${prefix}`, to, outside }
}

for (const { name, strip, told } of [
  { name: 'a proxy that removes the prefix', strip: true, told: true },
  { name: 'a proxy that passes the prefix on', strip: false, told: true },
  { name: 'a proxy that inboxd knows nothing about', strip: true, told: false }
]) {
  test(name, async t => {
    const { url, to, outside } = await proxy(t, strip)
    const issuer = await provider(t, { preferred_username: 'on-call', groups: ['platform'] })
    const oidc = ['--oidc-issuer', issuer, '--oidc-client-id', 'inboxd', '--oidc-roles', 'platform=admin']
    const inboxd = await start(t, ...(told ? ['--admin-url', url, ...oidc] : []))
    to.url = inboxd.url
    await inboxd.call('POST', '/sources', { name: 'shop', provider: 'github', mock: true })
    const page = await open(t, inboxd, { allow: /status of 401/ })
    await page.getByLabel('Token').waitFor()
    assert.equal(page.url(), inboxd.url + (told ? prefix : '') + '/console/', 'without the proxy')

    await page.goto(url + '/')
    if (told) {
      await page.getByRole('link', { name: 'Sign in with' }).click()
      await page.getByRole('link', { name: 'It is me' }).click()
    } else {
      await page.getByLabel('Token').fill(await inboxd.token('admin'))
      await page.getByRole('button', { name: 'Sign in' }).click()
    }
    await page.getByRole('heading', { name: 'Overview' }).waitFor()
    assert.equal(page.url(), url + '/console/')
    assert.deepEqual(
      (await page.context().cookies()).map(c => c.path),
      [told ? prefix + '/' : '/']
    )

    await page.goto(url + '/console/sources/shop')
    await page.getByRole('button', { name: 'Send a test event…' }).click()
    await page.getByRole('button', { name: 'Send it' }).click()
    await page.getByText('The test event is').waitFor()
    await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name: 'Messages' }).click()
    await page.getByRole('button', { name: 'Live', exact: true }).click()
    await page.locator('.live i.on').waitFor()
    await page.getByRole('link', { name: 'System' }).click()
    await page.getByRole('heading', { name: 'Tables', exact: true }).waitFor()
    const links = () => page.locator('a[href]').evaluateAll(all => all.map(a => /** @type {any} */ (a).href))
    const elsewhere = async () => (await links()).filter(link => !link.startsWith(url + '/'))
    assert.deepEqual(await elsewhere(), [])
    await page.getByRole('button', { name: 'Sign out' }).click()
    await page.getByLabel('Token').waitFor()
    assert.deepEqual(await page.context().cookies(), [])
    assert.match(await (await page.request.get(url + '/docs')).text(), /href="openapi.yaml"/)
    assert.deepEqual(outside, [])
  })
}
