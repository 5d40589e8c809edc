"""Changes an order twice in the Django example, and publishes the same fact each time with the manual's code."""

from django.db import IntegrityError, transaction

from orders.models import Order, OutboxTask

body = b"{}"
order = Order.objects.get(pk=1)
for note in ["first", "second"]:
    with transaction.atomic():
        order.note = note
        order.save()
        # MANUAL

order.refresh_from_db()
print(f"note={order.note} events={OutboxTask.objects.filter(biz_key='17').count()}")
