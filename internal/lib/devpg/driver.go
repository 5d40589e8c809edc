package devpg

// In every release, importing program, bench or pgtest has registered the driver "postgres" of database/sql through
// this package. inboxd doesn't use it, but a program may open a database by that name.
import _ "github.com/lib/pq"
