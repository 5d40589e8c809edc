"""Writes the event in EVENT_FILE with the manual's code. VARIANT selects the state of the connection."""

import json
import os
from pathlib import Path

import psycopg
from psycopg.rows import dict_row

VARIANT = os.environ["VARIANT"]

event = json.loads(Path(os.environ["EVENT_FILE"]).read_bytes())
connection = psycopg.connect(os.environ["DATABASE_URL"], autocommit=VARIANT == "autocommit")
if VARIANT == "dict_row":
    connection.row_factory = dict_row
if VARIANT == "earlier_query":
    connection.execute("SELECT 1")

# MANUAL

connection.close()
