// A secret that seems to be a placeholder is stored only after a question.
import assert from 'node:assert/strict'
import { handler, look, open, start } from './inboxd.mjs'
import { test } from './suite.mjs'

test('a person is asked before a placeholder becomes a secret', async t => {
  const inboxd = await start(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow: /status of 422/ })
  const question = page.getByRole('dialog', { name: 'Use this secret anyway?' })
  await page.getByLabel('Find a provider').fill('strip')
  await page.getByRole('button', { name: 'Stripe' }).click()
  await page.getByLabel('Name').fill('shop')
  await page.getByRole('textbox', { name: 'Secret' }).fill('whsec_xxxx')
  await page.getByLabel('URL of your app').fill((await handler(t)).url)
  await page.getByRole('button', { name: 'Connect', exact: true }).click()
  await question.getByText('The secret is a placeholder').waitFor()
  await look(page, 'placeholder')
  await question.getByRole('button', { name: 'Go back' }).click()
  await page.getByRole('alert').getByText('is a placeholder').waitFor()

  // The name is still free, so nothing was stored.
  await page.getByRole('button', { name: 'Connect', exact: true }).click()
  await question.getByRole('button', { name: 'Use it anyway' }).click()
  await page.getByText('Enter this URL at Stripe').waitFor()

  await page.goto('/console/sources/shop?tab=settings')
  await page.getByRole('button', { name: 'Add…' }).click()
  await page.getByRole('dialog').getByLabel('Secret').fill('sk_test_4eC39HqLyjWD')
  await page.getByRole('button', { name: 'Add', exact: true }).click()
  await question.getByRole('button', { name: 'Use it anyway' }).click()
  await page.getByRole('row', { name: 'It is a secret key of the API' }).waitFor()
  assert.equal(await page.getByRole('dialog').count(), 0)
})
