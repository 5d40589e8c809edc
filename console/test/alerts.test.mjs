// Alerts: the offer while no handler gets notices, and the form behind it.
import assert from 'node:assert/strict'
import { handler, look, open, start } from './inboxd.mjs'
import { shop } from './shop.mjs'
import { test } from './suite.mjs'

test('an admin is offered alerts until a handler gets notices', async t => {
  const inboxd = await start(t)
  const slack = await handler(t)
  await shop(inboxd)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow: /status of 422/ })
  await page.getByText('Nobody gets alerts.').waitFor()
  await look(page, 'alerts-offer')

  await page.getByRole('link', { name: 'Set up alerts' }).click()
  await page.getByLabel('Service').selectOption('PagerDuty')
  await page.getByLabel('Name').fill('oncall')
  await page.getByLabel('Integration key').fill('short')
  await page.getByRole('button', { name: 'Create' }).click()
  await page.getByRole('alert').getByText('32 letters and digits').waitFor()
  await look(page, 'alerts-new')

  await page.getByLabel('Service').selectOption('Slack')
  await page.getByLabel('Webhook URL').fill(slack.url + 'services/the-secret')
  await page.getByRole('button', { name: 'Create' }).click()
  await page.getByRole('button', { name: 'Ping' }).click()
  await page.getByText('Answered 200').waitFor()
  assert.equal(slack.received[0].url, '/services/the-secret')
  assert.equal((await inboxd.call('GET', '/handlers/oncall')).incidents, true)

  // The link in the message opens the handler's page.
  await page.goto(/<([^|]+)\|/.exec(slack.received[0].body)?.[1] ?? '')
  await page.getByRole('tab', { name: 'Settings' }).click()
  await page.getByText(slack.url + '***', { exact: true }).waitFor()
  await page.getByText(`"${slack.url}***"`).waitFor({ state: 'attached' }) // in the audit entry, which loads later
  await page.getByText('1 per second default').waitFor()
  assert.doesNotMatch(await page.content(), /the-secret/)
  await look(page, 'alerts-handler')

  const listed = page.waitForResponse('**/api/v1/handlers')
  await page.getByRole('link', { name: 'Overview' }).click()
  await (await listed).finished()
  await page.evaluate(() => new Promise(resolve => requestAnimationFrame(() => requestAnimationFrame(resolve))))
  assert.equal(await page.getByText('Nobody gets alerts.').count(), 0)
})
