// Takes the guides' screenshots from a real `inboxd dev`, with the browser of the console's tests. It needs Chromium,
// and `npm ci` in console. Look at each picture before you commit it.
//
//     go build -o bin/inboxd ./cmd/inboxd
//     CHROMIUM=$(which chromium) node docs/screenshots.mjs bin/inboxd
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import path from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { close, handler, launch, until } from '../console/test/inboxd.mjs'

const program = path.resolve(process.argv[2] ?? 'bin/inboxd')
const folder = mkdtempSync(path.join(tmpdir(), 'inboxd-screenshots-'))
chmodSync(folder, 0o755) // under root, PostgreSQL runs as another user

// The commands must find this instance, and none that the caller's variables or profiles name.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('INBOXD_')))
const options = { cwd: folder, env: { ...env, INBOXD_CONFIG_DIR: path.join(folder, 'config') } }

/** inboxd runs a command whose arguments have no spaces, and returns what it prints. */
const inboxd = async line => (await promisify(execFile)(program, line.split(' '), options)).stdout
const itemsOf = async line => JSON.parse(await inboxd(line + ' --json')).items
const countOf = async line => (await itemsOf(line)).length

const cleanups = []
const dev = spawn(program, ['dev', '--listen', '127.0.0.1:0', '--admin-listen', '127.0.0.1:0'], options)
const ended = once(dev, 'exit')
try {
  let printed = ''
  for (const stream of [dev.stdout, dev.stderr]) stream.on('data', text => (printed += text))
  await until(() => {
    if (dev.exitCode !== null) throw new Error('inboxd dev has ended:\n' + printed)
    return printed.includes('Press Ctrl-C')
  })
  await takeAll(await signIn())
} finally {
  await close()
  for (const cleanup of cleanups) cleanup()
  dev.kill('SIGINT')
  await ended
  rmSync(folder, { recursive: true })
}

async function signIn() {
  const { url } = JSON.parse(readFileSync(path.join(folder, '.inboxd/running.json'), 'utf8'))
  const token = (await inboxd('tokens create on-call --role admin')).trim()
  const context = await (await launch()).newContext({
    baseURL: url,
    viewport: { width: 1200, height: 640 },
    reducedMotion: 'reduce',
    timezoneId: 'UTC'
  })
  context.setDefaultTimeout(120_000)
  await context.request.post('/api/v1/session', { headers: { Authorization: 'Bearer ' + token } })
  return await context.newPage()
}

/** takeAll plays the guides' situations one after the other, with their source and their handler. */
async function takeAll(page) {
  const button = name => page.getByRole('button', { name })
  async function take(guide) {
    await page.mouse.move(0, 0)
    await page.waitForLoadState('networkidle', { timeout: 3000 }).catch(() => {}) // live lists are never idle
    await page.screenshot({ path: fileURLToPath(new URL(`guides/${guide}.png`, import.meta.url)) })
  }

  // The test that dev runs at its start has left a forged request.
  const forged = await until(async () => (await itemsOf('quarantine list'))[0])
  await inboxd('quarantine delete ' + forged.id)

  let answer = [200]
  const books = await handler({ after: cleanup => cleanups.push(cleanup) }, () => answer)
  await inboxd('sources create shop --provider stripe --mock --lookup-key {json:data.object.metadata.order}')
  await inboxd(`handlers create books --to ${books.url}events --source shop`)

  await inboxd('send shop')
  await until(async () => (await countOf('messages list --handler books --status DONE')) === 1)
  await page.goto('/console/messages?key=1001')
  await page.getByRole('link', { name: 'payment_intent.succeeded' }).waitFor()
  await take('find-an-order')

  await inboxd('send shop --count 2')
  await until(async () => (await countOf('messages list --handler books --status DONE')) === 3)
  const twoHoursAgo = new Date(Date.now() - 2 * 3600_000).toISOString().replace(/:[\d.]+Z$/, ':00.000Z')
  await page.goto('/console/messages?handler=books&delivered_from=' + twoHoursAgo)
  await button('Replay…').click()
  await button(/^Replay 3 to books/).waitFor()
  await page.setViewportSize({ width: 1200, height: 720 }) // for the whole dialog
  await take('replay-after-a-bug')
  await page.setViewportSize({ width: 1200, height: 640 })

  answer = [503, 'the service is being restarted']
  await inboxd('handlers change books --max-retry-count 0')
  await inboxd('send shop')
  await until(async () => (await countOf('messages list --handler books --status parked')) === 1)
  await inboxd('handlers change books --max-retry-count 100 --backoff-base 1h')
  await inboxd('send shop --count 2')
  await until(async () => (await inboxd('handlers list')).includes('failing'))
  await page.goto('/console/handlers/books')
  await button('Retry all').waitFor()
  await page.getByText('the service is being restarted').first().waitFor()
  await take('recover-from-an-outage')

  answer = [200]
  await inboxd('deliveries retry --handler books --wait')
  await inboxd('send shop --forge --count 2')
  await until(async () => (await countOf('quarantine list --source shop')) === 2)
  await page.goto('/console/quarantine?source=shop')
  await button('Verify again').first().waitFor()
  await take('fix-refused-webhooks')
}
