// Tests the charts and the summaries in lists.
import assert from 'node:assert/strict'
import { handler, lookAround, open, start, until } from './inboxd.mjs'
import { seed } from './seed.mjs'
import { post, shop } from './shop.mjs'
import { test } from './suite.mjs'

test('a chart has a scale, values and ranges, and opens the messages of a time', async t => {
  const inboxd = await start(t)
  await seed(t, inboxd, { messages: 3 })
  // On the overview, findings would move the chart away from under the mouse.
  const page = await open(t, inboxd, { token: await inboxd.token('read'), at: '/messages' })
  const plot = page.getByRole('slider', { name: 'Attempts' })
  const chart = page.locator('figure', { has: plot })
  const legend = pattern => chart.locator('.legend', { hasText: pattern }).waitFor()
  const box = async of => (await of.boundingBox()) ?? assert.fail('not drawn')
  await legend(/^Last hourDelivered 3Failed attempts 6$/)
  const scale = (await chart.locator('.scale span').allTextContents()).map(Number)
  assert.deepEqual(scale, [scale[0], scale[0] / 2, 0])

  const axis = await box(plot)
  const bar = await box(chart.locator('rect.done').first())
  assert.ok(Math.abs(bar.y + bar.height - axis.y - axis.height) <= 1.5, 'the bar does not stand on the axis')
  await until(async () => {
    const { x, width } = await box(chart.locator('rect.done').first()) // it moves left every minute
    await page.mouse.move(x + width / 2, axis.y + 5)
    return /^\d\d:\d\d–\d\d:\d\dDelivered [1-3]/.test((await chart.locator('.legend').textContent()) ?? '')
  })
  await page.mouse.move(0, 0)
  await legend(/^Last hour/)
  await plot.press('Home')
  await legend(/\dDelivered 0/)
  assert.match((await plot.getAttribute('aria-valuetext')) ?? '', /\d: Delivered 0; Failed attempts 0/)
  await plot.blur()
  await legend(/^Last hour/)
  // A finger shows the values and stays on the page.
  const finger = { pointerType: 'touch', clientX: axis.x + 20 }
  for (const event of ['pointerdown', 'pointerup', 'pointerleave']) await plot.dispatchEvent(event, finger)
  await legend(/\dDelivered 0/)

  for (const [range, step] of [
    ['Day', 'per 30 min'],
    ['Week', 'per 4 h']
  ]) {
    await page.getByRole('button', { name: range }).click()
    await chart.getByText(step).waitFor()
  }
  await page.reload()
  await page.getByRole('button', { name: 'Week', pressed: true }).waitFor()
  await plot.hover()
  await page.mouse.down()
  const week = await box(plot)
  await page.mouse.move(week.x + week.width - 1, week.y + 20)
  await page.mouse.up()
  await page.waitForURL(/\/messages\/attempts\?last=7d&from=.*&to=/)
  await page.goto('/console/')
  await page.getByRole('slider', { name: 'Incoming' }).press('Enter')
  await page.waitForURL(/\/console\/messages\?from=/)
  await page
    .getByRole('row', { name: /Parked/ })
    .first()
    .waitFor()
})

test('lists show responses, test events and discards, and count equal failures', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  let requests = 0
  const stock = await handler(t, r => (r.body.includes('odd') ? [422, 'no article'] : [503, `busy, req-${requests++}`]))
  await inboxd.call('POST', '/handlers', { name: 'stock', url: stock.url, sources: ['*'], max_retry_count: 0 })
  for (const id of ['a', 'b', 'c']) await post(inboxd, { id, type: 'usual.' + id })
  await post(inboxd, { id: 'd', type: 'odd' })
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  await inboxd.call('POST', '/sources/code/test', { message_type: 'from.api' })
  await inboxd.send('code', '--type', 'from.cli')
  await until(async () => (await inboxd.call('GET', '/stats')).backlog.manual_required.count === 6)
  const [{ id, claim_seq }] = (await inboxd.call('GET', '/deliveries?message_id=a')).items
  await inboxd.call('POST', `/deliveries/${id}/discard`, { claim_seq })

  const page = await open(t, inboxd, { token: await inboxd.token('read'), at: '/messages' })
  await page.getByRole('row', { name: /odd.*stock.*422/ }).waitFor()
  await page.getByRole('row', { name: /^Discarded.*usual.a/ }).waitFor()
  const tests = page.getByRole('row').filter({ has: page.getByText('test', { exact: true }) })
  assert.deepEqual(await tests.locator('.main a').allTextContents(), ['from.cli', 'from.api'])
  await lookAround(page, 'messages-marks')
  await page.goto('/console/handlers/stock')
  await page.getByRole('row', { name: /busy, req-\d .* 5 ×/ }).waitFor()
  assert.equal(await page.locator('.failures tbody tr').count(), 2)
})
