// Parts of forms.
import { type JSX, useState } from 'view'
import type { ApiError } from '../api'

// useSubmit returns a form's submit handler, its last error, and whether a submission is in flight.
export function useSubmit(act: (fields: Record<string, string>) => Promise<unknown>): {
  submit: (e: Event) => void
  error: ApiError | undefined
  busy: boolean
} {
  const [error, setError] = useState<ApiError>()
  const [busy, setBusy] = useState(false)
  const submit = (e: Event) => {
    e.preventDefault()
    setError(undefined)
    setBusy(true)
    act(Object.fromEntries(new FormData(e.currentTarget as HTMLFormElement)) as Record<string, string>)
      .catch(setError)
      .finally(() => setBusy(false))
  }
  return { submit, error, busy }
}

// SelectOptions are the entries of a select, given as labels by value.
export const SelectOptions = ({ of }: { of: Record<string, string> }): JSX.Element => (
  <>
    {Object.entries(of).map(([value, label]) => (
      <option key={value} value={value}>
        {label}
      </option>
    ))}
  </>
)

// splitList splits text at commas and white space.
export const splitList = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean)
