"""Runs the manual's consumer until the queue is empty."""

import os
from contextlib import closing, suppress

import boto3
import psycopg

# MANUAL


def take_from_stock(connection: psycopg.Connection, note: str) -> None:
    connection.execute("UPDATE stock SET taken = taken + 1")
    if note == "bad":
        raise ValueError("a bad event")


def has_messages() -> bool:
    names = ["ApproximateNumberOfMessages", "ApproximateNumberOfMessagesNotVisible"]
    counts = client.get_queue_attributes(QueueUrl=os.environ["QUEUE_URL"], AttributeNames=names)["Attributes"]
    return any(int(counts[name]) for name in names)


client = boto3.client("sqs", endpoint_url=os.environ["ENDPOINT"], region_name="eu-central-1",
                      aws_access_key_id="made-up", aws_secret_access_key="made-up")
with closing(psycopg.connect(os.environ["DATABASE_URL"])) as database:
    while has_messages():
        database.execute("SELECT 1")
        with suppress(ValueError):
            consume(client, os.environ["QUEUE_URL"], database)
