<?php
// Writes the event in EVENT_FILE with the manual's code.

$event = json_decode(file_get_contents(getenv('EVENT_FILE')));
$db = new PDO(getenv('PDO_DSN'));

// MANUAL
