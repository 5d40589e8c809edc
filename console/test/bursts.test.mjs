// The tenants that wait for a handler's rate, and the link from a superseded delivery.
import assert from 'node:assert/strict'
import { lookAround, open, start, until } from './inboxd.mjs'
import { test } from './suite.mjs'

test('an operator finds a waiting tenant, releases it, and follows a superseded message', async t => {
  const inboxd = await start(t)
  await inboxd.call('POST', '/sources', {
    name: 'shops',
    provider: 'none',
    access: { path_token: '' },
    tenant_key: '{json:shop}',
    settings: { message_id: '{json:id}', message_type: '{json:type}', ordering_key: '{json:product}' }
  })
  await inboxd.call('POST', '/handlers', {
    name: 'search',
    pull: true,
    sources: ['shops'],
    message_types: ['updated'],
    latest_only: true,
    tenant_rate: 5
  })
  for (const [id, shop] of ['big.example', 'big.example', 'small.example'].entries()) {
    const body = Buffer.from(JSON.stringify({ id: `e${id}`, type: 'updated', shop, product: shop }))
    await inboxd.call('POST', '/sources/shops/test', { body_base64: body.toString('base64') })
  }
  const page = await open(t, inboxd, { token: await inboxd.token('operate'), at: '/handlers/search' })
  const big = page.locator('.held li', { hasText: 'big.example' })
  await big.waitFor()
  await lookAround(page, 'bursts-tenants')
  await big.getByRole('button', { name: 'Release…' }).click()
  await page.getByRole('dialog').getByRole('button', { name: 'Release', exact: true }).click()
  await big.getByText('released').waitFor()

  await big.getByRole('link').click()
  await page.getByRole('button', { name: 'Remove the filter Tenant' }).waitFor()
  const rows = page.getByRole('row').filter({ hasText: 'updated' })
  await until(async () => (await rows.count()) === 2)

  const [newest, older] = (await inboxd.call('GET', '/messages?tenant=big.example')).items
  await page.goto(page.url().replace(/\/messages.*/, '/messages/' + older.id))
  const replacement = page.getByRole('link', { name: 'message ' + newest.id })
  assert.match((await replacement.getAttribute('href')) ?? '', new RegExp(`/messages/${newest.id}$`))
  await lookAround(page, 'bursts-superseded')
})
