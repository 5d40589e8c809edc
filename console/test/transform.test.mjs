// Transforms: testing one beside its input, saving it, and finding the sent body in the timeline.
import assert from 'node:assert/strict'
import { handler, look, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

test('an admin tries a transform, saves it, and sees what was sent', async t => {
  const inboxd = await start(t)
  const service = await handler(t)
  await shop(inboxd)
  await post(inboxd, { id: 'm0', type: 'refund', body: { data: {} } })
  await post(inboxd, { id: 'm1', type: 'invoice.paid', body: { data: { amount: 1500, note: '<b>x</b>' } } })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers', allow: /status of 422/ })
  const editor = page.getByRole('textbox', { name: /^Transform/ })
  const output = page.getByRole('region', { name: 'Output' })

  await page.getByRole('link', { name: 'Create a handler' }).click()
  await page.getByLabel('For inboxd').check()
  await page.getByRole('checkbox', { name: 'shop' }).check()
  await page.getByLabel('Name').fill('erp')
  await page.getByLabel('URL').fill(service.url)
  await page.getByText('Transform the body').click()
  await page.getByRole('region', { name: 'Input' }).getByRole('button', { name: '"amount"' }).click()
  assert.equal(await editor.inputValue(), 'body.data.amount')
  await editor.fill('{"cents": body.data.amount')
  await page.getByRole('alert').getByText('Syntax error').waitFor()
  await editor.fill('{"cents": body.data.amount}')
  await page.getByText('1 would be parked').waitFor()
  await output.getByText('no such key: amount').waitFor()
  await page.getByRole('button', { name: 'Create' }).click()
  await page.getByRole('link', { name: 'Open erp' }).click()
  await page.getByRole('tab', { name: 'Settings' }).click()

  await page.getByText('{"cents": body.data.amount}').waitFor()
  await page.getByRole('button', { name: 'Change the transform…' }).click()
  await editor.fill('{"cents": body.data.?amount.orValue(0), "id": 9007199254740993, ?"note": body.data.?note}')
  await page.getByText('2 transformed').waitFor()
  await output.getByText('9007199254740993').waitFor()
  await output.getByText('"<b>x</b>"').waitFor()
  await look(page, 'transform-edit')
  await page.getByRole('button', { name: /^Save/ }).click()
  await editor.waitFor({ state: 'detached' })

  await post(inboxd, { id: 'm2', type: 'invoice.paid', body: { data: { amount: 7 } } })
  await until(() => service.received.length > 0)
  assert.equal(service.received[0]?.body, '{"cents":7,"id":9007199254740993}')
  const { items } = await inboxd.call('GET', '/messages?message_id=m2')
  await page.goto('/console/messages/' + items[0].id)
  await page.getByText('Sent body').click()
  await page.locator('.timeline').getByText('9007199254740993').waitFor()
  await look(page, 'transform-timeline')
})
