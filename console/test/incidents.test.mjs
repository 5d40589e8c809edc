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
  const line = page.getByRole('row').filter({ hasText: 'Still open' })
  await line.getByText('Error', { exact: true }).waitFor()
  await line.getByRole('button', { expanded: false }).click()
  await page.locator('.summary').getByText('answered 503').waitFor()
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
  await page.getByRole('row').filter({ hasText: 'Handler past' }).getByRole('button').click()
  await page.locator('.summary').getByText(summary).waitFor()
  assert.equal(await page.evaluate(() => document.images.length), 0, 'there is an image')
  await lookAround(page, 'incidents-many')
})

/** withIncidents returns a page to which the API reports these incidents, four on a page, and these findings. */
async function withIncidents(t, incidents, findings) {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
  const { url } = await handler(t)
  const page = await open(t, inboxd, { token: await inboxd.token('read'), at: '/jobs' })
  const items = findings.map(f => ({ problem: 'It is wrong.', effect: '', commands: [], ...f }))
  await page.route('**/api/v1/findings', route => route.fulfill({ json: { items } }))
  for (const name of new Set(items.map(f => f.handler))) {
    await inboxd.call('POST', '/handlers', { name, url: url + name, sources: ['code'] })
    const health = {
      state: 'healthy',
      findings: items.filter(f => f.handler === name && f.kind !== 'handler_type_doubtful')
    }
    const json = { ...(await inboxd.call('GET', '/handlers/' + name)), health }
    await page.route('**/api/v1/handlers/' + name, route => route.fulfill({ json }))
  }

  const at = new Date().toISOString()
  const summary = 'The handler has a problem, which an earlier release described at length. '.repeat(14)
  const all = incidents.map(({ closed, ...i }, n) => {
    return { id: `${99 - n}`, summary, began_at: at, opened_at: at, closed_at: closed ? at : undefined, ...i }
  })
  await page.route('**/api/v1/incidents*', route => {
    const query = new URL(route.request().url()).searchParams
    const listed = all.filter(i => query.get('state') !== (i.closed_at ? 'open' : 'closed'))
    const from = Number(query.get('cursor'))
    const next = listed.length > from + 4 ? `${from + 4}` : undefined
    return route.fulfill({ json: { items: listed.slice(from, from + 4), next } })
  })
  return page
}

test('an incident has one line, with the verdict of the API whatever the findings are', async t => {
  const failing = { severity: 'critical', kind: 'breaker_open', closed: true, affected: 16 }
  const left = [{ kind: 'order_broken', handler: 'crm', text: 'It accepted 3 late.', commands: ['inboxd doctor'] }]
  const page = await withIncidents(
    t,
    [
      { ...failing, handler: 'crm', needs_action: true, left },
      { ...failing, handler: 'tax', needs_action: false },
      { ...failing, handler: 'tax' }
    ],
    [{ severity: 'error', kind: 'deliveries_parked', handler: 'tax' }]
  )
  await page.goto('/console/incidents')
  const lines = page.locator('.incidents tbody tr')
  await lines.first().waitFor()
  for (const line of await lines.all()) assert.ok(((await line.boundingBox())?.height ?? 999) < 50, 'over one line')

  assert.deepEqual(await lines.locator('.status').allTextContents(), ['Action needed', 'Resolved', 'Ended'])
  await lines.first().getByRole('link', { name: 'Events came out of order' }).waitFor()
  await lookAround(page, 'incidents-closed')
  await lines.first().getByRole('button', { name: 'Deliveries are failing' }).click()
  await page
    .locator('.summary')
    .getByText(/^While it was open: .*described at length/)
    .waitFor()
  await page.locator('.summary').getByRole('link', { name: 'Events came out of order' }).waitFor()
  await lookAround(page, 'incidents-lines')
})

test('a problem has the same word for its severity on each page', async t => {
  const problems = [
    ['down', 'breaker_open', 'error', 'critical', 'Error'],
    ['parks', 'deliveries_parked', 'error', 'warning', 'Error'],
    ['skips', 'expression_failed', 'note', 'critical', 'Error'],
    ['order', 'order_broken', 'note', 'warning', 'To do']
  ]
  const page = await withIncidents(
    t,
    problems.map(([name, kind, , severity]) => ({ handler: name, kind, severity })),
    problems.map(([name, kind, severity]) => ({ handler: name, kind, severity }))
  )
  for (const [name, , , , word] of problems) {
    const places = {
      '/incidents': page.getByRole('row').filter({ hasText: 'Handler ' + name }),
      '/': page.getByRole('listitem', { name: name + ':' }),
      ['/handlers/' + name]: page.locator('.findings')
    }
    for (const [at, place] of Object.entries(places)) {
      await page.goto('/console' + at)
      await place.getByText(`${word}`, { exact: true }).waitFor()
    }
  }
  await page.locator('header.top').getByText('To do').waitFor()
})

test('a finding that its subject’s page lacks doesn’t take the incident’s level', async t => {
  const doubtful = { severity: 'warning', kind: 'handler_type_doubtful' }
  const failing = { severity: 'critical', kind: 'handler_failing' }
  const page = await withIncidents(
    t,
    ['crm', 'books', 'tax'].map(name => ({ ...failing, handler: name })),
    [
      { ...doubtful, handler: 'crm' },
      { severity: 'warning', kind: 'retry_late', handler: 'crm' },
      { ...doubtful, handler: 'books' },
      { severity: 'error', kind: 'breaker_open', handler: 'tax' }
    ]
  )
  const late = page.getByRole('listitem', { name: 'crm: Deliveries wait for a late retry' })
  for (const at of ['/handlers/crm', '/']) {
    await page.goto('/console' + at)
    await page.locator('.findings > [data-level=error]', { hasNotText: /tax|books/ }).waitFor()
    assert.equal(await late.getAttribute('data-level'), 'error', at)
  }
})

test('the settings of incidents and intended findings', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', { name: 'code', provider: 'github', mock: true })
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
