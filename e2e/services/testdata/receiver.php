<?php
// Serves the manual's receiver.

// MANUAL

function takeFromStock(PDO $db, string $note): void {
    $db->prepare('UPDATE stock SET taken = taken + 1, note = ?')->execute([json_encode($note)]);
    if ($note === 'fail') {
        throw new RuntimeException('the work fails');
    }
}

$db = new PDO(getenv('PDO_DSN'));
try {
    $headers = array_change_key_case(getallheaders());
    http_response_code(receive($db, getenv('SECRET'), $headers, file_get_contents('php://input')));
} catch (Throwable $e) {
    error_log((string) $e);
    $db->exec('COMMIT'); // The next user of a pooled connection would commit what wasn't rolled back.
    http_response_code(503);
}
