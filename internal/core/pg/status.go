package pg

// IsPassed is true of a delivery that has failed, and waits in its lane while others have their turn. It is the
// condition of the index delivery_passed_due.
const IsPassed = `status = 'WAITING' AND first_failed_at IS NOT NULL AND type_hash IS NOT NULL`

// ShownStatus is a delivery's status for operators and programs. With pass_rejected, a lane moves a failed delivery
// through WAITING and PENDING, but it stays FAILED to them.
const ShownStatus = `CASE WHEN status IN ('WAITING', 'PENDING') AND first_failed_at IS NOT NULL
                               AND type_hash IS NOT NULL AND ordering_key IS NOT NULL
                          THEN 'FAILED' ELSE status END`

// WasExcused is true of a delivery whose failed attempts were all excused; see inbox.Result. Earlier releases
// have left the column set in rows with a later failure.
const WasExcused = `(excused IS TRUE AND first_failed_at IS NULL)`
