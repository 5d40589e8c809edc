// The sentences of findings and incidents, with their times formatted and their events named.
import type { JSX } from 'view'
import { EventName } from './event-name'
import { Time } from './lib/time'

type Part = string | JSX.Element

// withTimes formats the timestamps in a text like all other times in the console.
export const withTimes = (text: string): Part[] =>
  text
    .split(/(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ)/)
    .map((part, i) => (i % 2 === 0 || Number.isNaN(Date.parse(part)) ? part : <Time at={part} />))

// A finding can quote an app's answer, whose "message 5" isn't inboxd's. So only the API's own phrases match.
const messageNumber = /(?<=most recently |most recently on |under the id of |The key of )message (\d{1,18})\b/

// withEvents is like withTimes, and also replaces the number of a message with its event's name.
export const withEvents = (text: string): Part[] =>
  text.split(messageNumber).flatMap((part, i) => (i % 2 === 0 ? withTimes(part) : <EventName key={part} id={part} />))
