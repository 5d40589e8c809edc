// What the console shows of an app that refuses messages, and the form for the headers that such an app needs.
import assert from 'node:assert/strict'
import { handler, look, lookAround, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

/** withFailingApp returns an inboxd whose handler crm parks each message with this answer. */
async function withFailingApp(t, answer = '') {
  const inboxd = await start(t)
  const { url } = await handler(t, () => [500, answer, { 'Inbox-Result': 'permanent' }])
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'crm', url, sources: ['shop'], ordering: 'key' })
  return inboxd
}

const awaitDeliveries = (inboxd, status, n) =>
  until(async () => (await inboxd.call('GET', '/deliveries?status=' + status)).items.length === n)

test('a list for one handler shows the status at that handler', async t => {
  const inboxd = await withFailingApp(t)
  await inboxd.call('POST', '/handlers', { name: 'books', url: (await handler(t)).url, sources: ['shop'] })
  await post(inboxd, { id: 'm', type: 'paid' })
  await awaitDeliveries(inboxd, 'MANUAL_REQUIRED', 1)
  await awaitDeliveries(inboxd, 'DONE', 1)
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  for (const [query, want] of [
    ['source=shop', ['Parked', 'books: Done', 'crm: Parked']],
    ['handler=crm', ['Parked', 'crm: Parked']],
    ['handler=books&status=DONE', ['Done', 'books: Done']]
  ]) {
    await page.goto('/console/messages?' + query)
    const statuses = page.locator('table.messages .status')
    await statuses.first().waitFor()
    assert.deepEqual(await statuses.allTextContents(), want)
  }
  await look(page, 'messages-of-a-handler')
})

test('an error page is shown as its text, and its HTML on request', async t => {
  const html = `<!DOCTYPE html><html><head><meta charset="utf-8"><title>KeyError
    at /hook</title><style>p { color: red }</style></head><body><!-- a > b --><p>No &#x27;order&#39; in
    &lt;img src=x&gt; &#99999999;</p><script>alert(1)`
  const text = "KeyError at /hook: No 'order' in <img src=x> &#99999999;"
  const inboxd = await withFailingApp(t, html)
  await post(inboxd, { id: 'm', type: 'paid' })
  await awaitDeliveries(inboxd, 'MANUAL_REQUIRED', 1)
  const [message] = (await inboxd.call('GET', '/messages?source=shop')).items
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  for (const at of ['/parked', '/handlers/crm', '/messages/' + message.id]) {
    await page.goto('/console' + at)
    assert.equal(await page.getByText('KeyError').first().textContent(), text)
  }
  await page.getByText('Show the HTML').click()
  assert.equal(await page.locator('.answer details pre').innerText(), html)
  await look(page, 'error-page')
})

test('more blocked keys are announced only if there are more', async t => {
  const inboxd = await withFailingApp(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  for (let n = 1; n <= 6; n++) {
    for (const id of ['first', 'second']) await post(inboxd, { id: id + n, type: 'paid', key: 'k' + n })
    if (n < 5) continue
    await awaitDeliveries(inboxd, 'MANUAL_REQUIRED', n)
    await page.goto('/console/handlers/crm')
    assert.equal((await page.locator('.held').innerText()).includes('more'), n === 6)
    assert.equal(await page.locator('.held li').count(), 5)
  }
})

test('a second header joins the first, and a password', async t => {
  const inboxd = await start(t)
  const app = await handler(t)
  const credentials = { headers: ['X-Old', 'Host'].map(name => ({ name, value: 'old.example' })) }
  await inboxd.call('POST', '/handlers', { name: 'app', url: app.url, sources: ['*'], credentials })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers/app?tab=settings' })
  await page.getByRole('button', { name: 'Credentials…' }).click()
  await page.getByLabel('Authentication').selectOption('user and password')
  await page.getByLabel('User', { exact: true }).fill('me')
  const headers = page.getByRole('group', { name: /^Header/ })
  assert.equal(await headers.count(), 2)
  await headers.last().getByLabel('Value').fill('shop.example')
  await page.getByRole('button', { name: 'Add a header' }).click()
  await headers.last().getByLabel('Header').fill('X-Forwarded-Proto')
  await headers.last().getByLabel('Value').fill('https')
  await headers.first().getByRole('button', { name: 'Remove' }).click()
  await lookAround(page, 'two-headers')
  await page.getByRole('button', { name: 'Change', exact: true }).click()
  await page.getByText('authenticates with the header Host, the header X-Forwarded-Proto, the user me').waitFor()
  await inboxd.call('POST', '/handlers/app/ping')
  const sent = app.received[0].headers
  assert.deepEqual([sent.host, sent['x-forwarded-proto'], sent['x-old']], ['shop.example', 'https', undefined])
})
