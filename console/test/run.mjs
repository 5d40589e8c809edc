// Runs the tests of the files that the arguments name. e2e/internal/browser starts it.
import { availableParallelism } from 'node:os'
import { test } from 'node:test'
import { close } from './inboxd.mjs'
import { tests } from './suite.mjs'

for (const file of process.argv.slice(2)) await import('./' + file)

// Each running test adds the polls of its pages and its instance, so more tests than processors take longer in total.
test('the console', { concurrency: Math.min(Math.max(availableParallelism(), 2), 4) }, async t => {
  t.after(close)
  await Promise.all(tests.map(({ name, run }) => t.test(name, { concurrency: 1 }, run)))
})
