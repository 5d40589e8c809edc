import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.*;
import java.net.InetSocketAddress;
import java.security.*;
import java.sql.*;
import java.util.*;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Serves the manual's receiver. */
class Receiver {
    // MANUAL

    static void takeFromStock(Connection connection, byte[] body) throws SQLException {
        var note = new String(body, UTF_8);
        try (var update = connection.prepareStatement("UPDATE stock SET taken = taken + 1, note = ?")) {
            update.setString(1, note);
            update.executeUpdate();
        }
        if (note.equals("\"fail\"")) {
            throw new IllegalStateException("the work fails");
        }
    }

    static int status(HttpExchange exchange) {
        var headers = new HashMap<String, String>();
        exchange.getRequestHeaders().forEach((name, all) -> headers.put(name.toLowerCase(Locale.ROOT), all.get(0)));
        try (var connection = DriverManager.getConnection(System.getenv("JDBC_URL"))) {
            try {
                return receive(connection, System.getenv("SECRET"), headers, exchange.getRequestBody().readAllBytes());
            } catch (IllegalStateException e) {
                connection.commit(); // The next user of a pooled connection would commit what wasn't rolled back.
                throw e;
            }
        } catch (Exception e) {
            e.printStackTrace();
            return 503;
        }
    }

    public static void main(String[] args) throws Exception {
        var server = HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(System.getenv("PORT"))), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(status(exchange), -1);
            exchange.close();
        });
        server.setExecutor(Executors.newCachedThreadPool());
        server.start();
    }
}
