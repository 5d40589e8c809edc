from pathlib import Path

from django.db import migrations, models


class Migration(migrations.Migration):
    operations = [
        migrations.RunSQL(Path(__file__).with_name("receiver.sql").read_text()),
        migrations.RunSQL(Path(__file__).with_name("outbox.sql").read_text()),
        migrations.CreateModel(
            name="OutboxTask",
            fields=[("id", models.BigAutoField(primary_key=True))],
            options={"db_table": "outbox_task", "managed": False},
        ),
    ]
