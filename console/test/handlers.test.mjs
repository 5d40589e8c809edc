// Handlers: creating one, testing its subscription, changing it, and handling an incident.
import assert from 'node:assert/strict'
import { handler, look, lookAround, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

const focused = element => element.and(element.page().locator(':focus')).waitFor()

test('an admin creates a handler, tries what it gets, and changes it', async t => {
  const inboxd = await start(t)
  const service = await handler(t)
  await shop(inboxd)
  for (let n = 0; n < 6; n++)
    await post(inboxd, { id: `m${n}`, type: n % 2 ? 'invoice.paid' : 'refund', body: { data: { amount: n * 1000 } } })
  const page = await open(t, inboxd, {
    token: await inboxd.token('admin'),
    at: '/handlers',
    allow: /status of 4[02][92]|status of 404.*\/handlers\/books$/ // a poll may cross the deletion at the end
  })
  await page.getByRole('heading', { name: 'There are no handlers' }).waitFor()
  await look(page, 'handlers-empty')

  await page.getByRole('link', { name: 'Create a handler' }).click()
  await page.getByLabel('For inboxd').check()
  await page.getByRole('checkbox', { name: 'shop' }).check()
  await page.getByLabel('Name').fill('books')
  await page.getByLabel('URL').fill(service.url)
  await page.getByText('6 matched').waitFor()
  await page.getByLabel('Message types').fill('invoice.*')
  await page.getByText('3 matched').waitFor()
  await page.getByText('Filter by content').click()
  await page.getByLabel('Expression').fill('body.data.amount >')
  await page.getByRole('alert').waitFor()
  // A click on a name puts its path in.
  await page.getByLabel('Expression').fill('')
  await page.getByRole('button', { name: '"amount"' }).click()
  assert.equal(await page.getByLabel('Expression').inputValue(), 'body.data.amount')
  await page.getByLabel('Expression').press('End')
  await page.getByLabel('Expression').pressSequentially(' >= 3000')
  await page.getByText('2 matched').waitFor()
  await look(page, 'handler-new')
  await page.getByRole('button', { name: 'Create' }).click()
  assert.match((await page.locator('.once code').textContent()) ?? '', /^whsec_/)
  await page.getByRole('button', { name: 'Ping' }).click()
  await page.getByText('Answered 200').waitFor()
  await look(page, 'handler-made')
  await page.getByRole('link', { name: 'Open books' }).click()
  await page.getByRole('tab', { name: 'Settings' }).click()
  await post(inboxd, { id: 'small', type: 'invoice.paid', body: { data: { amount: 1 } } })
  await post(inboxd, { id: 'large', type: 'invoice.paid', body: { data: { amount: 9000 } } })
  await until(() => service.received.some(r => r.body.includes('9000')))
  assert.equal(service.received.length, 2, 'the ping and one message')

  const settings = page.locator('section', { has: page.getByRole('heading', { name: 'Settings' }) })
  await settings.getByRole('button', { name: 'Change…' }).click()
  await focused(settings.getByLabel('URL').first())
  assert.ok(await settings.getByRole('button', { name: 'Save', exact: true }).isDisabled())
  assert.equal(await settings.getByLabel('Initial backoff').isVisible(), false, 'rare settings are not folded')
  await settings.getByText('Advanced').click()
  await settings.getByLabel('Initial backoff').waitFor()
  await settings.getByLabel('Retries').fill('5')
  await settings.getByLabel('Rate limit').fill('fast')
  await settings.getByRole('row', { name: 'Retries 100 retries 5 retries' }).waitFor()
  await settings.getByRole('button', { name: 'Save 2 changes' }).click()
  await settings.getByText('Rate limit must be a number').waitFor()
  await focused(settings.getByRole('button', { name: 'Save 2 changes' }))
  await look(page, 'handler-change')
  await settings.getByLabel('Rate limit').fill('20')
  await settings.getByRole('button', { name: 'Save 2 changes' }).click()
  await focused(settings.getByRole('button', { name: 'Change…' }))
  await settings.getByText('5 retries').waitFor()
  const now = await inboxd.call('GET', '/handlers/books')
  assert.deepEqual([now.max_retry_count, now.rate_limit, now.concurrency], [5, 20, 10])

  await inboxd.call('PATCH', '/handlers/books', { pass_rejected: true })
  await page.reload()
  for (const [typed, stored] of [
    ['64', 64],
    ['', undefined]
  ]) {
    await settings.getByRole('button', { name: 'Change…' }).click()
    await settings.getByLabel('Maximum concurrency').fill(typed)
    await settings.getByRole('button', { name: 'Save 1 change' }).click()
    await focused(settings.getByRole('button', { name: 'Change…' }))
    await settings.getByText('64 requests').waitFor({ state: stored ? 'visible' : 'hidden' })
    assert.equal((await inboxd.call('GET', '/handlers/books')).max_concurrency, stored)
  }
  await inboxd.call('PATCH', '/handlers/books', { pass_rejected: false })

  await page.getByRole('button', { name: 'Credentials…' }).click()
  await page.getByLabel('Authentication').selectOption('a bearer token')
  await page.getByLabel('Token', { exact: true }).fill('the service knows it')
  await look(page, 'handler-credentials')
  await page.getByRole('button', { name: 'Change', exact: true }).click()
  await page.getByText('and authenticates with a bearer token').waitFor()
  await page.getByRole('button', { name: 'Replace…' }).click()
  await page.getByRole('button', { name: 'Create a new secret' }).click()
  await page.locator('.once code').waitFor()
  await page.getByRole('button', { name: 'Retire…' }).last().click()
  await page.getByRole('button', { name: 'Retire', exact: true }).click()
  await focused(page.getByRole('region', { name: 'Secrets' })) // its row is gone
  assert.equal((await inboxd.call('GET', '/handlers/books/secrets')).items.length, 1)

  await page.getByRole('button', { name: 'Pause…' }).click()
  await page.getByLabel('Reason').fill('they move house')
  await page.getByRole('button', { name: 'Pause', exact: true }).click()
  await focused(page.getByRole('button', { name: 'Resume…' }))
  await page.reload()
  await page.getByText('they move house').waitFor()
  await lookAround(page, 'handler')
  await page.getByRole('button', { name: 'Delete…' }).click()
  await page.getByLabel('Discard unfinished deliveries').check()
  await page.getByRole('button', { name: 'Delete', exact: true }).click()
  await page.getByRole('heading', { name: 'There are no handlers' }).waitFor()
})

test('the list shows the health of each handler', async t => {
  const inboxd = await start(t)
  const service = await handler(t)
  await shop(inboxd)
  const register = (name, more) =>
    inboxd.call('POST', '/handlers', { name, url: service.url, sources: ['shop'], ...more })
  await register('books', {})
  await register('tax', { paused: true, message_types: ['invoice.paid', 'charge.refunded'] })
  await register('down', { url: 'http://127.0.0.1:9/', max_retry_count: 0, breaker_failures: 1 })
  for (let n = 0; n < 3; n++) await post(inboxd, { id: `m${n}`, type: 'invoice.paid' })
  await until(async () => (await inboxd.call('GET', '/handlers/down')).breaker !== undefined)
  let fixed = false
  const flaky = await handler(t, () => (fixed ? 202 : [500, 'come back later']))
  // The dialog counts once, and would miss a delivery that is just being tried again.
  await register('flaky', { url: flaky.url, backoff_base: '1h', ordering: 'none' })
  // One failure could be the message's fault.
  for (const id of ['again', 'and again']) await post(inboxd, { id, type: 'invoice.paid' })
  await until(() => flaky.received.length > 1)
  const one = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/handlers/flaky' })
  await one.getByRole('slider', { name: 'Attempts' }).waitFor()
  const latest = one.getByRole('region', { name: 'Latest answer' })
  await latest.getByText('come back later').waitFor()
  const recent = one.getByRole('region', { name: 'Recent deliveries' })
  await recent.getByRole('row', { name: /^Failed, will retry invoice.paid.*and again shop 500/ }).waitFor()
  const retryAll = one.getByRole('button', { name: 'Retry all' })
  await retryAll.click()
  await one.getByRole('button', { name: 'Retry 2', exact: true }).waitFor()
  await one.getByRole('dialog').getByText('inboxd replay --failed --handler flaky').waitFor()
  await one.getByRole('button', { name: 'Cancel' }).click()
  await look(one, 'handler-failing')
  await one.goto('/console/handlers')
  for (const name of [/^down.*failing/, /^tax.*paused/, /^flaky.*failing/, /^books.*healthy/])
    await one.getByRole('row', { name }).waitFor()
  await lookAround(one, 'handlers')

  fixed = true
  await one.getByRole('link', { name: 'flaky' }).click()
  await retryAll.click()
  await one.getByRole('button', { name: 'Retry 2', exact: true }).click()
  await latest.getByText('Answered 202').waitFor()
  await latest.getByText('come back later').waitFor({ state: 'detached' })

  await one.goto('/console/handlers/down')
  await one.getByRole('region', { name: 'Parked' }).waitFor()
  assert.deepEqual(await one.locator('main .primary').allTextContents(), ['Retry all'])
})
