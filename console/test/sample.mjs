// The costliest steps of the walks run for a sample of the requests, dialogs and fields. The long run takes all.
import { readFileSync } from 'node:fs'
import { crc32 } from 'node:zlib'
import { long } from './inboxd.mjs'

/** A sample has one of this many items. */
export const oneIn = long ? 1 : 3

// Each build of the console has its own sample, so a failure can be repeated.
const seed = crc32(readFileSync(new URL('../dist/main.js', import.meta.url)))

/** newSample returns a function that says whether the next item is taken. Another offset takes other items. */
export function newSample(offset = 0) {
  let position = seed + offset
  return () => position++ % oneIn === 0
}
