// Each page that offers a retry shows the result of the retried deliveries.
import assert from 'node:assert/strict'
import { handler, look, narrow, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

test('a retry that fails again is not shown as done', async t => {
  const inboxd = await start(t)
  /** @type {number | [number, string]} */
  let response = 422
  const crm = await handler(t, () => response)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', {
    name: 'crm',
    url: crm.url,
    sources: ['shop'],
    permanent_statuses: [422],
    ordering: 'none',
    pass_rejected: false,
    backoff_base: '1h'
  })
  for (let n = 0; n < 8; n++) await post(inboxd, { id: `m${n}`, type: 'order.paid' })
  await until(async () => (await inboxd.call('GET', '/parked')).items[0]?.deliveries.count === 8)

  response = [503, 'still down ' + 'x'.repeat(300)]
  const page = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/parked', size: narrow })
  await page.getByRole('button', { name: 'Retry 8…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Retry 8' }).click()
  const job = page.locator('.job')
  await job.getByText('8 deliveries failed again and will be retried').waitFor()
  await job.getByText('still down').waitFor()
  await page.getByRole('region', { name: 'crm' }).getByText('8 failed, will retry').waitFor()
  assert.equal(await page.getByText('Nothing is parked').count(), 0)
  await page.getByText('No delivery is parked yet.').waitFor()
  assert.equal(await page.getByRole('main').locator('.good').count(), 0)
  await look(page, 'retry-failed')

  response = 200
  await page.getByRole('button', { name: 'Retry all 8…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Retry 8' }).click()
  await until(async () => (await job.locator('.good', { hasText: 'Succeeded' }).count()) === 2)
  const first = job.filter({ hasText: 'Succeeded later' })
  assert.equal(await first.count(), 1)
  await first.getByText('8 deliveries succeeded. That is the present state: 8 had first failed again.').waitFor()
  await page.getByText('Nothing is parked').waitFor()
  await look(page, 'retry-delivered')
})

test('the page of a message retries a failed delivery and shows the response', async t => {
  const inboxd = await start(t)
  /** @type {number | [number, string]} */
  let response = [503, 'closed']
  const crm = await handler(t, () => response)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', {
    name: 'crm',
    url: crm.url,
    sources: ['shop'],
    ordering: 'none',
    pass_rejected: false,
    max_retry_count: 11,
    backoff_base: '1ms',
    backoff_cap: '1ms'
  })
  await post(inboxd, { id: 'i'.repeat(500), type: 't'.repeat(500), key: 'k'.repeat(500) })
  const parked = await until(async () => (await inboxd.call('GET', '/deliveries?status=MANUAL_REQUIRED')).items[0])
  await inboxd.call('PATCH', '/handlers/crm', { backoff_base: '1h', backoff_cap: '1h' })
  const token = await inboxd.token('operate')
  const page = await open(t, inboxd, { token, at: '/messages/' + parked.message, size: narrow })
  await page.locator('.timeline').getByText('12 attempts failed').waitFor()
  assert.deepEqual(await page.locator('.steps li').allTextContents(), ['503× 12'])

  const card = page.locator('.delivery')
  response = [500, 'no such customer']
  await card.getByRole('button', { name: 'Retry now' }).click()
  await card.getByText('Failed again').waitFor()
  await card.getByText('no such customer').waitFor()
  await card.getByText('Failed, will retry').waitFor()
  assert.deepEqual(await page.getByRole('main').locator('button.primary').allTextContents(), ['Retry now'])
  await look(page, 'message-failed-again')

  await inboxd.call('POST', '/handlers/crm/pause')
  await card.getByRole('button', { name: 'Retry now' }).click()
  await card.getByText('Not attempted: the handler is paused').waitFor()
  response = 202
  await inboxd.call('POST', '/handlers/crm/resume')
  await card.getByText('Delivered: answered 202').waitFor()
  const retried = page.locator('.timeline li', { hasText: 'Retried for crm by operate-1' }).first()
  assert.match((await retried.locator('time').textContent()) ?? '', /\d\d:\d\d:\d\d$/)

  response = 422
  await inboxd.call('PATCH', '/handlers/crm', { permanent_statuses: [422] })
  await inboxd.call('POST', `/messages/${parked.message}/replay`)
  await page.reload()
  await card.getByRole('button', { name: 'Discard…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Discard' }).click()
  await page.locator('header.top').getByText('Discarded').waitFor()
})

test('a new handler is offered the stored messages that it matches', async t => {
  const inboxd = await start(t)
  const crm = await handler(t)
  await shop(inboxd)
  for (let n = 0; n < 3; n++) await post(inboxd, { id: `m${n}`, type: 'order.paid' })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers?new=1', size: narrow })
  await page.getByRole('radio', { name: 'For inboxd' }).check()
  await page.locator('input[name=name]').fill('crm')
  await page.locator('input[name=url]').fill(crm.url)
  await page.getByRole('checkbox', { name: 'shop', exact: true }).check()
  await page.getByRole('button', { name: /^Create/ }).click()
  await page.getByText('3 stored messages match crm').waitFor()
  await look(page, 'handler-missed')
  await page.getByRole('button', { name: 'Deliver them' }).click()
  await page.getByText('3 deliveries succeeded.').waitFor()
  assert.equal(crm.received.length, 3)
})

test('a message says why it waits, and the failed one before it can be discarded', async t => {
  const inboxd = await start(t)
  const crm = await handler(t, () => 503)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', {
    name: 'crm',
    url: crm.url,
    sources: ['shop'],
    ordering: 'key',
    backoff_base: '1h'
  })
  for (const id of ['first', 'second']) await post(inboxd, { id, type: 'order.paid', key: '57' })
  const failed = await until(async () => (await inboxd.call('GET', '/deliveries?status=FAILED')).items[0])
  const [waiting] = (await inboxd.call('GET', '/deliveries?status=WAITING')).items
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/messages/' + waiting.message })
  const waits = page.locator('.delivery .waits')
  await waits.getByText('which has the same ordering key and has failed. The next attempt is due').waitFor()
  await look(page, 'message-waits')

  await waits.getByRole('link', { name: `message ${failed.message}` }).click()
  await waits.getByText('It has failed, and waits for its retry.').waitFor()
  await page.getByRole('button', { name: 'Discard…' }).click()
  await page.getByRole('dialog').getByLabel('Reason').fill('a test order')
  await page.getByRole('dialog').getByRole('button', { name: 'Discard' }).click()
  await page.locator('header.top').getByText('Discarded').waitFor()
  await page.locator('.timeline').getByText('a test order').first().waitFor()
  assert.equal(await page.locator('.timeline').getByText('Discarded', { exact: true }).count(), 1)

  await page.goto('/console/sources/shop?tab=settings')
  await page.getByRole('button', { name: 'Change…', exact: true }).click()
  await page.getByLabel('Tenant key').fill('{json:shop}')
  await page.getByRole('button', { name: 'Save' }).click()
  await page.getByRole('note').getByText('The handler crm has 1 unfinished delivery').waitFor()
})
