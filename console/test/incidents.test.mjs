// Incidents: their page, their lines on the overview, and the settings that belong to them.
import assert from 'node:assert/strict'
import { handler, lookAround, open, start, until } from './inboxd.mjs'
import { test } from './suite.mjs'

test('an open incident is on the overview and in the list', async t => {
  const inboxd = await start(t)
  const down = await handler(t, () => [503, 'no', { 'inbox-reason': '<img src=x onerror=alert(1)>' }])
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  await inboxd.call('POST', '/handlers', { name: 'books', url: down.url, sources: ['code'], max_retry_count: 0 })
  const page = await open(t, inboxd, { token: await inboxd.token('read'), at: '/incidents' })
  await page.getByText('There are no incidents.').waitFor()

  await inboxd.send('code')
  await until(async () => (await inboxd.call('GET', '/incidents')).items.length > 0)
  await page.getByRole('link', { name: 'Overview' }).click()
  const lines = page.getByRole('listitem', { name: 'books:' })
  await lines.getByText('1 delivery', { exact: true }).waitFor()
  await lines.locator('.problem').click()
  await lines.getByText('with 1 affected').waitFor()
  assert.equal(await lines.count(), 1)
  await lookAround(page, 'incidents-overview')

  await lines.getByRole('link', { name: 'Its incident' }).click()
  await page.getByRole('button', { name: 'Remove the filter Handler' }).waitFor()
  await page.getByRole('row').filter({ hasText: 'Still open' }).getByText('answered 503').waitFor()
  await lookAround(page, 'incidents-open')
  await page.getByLabel('State').selectOption('Closed')
  await page.getByText('No incidents match these filters.').waitFor()
})

test('many incidents, with long names and texts', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  const page = await open(t, inboxd, { token: await inboxd.token('read'), at: '/jobs' })
  const at = new Date().toISOString()
  const summary = '<img src=x onerror=alert(1)> ' + 'W'.repeat(2000)
  const items = [{}, { source: 'w'.repeat(63), severity: 'warning' }, { handler: 'books', affected: 12345 }].map(
    (more, i) => ({ id: `${i}`, severity: 'critical', kind: 'k', summary, began_at: at, opened_at: at, ...more })
  )
  const closed = { ...items[0], id: '9', handler: 'past', closed_at: at }
  const largest = { ...items[0], id: '8', handler: 'tax', affected: 20000 }
  const pageOf = query =>
    query.has('cursor')
      ? { items: [largest] }
      : { items: query.has('state') ? items : [...items, closed], next: 'more' }
  await page.route('**/api/v1/incidents*', route =>
    route.fulfill({ json: pageOf(new URL(route.request().url()).searchParams) })
  )
  await page.getByRole('link', { name: 'Overview' }).click()
  await page.getByText('12,345 affected').waitFor()
  const order = await page.locator('.findings .subject > a').allTextContents()
  assert.deepEqual(order.slice(0, 3), ['Installation', 'tax', 'books'])
  const warnings = page.locator('.findings > li', { hasText: /^Warning/ })
  assert.equal(await warnings.first().getByRole('link').textContent(), 'w'.repeat(63))
  await lookAround(page, 'incidents-many-overview')
  assert.ok(((await page.getByRole('listitem', { name: 'books' }).boundingBox())?.height ?? 999) < 100, 'over 4 lines')
  await page.getByRole('link', { name: 'Incidents', exact: true }).click()
  await page.getByRole('link', { name: 'Older' }).waitFor()
  await page.getByRole('row').filter({ hasText: 'Handler past', hasNotText: 'Still open' }).waitFor()
  assert.equal(await page.getByRole('link', { name: 'The installation' }).getAttribute('href'), '/console/system')
  assert.equal(await page.evaluate(() => document.images.length), 0, 'there is an image')
  await lookAround(page, 'incidents-many')
})

test('the settings of incidents and intended findings', async t => {
  const inboxd = await start(t)
  const { url } = await handler(t)
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  await inboxd.call('POST', '/handlers', { name: 'oncall', url, sources: ['inboxd'] })
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers?new' })
  await page.getByRole('radio', { name: 'For inboxd' }).check()
  await page.getByLabel('Name').first().fill('nightly')
  await page.getByLabel('all, including').check()
  await page.getByLabel('Pull handler').check()
  await page.getByLabel('Poll interval').fill('24h')
  await page.getByRole('button', { name: 'Create', exact: true }).click()
  await page.getByText('Its workers need a token.').waitFor()
  assert.equal((await inboxd.call('GET', '/handlers/nightly')).pull_every, '24h')

  for (const [at, label, value, field, want] of [
    ['/handlers/nightly', 'Poll interval', '', 'pull_every', undefined],
    ['/handlers/nightly', 'Expression failures', 'intended', 'ignore_expression_failures', true],
    ['/handlers/oncall', 'Notices', 'one per incident', 'incidents', true],
    ['/handlers/oncall', 'Notices', 'one per condition', 'incidents', undefined],
    ['/sources/code', 'Different bodies', 'intended', 'ignore_different_bodies', true]
  ]) {
    await page.goto(`/console${at}?tab=settings`)
    const section = page.locator('section', { has: page.getByRole('heading', { name: 'Settings' }) })
    await section.getByRole('button', { name: 'Change…' }).click()
    if (field === 'ignore_expression_failures') await section.getByText('Advanced').click()
    const input = section.getByLabel(`${label}`)
    await (field === 'pull_every' ? input.fill('') : input.selectOption(`${value}`))
    await section.getByRole('button', { name: 'Save 1 change' }).click()
    await section.getByRole('button', { name: 'Change…' }).waitFor()
    assert.equal((await inboxd.call('GET', `${at}`))[`${field}`], want, `${field}`)
  }
})
