package dberr

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// postgresSentences has codes and classes from "PostgreSQL Error Codes" in PostgreSQL's manual.
var postgresSentences = map[string]string{
	"08":    "the connection to the server failed: see the log of the server or the pooler",
	"0A000": "the server does not support a statement: check that it is PostgreSQL 14 or newer",
	"22":    "the server refuses a value",
	"2200H": "a sequence has reached its maximum: see the server's log for its name",
	"23":    "a row violates a constraint",
	"25006": readOnly,
	"25P03": "the server ended a transaction that was idle: check whether this process was paused or overloaded",
	"26000": sharedSessions,
	"28":    badPassword,
	"3D000": noDatabase,
	"40":    deadlock,
	"42601": "the server does not understand a statement: check that it is PostgreSQL 14 or newer",
	"42P05": sharedSessions,
	"42P07": "a table or an index by that name exists already: use a database or a schema that has no other tables",
	"53":    "the server lacks resources: see its log",
	"53100": diskFull,
	"53200": "the server is out of memory or of space for locks: see its log, and max_locks_per_transaction",
	"53300": tooMany,
	"54":    "a value or a statement exceeds a limit of the server",
	"55P03": lockTimeout,
	"57014": "the server canceled a statement: check statement_timeout and the server's load",
	"57P01": "the server is stopping, or an administrator ended the session: wait until it is back",
	"57P02": "the server is restarting after a crash: wait until it is back",
	"57P03": "the server is stopping or starting: wait until it accepts connections",
	"57P04": noDatabase,
	"57P05": "the server ended a session that was idle: raise idle_session_timeout",
	"58":    "the server can't read or write a file: see its log, and check its disk",
	"XX001": corrupt,
	"XX002": corrupt,
}

const (
	sharedSessions = "a prepared statement is missing or exists already: a pooler shares its sessions"
	corrupt        = "the server found corrupt data: see its log, and rebuild the index or restore a backup"
)

// poolerSentences has parts of the messages of PgBouncer and Supavisor, which use one code for nearly all errors.
var poolerSentences = [][2]string{
	{"no such database", "the pooler does not know the database: check the name, and PgBouncer's [databases]"},
	{"no such user", badPassword},
	{"authentication failed", badPassword},
	{"Tenant or user not found", "the pooler does not know the user: check the user's project suffix and the host"},
	{"SSL required", "the pooler requires TLS: add sslmode=require to the URL"},
	{"unsupported startup parameter", "the pooler refuses a parameter of the URL: remove it, or set it with ALTER ROLE"},
	{"no more connections allowed", "the pooler has too many clients: raise its max_client_conn"},
	{"max clients reached", "the pooler has no session left: set --connections to 2, so that an instance needs at " +
		"most eight, or raise the pooler's pool size"},
	{"Max client connections reached", "the pooler has too many clients: lower --connections, or raise its limit"},
	{"query_wait_timeout", poolerFull},
	{"statement pooling mode", "the pooler allows no transactions: set its pool_mode to transaction or session"},
	{"is disabled", "the database is disabled at the pooler: run ENABLE there"},
	{"server login", poolerCutOff},
	{"server down", poolerCutOff},
	{"cannot connect", poolerCutOff},
	{"server conn crashed", poolerCutOff},
}

const (
	poolerCutOff = "the pooler can't reach PostgreSQL or log in there: see the pooler's log"
	poolerFull   = "the pooler had no free server connection in time: raise its pool size"
)

// unavailableStates has the codes and classes of a server that is unreachable, read-only or overloaded, or that isn't
// set up for its client yet.
var unavailableStates = strings.Fields(`08 25006 25P03 25P04 26000 28 3D000 3F000 40 42501 42703 42883 42P01 42P05 53
	55P03 57 58`)

// rejectsStatement reports whether the error is about a statement. An error that ends the session never is.
func rejectsStatement(e *pgconn.PgError) bool {
	severity := cmp.Or(e.SeverityUnlocalized, e.Severity)
	return severity != "FATAL" && severity != "PANIC" && !stopsForWraparound(e) &&
		!slices.ContainsFunc(unavailableStates, func(state string) bool { return strings.HasPrefix(e.Code, state) })
}

// stopsForWraparound reports whether the server has run out of transaction ids or multixact ids.
func stopsForWraparound(e *pgconn.PgError) bool {
	return e.Code == "54000" && (e.Routine == "GetNewTransactionId" || e.Routine == "GetNewMultiXactId")
}

// postgres explains a server error. It distinguishes errors with the same code by the routine that reports them,
// because messages may be translated.
func (a Advice) postgres(e *pgconn.PgError, connecting bool) string {
	if e.Routine == "" {
		for _, known := range poolerSentences {
			if strings.Contains(e.Message, known[0]) {
				return known[1]
			}
		}
	}
	code := sqlState(e)
	switch {
	case stopsForWraparound(e):
		return "the server refuses all writes to prevent a wraparound of transaction ids: run VACUUM in the database " +
			"that its log names, and end any old transaction or replication slot that holds the vacuum back"
	case code == "42501" && e.Routine == "check_enable_rls":
		return "row-level security hides rows of a table from the role: give the role BYPASSRLS, or disable " +
			"row-level security on the table"
	case code == "42501" && e.Routine == "ExecWithCheckOptions":
		return "a row-level security policy refuses a row: give the role BYPASSRLS, or disable row-level security " +
			"on the table"
	case code == "55000" && e.Routine == "CheckCmdReplicaIdentity":
		return "a published table has no replica identity: apply the migrations, or see the server's log for the " +
			"table and give it one"
	case code == "23505" && strings.HasSuffix(e.ConstraintName, "_pkey"):
		return "a generated id exists already: set the table's sequence to its highest id with setval"
	case code == "28000" && e.Routine == "ClientAuthentication":
		return "the server's pg_hba.conf does not admit this host, user and database: add a line there, or add " +
			"sslmode=require to the URL if it admits only TLS"
	case code == "28000" && e.Routine == "InitializeSessionUserId":
		return "the server refuses the user or password: the role does not exist, or lacks LOGIN"
	case connecting && code == "42501" && e.Routine == "CheckMyDatabase":
		return "the role may not connect to the database: grant it CONNECT"
	case connecting && code == "55000":
		return "the database does not accept connections: check the name, and its ALLOW_CONNECTIONS"
	case connecting && (strings.HasPrefix(code, "42") || code == "22023" || code == "55P02"):
		return badSetting
	case code == "42501":
		return a.Rights
	case code == "3F000" && e.Routine == "RangeVarGetCreationNamespace":
		return "the search path has no schema that exists and that the role may use: create the schema, or correct " +
			"search_path"
	case code == "42P01", code == "3F000", code == "42703", code == "42883":
		return a.Schema
	}
	return cmp.Or(postgresSentences[code], postgresSentences[code[:2]], unexpected)
}

var validState = regexp.MustCompile(`^[0-9A-Z]{5}$`)

// sqlState returns the error code, or "unknown" if a server that is not PostgreSQL sent arbitrary text.
func sqlState(e *pgconn.PgError) string {
	if !validState.MatchString(e.Code) {
		return "unknown"
	}
	return e.Code
}
