// The frame around the pages: sign-in, notifications and preferences.
import assert from 'node:assert/strict'
import { look, lookAround, open, start, until } from './inboxd.mjs'
import { seed } from './seed.mjs'
import { lockClipboard, test } from './suite.mjs'
import { visit } from './walk.mjs'

test('a user is asked for a token, and told once what is wrong with an address', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { at: '/messages', allow: /status of 4\d\d/ })
  await page.getByLabel('Token').waitFor()
  await lookAround(page, 'sign-in')

  await page.getByLabel('Token').fill(await inboxd.token('read'))
  await page.keyboard.press('Enter')
  await page.getByRole('heading', { name: 'Messages', exact: true }).waitFor()
  for (const [at, cause] of Object.entries({
    '/sources/%E0': 'There is no source',
    '/handlers/nobody': 'There is no handler',
    '/jobs/77': 'There is no job',
    '/messages/evt_1': 'needs the number that inboxd gave',
    '/messages?delivered_from=monday': 'RFC 3339 time',
    '/parked?handler=nobody': 'Handler "nobody" doesn\'t exist',
    '/quarantine?from=monday': 'RFC 3339 time',
    '/incidents?cursor=1': 'start again at its first page'
  })) {
    await visit(page, at)
    const main = page.locator('main')
    const text = await main.innerText()
    assert.equal(text.split(cause).length, 2, `${at} says: ${text}`)
    assert.doesNotMatch(text, /api\/v1|part of the page failed/, at)
    assert.ok((await main.getByRole('alert').count()) <= 1, `${at} says: ${text}`)
    assert.equal(await main.locator('h1').count(), 1, at)
  }

  // Every object has these properties.
  for (const at of ['/?last=toString', '/messages?last=constructor']) {
    await visit(page, at)
    assert.doesNotMatch(await page.locator('main').innerText(), /part of the page failed/, at)
  }
})

test('a tab in the background reports what needs attention', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('read') })
  await page.clock.install()
  await page.addInitScript(() => Object.defineProperty(document, 'hidden', { value: true }))
  await page.reload()
  await page.getByRole('heading', { name: 'No provider is connected' }).waitFor()
  const before = await page.title()
  await seed(t, inboxd, { messages: 2 })
  await page.clock.runFor(60_000)
  await until(async () => /^\(\d+\) Overview/.test(await page.title()) && (await page.title()) !== before)
})

test('a page without TLS copies, too', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'shop', provider: 'github', mock: true })
  const page = await open(t, inboxd, { allow: /status of 401|Cross-Origin-Opener-Policy/ })
  await page.goto(inboxd.url.replace('127.0.0.1', 'inboxd.test') + '/console/sources/shop?tab=settings')
  await page.getByLabel('Token').fill(await inboxd.token('read'))
  await page.getByRole('button', { name: 'Sign in' }).click()
  await lockClipboard(t)
  await page.getByRole('button', { name: 'Copy the URL' }).click()
  await page.goto('/console/') // where a script may read the clipboard
  assert.equal(await page.evaluate(() => navigator.clipboard.readText()), inboxd.public + '/in/shop')
})

test('keys, the title, and times in UTC', async t => {
  const inboxd = await start(t)
  await seed(t, inboxd, { messages: 1 })
  const page = await open(t, inboxd, { token: await inboxd.token('read') })
  await until(async () => /^\(\d\) Overview – inboxd$/.test(await page.title()))
  await page.keyboard.press('Tab')
  await page.keyboard.press('Enter')
  await page.locator('main:focus').waitFor()
  await page.keyboard.press('?')
  await page.getByRole('heading', { name: 'Keyboard shortcuts', exact: true }).waitFor()
  await look(page, 'keys')
  await page.keyboard.press('Escape')
  await page.locator('dialog').waitFor({ state: 'detached' })
  await page.keyboard.press('g')
  await page.keyboard.press('y')
  await page.getByRole('heading', { name: 'System', exact: true }).waitFor()
  const loaded = page.waitForEvent('load') // the choice loads the page again
  await page.getByLabel('Times').selectOption('UTC')
  await loaded
  await page.goto('/console/parked')
  const time = page.locator('.causes time').first()
  await time.waitFor()
  const at = await time.getAttribute('datetime')
  assert.equal(await time.textContent(), at?.slice(11, 19))
})

test('a script that is missing after an upgrade is reported', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow: /status of 404/ })
  await page.route('**/on-demand-*.js', route => route.fulfill({ status: 404 }))
  await page.getByRole('link', { name: 'Tokens' }).click()
  await page.getByText('This part of the console didn’t load').waitFor()
  await page.unrouteAll()
  await page.getByRole('button', { name: 'Reload the page' }).click()
  await page.getByRole('button', { name: 'Create a token…' }).waitFor()

  await page.route('**/chunk-*.js', route => route.fulfill({ status: 404 }))
  await page.reload()
  await page.getByText('If this text stays, reload the page').waitFor()
})
