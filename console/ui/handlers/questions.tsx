// The question whose answer decides a new handler's as_provider.
import type { JSX } from 'view'
import type { WrittenFor } from './safeguards'

const answers: Array<[WrittenFor, string, string]> = [
  ['provider', 'For the provider', 'It expects the provider’s own webhooks, and may check their signature.'],
  [
    'inboxd',
    'For inboxd',
    'It checks inboxd’s signature, or none. Also choose this for a queue, for workers that pull, or to transform events.'
  ]
]

// WrittenForField is the form field written_for. It has no default, because a wrong answer can make an app miss events.
export const WrittenForField = ({ onChange }: { onChange?: (answer: WrittenFor) => void }): JSX.Element => (
  <fieldset class="question">
    <legend>Was your app written for the provider or for inboxd?</legend>
    {answers.map(([value, word, about]) => (
      <label key={value} class="check">
        <input type="radio" name="written_for" value={value} required onChange={() => onChange?.(value)} />
        <span>
          <b>{word}</b> <small>{about}</small>
        </span>
      </label>
    ))}
  </fieldset>
)
