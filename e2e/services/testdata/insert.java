import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.sql.DriverManager;

/** Writes the event in EVENT_FILE with the manual's code. */
class Insert {
    public static void main(String[] args) throws Exception {
        var json = Files.readString(Path.of(System.getenv("EVENT_FILE")));
        try (var connection = DriverManager.getConnection(System.getenv("JDBC_URL"))) {
            connection.setAutoCommit(false);
            // MANUAL
        }
    }
}
