// Parts of forms.

// useSubmit returns a form's submit handler, its last error, and whether a submission is in flight.
function useSubmit(act: (fields: Record<string, string>) => Promise<unknown>): {
  submit: (e: Event) => void
  error: Refused | undefined
  busy: boolean
} {
  const [error, fail] = useState<Refused>()
  const [busy, work] = useState(false)
  const submit = (e: Event) => {
    e.preventDefault()
    fail(undefined)
    work(true)
    act(Object.fromEntries(new FormData(e.currentTarget as HTMLFormElement)) as Record<string, string>)
      .catch(fail)
      .finally(() => work(false))
  }
  return { submit, error, busy }
}

// Options are the entries of a select, given as labels by value.
export const Options = ({ of }: { of: Record<string, string> }): JSX.Element => (
  <>{Object.entries(of).map(([value, label]) => <option key={value} value={value}>{label}</option>)}</>
)

// splitList splits text at commas and white space.
export const splitList = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean)
