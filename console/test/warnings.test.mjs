// The warnings about sources and handlers, where they are created and where they are shown.
import assert from 'node:assert/strict'
import { look, open, start } from './inboxd.mjs'
import { test } from './suite.mjs'
import { unfold } from './walk.mjs'

test('the warnings of a sheet are shown with a new source’s URL, and on its page', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/start' })
  await page.getByRole('searchbox').fill('payu')
  await page.getByRole('button', { name: 'PayU' }).click()
  const warning = page.getByRole('note').filter({ hasText: 'Use a new txnid' })
  await page.getByText('More settings').click()
  const offered = await page.getByRole('combobox', { name: 'Variant' }).getByRole('option').allTextContents()
  assert.deepEqual(offered, ['europe', 'europe-sha256', 'india-txnid'])
  await page.getByLabel('Name').fill('pay')
  await page.getByLabel('Create a mock').check()
  await page.getByLabel('Create only the source').check()
  await page.getByRole('button', { name: 'Create the source' }).click()
  await page.getByText('Enter this URL at').waitFor()
  await warning.waitFor()
  await look(page, 'warnings-start')

  await page.goto('/console/sources/pay')
  await page.getByRole('heading', { name: 'pay', exact: true }).waitFor()
  await warning.waitFor()
  await look(page, 'warnings-source')
})

test('a source that an earlier release stored without a variant shows the one that it has', async t => {
  const inboxd = await start(t)
  const desk = { name: 'desk', provider: 'zendesk', variant: 'invocation', mock: true }
  const source = await inboxd.call('POST', '/sources', desk)
  const page = await open(t, inboxd, { token: await inboxd.token('admin') })
  await page.route('**/api/v1/sources/desk', route => route.fulfill({ json: { ...source, variant: '' } }))
  await page.goto('/console/sources/desk?tab=settings')
  await page.getByRole('button', { name: 'Change…', exact: true }).click()
  assert.equal(await page.getByRole('combobox', { name: 'Variant' }).inputValue(), 'invocation')
})

test('a source is offered the current variants, and its own', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'old', provider: 'stripe', variant: 'v1', mock: true })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/sources/old?tab=settings' })
  await page.getByRole('button', { name: 'Change…', exact: true }).click()
  const variant = page.getByRole('combobox', { name: 'Variant' })
  assert.equal(await variant.inputValue(), 'v1')
  const offered = await variant.getByRole('option').allTextContents()
  assert.deepEqual(offered, ['by-payment', 'thin', 'v1 (replaced by by-payment)'])
  await page.getByText('a change to by-payment alters').waitFor()
})

test('a warning names a label in the console, and a command elsewhere', async t => {
  const inboxd = await start(t)
  const created = { name: 'orders', url: 'http://127.0.0.1:1/{type}', sources: ['*'], type_in_url: false }
  const { handler } = await inboxd.call('POST', '/handlers', created)
  assert.match(handler.warnings.join(), /run: inboxd handlers change orders --type-in-url/)

  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers/orders' })
  await page.getByRole('note').getByText('turn on the handler\'s setting "Route for each type"').waitFor()
  assert.doesNotMatch(await page.getByRole('note').allInnerTexts().then(String), /inboxd handlers/)
  await look(page, 'warnings-label')
})

test('a finding lists its other commands with their purposes', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'shop', provider: 'stripe', mock: true })
  await inboxd.send('shop', '--forge')
  await inboxd.send('shop', '--forge')
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/sources/shop' })
  const row = page.getByRole('listitem', { name: 'shop: Requests were refused' })
  await row.getByText('2 requests', { exact: true }).waitFor()
  await unfold(page)
  assert.match(await row.locator('details').innerText(), /To see all refused requests:\s+inboxd quarantine list/)
  assert.doesNotMatch(await row.locator('.finding').allInnerTexts().then(String), /inboxd |signature_mismatch/)
  await look(page, 'warnings-commands')
})

test('a new handler shows its warnings', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers?new=1' })
  await page.getByRole('radio', { name: 'For inboxd' }).check()
  await page.getByLabel('all, including').check()
  await page.locator('input[name=name]').fill('orders')
  await page.locator('input[name=url]').fill('http://127.0.0.1:1/{type}')
  await page.getByRole('button', { name: /^Create/ }).click()
  await page.getByRole('note').getByText('in the URL is sent as it is').waitFor()
})
