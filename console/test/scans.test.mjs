// A scan that stops early gives a short or empty page with a cursor. No list may take that for its end.
import assert from 'node:assert/strict'
import { handler, look, open, start, until } from './inboxd.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

/**
 * delay puts empty pages before the first page of each list, as other handlers' traffic would. With `kept`, the first
 * page keeps that many items instead, and the second has the others.
 */
async function delay(/** @type {import('playwright-core').Page} */ page, pages, kept = 0) {
  const lists = /\/api\/v1\/(messages|deliveries|attempts|outcomes|audit|incidents|jobs|quarantine)\?/
  await page.unrouteAll({ behavior: 'ignoreErrors' })
  await page.route(lists, async route => {
    const url = new URL(route.request().url())
    if (url.searchParams.has('messages')) return await route.continue() // they are found by their numbers
    const n = Number(url.searchParams.get('cursor'))
    url.searchParams.delete('cursor')
    const { items } = await (await route.fetch({ url: url.href })).json()
    const json = n < pages ? { items: items.slice(0, kept), next: String(n + 1) } : { items: items.slice(kept) }
    await route.fulfill({ json })
  })
}

test('every list says that its scan has stopped, and goes on', async t => {
  const inboxd = await start(t)
  const app = await handler(t, request => (request.body.includes('refund') ? 500 : 200))
  await shop(inboxd)
  await inboxd.call('POST', '/handlers', {
    name: 'quiet',
    url: app.url,
    sources: ['shop'],
    backoff_base: '1h',
    ordering: 'none',
    pass_rejected: false
  })
  for (const [id, type] of [
    ['m1', 'paid'],
    ['m2', 'paid'],
    ['m3', 'refund']
  ])
    await post(inboxd, { id, type })
  await fetch(inboxd.public + '/in/shop', { method: 'POST', body: '{}' })
  await until(async () => (await inboxd.call('GET', '/deliveries?status=DONE')).items.length === 2)
  await until(async () => (await inboxd.call('GET', '/attempts')).items.length === 1)
  await until(async () => (await inboxd.call('GET', '/quarantine')).items.length === 1)
  const job = await inboxd.call('POST', '/jobs', { action: 'replay', filter: { handler: 'quiet', status: 'DONE' } })
  await until(async () => (await inboxd.call('GET', '/jobs/' + job.id)).outcome.delivered === 2)
  const [second] = (await inboxd.call('GET', '/messages?message_id=m2')).items
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/tokens' })
  const main = page.getByRole('main')
  const goOn = within => within.getByRole('button', { name: 'Search further back' })
  const none =
    /There (is|are) no|no attempts|no recent|No messages yet|have no messages|No \w+( \w+)? (match|had)|None so far/

  await delay(page, 3)
  for (const [at, region, found] of [
    ['handlers/quiet', 'Recent deliveries', 'm1'],
    ['handlers/quiet', 'Latest answer', 'Answered 200'],
    ['handlers/quiet?tab=settings', 'Changes', 'Created'],
    ['sources/shop', 'Latest events', 'refund'],
    ['jobs/' + job.id, 'Replayed', 'm1'],
    ['messages', '', 'm1'],
    ['messages/attempts?handler=quiet', '', 'Answered 200'],
    [`messages/${second.id}?view=compare`, '', 'Compared with'],
    ['handlers?new=1&source=shop', '', 'refund'],
    ['quarantine?source=shop', '', '127.0.0.1'],
    ['jobs', '', 'Succeeded'],
    ['incidents', '', 'There are no incidents']
  ]) {
    await page.goto('/console/' + at)
    const within = region ? page.getByRole('region', { name: region, exact: true }) : main
    await goOn(within).waitFor()
    assert.doesNotMatch(await within.innerText(), none, at)
    if (region === 'Changes') await look(page, 'scan-empty')
    await goOn(within).click()
    await within.getByText(found).first().waitFor()
    await goOn(within).waitFor({ state: 'detached' })
  }

  await delay(page, 12) // the audit passes ten empty pages by itself
  await page.goto('/console/audit')
  await goOn(main).click()
  await main.getByRole('link', { name: 'shop' }).waitFor()

  await delay(page, 1, 1)
  for (const [at, within] of /** @type {const} */ ([
    ['handlers/quiet', page.getByRole('region', { name: 'Recent deliveries' })],
    ['messages', main]
  ])) {
    await page.goto('/console/' + at)
    await within.getByText('The search stopped early').waitFor()
    assert.equal(await within.locator('.list tbody tr').count(), 1)
    await look(page, 'scan-short-' + at.replace(/\W.*/, ''))
    await goOn(within).click()
    await within.getByText('The search stopped early').waitFor({ state: 'detached' })
    assert.equal(await within.locator('.list tbody tr').count(), 3)
  }
  await page.unrouteAll({ behavior: 'ignoreErrors' })

  // On the server, only the scan of outcomes depends on other handlers' traffic.
  await page.route(/\/api\/v1\/outcomes\?/, route => route.fulfill({ json: { items: [], next: '1' } }))
  await inboxd.call('POST', '/handlers', { name: 'unused', url: app.url, sources: ['shop'] })
  const latest = page.getByRole('region', { name: 'Latest answer' })
  for (const [name, text] of [
    ['quiet', 'Answered 200'],
    ['unused', 'no attempts yet']
  ]) {
    await page.goto('/console/handlers/' + name)
    await latest.getByText(text).waitFor()
    assert.equal(await goOn(latest).count(), 0, name)
  }
  await page.unrouteAll({ behavior: 'ignoreErrors' })
})
