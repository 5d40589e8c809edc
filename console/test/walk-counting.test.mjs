// An action covers what its dialog has counted: no more, and with "all matches" no less.
import assert from 'node:assert/strict'
import { handler, look, lookAround, open, start, until } from './inboxd.mjs'
import { post, secret, shop } from './shop.mjs'
import { test } from './suite.mjs'
import { dialogsOf, filled, pagesOf, quarantineGenuine, settle, visit } from './walk.mjs'

/** @typedef {import('./inboxd.mjs').Inboxd} Inboxd */

/**
 * The dialogs that count, by their names in the walk. A new one fails the test until it has a row. `reports` is the list
 * whose latest entry must report a new match, which also proves that the test has added one.
 * @type {Array<{ name: RegExp, reports?: '/jobs' | '/erasures', coversLater?: RegExp }>}
 */
const known = [
  { name: /^\/(incidents|handlers\S*)? .*Retry all/, reports: '/jobs' },
  { name: /^\/(parked|handlers\S+) .*Retry N…/, reports: '/jobs' },
  { name: /^\/(parked|handlers\S+) .*Mark as delivered…/, reports: '/jobs' },
  { name: /^\/(parked|handlers\S+) .*Discard…/, reports: '/jobs' },
  { name: /^\/messages\?key=\S+ .*(Replay|Retry|Discard)…/, reports: '/jobs' },
  { name: /^\/messages\?text=\S+ .*(Replay|Retry|Discard)…/, reports: '/jobs' },
  { name: /^\/messages\?key=\S+ .*Erase…/, reports: '/erasures' },
  { name: /^\/messages\?text=\S+ .*Erase…/, reports: '/erasures' },
  { name: /^\/messages\/\d+ .*Erase…/ },
  { name: /^\/quarantine.*Accept N…/ },
  { name: /^\/quarantine.*Delete…/ },
  { name: /(Verify again|was disabled: Deliver them)$/ },
  // A handler is resumed as a whole, and its dialog says so.
  { name: /Resume…?$/, coversLater: /and all later ones/ }
]

const amount = /\b\d[\d,]*\+? (\w+ )?(deliver(y|ies)|messages?|requests?|events?)\b/

async function awaitRest(/** @type {Inboxd} */ inboxd) {
  const isRunning = async list => (await inboxd.call('GET', list)).items.some(one => one.status === 'running')
  await until(async () => !(await isRunning('/jobs')) && !(await isRunning('/erasures')))
}

/** addMatches adds a parked and a finished delivery, and refused requests. It returns a function that reads them. */
async function addMatches(/** @type {Inboxd} */ inboxd, /** @type {string} */ id, /** @type {boolean} */ forged) {
  const body = { email: 'ada@example.com' }
  await post(inboxd, { id, type: 'paid', key: 'order-1', body })
  await post(inboxd, { id: id + '-viewed', type: 'viewed', key: 'order-1', body })

  const requests = async () => (await inboxd.call('GET', '/quarantine?limit=500')).items.map(r => r.id)
  const before = await requests()
  await quarantineGenuine(inboxd, id + '-refused')
  if (forged) await inboxd.send('billing', '--forge')
  await until(async () => (await requests()).length === before.length + (forged ? 2 : 1))
  const refused = (await requests()).filter(number => !before.includes(number))

  const read = async () => {
    const of = async (list, name) => (await inboxd.call('GET', `${list}?message_id=${name}`)).items
    const both = async list => [...(await of(list, id)), ...(await of(list, id + '-viewed'))]
    return {
      deliveries: (await both('/deliveries')).map(d => `${d.id} ${d.status} ${d.claim_seq} ${d.replay_no}`),
      erased: (await both('/messages')).filter(m => m.erased_at !== undefined),
      refused: (await requests()).filter(number => refused.includes(number))
    }
  }
  await until(async () => (await read()).deliveries.every(d => / (DONE|MANUAL_REQUIRED) /.test(d)))
  return read
}

test('no dialog acts on a match that appears while it is open', async t => {
  const { inboxd, unlinked } = await filled(t)
  // An unfolded request is loaded once more after a dialog has removed it from the quarantine.
  const allow = /status of 409|status of 404 .*\/quarantine\/\d+$/
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), allow })
  const pages = await pagesOf(page, unlinked)
  const seen = new Set()
  const unknown = []
  let round = 0
  // Each dialog uses up its matches, and leaves the added ones to the next. An erased message has no other dialogs.
  for (const only of [name => !name.includes('Erase'), name => name.includes('Erase')]) {
    for await (const { name, box, submit } of dialogsOf(page, pages, { only })) {
      const isDialog = await box.evaluate(element => element.tagName === 'DIALOG')
      if (!isDialog || (await submit.count()) === 0) continue
      const row = known.find(row => row.name.test(name))
      // The details of a finding count what it is about, and not what the action covers.
      const details = await box.locator('details').allInnerTexts()
      const text = details.reduce((rest, part) => rest.replace(part, ''), await box.innerText())
      if (row === undefined) {
        if (amount.test(text) || / \d[\d,]*\+?( |$)/.test(await submit.innerText())) unknown.push(name)
        continue
      }

      seen.add(row)
      if (row.coversLater !== undefined) {
        assert.match(text, row.coversLater, name)
        continue
      }

      const discards = box.getByLabel('Discard unfinished deliveries')
      if (await discards.isVisible()) await discards.check()
      const reason = box.getByLabel('Reason')
      if (await reason.isVisible()) await reason.fill('a test')
      await box.locator('footer button:not([type=button]):enabled').waitFor()

      const read = await addMatches(inboxd, `late-${++round}`, name.includes('billing'))
      const added = await read()
      await submit.click()
      await box.waitFor({ state: 'detached' })
      await settle(page)
      await awaitRest(inboxd)
      assert.deepEqual(await read(), added, `${name} has changed what it hadn't counted`)
      if (row.reports === undefined) continue

      const [latest] = (await inboxd.call('GET', row.reports)).items
      assert.ok(latest.new_matches > 0, `${name} reports no new match: ${JSON.stringify(latest)}`)
    }
  }
  assert.deepEqual(unknown, [], 'these dialogs count: bind their actions, and add them to the list')
  assert.deepEqual(
    known.filter(row => !seen.has(row)),
    [],
    'the walk has missed these dialogs'
  )

  await visit(page, '/jobs')
  await page.getByText('matched only after the count').first().waitFor()
  await page
    .getByRole('row', { name: /Incomplete.*Not erased: \d+ new matches/ })
    .first()
    .waitFor()
  await look(page, 'counting-jobs')
})

test('the offer to a new handler delivers the stored messages that it has counted', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  await shop(inboxd, 'other')
  await post(inboxd, { id: 'older', type: 'paid', source: 'other' })
  await post(inboxd, { id: 'counted', type: 'paid' })
  const { url, received } = await handler(t)
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at: '/handlers?new=1' })
  await page.getByRole('radio', { name: 'For inboxd' }).check()
  await page.locator('input[name=name]').fill('crm')
  await page.locator('input[name=url]').fill(url)
  await page.getByRole('checkbox', { name: 'shop', exact: true }).check()
  await page.getByRole('button', { name: /^Create/ }).click()
  await page.getByText('1 stored message matches crm').waitFor()

  await inboxd.call('PATCH', '/handlers/crm', { sources: ['shop', 'other'] })
  await page.getByRole('button', { name: 'Deliver them' }).click()
  await page.getByText('1 delivery succeeded. 1 delivery matched only after the count').first().waitFor()
  assert.equal(received.length, 1)
})

test('all matches of a timeline are exported and erased, and a later one is reported', async t => {
  const inboxd = await start(t)
  await shop(inboxd)
  const twoLines = 'ada,\ngrace'
  for (let n = 0; n < 69; n++) await post(inboxd, { id: `evt_${n}`, type: 'paid', key: n < 60 ? 'ada' : twoLines })
  await post(inboxd, { id: 'evt_69', type: 'paid', key: 'found by its webhook-id' })
  await post(inboxd, { id: 'other', type: 'paid', key: 'grace' })
  const { id } = (await inboxd.call('GET', '/messages?message_id=evt_69')).items[0]
  const at = `/messages?key=msg_${id}&other_key=ada&other_key=${encodeURIComponent(twoLines)}`
  const page = await open(t, inboxd, { token: await inboxd.token('admin'), at })
  await page.getByLabel('Select all matches').check()
  await page.getByText('All 70 matches').waitFor()

  const link = await page.locator('.selection a[download]').first().getAttribute('href')
  const exported = await (await page.request.get(String(link))).text()
  assert.equal(new Set(exported.match(/evt_\d+/g)).size, 70)
  assert.doesNotMatch(exported, /other/)

  const dialog = page.getByRole('dialog')
  await page.getByRole('button', { name: 'Erase…' }).click()
  await dialog.getByText('70 messages will be erased').waitFor()
  await post(inboxd, { id: 'later', type: 'paid', key: 'ada' })
  await dialog.getByLabel('Reason').fill('ticket 4711')
  await dialog.getByRole('button', { name: 'Erase' }).click()
  const row = page.getByRole('row', { name: /^Erased 70 messages.*a given key.*Incomplete.*1 new match/ })
  await row.waitFor()
  await lookAround(page, 'counting-erasure')

  await row.getByRole('link', { name: 'Show 1 message' }).click()
  await page.getByText('later', { exact: true }).waitFor()
  await look(page, 'counting-new-matches')
  await page.getByRole('button', { name: 'Erase…' }).click()
  await dialog.getByText('1 message will be erased').waitFor()
})

test('the filter of the quarantine applies to the whole page', async t => {
  const inboxd = await start(t)
  const refuse = async (source, id) => {
    await inboxd.call('PATCH', '/sources/' + source, { secrets: ['another secret than the sender has'] })
    await assert.rejects(post(inboxd, { id, type: 'paid', source }))
    await fetch(`${inboxd.public}/in/${source}`, { method: 'POST', body: '{}' }) // without a signature
    await inboxd.call('PATCH', '/sources/' + source, { secrets: [secret] })
  }
  const requests = async () => (await inboxd.call('GET', '/quarantine')).items
  for (const source of ['shop', 'other']) {
    await shop(inboxd, source)
    await refuse(source, 'evt_1')
  }
  await until(async () => (await requests()).length === 4)

  const page = await open(t, inboxd, { token: await inboxd.token('operate') })
  const cards = () => page.locator('.reasons h2').allInnerTexts()
  await visit(page, '/quarantine?to=2020-01-01T00:00:00Z')
  assert.deepEqual(await cards(), [])
  await visit(page, '/quarantine?refused_for=signature_mismatch')
  assert.equal((await cards()).length, 2)
  await visit(page, '/quarantine?source=shop')
  assert.deepEqual(
    (await cards()).map(card => card.split(' ').at(-1)),
    ['shop', 'shop']
  )

  const top = page.locator('header.top')
  await top.getByRole('button', { name: 'Verify again' }).click()
  await top.getByRole('button', { name: 'Accept 1…' }).click()
  await refuse('shop', 'evt_2')
  await until(async () => (await requests()).length === 6)
  await page.getByRole('button', { name: 'Accept 1', exact: true }).click()
  await page.getByText('1 request was accepted. 1 request passed only after the count').waitFor()
  await lookAround(page, 'counting-quarantine')
  const { items } = await inboxd.call('GET', '/messages?notices=false')
  assert.deepEqual(
    items.map(m => `${m.source} ${m.message_id}`),
    ['shop evt_1']
  )

  // The upper button gives no verdict on requests that only their own card verifies.
  await inboxd.call('PATCH', '/sources/other', { enabled: false })
  await assert.rejects(post(inboxd, { id: 'evt_3', type: 'paid', source: 'other' }))
  await inboxd.call('PATCH', '/sources/other', { enabled: true })
  await until(async () => (await requests()).length === 6)
  await visit(page, '/quarantine?source=other')
  await top.getByRole('button', { name: 'Verify again' }).click()
  await top.getByText('1 of 2 requests would be accepted. 1 request was left out.').waitFor()

  // The verdict leaves when a colleague changes the source.
  await inboxd.call('PATCH', '/sources/other', { silent_after: '24h' })
  await page.evaluate(() => document.dispatchEvent(new Event('visibilitychange'))) // the page polls at once
  await top.getByText('would be accepted').waitFor({ state: 'detached' })

  // The result outlasts its card.
  const disabled = page.getByRole('region', { name: 'The source was disabled, other' })
  await disabled.getByText('is enabled now').waitFor()
  await disabled.getByRole('button', { name: 'Verify again' }).click()
  await disabled.getByRole('button', { name: 'Accept 1…' }).click()
  await page.getByRole('button', { name: 'Accept 1', exact: true }).click()
  await disabled.waitFor({ state: 'detached' })
  await page.getByText('1 request was accepted.').waitFor()

  // A card belongs to its source, even after another one has taken the name.
  const ofOther = async () => (await inboxd.call('GET', '/quarantine?source=other')).items.length
  await inboxd.call('DELETE', '/sources/other?discard_unfinished=true')
  await shop(inboxd, 'other')
  await refuse('other', 'evt_4')
  await until(async () => (await ofOther()) === 2)
  await visit(page, '/quarantine?refused_for=signature_mismatch')
  const old = page.getByRole('region').filter({ hasText: 'at the deleted source other' })
  assert.deepEqual(await old.getByRole('button').allInnerTexts(), ['Delete…'])
  await old.getByRole('button').click()
  await page.getByRole('button', { name: 'Delete 1', exact: true }).click()
  await old.waitFor({ state: 'detached' })
  assert.equal(await ofOther(), 2)
})
