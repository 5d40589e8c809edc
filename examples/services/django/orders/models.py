import json

from django.db import models


class Order(models.Model):
    class Status(models.TextChoices):
        NEW = "NEW"
        PAID = "PAID"

    status = models.CharField(max_length=20, choices=Status, default=Status.NEW)
    note = models.TextField(blank=True)
    receipts = models.IntegerField(default=0)

    class Meta:
        db_table = "orders"

    def __str__(self) -> str:
        return f"Order {self.pk}"

    def publish(self, message_type: str, **fields: object) -> None:
        """Write an event to the outbox. Lock the order first, so that its events keep their order."""
        body = json.dumps({"order": self.pk, **fields}, ensure_ascii=False)
        OutboxTask.objects.create(message_type=message_type, ordering_key=f"order-{self.pk}", body=body.encode())


class OutboxTask(models.Model):
    """The columns of the outbox that a service writes. The database fills in the others."""

    message_type = models.TextField()
    # Without null=True, Django would store an omitted key as "", which counts as a key.
    biz_key = models.TextField(null=True)  # noqa: DJ001
    ordering_key = models.TextField(null=True)  # noqa: DJ001
    body = models.BinaryField()

    class Meta:
        db_table = "outbox_task"
        managed = False  # inboxd's SQL defines the table.

    def __str__(self) -> str:
        return self.message_type
