// Erasing one message, and all messages that a search finds.
import assert from 'node:assert/strict'
import { look, open, searchUntil, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

test('an admin erases a message, and then a customer', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'books', pull: true, sources: ['shop'], message_types: ['paid'] })
  const body = { email: 'ada@example.com' }
  await post(inboxd, { id: 'evt_1', type: 'paid', body })
  await post(inboxd, { id: 'evt_2', type: 'viewed', body })
  await post(inboxd, { id: 'evt_3', type: 'paid', body })
  await post(inboxd, { id: 'evt_4', type: 'viewed', body: { email: 'grace@example.com' } })

  const allow = /status of 409.*\/messages\/1\/body$/ // the page loads everything again after the erasure
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/messages/1', allow })
  const dialog = page.getByRole('dialog')
  const erase = dialog.getByRole('button', { name: 'Erase' })
  await page.getByRole('button', { name: 'Erase…' }).click()
  await dialog.getByText('Its delivery to books is PENDING').waitFor()
  await dialog.getByLabel('Reason').fill('ticket 4711')
  assert.ok(await erase.isDisabled())
  await dialog.getByLabel('Discard unfinished deliveries').check()
  await dialog.getByText('1 delivery will be discarded').waitFor()
  await erase.click()
  await page.getByText('The body and the headers were erased').waitFor()
  await page.locator('.timeline li', { hasText: /erased.*ticket 4711/i }).waitFor()
  assert.equal(await page.getByRole('button', { name: /Replay|Erase|curl/ }).count(), 0)
  await look(page, 'erased-message')

  await page.goto(inboxd.url + '/console/messages?text=ada@example.com')
  await searchUntil(page, 'which is all of them')
  await page.getByRole('button', { name: 'Erase…' }).click()
  await dialog.getByText('1 message will be erased').waitFor()
  await dialog.getByLabel('Reason').fill('ticket 4712')
  await look(page, 'erase-dialog')
  await erase.click()
  await page
    .getByRole('row', { name: /^Erased 1 message It selected .* contain a given text\..*ticket 4712.*Incomplete/ })
    .getByText('1 message has unfinished deliveries and was not erased: message 3')
    .waitFor()
  await look(page, 'erasures')
  const { items } = await inboxd.call('GET', '/messages')
  assert.deepEqual(
    items.filter(m => m.erased_at !== undefined).map(m => m.message_id),
    ['evt_2', 'evt_1']
  )

  const operator = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/messages/4' })
  await operator.getByRole('button', { name: 'Replay…' }).waitFor()
  assert.equal(await operator.getByRole('button', { name: 'Erase…' }).count(), 0)
})

test('an erasure takes all matches but an unticked one, and reports what it leaves', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', { name: 'books', pull: true, sources: ['shop'], message_types: ['none'] })
  const send = (id, email) => post(inboxd, { id, type: 'paid', body: { id, email } })
  await send('evt_joann', 'joann@example.org')
  await Promise.all(Array.from({ length: 69 }, (_, n) => send(`evt_${n}`, 'ann@example.org')))
  await send('evt_unticked', 'ann@example.org')
  const unticked = (await inboxd.call('GET', '/messages?message_id=evt_unticked')).items[0].id

  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/messages?text=ann@example.org' })
  const dialog = page.getByRole('dialog')
  await page.getByLabel('Select all matches').check()
  await page.getByLabel(`Select message ${unticked}`, { exact: true }).uncheck()
  await page.getByText('70 selected').waitFor()
  const link = await page.locator('.selection a[download]').first().getAttribute('href')
  const exported = await (await page.request.get(String(link))).text()
  assert.equal(new Set(exported.match(/evt_\w+/g)).size, 70)
  assert.doesNotMatch(exported, /unticked/)

  await inboxd.call('PATCH', '/handlers/books', { message_types: ['paid'] })
  await page.getByRole('button', { name: 'Replay…' }).click()
  await dialog.getByLabel('Deliveries').selectOption('Finished')
  await dialog.getByRole('button', { name: 'Replay 70 to books' }).waitFor()
  await dialog.getByText(`--except ${unticked}`).waitFor()
  await page.keyboard.press('Escape')

  await inboxd.call('PATCH', '/sources/shop', { secrets: ['another secret than the sender has'] })
  await assert.rejects(send('evt_refused', 'ann@example.org.uk'))
  await until(async () => (await inboxd.call('GET', '/quarantine')).items.length === 1)
  await page.getByRole('button', { name: 'Erase…' }).click()
  await dialog.getByText('69 messages will be erased').waitFor()
  await dialog.getByText('2 matches in which the text is only a part').waitFor()
  await dialog.getByLabel('Reason').fill('ticket 4711')
  await look(page, 'erase-partial')
  await dialog.getByRole('button', { name: 'Erase' }).click()
  const row = page.getByRole('row', { name: /^Erased 69 messages.*Done.*2 matches in which/ })
  await row.waitFor()
  await look(page, 'erasures-partial')
  const { items } = await inboxd.call('GET', '/messages?limit=100')
  assert.deepEqual(
    items.filter(m => m.erased_at === undefined).map(m => m.message_id),
    ['evt_unticked', 'evt_joann']
  )

  await row.getByRole('button', { name: 'Show request' }).click()
  await page.waitForURL(/quarantine\?source=shop/)
  await page.locator('tbody tr').first().waitFor()
  await page.goBack()

  // The request stays with its source when another one takes the name.
  await inboxd.call('DELETE', '/handlers/books?discard_unfinished=true')
  await inboxd.call('DELETE', '/sources/shop?discard_unfinished=true')
  await shop(inboxd)
  await row.getByRole('button', { name: 'Show request' }).click()
  await page.waitForURL(/quarantine\?source=shop(~|%7E)\d/)
  await page.locator('tbody tr').first().waitFor()
  await page.goBack()
  await row.getByRole('link', { name: 'Show 1 message' }).click()
  await page.getByText('evt_joann', { exact: true }).waitFor()
})
