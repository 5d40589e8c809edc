// The sentences of findings and incidents, with their times formatted. Nothing here depends on their words.
import type { JSX } from 'view'
import { Time } from '../lib/time'

type Part = string | JSX.Element

// withTimes formats the timestamps in a text like all other times in the console.
export const withTimes = (text: string): Part[] =>
  text
    .split(/(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)/)
    .map((part, i) => (i % 2 === 0 || Number.isNaN(Date.parse(part)) ? part : <Time at={part} />))
