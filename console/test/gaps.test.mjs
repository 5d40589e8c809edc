// The gap check on a source's page, against a fake of Stripe's event list.
import assert from 'node:assert/strict'
import { createHmac } from 'node:crypto'
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { handler, look, open, start, until } from './inboxd.mjs'
import { test } from './suite.mjs'

test('an operator enters a key, finds missing events and takes them in', async t => {
  const created = Math.floor(Date.now() / 1000) - 7200
  const events = [2, 1, 0].map(n => ({
    id: `evt_${n}`,
    type: 'charge.refunded',
    created,
    data: { object: { id: 'ch_1' } }
  }))
  const stripe = await handler(t, ({ url }) => {
    const query = new URL(url, 'http://fake').searchParams
    const listed = Number(query.get('created[gte]')) <= created && created <= Number(query.get('created[lte]'))
    return [
      200,
      JSON.stringify({ data: listed ? events : [], has_more: false }),
      { 'Content-Type': 'application/json' }
    ]
  })
  const sheets = await mkdtemp(join(tmpdir(), 'sheets-'))
  t.after(() => rm(sheets, { recursive: true }))
  const sheet = await readFile(new URL('../../providers/sheets/stripe.yaml', import.meta.url), 'utf8')
  const local = sheet.replace('host: https://api.stripe.com', `host: ${stripe.url.slice(0, -1)}\n  rate: 1000`)
  assert.notEqual(local, sheet)
  await writeFile(join(sheets, 'stripe.yaml'), local)
  const inboxd = await start(t, '--providers-dir', sheets)
  const books = await handler(t)
  const secret = 'whsec_Zq3kT8vN1xLm5RbW7cYd2HfJ9sPa4GuE'
  await inboxd.call('POST', '/sources', { name: 'shop', provider: 'stripe', secrets: [secret] })
  await inboxd.call('POST', '/handlers', { name: 'books', url: books.url, sources: ['shop'] })
  // One event has arrived, which shows that the list is this source's.
  const body = JSON.stringify(events[2])
  const now = Math.floor(Date.now() / 1000)
  const signature = `t=${now},v1=${createHmac('sha256', secret).update(`${now}.${body}`).digest('hex')}`
  const headers = { 'Content-Type': 'application/json', 'Stripe-Signature': signature }
  assert.equal((await fetch(`${inboxd.public}/in/shop`, { method: 'POST', headers, body })).status, 200)
  await until(() => books.received.length === 1)

  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/sources/shop?tab=settings' })
  const section = page.getByRole('region', { name: 'Gap check' })
  const dialog = page.getByRole('dialog')
  await section.getByText('The source has no API key').waitFor()
  await section.getByRole('button', { name: 'Enter an API key…' }).click()
  await dialog.getByRole('textbox', { name: 'API key' }).fill('rk_test_of_the_console')
  await look(page, 'gaps-key')
  await dialog.getByRole('button', { name: 'Save the key' }).click()
  await section.getByRole('button', { name: 'Configure the check…' }).click()
  await dialog.getByLabel('More types').fill('charge.*')
  await inboxd.call('PATCH', '/sources/shop', { on_gap: 'store' }) // a colleague's change must stay
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange'))) // the page polls at once
  await dialog.getByText('A handler that signs as the provider gets them signed').waitFor()
  await dialog.getByRole('button', { name: 'Save' }).click()
  await section.getByText('those received, charge.*').waitFor()
  assert.equal((await inboxd.call('GET', '/sources/shop')).on_gap, 'store')
  await inboxd.call('PATCH', '/sources/shop', { on_gap: 'report' })

  await section.getByRole('button', { name: 'Check now…' }).click()
  await dialog.getByLabel('Span').selectOption('the last day')
  await dialog.getByLabel('Missing events').selectOption('store')
  await dialog.locator('.caveats').getByText('overwrite newer states').waitFor()
  await dialog.getByLabel('Missing events').selectOption('report')
  await dialog.getByText('overwrite newer states').waitFor({ state: 'detached' })
  await dialog.getByRole('button', { name: 'Check', exact: true }).click()
  await section.getByText('2 events are missing').waitFor()
  await section.getByRole('row', { name: /evt_1/ }).waitFor()
  await page.getByRole('button', { name: 'Events never arrived' }).click()
  await page.getByText('2 events that the provider lists never arrived').waitFor()
  await look(page, 'gaps-missing')
  assert.equal(books.received.length, 1)

  await page.getByRole('button', { name: 'Take them in' }).click()
  await dialog.getByText('overwrite newer states').waitFor()
  await dialog.getByRole('button', { name: 'Take them in' }).click()
  await section.getByText('Complete up to').waitFor()
  await until(() => books.received.length === 3)
  assert.equal(stripe.received[0].headers.authorization, 'Bearer rk_test_of_the_console')
  await look(page, 'gaps-complete')
})
