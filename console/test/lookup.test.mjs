// Finding an order: its timeline across sources, the search of bodies, and a source's lookup keys.
import assert from 'node:assert/strict'
import { handler, lookAround, open, start, until } from './inboxd.mjs'
import { test } from './suite.mjs'

test('order 2 was paid but not shipped', async t => {
  const inboxd = await start(t)
  let works = false
  const shipping = await handler(t, () => (works ? 200 : 418))
  const source = (name, provider, lookup_keys) =>
    inboxd.call('POST', '/sources', { name, provider, mock: true, lookup_keys })
  await source('payments', 'stripe', [])
  await source('plans', 'paddle', ['{json:data.custom_data.order}'])
  await source('parcels', 'shippit', ['{json:retailer_order_number}', '{json:tracking_number}'])
  await inboxd.call('POST', '/handlers', {
    name: 'shipping',
    url: shipping.url,
    sources: ['payments'],
    message_types: ['charge.succeeded'],
    permanent_statuses: [418]
  })
  const send = (name, body) => inboxd.call('POST', `/sources/${name}/test`, { body_base64: btoa(JSON.stringify(body)) })
  const charge = (id, type, ref) => send('payments', { id, type, data: { object: { metadata: { ref } } } })
  await charge('evt_a', 'charge.failed', '8')
  const [order] = (await charge('evt_b', 'charge.failed', '9')).messages // an unrelated message has the order's number
  await charge('evt_c', 'charge.succeeded', order)
  await until(async () => (await inboxd.call('GET', '/messages?status=MANUAL_REQUIRED')).items.length === 1)

  // Without a lookup key for that field, the search finds no key and offers the bodies.
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/messages?key=' + order })
  await page.getByRole('link', { name: `inboxd’s own message number ${order}` }).waitFor()
  assert.equal(await page.locator('tbody tr').count(), 0, 'the message with that number passes for the order')
  await lookAround(page, 'lookup-empty')
  await page.getByRole('button', { name: 'Search for it in bodies and headers' }).click()
  await page.getByText(`"metadata":{"ref":"${order}"}`).waitFor()
  await lookAround(page, 'lookup-text')

  await inboxd.call('PATCH', '/sources/payments', { lookup_keys: ['{json:data.object.metadata.ref}'] })
  await page.goto('/console/sources/payments?tab=settings')
  await page.getByText('{json:data.object.metadata.order_id}').waitFor() // a key of the sheet
  await page.getByText('Indexed: 3 of 3 have a value').waitFor()
  await lookAround(page, 'lookup-source')
  const data = { id: 'sub_1', custom_data: { order } }
  await send('plans', { event_id: 'evt_d', notification_id: 'ntf_d', event_type: 'subscription.created', data })
  await send('parcels', { tracking_number: 'PP77', retailer_order_number: order, current_state: 'order_placed' })

  // The task, from the overview.
  works = true
  let clicks = 0
  const click = async (/** @type {import('playwright-core').Locator} */ target) => {
    clicks++
    await target.click()
  }
  await page.goto('/console/')
  await click(page.getByRole('navigation').getByRole('link', { name: 'Messages' }))
  await click(page.getByRole('searchbox'))
  await page.keyboard.type(order)
  await page.keyboard.press('Enter')
  await page.getByText('3 messages from 3 sources, oldest first.').waitFor()
  assert.deepEqual(await page.locator('td.main a').allTextContents(), [
    'charge.succeeded',
    'subscription.created',
    'order_placed'
  ])
  const paid = await page.locator('tbody tr').first().innerText()
  for (const part of ['Parked', 'shipping', '418', `Lookup key: {json:data.object.metadata.ref} = ${order}`])
    assert.ok(paid.includes(part), `the payment's row lacks ${part}: ${paid}`)
  await page.getByRole('link', { name: 'PP77' }).first().waitFor()
  await lookAround(page, 'lookup-timeline')
  await click(page.getByRole('link', { name: 'charge.succeeded' }))
  await page.getByText('answered 418').first().waitFor()
  await click(page.getByRole('button', { name: 'Retry now' }))
  await until(() => shipping.received.length === 2)
  assert.ok(clicks <= 5, `it took ${clicks} clicks`)
})

test('other keys add their messages to the timeline', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'shop', provider: 'shopify', mock: true })
  const lookup_keys = ['{json:retailer_order_number}', '{json:tracking_number}']
  await inboxd.call('POST', '/sources', { name: 'parcels', provider: 'shippit', mock: true, lookup_keys })
  const send = (name, message_type, body) =>
    inboxd.call('POST', `/sources/${name}/test`, { message_type, body_base64: btoa(JSON.stringify(body)) })
  const parcel = (current_state, more) =>
    send('parcels', undefined, { tracking_number: 'PP 7,7', current_state, ...more })
  await send('shop', 'orders/create', { id: 5901, name: '#1001' })
  await parcel('order_placed', { retailer_order_number: '1001' })
  await send('shop', 'orders/paid', { id: 5902, name: '#1002' })
  await send('shop', 'refunds/create', { id: 77, order_id: 5901 })
  await parcel('completed')

  const token = await inboxd.token('admin')
  const page = await open(t, inboxd, { token, at: '/messages?key=1001', allow: /\/head$/ })
  const shows = async (...types) => {
    await page.getByText(`${types.length} messages from`).waitFor()
    assert.deepEqual(await page.locator('td.main a').allTextContents(), types)
  }
  const all = ['orders/create', 'order_placed', 'refunds/create', 'completed']
  await shows(...all)
  await page.getByText('Related by ordering key: 5901').waitFor()
  await page.getByText('All 2 matches').waitFor()
  assert.equal(await page.locator('tbody input:disabled').count(), 2, 'a related row can be selected')
  await lookAround(page, 'lookup-related')
  for (const action of ['Erase…', 'Replay…']) {
    await page.getByRole('button', { name: action }).click()
    await page.getByRole('dialog').getByText('leave out the 2 related messages').waitFor()
    await page.getByRole('button', { name: 'Cancel' }).click()
  }

  await page.locator('.lookup').getByRole('link', { name: '5901' }).click()
  await page.getByText('All 3 matches').waitFor()
  await page.getByRole('link', { name: 'Add these 2' }).click()
  await page.getByText('All 4 matches').waitFor()
  await page.reload()
  await shows(...all)
  await lookAround(page, 'lookup-several')
  await page.getByRole('link', { name: 'Remove the key PP 7,7' }).click()
  await page.getByText('All 3 matches').waitFor()

  // A new search starts with one key.
  await page.getByRole('searchbox').fill('1002')
  await page.keyboard.press('Enter')
  await page.getByText('1 message from').waitFor()
})
